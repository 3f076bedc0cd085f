import { ScriptError } from "./syntax.ts";

/** The options of a shell by their names, with the letters of those that have one. */
const LETTERS = {
  allexport: "a",
  errexit: "e",
  noglob: "f",
  nounset: "u",
  pipefail: "",
  xtrace: "x",
} as const;
export type Option = keyof typeof LETTERS;
export const OPTIONS = Object.keys(LETTERS) as Option[];

/** Returns the value of $-. */
export const formatOptionLetters = (options: ReadonlySet<Option>): string =>
  [...options].map((option) => LETTERS[option]).join("");

/**
 * Parses leading options such as "-eu" and "+o pipefail", and sets or unsets them.
 * @param more letters of other options, which are returned as `others`
 * @returns `rest`: the remaining arguments, or undefined if nothing follows, not even "--"
 * @throws ScriptError
 */
export function takeOptions(
  options: Set<Option>,
  args: readonly string[],
  more = "",
): { others: string; rest?: readonly string[] } {
  let others = "";
  let at = 0;

  for (
    let arg = args[at];
    arg !== undefined && /^[-+]./.test(arg) && arg !== "--";
    arg = args[at]
  ) {
    at++;
    const [sign = "", ...letters] = arg;
    for (const letter of letters) {
      if (more.includes(letter)) {
        others += letter;
        continue;
      }

      const text = letter === "o" ? `o ${args[at++] ?? ""}` : letter;
      const option = OPTIONS.find((one) => text === `o ${one}` || text === LETTERS[one]);
      if (!option) throw new ScriptError(`illegal option ${sign}${text}`);
      if (sign === "-") {
        options.add(option);
      } else {
        options.delete(option);
      }
    }
  }

  return at < args.length
    ? { others, rest: args.slice(args[at] === "--" ? at + 1 : at) }
    : { others };
}
