import { canonicalQuantity } from "@flotilla/api";
import { CommandError } from "../errors.ts";

/**
 * Parses a resource list such as "cpu=1,memory=64Mi".
 * @throws CommandError
 */
export const parseLimits = (text: string): Record<string, string> =>
  text === "" ? {} : Object.fromEntries(text.split(",").map(parseLimit));

function parseLimit(statement: string): [string, string] {
  const [key = "", value, ...more] = statement.split("=");
  if (value === undefined || more.length > 0) {
    throw new CommandError(`Invalid argument syntax ${statement}, expected <resource>=<value>`);
  }
  try {
    return [key, canonicalQuantity(value)];
  } catch (cause) {
    throw new CommandError(
      "quantities must match the regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'",
      1,
      { cause },
    );
  }
}
