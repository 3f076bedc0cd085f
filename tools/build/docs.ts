// Builds the documentation site with VitePress. Its configuration is in docs/.vitepress.
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative, resolve } from "node:path";
import { parseArgs } from "node:util";
import { experimentJsonSchema } from "../../chaos/experiment/src/file/read.ts";
import { ROOT } from "../lib/repository.ts";
import type { Files } from "./dashboard.ts";
import { writeIfChanged } from "./files.ts";
import { Bundler, formatNotices, NOTICES_FILE } from "./notices.ts";

/** The part of Rollup's output that says which modules each chunk contains. */
type RollupBundle = Record<
  string,
  { type: string; modules?: Record<string, { renderedLength: number }> }
>;

/**
 * Returns the files of the documentation site.
 * @param base the URL path under which they will be served, such as "/docs/"
 * @throws Error if a document has a dead link
 */
export async function docsFiles(bundler: Bundler, base: string): Promise<Files> {
  const { build } = await import("vitepress");
  const recordInputs = {
    name: "record-inputs",
    generateBundle(_options: unknown, bundle: RollupBundle) {
      for (const [id, { renderedLength }] of Object.values(bundle).flatMap(({ modules = {} }) =>
        Object.entries(modules),
      )) {
        if (renderedLength > 0 && id.startsWith(ROOT)) bundler.addInput(id.replace(/\?.*/, ""));
      }
    },
  };
  const outDir = mkdtempSync(join(tmpdir(), "flotilla-docs-"));
  try {
    await build(join(ROOT, "docs"), { base, outDir, rollupOptions: { plugins: [recordInputs] } });
    const entries = readdirSync(outDir, { recursive: true, withFileTypes: true }).filter((entry) =>
      entry.isFile(),
    );
    const paths = entries.map((entry) => join(entry.parentPath, entry.name)).sort();
    const files: Files = new Map(paths.map((path) => [relative(outDir, path), readFileSync(path)]));
    return files.set("experiment.schema.json", Buffer.from(experimentJsonSchema()));
  } finally {
    rmSync(outDir, { recursive: true, force: true });
  }
}

/**
 * Returns the URL path of the documentation, given that of the playground, such as "/" or
 * "/flotilla".
 */
export const docsBase = (siteBase: string): string => join("/", siteBase, "docs/");

/** Builds only the documentation, into the docs directory of a site. */
export async function main(args: string[]): Promise<void> {
  const { values, positionals } = parseArgs({
    args,
    options: { base: { type: "string", default: "/" } },
    allowPositionals: true,
  });
  const [site = join(ROOT, "site")] = positionals;
  const bundler = new Bundler();
  const files = await docsFiles(bundler, docsBase(values.base));
  files.set(NOTICES_FILE, formatNotices(bundler.notices()));
  for (const [path, contents] of files) writeIfChanged(resolve(site, "docs", path), contents);
  console.log(
    `Built the documentation in ${join(site, "docs")}. Serve ${site} with any web server, and open ${docsBase(values.base)}`,
  );
}
