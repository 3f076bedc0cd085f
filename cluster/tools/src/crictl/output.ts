import { table } from "@flotilla/base";
import { type Command, Option } from "commander";
import { stringify } from "yaml";
import type { Session } from "./deps.ts";

const ID_LENGTH = 13;
const NANOS_PER_MS = 1_000_000n;

export const shortId = (id: string): string => id.replace(/^sha256:/, "").slice(0, ID_LENGTH);

/** Converts a CRI timestamp, which is in nanoseconds since the epoch. */
export const toMilliseconds = (nanos: string): number => Number(BigInt(nanos) / NANOS_PER_MS);

/** Formats a CRI timestamp as RFC 3339. Go's zero time stands for an unset one. */
export const timestamp = (nanos: string): string =>
  nanos === "0" ? "0001-01-01T00:00:00Z" : new Date(toMilliseconds(nanos)).toISOString();

/** Formats an age as Docker's go-units does: "5 seconds ago", "About a minute ago". */
export function ago(elapsedMs: number): string {
  const seconds = Math.floor(elapsedMs / 1000);
  const minutes = Math.floor(seconds / 60);
  const hours = Math.round(seconds / 3600);
  if (seconds < 1) return "Less than a second ago";
  if (seconds < 60) return seconds === 1 ? "1 second ago" : `${seconds} seconds ago`;
  if (minutes < 60) return minutes === 1 ? "About a minute ago" : `${minutes} minutes ago`;
  if (hours < 48) return hours === 1 ? "About an hour ago" : `${hours} hours ago`;
  return hours < 14 * 24
    ? `${Math.floor(hours / 24)} days ago`
    : `${Math.floor(hours / (7 * 24))} weeks ago`;
}

/** Formats a size with SI units and this many significant digits: "4.26MB". */
export function size(bytes: number, digits: number): string {
  const units = ["B", "kB", "MB", "GB", "TB"];
  const power = Math.min(units.length - 1, Math.floor(Math.log10(Math.max(1, bytes)) / 3));
  return `${Number((bytes / 1000 ** power).toPrecision(digits))}${units[power]}`;
}

/** Returns the name of a protobuf enum's value. */
export const enumName = (values: Record<string, number>, value: number): string =>
  Object.keys(values).find((name) => values[name] === value) ?? String(value);

/**
 * Formats rows as a table. crictl's columns are at least 20 characters wide, including the three
 * spaces between them.
 */
export const columns = (rows: readonly (readonly string[])[]): string =>
  table(rows.map((row) => row.map((cell) => cell.padEnd(17))));

export type Format = "json" | "yaml" | "table";

export const formatOption = (choices: Format[], fallback: Format): Option =>
  new Option("-o, --output <format>", "Output format").choices(choices).default(fallback);

export const formatStructured = (value: unknown, format: Format): string =>
  format === "yaml"
    ? stringify(value, { sortMapEntries: true, lineWidth: 0 })
    : `${JSON.stringify(value, null, 2)}\n`;

/** Parses the values of a verbose response's `info`, which are JSON by convention. */
export const parseInfo = (info: Record<string, string>): Record<string, unknown> =>
  Object.fromEntries(
    Object.entries(info).map(([key, text]) => [key, /^[{[]/.test(text) ? JSON.parse(text) : text]),
  );

export interface ListOptions {
  quiet?: boolean;
  /** Whether IDs are shortened. False with --no-trunc. */
  trunc: boolean;
  output: Format;
}

/** Adds the options of `ListOptions`. */
export const listCommand = (command: Command): Command =>
  command
    .option("-q, --quiet", "Only display IDs")
    .option("--no-trunc", "Show output without truncating the ID")
    .addOption(formatOption(["json", "yaml", "table"], "table"));

export interface List {
  ids: string[];
  /** What JSON and YAML show. */
  response: object;
  /** Returns the header and the rows. `id` shortens an ID, unless the user wants all of it. */
  rows: (id: (full: string) => string) => string[][];
}

export function printList(
  { print }: Session,
  { quiet, trunc, output }: ListOptions,
  { ids, response, rows }: List,
): void {
  if (output !== "table") {
    print(formatStructured(response, output));
  } else if (quiet) {
    print(ids.map((id) => `${id}\n`).join(""));
  } else {
    print(columns(rows(trunc ? shortId : (id) => id)));
  }
}

/** Collects the values of --label. */
export function addLabel(
  text: string,
  labels: Record<string, string> = {},
): Record<string, string> {
  const equals = text.indexOf("=");
  if (equals < 0) throw new Error(`incorrectly specified label: ${text}`);
  return { ...labels, [text.slice(0, equals)]: text.slice(equals + 1) };
}

export const newestFirst = <T extends { createdAt: string }>(items: readonly T[]): T[] =>
  items.toSorted((a, b) => Number(BigInt(b.createdAt) - BigInt(a.createdAt)));

/** Returns whether a text matches a filter, which is a regular expression. */
export const matches = (pattern: string | undefined, text = ""): boolean =>
  pattern === undefined || new RegExp(pattern).test(text);
