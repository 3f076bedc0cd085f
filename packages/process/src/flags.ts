import { accessSync, constants } from "node:fs";
import { parseArgs } from "node:util";
import { captures, formatDuration, parseDuration } from "@flotilla/base";

/**
 * Parses command-line flags as upstream's components do (with pflag):
 * - `--name=value` or `--name value`; `--bool` or `--bool=false`
 * - lists: separated by commas, or the flag repeated; maps: `k=v,k=v`
 * - durations: written as in Go (`1m30s`), returned in milliseconds
 */
export type FlagSpec = (
  | { type: "string"; default?: string; help: string; oneOf?: readonly string[] }
  | { type: "int"; default?: number; min?: number; help: string }
  | { type: "float"; default?: number; help: string }
  | { type: "bool"; default?: boolean; help: string }
  | { type: "duration"; default?: number; min?: number; help: string }
  | {
      type: "list";
      default?: string[];
      help: string;
      /** Validates the items. Returns an error message, or undefined if they are valid. */
      problem?: (items: readonly string[]) => string | undefined;
    }
  | {
      type: "map";
      default?: Record<string, string>;
      help: string;
      /** Validates the pairs. Returns an error message, or undefined if they are valid. */
      problem?: (pairs: Readonly<Record<string, string>>) => string | undefined;
    }
) & {
  /** The heading under which --help lists the flag, such as "Auditing". The default is "Flags". */
  section?: string;
  /**
   * Set if the flag only supports its default. Any other value is rejected with this reason,
   * because it would have no effect.
   */
  fixed?: string;
  /**
   * Set if the value names files that are read at startup. An unreadable file is then reported as a
   * flag error.
   */
  isFile?: true;
};

export type FlagSpecs = Record<string, FlagSpec>;

type Value = {
  string: string;
  int: number;
  float: number;
  bool: boolean;
  duration: number;
  list: string[];
  map: Record<string, string>;
};
/** The parsed values. A flag that has no default is undefined if it isn't given. */
export type Flags<S extends FlagSpecs> = {
  [K in keyof S]: S[K] extends { default: unknown }
    ? Value[S[K]["type"]]
    : Value[S[K]["type"]] | undefined;
};

export class FlagError extends Error {
  override name = "FlagError";
}

export class HelpRequestedError extends Error {
  override name = "HelpRequestedError";
}

/** Returns the default values of the flags. */
export function defaultFlags<const S extends FlagSpecs>(specs: S): Flags<S> {
  return Object.fromEntries(
    Object.entries(specs).map(([name, spec]) => [name, spec.default]),
  ) as Flags<S>;
}

/**
 * Parses command-line arguments into flag values. Flags that aren't given have their defaults.
 * @throws FlagError naming the invalid flag and its allowed values; HelpRequestedError if --help is
 *   given
 */
export function parseFlags<const S extends FlagSpecs>(specs: S, argv: string[]): Flags<S> {
  const out: Record<string, unknown> = defaultFlags(specs);
  const given = new Set<string>();
  for (const [name, value] of tokens(specs, argv)) {
    if (name === "help") throw new HelpRequestedError();
    const spec = specs[name];
    if (!spec) throw new FlagError(`unknown flag: --${name}`);
    out[name] = merge(spec, name, value, given.has(name) ? out[name] : undefined);
    if (spec.fixed !== undefined && out[name] !== spec.default) {
      throw new FlagError(`invalid argument "${value}" for "--${name}" flag: ${spec.fixed}`);
    }
    const missing = spec.isFile && unreadable([out[name]].flat() as string[]);
    if (missing) {
      throw new FlagError(`invalid argument "${value}" for "--${name}" flag: ${missing}`);
    }
    given.add(name);
  }
  return out as Flags<S>;
}

function unreadable(paths: readonly string[]): string | undefined {
  for (const path of paths.filter((path) => path !== "")) {
    try {
      accessSync(path, constants.R_OK);
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      return code === "ENOENT" ? `open ${path}: no such file or directory` : message;
    }
  }
  return undefined;
}

function* tokens(specs: FlagSpecs, argv: string[]): Generator<[string, string]> {
  const options: Record<string, { type: "string" | "boolean"; multiple: true; short?: string }> = {
    help: { type: "boolean", multiple: true, short: "h" },
  };
  for (const [name, spec] of Object.entries(specs)) {
    options[name] = { type: spec.type === "bool" ? "boolean" : "string", multiple: true };
    if (name === "v") options[name] = { ...options[name], short: "v" };
  }

  // pflag allows --bool=false, but Node's parseArgs doesn't. These flags are read here, and the
  // rest is left to parseArgs.
  const rest: string[] = [];
  for (const arg of argv) {
    const match = captures(/^--([^=]+)=(.*)$/s, arg, 2);
    if (match && specs[match[0]]?.type === "bool") {
      yield [match[0], match[1]];
    } else {
      rest.push(arg);
    }
  }

  let parsed: ReturnType<typeof parseArgs>;
  try {
    parsed = parseArgs({
      args: rest,
      options,
      strict: false,
      tokens: true,
      allowPositionals: true,
    });
  } catch (error) {
    throw new FlagError((error as Error).message, { cause: error });
  }

  for (const token of parsed.tokens ?? []) {
    if (token.kind === "positional") throw new FlagError(`unknown argument: ${token.value}`);
    if (token.kind !== "option") continue;
    if (token.value === undefined && specs[token.name] && specs[token.name]?.type !== "bool") {
      throw new FlagError(`flag needs an argument: --${token.name}`);
    }
    yield [token.name, token.value ?? "true"];
  }
}

function merge(spec: FlagSpec, name: string, text: string, before: unknown): unknown {
  const invalid = (why: string) =>
    new FlagError(`invalid argument "${text}" for "--${name}" flag: ${why}`);

  switch (spec.type) {
    case "string":
      if (spec.oneOf && !spec.oneOf.includes(text)) {
        throw invalid(`must be one of ${spec.oneOf.join(", ")}`);
      }
      return text;
    case "int":
      if (!/^-?\d+$/.test(text)) throw invalid("must be an integer");
      if (spec.min !== undefined && Number(text) < spec.min) {
        throw invalid(`must be at least ${spec.min}`);
      }
      return Number(text);
    case "float":
      if (text.trim() === "" || Number.isNaN(Number(text))) throw invalid("must be a number");
      return Number(text);
    case "bool":
      if (!/^(true|false|t|f|1|0)$/i.test(text)) throw invalid("must be true or false");
      return /^(true|t|1)$/i.test(text);
    case "duration": {
      const ms = parseDuration(text);
      if (ms === undefined) throw invalid('must be a duration such as "300ms" or "1m30s"');
      if (spec.min !== undefined && ms < spec.min) {
        throw invalid(`must be at least ${formatDuration(spec.min)}`);
      }
      return ms;
    }
    case "list": {
      const items = text === "" ? [] : text.split(",");
      const problem = spec.problem?.(items);
      if (problem) throw invalid(problem);
      return [...((before as string[]) ?? []), ...items];
    }
    case "map": {
      const map = { ...((before as Record<string, string>) ?? {}) };
      for (const pair of text === "" ? [] : text.split(",")) {
        const at = pair.indexOf("=");
        if (at < 1) throw invalid("must be key=value pairs");
        map[pair.slice(0, at)] = pair.slice(at + 1);
      }

      const problem = spec.problem?.(map);
      if (problem) throw invalid(problem);
      return map;
    }
  }
}

/** Puts all these flags under one heading of --help. */
export function flagSection<const S extends FlagSpecs>(section: string, specs: S): S {
  return Object.fromEntries(
    Object.entries(specs).map(([name, spec]) => [name, { ...spec, section }]),
  ) as S;
}

/** Returns the text for --help. Headings appear in the order of their first flags. */
export function helpText(command: string, summary: string, specs: FlagSpecs): string {
  const sections = Map.groupBy(Object.entries(specs), ([, { section }]) =>
    section === undefined ? "Flags" : `${section} flags`,
  );
  const text = [...sections].map(
    ([title, flags]) =>
      `${title}:\n${flags.map(([name, spec]) => helpLine(name, spec)).join("\n")}\n`,
  );
  return `${summary}\n\nUsage:\n  ${command} [flags]\n\n${text.join("\n")}`;
}

function helpLine(name: string, spec: FlagSpec): string {
  const plain = spec.default === undefined || spec.default === "" || spec.default === false;
  const shown =
    spec.type === "duration" ? formatDuration(spec.default ?? 0) : JSON.stringify(spec.default);
  return `      --${name}${spec.type === "bool" ? "" : ` ${spec.type}`}\n            ${spec.help}${plain ? "" : ` (default ${shown})`}`;
}

/** Formats the flag values in command-line syntax, with lists in brackets as upstream does. */
export function flagTexts(
  specs: FlagSpecs,
  values: Readonly<Record<string, unknown>>,
): Record<string, string> {
  const text = (value: unknown, type: FlagSpec["type"]): string => {
    if (value === undefined) return "";
    if (Array.isArray(value)) return `[${value.join(",")}]`;
    if (type === "duration") return formatDuration(value as number);
    return typeof value === "object" && value !== null
      ? Object.entries(value)
          .map((pair) => pair.join("="))
          .join(",")
      : String(value);
  };
  return Object.fromEntries(
    Object.entries(specs).map(([name, { type }]) => [name, text(values[name], type)]),
  );
}
