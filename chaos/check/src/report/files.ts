import { join } from "node:path";
import { nameReport, writeFormats, writeReportFile } from "@flotilla/chaos-runner";
import { toHtml } from "./html.ts";
import { toJson, toJUnit } from "./machine-readable.ts";
import { toMarkdown } from "./markdown.ts";
import { formatPatch, listPatchFiles, type Report } from "./report.ts";

/**
 * Writes a report in all formats, with its patches and experiments, into a new directory.
 * @returns that directory
 */
export function writeCheckReport(parent: string, report: Report): string {
  const directory = join(parent, nameReport(`check-${report.name}`, report.date));
  writeFormats(join(directory, "report"), {
    json: toJson(report),
    xml: toJUnit(report),
    md: toMarkdown(report),
    html: toHtml(report),
  });

  const write = (path: string, text: string) => writeReportFile(join(directory, path), text);
  for (const file of report.findings.flatMap(listPatchFiles)) write(file.path, formatPatch(file));
  for (const { scenario, experiment } of report.results) {
    if (experiment) write(`experiments/${scenario.name}.yaml`, experiment);
  }
  return directory;
}
