import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { gzip } from "node:zlib";
import type { Excerpt } from "@flotilla/recording";

/**
 * Embeds an excerpt of a recording in the standalone dashboard from the build. Returns the HTML.
 */
export async function exportHtml(assets: string, excerpt: Excerpt): Promise<string> {
  const template = await readFile(join(assets, "recorded.html"), "utf8");
  const compressed = await promisify(gzip)(JSON.stringify(excerpt));
  return template.replace("RECORDING", compressed.toString("base64"));
}
