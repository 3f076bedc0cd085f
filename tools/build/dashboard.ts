// Bundles the live page (learn/dashboard) into dist/dashboard: index.html, and in assets/ everything else. The names there contain a
// hash of the content, so that browsers may keep these files forever. Next to each file are its compressed forms.
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { brotliCompressSync, constants, gzipSync } from "node:zlib";
import { build } from "esbuild";

const root = dirname(dirname(fileURLToPath(import.meta.url)));
const room = join(root, "learn/dashboard");

const OPTIONS = {
  outdir: "/assets",
  bundle: true,
  format: "esm",
  platform: "browser",
  target: "es2022",
  minify: true,
  legalComments: "none",
  jsx: "automatic",
  jsxImportSource: "preact",
  logLevel: "warning",
  write: false,
};

/**
 * Puts texts in the place of words in capital letters. All are replaced in one pass, because an inserted text may contain such a word by
 * chance: a megabyte of base64 contains "LABS" in one of thirteen builds.
 * @param texts by the word that stands for each. Only its first place is filled.
 */
export function fill(template, texts) {
  const left = new Map(Object.entries(texts));
  const filled = template.replace(/\b[A-Z][A-Z-]+\b/g, (word) => {
    const text = left.get(word) ?? word;
    left.delete(word);
    return text;
  });
  if (left.size > 0) throw new Error(`the page has no place for ${[...left.keys()].join(", ")}`);
  return filled;
}

/** Writes the page into a folder. */
export async function buildPage(folder = join(root, "dist/dashboard")) {
  replaceFiles(folder, await pageFiles("learn/dashboard/src/main.ts", "learn/dashboard/src/index.html"));
}

/**
 * Returns the files of a page by their paths.
 * @param script the page's program, and its HTML
 * @param others further files for assets/, by the word in capital letters that stands for each in the HTML
 * @param quality of the compression, from 0 to 11. With 10, files are 2 % larger, and compressing them takes half as long
 */
export async function pageFiles(script, page, others = {}, quality = constants.BROTLI_MAX_QUALITY) {
  const result = await build({
    ...OPTIONS,
    entryPoints: { main: join(root, script), style: join(room, "src/style/index.css"), icon: join(room, "src/style/icon.svg") },
    splitting: true,
    loader: { ".svg": "copy" },
    entryNames: "[name]-[hash]",
    chunkNames: "part-[hash]",
  });
  const files = new Map(result.outputFiles.map(({ path, contents }) => [`assets/${basename(path)}`, Buffer.from(contents)]));
  const named = (name, end) => basename([...files.keys()].find((path) => path.startsWith(`assets/${name}-`) && path.endsWith(end)));
  const names = { SCRIPT: named("main", ".js"), STYLE: named("style", ".css"), ICON: named("icon", ".svg") };
  for (const [word, contents] of Object.entries(others)) {
    names[word] = `${word.toLowerCase()}-${createHash("sha256").update(contents).digest("hex").slice(0, 8)}.js`;
    files.set(`assets/${names[word]}`, contents);
  }
  files.set("index.html", Buffer.from(fill(readFileSync(join(root, page), "utf8"), names)));
  const recorded = Buffer.from(await singlePage("learn/dashboard/src/recorded.ts", "learn/dashboard/src/recorded.html"));
  for (const [path, contents] of [...files]) {
    files.set(`${path}.br`, brotliCompressSync(contents, { params: { [constants.BROTLI_PARAM_QUALITY]: quality } }));
    files.set(`${path}.gz`, gzipSync(contents, { level: 9 }));
  }
  files.set("recorded.html", recorded);
  return files;
}

/** Writes files into a folder, and removes from its assets what an earlier build left there. */
export function replaceFiles(folder, files) {
  mkdirSync(join(folder, "assets"), { recursive: true });
  // index.html is last, so that at any time all files exist that it names.
  for (const [path, contents] of [...files].sort(([a], [b]) => Number(a.startsWith("index")) - Number(b.startsWith("index")))) {
    const target = join(folder, path);
    mkdirSync(dirname(target), { recursive: true });
    if (existsSync(target) && readFileSync(target).equals(contents)) continue;
    writeFileSync(`${target}.new-${process.pid}`, contents);
    renameSync(`${target}.new-${process.pid}`, target);
  }
  for (const name of readdirSync(join(folder, "assets")))
    if (!files.has(`assets/${name}`)) rmSync(join(folder, "assets", name), { force: true });
}

/**
 * Returns a page as a single file. A recording takes the place of the word RECORDING when somebody saves the page.
 * @param script the page's program, and its HTML
 * @param others further texts, by the word in capital letters that stands for each in the HTML
 */
export async function singlePage(script, page, others = {}) {
  const { outputFiles } = await build({
    ...OPTIONS,
    entryPoints: { script: join(root, script), style: join(room, "src/style/index.css") },
    entryNames: "[name]",
  });
  const [written, style] = ["script.js", "style.css"].map((file) => outputFiles.find(({ path }) => basename(path) === file).text);
  // In HTML, a script with a text such as "<!-- <script>" wouldn't end at its end tag, and browsers don't run scripts without an end.
  const program = written.replaceAll("<!--", "\\x3c!--");
  // The browser only runs the script and the style with these hashes, whatever else somebody writes into the file.
  const hashOf = (text) => `sha256-${createHash("sha256").update(text).digest("base64")}`;
  const hashes = { "HASH-OF-STYLE": hashOf(style), "HASH-OF-SCRIPT": hashOf(program) };
  return fill(readFileSync(join(root, page), "utf8"), { ...hashes, STYLE: style, SCRIPT: program, ...others });
}
