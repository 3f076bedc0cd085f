import { parseDuration } from "@flotilla/base";

/** A flag of a command. Its name is the key in the command's table of flags. */
export interface Flag<T = unknown> {
  readonly initial: T;
  /** The default value as shown in the help. */
  readonly shown: string;
  readonly help: string;
  readonly short?: string | undefined;
  /** The value of a flag that is given without one, such as --watch. */
  readonly bare?: string;
  /** The deprecation message. */
  readonly deprecated?: string;
  /**
   * Converts the text of a flag to its value. `before` is the value so far, if the flag is
   * repeated.
   * @throws Error with the message of Go's parser
   */
  parse(text: string, before: T | undefined): T;
}

// biome-ignore lint/suspicious/noExplicitAny: holds values of different kinds; unknown would break the variance
export type Flags = Readonly<Record<string, Flag<any>>>;
export type Values<F extends Flags> = {
  readonly [K in keyof F]: F[K] extends Flag<infer T> ? T : never;
};

export const bool = (help: string, short?: string): Flag<boolean> => ({
  initial: false,
  help,
  short,
  shown: "false",
  bare: "true",
  parse: parseBool,
});

/** Defines a boolean flag that is true unless it is turned off, as with `--wait=false`. */
export const boolOnByDefault = (help: string, short?: string): Flag<boolean> => ({
  ...bool(help, short),
  initial: true,
  shown: "true",
});

export const text = (help: string, short?: string, initial = ""): Flag<string> => ({
  initial,
  help,
  short,
  shown: `'${initial}'`,
  parse: (value) => value,
});

export const int = (help: string, initial = 0): Flag<number> => ({
  initial,
  help,
  shown: String(initial),
  parse: parseInteger,
});

/** Defines a flag that takes a duration such as 5m30s. Its value is in milliseconds. */
export const duration = (help: string, initialMs = 0): Flag<number> => ({
  initial: initialMs,
  help,
  shown: `${initialMs / 1000}s`,
  parse: parseDurationFlag,
});

/** Defines a flag that takes a comma-separated list and may be repeated. */
export const list = (help: string, short?: string): Flag<readonly string[]> => ({
  initial: [],
  help,
  short,
  shown: "[]",
  parse: (value, before = []) => [...before, ...(value === "" ? [] : value.split(","))],
});

/** Defines a flag that may be repeated, and whose values may contain commas. */
export const repeated = (help: string, short?: string): Flag<readonly string[]> => ({
  initial: [],
  help,
  short,
  shown: "[]",
  parse: (value, before = []) => [...before, value],
});

function parseBool(value: string): boolean {
  if (/^(1|t|T|true|TRUE|True)$/.test(value)) return true;
  if (/^(0|f|F|false|FALSE|False)$/.test(value)) return false;
  throw new Error(`strconv.ParseBool: parsing ${JSON.stringify(value)}: invalid syntax`);
}

function parseInteger(value: string): number {
  if (!/^[-+]?\d+$/.test(value)) {
    throw new Error(`strconv.ParseInt: parsing ${JSON.stringify(value)}: invalid syntax`);
  }
  return Number(value);
}

/**
 * Parses a duration such as "5m30s" into milliseconds.
 * @throws Error with the message of Go's time.ParseDuration
 */
export function parseDurationFlag(value: string): number {
  const durationMs = parseDuration(value);
  if (durationMs !== undefined) return durationMs;
  const quoted = JSON.stringify(value);
  throw new Error(
    /^[-+]?[\d.]+$/.test(value)
      ? `time: missing unit in duration ${quoted}`
      : `time: invalid duration ${quoted}`,
  );
}
