import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "../../support/run.ts";

/**
 * Returns the code blocks in a section of a page.
 * @param page its path below `docs`
 * @param heading the section's heading, of the first or second level
 */
export function readBlocks(page: string, heading: string): string[] {
  const sections = readFileSync(join(ROOT, "docs", page), "utf8").split(/^##? /m);
  const section = sections.find((text) => text.startsWith(`${heading}\n`));
  assert.ok(section, `${page} has no section "${heading}"`);
  return [...section.matchAll(/^```\w*\n(.*?)^```/gms)].map(([, block = ""]) => block.trim());
}
