// Makes npm packages of the libraries: JavaScript and type declarations of their own instead of TypeScript sources, so that they work in
// any project. A workspace is such a library if its package.json has `publishConfig`.
import { chmodSync, copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { NODE, ROOT, run } from "../prepare.mjs";
import { workspaces } from "../workspaces.mjs";
import { kubernetesTypes } from "./kubernetes-types.mjs";

/** Returns the files in a folder and in the folders below it, with their paths from there. */
const filesIn = (folder) => readdirSync(folder, { recursive: true }).filter((path) => /\.(js|ts)$/.test(path));
const readJson = (path) => JSON.parse(readFileSync(join(ROOT, path), "utf8"));
const root = readJson("package.json");

/** Files that only tests of this repository use. */
const ONLY_TESTS = /\.test\.ts$|(^|\/)(testing|simulation|integration)\//;
/** Exports for the tests of this repository. All files of a service are exported for its simulation, which isn't published. */
const FOR_TESTS = /^\.\/(testing(\/.*)?|\*\.ts)$/;

/** Returns the libraries, each with its folder, its package.json, and the sources that others can import. */
export function libraries() {
  return workspaces()
    .map(({ directory, manifest }) => ({ room: directory, own: manifest }))
    .filter(({ own }) => own.publishConfig)
    .map(({ room, own }) => ({ room, own, exports: Object.entries(own.exports).filter(([path]) => !FOR_TESTS.test(path)) }));
}

/** Compiles the libraries with all that they import. Fails if they use something that the oldest supported Node lacks. */
function compile(found, folder) {
  // The compiler writes nothing for sources that it only finds through node_modules, so all of them are named.
  const files = found.flatMap(({ room }) =>
    filesIn(join(ROOT, room, "src"))
      .filter((path) => !ONLY_TESTS.test(path))
      .map((path) => join(ROOT, room, "src", path)),
  );
  const compilerOptions = {
    noEmit: false,
    declaration: true,
    incremental: false,
    tsBuildInfoFile: null,
    rewriteRelativeImportExtensions: true,
    rootDir: ROOT,
    outDir: join(folder, "compiled"),
    target: "es2023", // what Node 20 knows
    lib: ["es2023", "esnext.disposable"],
    typeRoots: [join(ROOT, "node_modules/@types")],
  };
  const config = join(folder, "tsconfig.json");
  writeFileSync(config, JSON.stringify({ extends: join(ROOT, "tsconfig.json"), compilerOptions, include: [], files }));
  run(NODE, [join(ROOT, "node_modules/typescript/bin/tsc"), "-p", config]);
}

/** Sources import each other by names that end in `.ts`. The compiler only changes that in relative imports of JavaScript. */
const toJs = (text) => text.replace(/((?:from|import)\s*\(?\s*"(?:\.|@flotilla\/)[^"]*)\.ts"/g, '$1.js"');

/** Links to other files of this repository would lead nowhere, so only their text is kept. */
export const withoutRelativeLinks = (text) => text.replace(/\[([^\]]+)\]\((?![a-z]+:|#)[^)]+\)/g, "$1");

function manifest({ own, exports }, usesNodeTypes) {
  const rangeOf = (name) => (name.startsWith("@flotilla/") ? root.version : root.dependencies[name]);
  const { access, bin } = own.publishConfig;
  const published = ([path, source]) => {
    const file = source.replace("./src/", "./dist/").replace(/\.ts$/, "");
    return [path.replace(/\.ts$/, ".js"), { types: `${file}.d.ts`, default: `${file}.js` }];
  };
  return {
    name: own.name,
    version: root.version,
    description: own.description,
    keywords: own.keywords,
    license: own.license,
    type: "module",
    sideEffects: own.sideEffects,
    engines: root.engines,
    exports: { ...Object.fromEntries(exports.map(published)), "./package.json": "./package.json" },
    ...(bin && { bin: Object.fromEntries(Object.keys(bin).map((name) => [name, `bin/${name}.js`])) }),
    dependencies: {
      ...Object.fromEntries(Object.keys(own.dependencies ?? {}).map((name) => [name, rangeOf(name)])),
      ...(usesNodeTypes && { "@types/node": root.engines.node }),
    },
    peerDependencies: own.peerDependencies,
    publishConfig: { access },
  };
}

/** Writes the folder of each library below `folder`, ready for `npm pack`. Returns these folders. */
export function writeLibraries(folder) {
  const found = libraries();
  compile(found, folder);
  return found.map((library) => {
    const { room, own } = library;
    const target = join(folder, own.name);
    const compiled = join(folder, "compiled", room, "src");
    let usesNodeTypes = false;
    const write = (path, text) => {
      mkdirSync(dirname(join(target, path)), { recursive: true });
      writeFileSync(join(target, path), text);
    };
    for (const path of filesIn(compiled)) {
      let text = toJs(readFileSync(join(compiled, path), "utf8"));
      if (path.endsWith(".d.ts")) {
        usesNodeTypes ||= /\bBuffer\b|\bNodeJS\.|"node:/.test(text);
        const types = relative(dirname(path), "kubernetes.js");
        text = text.replace('"@kubernetes/client-node"', `"${types.startsWith(".") ? types : `./${types}`}"`);
      }
      write(`dist/${path}`, text);
    }
    if (own.name === "@flotilla/api") write("dist/kubernetes.d.ts", kubernetesTypes());
    for (const [name, source] of Object.entries(own.publishConfig.bin ?? {})) {
      write(`bin/${name}.js`, `#!/usr/bin/env node\nimport "${source.replace("./src/", "../dist/").replace(/\.ts$/, ".js")}";\n`);
      chmodSync(join(target, `bin/${name}.js`), 0o755);
    }
    write("README.md", withoutRelativeLinks(readFileSync(join(ROOT, room, "README.md"), "utf8")));
    write("package.json", `${JSON.stringify(manifest(library, usesNodeTypes), undefined, 2)}\n`);
    copyFileSync(join(ROOT, "LICENSE"), join(target, "LICENSE"));
    if (!existsSync(join(target, "dist/index.js"))) throw new Error(`${own.name} has no index.js`);
    return target;
  });
}
