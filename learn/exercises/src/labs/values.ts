import { randomInt, seededRandom } from "@flotilla/base";
import type { LabSpec } from "./lab.ts";

/**
 * Returns the 32-bit FNV-1a hash of a text. It must never change, because saved results are checked
 * with it.
 */
export function hash(text: string): number {
  let value = 0x811c9dc5;
  for (const char of text) value = Math.imul(value ^ char.codePointAt(0)!, 0x01000193);
  return value >>> 0;
}

/** Chooses the values of one learner. The same name always gets the same values. */
export const valuesFor = (
  lab: string,
  { values }: Pick<LabSpec, "values">,
  student: string,
): Record<string, string | number> =>
  Object.fromEntries(
    Object.entries(values).map(([name, choices]) => [
      name,
      choices[randomInt(seededRandom(hash(JSON.stringify([lab, student, name]))), choices.length)]!,
    ]),
  );
