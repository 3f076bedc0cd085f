import { beforeFirst } from "@flotilla/base";
import { CommandError } from "../errors.ts";
import type { Flag, Flags } from "./flag.ts";

export interface Parsed {
  readonly values: Record<string, unknown>;
  /** The names of the flags that were set. */
  readonly given: ReadonlySet<string>;
  readonly args: readonly string[];
  /** The number of arguments before "--", or -1 if there is none. */
  readonly dash: number;
  readonly warnings: readonly string[];
}

/**
 * Parses interspersed flags and arguments, GNU style.
 * @throws CommandError with kubectl's message
 */
export function parseFlags(flags: Flags, tokens: readonly string[]): Parsed {
  const values: Record<string, unknown> = Object.fromEntries(
    Object.entries(flags).map(([name, { initial }]) => [name, initial]),
  );
  const given = new Set<string>();
  const warnings: string[] = [];
  const args: string[] = [];

  const set = (name: string, flag: Flag, value: string) => {
    try {
      values[name] = flag.parse(value, given.has(name) ? values[name] : undefined);
    } catch (error) {
      const shown = flag.short ? `-${flag.short}, --${name}` : `--${name}`;
      throw new CommandError(
        `invalid argument ${JSON.stringify(value)} for "${shown}" flag: ${(error as Error).message}`,
        1,
        {
          cause: error,
        },
      );
    }
    given.add(name);
    if (flag.deprecated !== undefined) {
      warnings.push(`Flag --${name} has been deprecated, ${flag.deprecated}\n`);
    }
  };

  for (let at = 0, token = tokens[0]; token !== undefined; token = tokens[++at]) {
    if (token === "--") {
      return {
        values,
        given,
        args: [...args, ...tokens.slice(at + 1)],
        dash: args.length,
        warnings,
      };
    }
    if (!token.startsWith("-") || token === "-") {
      args.push(token);
      continue;
    }

    const read = token.startsWith("--") ? longFlag : shortFlags;
    for (const { name, flag, value } of read(flags, token, tokens[at + 1])) {
      if (value.taken) at++;
      set(name, flag, value.text);
    }
  }

  return { values, given, args, dash: -1, warnings };
}

interface Setting {
  name: string;
  flag: Flag;
  /** `taken` is true if the value was the next token. */
  value: { text: string; taken: boolean };
}

function longFlag(flags: Flags, token: string, next: string | undefined): Setting[] {
  const name = beforeFirst(token.slice(2), "=");
  const text = token.includes("=") ? token.slice(token.indexOf("=") + 1) : undefined;
  const flag = Object.hasOwn(flags, name) ? flags[name] : undefined;
  if (!flag) throw new CommandError(`unknown flag: --${name}`);
  return [{ name, flag, value: valueFor(flag, text, next, `--${name}`) }];
}

/**
 * Parses a token of short flags. Several short flags can share a dash, such as -it. The rest of the
 * token is the value of the first one that needs a value.
 */
function shortFlags(flags: Flags, token: string, next: string | undefined): Setting[] {
  const settings: Setting[] = [];
  for (let rest = token.slice(1); rest !== "";) {
    const short = rest.charAt(0);
    const [name, flag] = Object.entries(flags).find(([, each]) => each.short === short) ?? [];
    if (name === undefined || flag === undefined) {
      throw new CommandError(`unknown shorthand flag: '${short}' in -${rest}`);
    }
    const text =
      rest[1] === "="
        ? rest.slice(2)
        : flag.bare === undefined && rest.length > 1
          ? rest.slice(1)
          : undefined;
    settings.push({ name, flag, value: valueFor(flag, text, next, `'${short}' in -${rest}`) });
    rest = text === undefined ? rest.slice(1) : "";
  }
  return settings;
}

function valueFor(
  flag: Flag,
  text: string | undefined,
  next: string | undefined,
  shown: string,
): Setting["value"] {
  if (text !== undefined) return { text, taken: false };
  if (flag.bare !== undefined) return { text: flag.bare, taken: false };
  if (next === undefined) throw new CommandError(`flag needs an argument: ${shown}`);
  return { text: next, taken: true };
}
