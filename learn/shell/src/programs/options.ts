import type { Process } from "../process.ts";

/**
 * Thrown when a program's arguments are invalid. The program prints the message and exits with an
 * error.
 */
export class UsageError extends Error {
  override name = "UsageError";
}

export interface Options {
  /** The values of the options that were given. Those without a value have "". */
  readonly given: ReadonlyMap<string, string>;
  /** Returns all values of an option that may be repeated. */
  all(letter: string): readonly string[];
  readonly rest: readonly string[];
}

/**
 * Parses options such as -n 5.
 * @param known a getopt string, in which ":" follows each option that takes a value
 * @throws UsageError
 */
export function parseOptions({ args }: Pick<Process, "args">, known: string): Options {
  const given = new Map<string, string>();
  const values: [letter: string, value: string][] = [];
  const all = (letter: string) => values.filter(([of]) => of === letter).map(([, value]) => value);
  const rest: string[] = [];

  for (let at = 0, arg = args[0]; arg !== undefined; arg = args[++at]) {
    if (arg === "--") return { given, all, rest: [...rest, ...args.slice(at + 1)] };
    if (!/^-./.test(arg)) {
      rest.push(arg);
      continue;
    }

    for (let letters = arg.slice(1); letters !== "";) {
      const letter = letters.charAt(0);
      const index = known.indexOf(letter);
      if (index < 0 || letter === ":") throw new UsageError(`unrecognized option: ${letter}`);
      letters = letters.slice(1);
      if (known[index + 1] !== ":") {
        given.set(letter, "");
        continue;
      }

      const value = letters === "" ? args[++at] : letters;
      if (value === undefined) throw new UsageError(`option requires an argument: ${letter}`);
      given.set(letter, value);
      values.push([letter, value]);
      letters = "";
    }
  }

  return { given, all, rest };
}
