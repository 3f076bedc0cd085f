import { createReadStream, statSync } from "node:fs";
import { join, posix } from "node:path";
import { createInterface } from "node:readline";
import { FieldErrors } from "@flotilla/api";
import { HttpError } from "../http.ts";

/**
 * A query for the logs of a node's services, such as `/logs/?query=kubelet&tailLines=10`
 * (KEP-2258).
 */
export interface LogQuery {
  /** Names of services, such as "kubelet". */
  services: string[];
  /** The path of one file below the log directory, instead of services. */
  file: string | undefined;
  sinceMs: number;
  untilMs: number;
  tailLines: number;
  pattern: { test(line: string): boolean } | undefined;
}

const MAX_SERVICES = 4;
const MAX_NAME_LENGTH = 256;
const MAX_TAIL_LINES = 100_000;
const OPTIONS = ["sinceTime", "untilTime", "tailLines", "pattern", "boot"];
const TIME = /\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)/;

/**
 * Parses the query parameters. Returns undefined if there are none, which is a request for the
 * directory listing.
 * @throws HttpError 400 with upstream's messages
 */
export async function parseLogQuery(params: URLSearchParams): Promise<LogQuery | undefined> {
  const specified = OPTIONS.filter((name) => params.get(name));
  if (!params.has("query") && specified.length === 0) return undefined;

  const errors = new FieldErrors();
  const names = params.getAll("query").filter((name) => name.trim() !== "");
  const files = names.filter((name) => /[/\\]/.test(name));
  const services = names.filter((name) => !files.includes(name));

  if (names.length === 0) errors.required("query", "cannot be empty with options");
  for (const name of services) {
    if (name.length > MAX_NAME_LENGTH) {
      errors.invalid("query", name, "length must be less than 100");
    } else if (/[^\w@-]/.test(name)) {
      errors.invalid("query", name, "input contains unsupported characters");
    }
  }
  if (services.length > MAX_SERVICES) errors.tooMany("query", services.length, MAX_SERVICES);
  if (files.length > 0 && services.length > 0) {
    errors.invalid("query", names.join(", "), "cannot specify a file and service");
  } else if (files.length > 1) {
    errors.invalid("query", files, "cannot specify more than one file");
  } else if (files.length === 1 && specified.length > 0) {
    errors.invalid("query", files, "cannot specify file with options");
  }

  const query = {
    services,
    file: files[0],
    ...parseOptions(params, errors),
    pattern: await parsePattern(params, errors),
  };
  if (!errors.empty) {
    const texts = errors.list.map(({ field, message }) => `${field}: ${message}`);
    throw new HttpError(400, texts.length === 1 ? texts[0]! : `[${texts.join(", ")}]`);
  }
  return query;
}

function parseOptions(
  params: URLSearchParams,
  errors: FieldErrors,
): Omit<LogQuery, "services" | "file" | "pattern"> {
  const time = (name: string, missing: number): number => {
    const text = params.get(name);
    if (!text) return missing;
    const atMs = TIME.test(text) ? Date.parse(text) : Number.NaN;
    if (Number.isNaN(atMs)) errors.invalid(name, text, "invalid time format");
    return atMs;
  };
  const sinceMs = time("sinceTime", Number.NEGATIVE_INFINITY);
  const untilMs = time("untilTime", Number.POSITIVE_INFINITY);
  if (sinceMs > untilMs) {
    errors.invalid("untilTime", params.get("untilTime"), "must be after `sinceTime`");
  }
  const tail = Number(params.get("tailLines") || MAX_TAIL_LINES);
  if (!Number.isInteger(tail) || tail < 0 || tail > MAX_TAIL_LINES) {
    errors.invalid(
      "tailLines",
      params.get("tailLines"),
      `must be between 0 and ${MAX_TAIL_LINES}, inclusive`,
    );
  }
  const boot = params.get("boot");
  if (boot && boot !== "0") {
    errors.invalid("boot", boot, "log files don't tell which boot their lines are from");
  }
  return { sinceMs, untilMs, tailLines: tail };
}

/**
 * Compiles the pattern of a log query. Few kubelets ever need regular expressions, so the library
 * for them is only loaded here.
 */
async function parsePattern(
  params: URLSearchParams,
  errors: FieldErrors,
): Promise<LogQuery["pattern"]> {
  const text = params.get("pattern");
  if (!text) return undefined;
  const { compilePattern } = await import("@flotilla/api/custom/regex.ts");
  try {
    return compilePattern(text);
  } catch (error) {
    errors.invalid("pattern", text, (error as Error).message);
    return undefined;
  }
}

/**
 * Finds the log files of a query. The file of a service has its name, with or without ".log", and
 * may be in a directory with that name. Services without a file are named in `missing`.
 */
export function findLogs(
  dir: string,
  { services, file }: LogQuery,
): { files: string[]; missing: string[] } {
  // The path is first joined to "/", so that ".." can't escape the directory.
  const find = (names: string[]) =>
    names
      .map((name) => join(dir, posix.join("/", name)))
      .find((path) => statSync(path, { throwIfNoEntry: false })?.isFile());
  const requested =
    file === undefined
      ? services.map((name) => [name, `${name}.log`, `${name}/${name}.log`])
      : [[file]];
  const found = requested.map((names) => ({ name: names[0]!, path: find(names) }));
  return {
    files: found.map(({ path }) => path).filter((path) => path !== undefined),
    missing: found.filter(({ path }) => path === undefined).map(({ name }) => name),
  };
}

/**
 * Yields the lines of a log file that match the query. A line without a timestamp inherits the
 * timestamp of the previous line.
 */
export async function* logLines(
  path: string,
  { sinceMs, untilMs, tailLines, pattern }: LogQuery,
): AsyncGenerator<string> {
  let last: string[] = [];
  let atMs = Number.NEGATIVE_INFINITY;
  for await (const line of createInterface({
    input: createReadStream(path),
    crlfDelay: Number.POSITIVE_INFINITY,
  })) {
    const time = TIME.exec(line);
    if (time) atMs = Date.parse(time[0]);
    if (
      (sinceMs > Number.NEGATIVE_INFINITY && atMs < sinceMs) ||
      atMs > untilMs ||
      (pattern && !pattern.test(line))
    ) {
      continue;
    }
    last.push(line);
    // Removing one line at a time would be slow in long logs.
    if (last.length > 2 * tailLines) last = last.slice(last.length - tailLines);
  }
  yield* last.slice(Math.max(0, last.length - tailLines));
}
