import { editDistance } from "@flotilla/base";

const MAX_EDIT_DISTANCE = 2;

/** Returns the names that the user may have meant, as kubectl chooses them. */
export const suggestions = (typed: string, names: readonly string[]): string[] => {
  const requested = typed.toLowerCase();
  return names.filter(
    (name) =>
      editDistance(requested, name.toLowerCase(), { transpositions: false }) <= MAX_EDIT_DISTANCE ||
      name.toLowerCase().startsWith(requested),
  );
};
