// The npm packages of the libraries. They contain JavaScript and type declarations instead of
// TypeScript sources, so that they work in any project. A workspace is a library if its
// package.json has `publishConfig`.
import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  writeFileSync,
} from "node:fs";
import { dirname, join, relative } from "node:path";
import { formatNotices, NOTICES_FILE, packageNotice } from "../build/notices.ts";
import { run } from "../lib/command.ts";
import {
  type Manifest,
  ROOT,
  readManifest,
  readText,
  type Workspace,
  workspaces,
} from "../lib/repository.ts";
import { KUBERNETES_CLIENT, kubernetesTypes } from "./kubernetes-types.ts";

/** Returns the JavaScript and TypeScript files below a directory, relative to it. */
const sourcesIn = (directory: string) =>
  readdirSync(directory, { recursive: true, encoding: "utf8" }).filter((path) =>
    /\.(js|ts)$/.test(path),
  );
const root = readManifest(".");

/** Files that only tests of this repository use. */
const ONLY_TESTS = /\.test\.ts$|(^|\/)(testing|simulation|integration)\//;
/**
 * Exports for the tests of this repository. All files of a service are exported for its simulation,
 * which isn't published.
 */
const FOR_TESTS = /^\.\/(testing(\/.*)?|\*\.ts)$/;

/**
 * Compiles the libraries with all that they import. Fails if they use something that the oldest
 * supported Node.js lacks.
 */
function compile(libraries: Workspace[], staging: string): void {
  // The compiler emits nothing for sources that it only finds through node_modules, so all of them
  // are listed.
  const files = libraries.flatMap(({ directory }) =>
    sourcesIn(join(ROOT, directory, "src"))
      .filter((path) => !ONLY_TESTS.test(path))
      .map((path) => join(ROOT, directory, "src", path)),
  );

  const compilerOptions = {
    noEmit: false,
    declaration: true,
    incremental: false,
    tsBuildInfoFile: null,
    rewriteRelativeImportExtensions: true,
    rootDir: ROOT,
    outDir: join(staging, "compiled"),
    typeRoots: [join(ROOT, "node_modules/@types")],
  };

  const config = join(staging, "tsconfig.json");
  writeFileSync(
    config,
    JSON.stringify({ extends: join(ROOT, "tsconfig.json"), compilerOptions, include: [], files }),
  );
  run(process.execPath, [join(ROOT, "node_modules/typescript/bin/tsc"), "-p", config]);
}

/**
 * Sources import each other by names that end in `.ts`. The compiler only changes that in relative
 * imports of JavaScript.
 */
const toJs = (text: string) =>
  text.replace(/((?:from|import)\s*\(?\s*"(?:\.|@flotilla\/)[^"]*)\.ts"/g, '$1.js"');

/** Links to other files of this repository would be broken, so only their text is kept. */
export const withoutRelativeLinks = (text: string): string =>
  text.replace(/\[([^\]]+)\]\((?![a-z]+:|#)[^)]+\)/g, "$1");

function publishedManifest(original: Manifest, usesNodeTypes: boolean): object {
  const exports = Object.entries(original.exports ?? {}).filter(([path]) => !FOR_TESTS.test(path));

  const { access, bin } = original.publishConfig ?? {};

  const published = ([path, source]: [string, string]) => {
    const file = source.replace("./src/", "./dist/").replace(/\.ts$/, "");
    return [path.replace(/\.ts$/, ".js"), { types: `${file}.d.ts`, default: `${file}.js` }];
  };

  return {
    name: original.name,
    version: root.version,
    description: original.description,
    keywords: original.keywords,
    license: original.license,
    type: "module",
    sideEffects: original.sideEffects,
    engines: root.engines,
    exports: { ...Object.fromEntries(exports.map(published)), "./package.json": "./package.json" },
    ...(bin && {
      bin: Object.fromEntries(Object.keys(bin).map((name) => [name, `bin/${name}.js`])),
    }),
    dependencies: {
      ...original.dependencies,
      ...(usesNodeTypes && { "@types/node": root.engines?.node }),
    },
    peerDependencies: original.peerDependencies,
    peerDependenciesMeta: original.peerDependenciesMeta,
    publishConfig: { access },
  };
}

/** Writes each library below `staging`, ready for `npm pack`, and returns their directories. */
export function stageLibraries(staging: string): string[] {
  const libraries = workspaces().filter(({ manifest }) => manifest.publishConfig);
  compile(libraries, staging);

  return libraries.map(({ directory, manifest: original }) => {
    const target = join(staging, original.name);
    const compiled = join(staging, "compiled", directory, "src");
    let usesNodeTypes = false;

    const write = (path: string, text: string | Buffer) => {
      mkdirSync(dirname(join(target, path)), { recursive: true });
      writeFileSync(join(target, path), text);
    };

    for (const path of sourcesIn(compiled)) {
      let text = toJs(readFileSync(join(compiled, path), "utf8"));
      if (path.endsWith(".d.ts")) {
        usesNodeTypes ||= /\bBuffer\b|\bNodeJS\.|"node:/.test(text);
        const types = relative(dirname(path), "kubernetes.js");
        text = text.replace(
          '"@kubernetes/client-node"',
          `"${types.startsWith(".") ? types : `./${types}`}"`,
        );
      }
      write(`dist/${path}`, text);
    }

    if (original.name === "@flotilla/api") {
      write("dist/kubernetes.d.ts", kubernetesTypes());
      write(NOTICES_FILE, formatNotices([packageNotice(KUBERNETES_CLIENT)]));
    }
    for (const [name, source] of Object.entries(original.publishConfig?.bin ?? {})) {
      write(
        `bin/${name}.js`,
        `#!/usr/bin/env node\nimport "${source.replace("./src/", "../dist/").replace(/\.ts$/, ".js")}";\n`,
      );
      chmodSync(join(target, `bin/${name}.js`), 0o755);
    }

    write("README.md", withoutRelativeLinks(readText(`${directory}/README.md`)));
    write(
      "package.json",
      `${JSON.stringify(publishedManifest(original, usesNodeTypes), undefined, 2)}\n`,
    );
    copyFileSync(join(ROOT, "LICENSE"), join(target, "LICENSE"));

    if (!existsSync(join(target, "dist/index.js"))) {
      throw new Error(`${original.name} has no index.js`);
    }
    return target;
  });
}
