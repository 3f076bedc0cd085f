import { editDistance } from "@flotilla/base";

const EDIT_DISTANCE_MAX = 2;

/** Returns the names that the user may have meant, as kubectl chooses them. */
export const suggestions = (typed: string, names: readonly string[]): string[] => {
  const requested = typed.toLowerCase();
  return names.filter(
    (name) => editDistance(requested, name.toLowerCase(), false) <= EDIT_DISTANCE_MAX || name.toLowerCase().startsWith(requested),
  );
};
