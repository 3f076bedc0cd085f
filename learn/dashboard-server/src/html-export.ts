import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { gzip } from "node:zlib";
import type { Excerpt } from "@flotilla/recording";

/** Puts a part of a recording into the page that needs no server, which the build has made. Returns it as HTML. */
export async function pageFile(assets: string, excerpt: Excerpt): Promise<string> {
  const page = await readFile(join(assets, "recorded.html"), "utf8");
  const packed = await promisify(gzip)(JSON.stringify(excerpt));
  return page.replace("RECORDING", packed.toString("base64"));
}
