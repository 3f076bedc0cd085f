import { mkdirSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";

/** The text of a report in each format, by file extension. */
type ReportTexts = Record<"json" | "xml" | "md" | "html", string>;

/** Returns a file name such as "etcd-leader-20270101T100000Z", given an RFC 3339 date. */
export const nameReport = (name: string, date: string): string =>
  `${name}-${date.replaceAll(/[-:]/g, "")}`;

/** Writes a file of a report, and creates its directory if necessary. */
export function writeReportFile(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}

/** Writes each format of a report to `path`, with the format's extension added. */
export function writeFormats(path: string, texts: ReportTexts): void {
  for (const [extension, text] of Object.entries(texts)) {
    writeReportFile(`${path}.${extension}`, text);
  }
}
