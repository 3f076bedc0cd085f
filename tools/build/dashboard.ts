// Bundles the dashboard (learn/dashboard) into index.html and assets/. Asset names contain a
// content hash, so browsers can cache them indefinitely. Each file also has a Brotli and a gzip
// version.
import { createHash } from "node:crypto";
import { readdirSync, rmSync } from "node:fs";
import { basename, join } from "node:path";
import { brotliCompressSync, constants, gzipSync } from "node:zlib";
import type { BuildOptions, OutputFile, Plugin } from "esbuild";
import { ROOT, readText } from "../lib/repository.ts";
import { writeIfChanged } from "./files.ts";
import type { Bundler } from "./notices.ts";

/** File contents by path, relative to the output directory. */
export type Files = Map<string, Buffer>;

/** The entry points of a page, relative to the repository root. */
export interface Page {
  script: string;
  html: string;
}

const DASHBOARD: Page = {
  script: "learn/dashboard/src/main.ts",
  html: "learn/dashboard/src/index.html",
};
const RECORDING: Page = {
  script: "learn/dashboard/src/recorded.ts",
  html: "learn/dashboard/src/recorded.html",
};
const STYLE = "learn/dashboard/src/style/index.css";
const ICON = "learn/dashboard/src/style/icon.svg";

const OPTIONS: BuildOptions = {
  outdir: "/assets",
  format: "esm",
  platform: "browser",
  target: "es2024",
  minify: true,
  charset: "utf8",
  legalComments: "none",
  jsx: "automatic",
  jsxImportSource: "preact",
};

export const contentHash = (contents: Uint8Array): string =>
  createHash("sha256").update(contents).digest("hex").slice(0, 8);

/**
 * Replaces the first occurrence of each uppercase placeholder. It makes a single pass, because an
 * inserted value may contain another placeholder by chance: a megabyte of base64 contains "LABS" in
 * one of thirteen builds.
 * @throws Error if the template lacks one of the placeholders
 */
export function fillTemplate(template: string, values: Record<string, string>): string {
  const remaining = new Map(Object.entries(values));
  const filled = template.replace(/\b[A-Z][A-Z-]+\b/g, (word) => {
    const value = remaining.get(word) ?? word;
    remaining.delete(word);
    return value;
  });
  if (remaining.size > 0) {
    throw new Error(`the template has no placeholder ${[...remaining.keys()].join(", ")}`);
  }
  return filled;
}

/** Returns the hashed file name of an entry point's asset, such as "main-5NQ2XK7B.js". */
export function assetName(files: Files, entry: string, extension: string): string {
  const path = [...files.keys()].find(
    (each) => each.startsWith(`assets/${entry}-`) && each.endsWith(extension),
  );
  if (!path) throw new Error(`the build produced no ${entry}${extension}`);
  return basename(path);
}

export const collectAssets = (outputs: readonly OutputFile[]): Files =>
  new Map(outputs.map(({ path, contents }) => [`assets/${basename(path)}`, Buffer.from(contents)]));

/** Writes the dashboard to dist/dashboard. */
export async function buildDashboard(bundler: Bundler): Promise<void> {
  const files = await bundlePage(bundler, DASHBOARD);
  files.set("recorded.html", await bundleStandalonePage(bundler, RECORDING));
  writeSite(join(ROOT, "dist/dashboard"), files);
}

interface PageOptions {
  /** Additional assets. */
  scripts?: Files;
  /** Additional values, by their placeholder in the HTML. */
  values?: Record<string, string>;
  plugins?: Plugin[];
  /** Of Brotli, from 0 to 11. At 10, files are 2% larger, and compression takes half as long. */
  quality?: number | undefined;
}

/** Bundles a page into index.html and its assets. */
export async function bundlePage(
  bundler: Bundler,
  page: Page,
  {
    scripts = new Map(),
    values = {},
    plugins = [],
    quality = constants.BROTLI_MAX_QUALITY,
  }: PageOptions = {},
): Promise<Files> {
  const outputs = await bundler.bundle({
    ...OPTIONS,
    entryPoints: { main: page.script, style: STYLE, icon: ICON },
    splitting: true,
    plugins,
    loader: { ".svg": "copy" },
    entryNames: "[name]-[hash]",
    chunkNames: "[name]-[hash]",
  });

  const files: Files = new Map([...collectAssets(outputs), ...scripts]);
  const names: Record<string, string> = {
    ...values,
    SCRIPT: assetName(files, "main", ".js"),
    STYLE: assetName(files, "style", ".css"),
    ICON: assetName(files, "icon", ".svg"),
  };
  files.set("index.html", Buffer.from(fillTemplate(readText(page.html), names)));

  for (const [path, contents] of [...files]) {
    files.set(
      `${path}.br`,
      brotliCompressSync(contents, { params: { [constants.BROTLI_PARAM_QUALITY]: quality } }),
    );
    files.set(`${path}.gz`, gzipSync(contents, { level: 9 }));
  }
  return files;
}

/** Writes files to a directory, and removes the assets of earlier builds. */
export function writeSite(directory: string, files: Files): void {
  // index.html is written last, so that it never refers to a file that doesn't exist yet.
  const ordered = [...files].sort(
    ([a], [b]) => Number(a.startsWith("index")) - Number(b.startsWith("index")),
  );
  for (const [path, contents] of ordered) writeIfChanged(join(directory, path), contents);
  for (const name of readdirSync(join(directory, "assets"))) {
    if (!files.has(`assets/${name}`)) rmSync(join(directory, "assets", name), { force: true });
  }
}

/**
 * Bundles a page into one HTML file. Its placeholder RECORDING is filled later, when a user saves
 * the page.
 * @param values additional values, by their placeholder in the HTML
 */
export async function bundleStandalonePage(
  bundler: Bundler,
  page: Page,
  values: Record<string, string> = {},
): Promise<Buffer> {
  const bundleText = async (entry: string) =>
    (await bundler.bundleFile({ ...OPTIONS, entryPoints: [entry] })).toString();
  const style = await bundleText(STYLE);
  // After "<!-- <script>", an HTML parser would ignore the script's end tag, and browsers don't run
  // an unterminated script.
  const script = (await bundleText(page.script)).replaceAll("<!--", "\\x3c!--");
  // The Content Security Policy allows only the script and style with these hashes, whatever else
  // is written into the file.
  const cspHash = (text: string) => `sha256-${createHash("sha256").update(text).digest("base64")}`;
  const hashes = { "HASH-OF-STYLE": cspHash(style), "HASH-OF-SCRIPT": cspHash(script) };
  return Buffer.from(
    fillTemplate(readText(page.html), { ...hashes, STYLE: style, SCRIPT: script, ...values }),
  );
}
