import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { toHtml } from "./html.ts";
import { toJson, toJUnit } from "./machine-readable.ts";
import { toMarkdown } from "./markdown.ts";
import { formatPatch, listPatchFiles, type Report } from "./report.ts";

/**
 * Writes a report in all formats, with its patches and experiments, into a new directory.
 * @returns that directory
 */
export function writeCheckReport(parent: string, report: Report): string {
  mkdirSync(parent, { recursive: true });
  const directory = join(parent, `check-${report.name}-${report.date.replaceAll(/[-:]/g, "")}`);
  const write = (path: string, text: string) => {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), text);
  };

  write("report.json", toJson(report));
  write("report.xml", toJUnit(report));
  write("report.md", toMarkdown(report));
  write("report.html", toHtml(report));
  for (const file of report.findings.flatMap(listPatchFiles)) write(file.path, formatPatch(file));
  for (const { scenario, experiment } of report.results) {
    if (experiment) write(`experiments/${scenario.name}.yaml`, experiment);
  }
  return directory;
}
