import { CommandError } from "../errors.ts";

/** The changes specified by arguments such as `a=b` and `a-`. */
export interface Pairs {
  readonly set: Readonly<Record<string, string>>;
  readonly remove: readonly string[];
}

const isPair = (arg: string): boolean =>
  (arg.includes("=") && !arg.startsWith("=")) || (arg.endsWith("-") && arg !== "-");

/**
 * Separates the arguments that name objects from the pairs that follow them.
 * @throws CommandError
 */
export function splitPairs(
  args: readonly string[],
  what: string,
): { resources: readonly string[]; pairs: readonly string[] } {
  const first = args.findIndex(isPair);
  if (first < 0) return { resources: args, pairs: [] };
  const pairs = args.slice(first);
  if (!pairs.every(isPair)) {
    throw new CommandError(
      `all resources must be specified before ${what} changes: ${pairs.find((arg) => !isPair(arg))}`,
    );
  }
  return { resources: args.slice(0, first), pairs };
}
