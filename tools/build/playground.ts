// Writes the site into the folder `site`, or into the one that is given: static files for any web server. Its page shows a cluster that
// runs in the reader's browser.
import { createHash } from "node:crypto";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { isBuiltin } from "node:module";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { gzipSync } from "node:zlib";
import { build } from "esbuild";
import { fill, pageFiles, replaceFiles, singlePage } from "./build-page.mjs";
import { documentPages } from "./site-documents.mjs";

const root = dirname(dirname(fileURLToPath(import.meta.url)));

// What the components need of Node's modules, and of the library ws. Everything else of them only works on real machines.
const STAND_INS = {
  crypto: "learn/playground/src/node/crypto.ts",
  events: "learn/playground/src/node/events.ts",
  https: "learn/playground/src/node/https.ts",
  net: "learn/playground/src/node/net.ts",
  path: "learn/playground/src/node/path.ts",
  util: "learn/playground/src/node/util.ts",
  ws: "learn/playground/src/node/ws.ts",
  zlib: "learn/playground/src/node/zlib.ts",
};

/** The module that takes the place of one of Node's. What has no stand-in becomes a function that says so when it is called. */
function browserModule(name) {
  const file = STAND_INS[name] && join(root, STAND_INS[name]);
  const own = file ? [...readFileSync(file, "utf8").matchAll(/^export (?:const|function|class) (\w+)/gm)].map((match) => match[1]) : [];
  const names = Object.getOwnPropertyNames(process.getBuiltinModule(name));
  const missing = names.filter((one) => /^[A-Za-z_$][\w$]*$/.test(one) && one !== "default" && !own.includes(one));
  return [
    'const onlyOnMachines = (name) => function () { throw new Error(name + " needs a real machine"); };',
    ...missing.map(
      (one, at) => `const missing${at} = /* @__PURE__ */ onlyOnMachines("${name}.${one}"); export { missing${at} as ${one} };`,
    ),
    file ? `export * from ${JSON.stringify(file)};` : "",
    `export default /* @__PURE__ */ onlyOnMachines("${name}");`,
  ].join("\n");
}

const nodeModules = {
  name: "node-modules",
  setup(build) {
    // The library that reads command lines can also start programs, which no command does here.
    build.onResolve({ filter: /^node:/ }, ({ path, importer }) => {
      if (!importer.includes("/commander/")) return undefined;
      // It needs a copy of its own: it is loaded late, as a CommonJS module, and the others need theirs from the start.
      if (path === "node:events") return { path: join(root, STAND_INS.events), suffix: "?commander" };
      return { path, namespace: path === "node:process" ? "process" : "empty" };
    });
    build.onLoad({ filter: /.*/, namespace: "process" }, () => ({ contents: "module.exports = process;", loader: "js" }));
    build.onResolve({ filter: /^[a-z]/ }, ({ path }) =>
      isBuiltin(path) ? { path: path.replace("node:", ""), namespace: "node", sideEffects: false } : undefined,
    );
    build.onLoad({ filter: /.*/, namespace: "node" }, ({ path }) => ({ contents: browserModule(path), loader: "js", resolveDir: root }));
    build.onResolve({ filter: /^ws$/ }, () => ({ path: join(root, STAND_INS.ws) }));
    // prom-client's files are for metrics of a process.
    build.onResolve({ filter: /^\.\/lib\/(defaultMetrics|pushgateway|cluster)$/ }, ({ path }) => ({ path, namespace: "empty" }));
    build.onLoad({ filter: /.*/, namespace: "empty" }, () => ({ contents: "module.exports = {};", loader: "js" }));
  },
};

/** Returns the files of all labs as one, by their paths. The page loads it when somebody opens the labs. */
function labTexts() {
  const folder = join(root, "labs");
  const paths = readdirSync(folder, { recursive: true }).filter((path) => /\/(lab\.yaml|\w+\.md)$/.test(path));
  return Buffer.from(JSON.stringify(Object.fromEntries(paths.sort().map((path) => [path, readFileSync(join(folder, path), "utf8")]))));
}

const CLUSTER = join(root, "learn/playground/src/main.ts");

/** Bundles a program for browsers, by default the cluster that runs in a Web Worker. */
async function bundle(program = CLUSTER, minify = true) {
  const { outputFiles } = await build({
    entryPoints: [program],
    bundle: true,
    format: "esm",
    platform: "browser",
    target: "es2022",
    minify,
    legalComments: "none",
    logLevel: "warning",
    inject: [join(root, "learn/playground/src/node/globals.ts")],
    plugins: [nodeModules],
    write: false,
    outfile: "cluster.js",
  });
  return outputFiles[0];
}

/** Returns the functions of Node, such as "fs.close", that the cluster names although they don't exist in a browser. */
async function leftOfNode() {
  const { text } = await bundle(CLUSTER, false);
  return [...text.matchAll(/onlyOnMachines\d*\("([^"]+\.[^"]+)"\)/g)].map((match) => match[1]).sort();
}

/** Bundles a small program of the page that has a fixed name, because other pages or the browser know it by that. */
async function bundleSmall(program, define = {}) {
  const options = { bundle: true, format: "esm", target: "es2022", minify: true, write: false, define, logLevel: "warning" };
  const { outputFiles } = await build({ ...options, entryPoints: [join(root, program)] });
  return Buffer.from(outputFiles[0].contents);
}

async function siteFiles(quality) {
  const cluster = Buffer.from((await bundle()).contents);
  const files = await pageFiles("learn/dashboard/src/site.ts", "learn/dashboard/src/site.html", { CLUSTER: cluster }, quality);
  const labs = labTexts();
  const packed = (contents) => gzipSync(contents, { level: 9 }).toString("base64");
  const contents = { PROGRAM: packed(`(() => {"use strict";${cluster}\n})();`), LABS: packed(labs) };
  const saved = await singlePage("learn/dashboard/src/saved.ts", "learn/dashboard/src/saved.html", contents);
  files.delete("recorded.html");
  files.set("saved.html", Buffer.from(saved));
  files.set("labs.json", labs);
  const { outputFiles } = await build({
    entryPoints: [join(root, "learn/dashboard/src/style/documents.css")],
    bundle: true,
    minify: true,
    write: false,
  });
  const style = `documents-${hashOf(outputFiles[0].contents)}.css`;
  files.set(`assets/${style}`, Buffer.from(outputFiles[0].contents));
  const icon = [...files.keys()].find((path) => /^assets\/icon.*svg$/.test(path)).slice("assets/".length);
  for (const [path, contents] of documentPages(root, { style, icon })) files.set(path, contents);
  const example = readFileSync(join(root, "learn/dashboard/src/embed/example.html"), "utf8");
  files.set("example.html", Buffer.from(fill(example, { ICON: icon, DOCS: style })));
  files.set("flotilla-cluster.js", await bundleSmall("learn/dashboard/src/embed/flotilla-cluster.ts"));
  files.set("offline.js", await offlineProgram(files));
  return files;
}

/** Returns the service worker, which keeps all files in the browser. */
async function offlineProgram(files) {
  const kept = [...files].filter(([path]) => !/\.(br|gz)$/.test(path));
  const version = hashOf(Buffer.concat(kept.map(([, contents]) => contents)));
  const paths = kept.map(([path]) => path.replace(/^index\.html$/, "./"));
  return bundleSmall("learn/dashboard/src/offline.ts", { VERSION: JSON.stringify(version), FILES: JSON.stringify(paths) });
}

const hashOf = (contents) => createHash("sha256").update(contents).digest("hex").slice(0, 8);

if (process.argv[2] === "--left-of-node") console.log((await leftOfNode()).join("\n"));
else if (process.argv[2] === "--program") writeFileSync(process.argv[4], (await bundle(process.argv[3])).contents);
else {
  const forTests = process.argv[2] === "--for-tests";
  const folder = process.argv[forTests ? 3 : 2] ?? join(root, "site");
  const files = await siteFiles(forTests ? 10 : undefined);
  replaceFiles(folder, files);
  const bytes = [...files].filter(([path]) => path.endsWith(".js.br")).reduce((sum, [, { length }]) => sum + length, 0);
  console.log(`The site is in ${folder}. Its scripts have ${Math.round(bytes / 1000)} kB when compressed.`);
  console.log(`Any web server can serve it, for example: npx http-server ${folder}`);
}
