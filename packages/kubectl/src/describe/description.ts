/** Collects the lines of a description. Cells are aligned across adjacent lines. */
import { humanDuration } from "@flotilla/api";
import { LAST_APPLIED } from "../objects/last-applied.ts";
import { alignColumns } from "../print/tab-writer.ts";
import { escapeTerminal } from "../print/table.ts";

/** The length above which an annotation is truncated. */
const MAX_ANNOTATION_LENGTH = 140;

type Cell = string | number | bigint | boolean | undefined;

export class Description {
  readonly nowMs: number;
  private text = "";

  constructor(nowMs: number) {
    this.nowMs = nowMs;
  }

  /** Adds a line. Each level is indented by two spaces. */
  line(level: number, ...cells: readonly Cell[]): void {
    this.text += escapeTerminal(
      `${"  ".repeat(level)}${cells.map((cell) => cell ?? "").join("\t")}\n`,
    );
  }

  /** Adds a line if there is a value. */
  maybe(level: number, title: string, value: Cell): void {
    if (value !== undefined && value !== "") this.line(level, title, value);
  }

  /** Adds a title with several values, each on a line of its own. */
  values(title: string, values: readonly string[], indent = ""): void {
    const shown = values.length === 0 ? ["<none>"] : values;
    for (const [index, value] of shown.entries()) {
      const heading = index === 0 ? `${title}:` : "";
      this.text += escapeTerminal(`${indent}${heading}\t${value}\n`);
    }
  }

  labels(title: string, labels: Readonly<Record<string, string>> | undefined): void {
    this.values(title, formatPairs(labels));
  }

  annotations(title: string, annotations: Readonly<Record<string, string>> | undefined): void {
    const shown = Object.entries(annotations ?? {})
      .filter(([key]) => key !== LAST_APPLIED)
      .sort(([a], [b]) => (a < b ? -1 : 1));
    const values = shown.flatMap(([key, raw]) => {
      const value = raw.replace(/\n$/, "");
      const oneLine = `${key}: ${value}`;
      if (oneLine.length <= MAX_ANNOTATION_LENGTH && !value.includes("\n")) return [oneLine];
      return [
        `${key}:`,
        ...value.split("\n").map((line) => `  ${truncate(line, MAX_ANNOTATION_LENGTH - 2)}`),
      ];
    });
    this.values(title, values);
  }

  since(time: string | null | undefined): string {
    return since(time, this.nowMs);
  }

  /** The text with tabs between the cells. */
  get raw(): string {
    return this.text;
  }

  toString(): string {
    return alignColumns(this.text);
  }
}

/** Returns the age of a timestamp, such as "5m". */
export const since = (time: string | null | undefined, nowMs: number): string =>
  time ? humanDuration(nowMs - Date.parse(time)) : "<unknown>";

export const formatPairs = (labels: Readonly<Record<string, string>> | undefined): string[] =>
  Object.entries(labels ?? {})
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([key, value]) => `${key}=${value}`);

export const truncate = (text: string, maxLength: number): string =>
  text.length > maxLength ? `${text.slice(0, maxLength)}...` : text;

const DAYS = ["Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"];
const MONTHS = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];
/** Go's zero time, the beginning of the year 1. */
const GO_ZERO_TIME_MS = -62_135_596_800_000;

/** Formats a time as in RFC 1123, such as "Mon, 02 Jan 2006 15:04:05 +0000". */
export function longTime(time: string | null | undefined): string {
  const date = new Date(time ? Date.parse(time) : GO_ZERO_TIME_MS);
  const twoDigits = (number: number) => String(number).padStart(2, "0");
  const weekday = DAYS[date.getUTCDay()];
  const day = twoDigits(date.getUTCDate());
  const month = MONTHS[date.getUTCMonth()];
  const year = String(date.getUTCFullYear()).padStart(4, "0");
  const clock = [date.getUTCHours(), date.getUTCMinutes(), date.getUTCSeconds()].map(twoDigits);
  return `${weekday}, ${day} ${month} ${year} ${clock.join(":")} +0000`;
}

export const yesNo = (value: boolean | undefined): string => (value ? "True" : "False");
export const yesNoUnset = (value: boolean | undefined): string =>
  value === undefined ? "<unset>" : yesNo(value);
export const orNone = (text: string | undefined): string => text || "<none>";
export const orUnset = (value: Cell): string =>
  value === undefined || value === "" ? "<unset>" : String(value);
