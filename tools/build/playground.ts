// Builds the playground: static files for any web server, with a cluster that runs in the browser.
import { readFileSync, writeFileSync } from "node:fs";
import { isBuiltin } from "node:module";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { gzipSync } from "node:zlib";
import type { BuildOptions, Plugin } from "esbuild";
import { SCRIPT_IMAGES } from "../../learn/playground/src/containers/images/script-images.ts";
import { glob, ROOT, readText } from "../lib/repository.ts";
import {
  assetName,
  bundlePage,
  bundleStandalonePage,
  collectAssets,
  contentHash,
  type Files,
  fillTemplate,
  type Page,
  writeSite,
} from "./dashboard.ts";
import { docsBase, docsFiles } from "./docs.ts";
import { exerciseSchemas } from "./exercise-schemas.ts";
import { Bundler, formatNotices, NOTICES_FILE } from "./notices.ts";

const CLUSTER = "learn/playground/src/main.ts";
const JQ = "learn/playground/src/jq-worker.ts";
const PLAYGROUND: Page = {
  script: "learn/dashboard/src/playground.ts",
  html: "learn/dashboard/src/playground.html",
};
const SAVED: Page = {
  script: "learn/dashboard/src/saved.ts",
  html: "learn/dashboard/src/saved.html",
};

/**
 * Browser implementations of what the components use from Node's built-in modules and from the
 * library ws.
 */
const SHIMS = {
  crypto: "learn/playground/src/shims/crypto.ts",
  events: "learn/playground/src/shims/events.ts",
  https: "learn/playground/src/shims/https.ts",
  net: "learn/playground/src/shims/net.ts",
  path: "learn/playground/src/shims/path.ts",
  util: "learn/playground/src/shims/util.ts",
  ws: "learn/playground/src/shims/ws.ts",
  zlib: "learn/playground/src/shims/zlib.ts",
};
const SHIM_PATHS = new Map(Object.entries(SHIMS).map(([name, path]) => [name, join(ROOT, path)]));

/**
 * Returns the source that replaces a built-in module. An export without a shim becomes a function
 * that throws when it is called.
 */
function browserModule(name: string): string {
  const shim = SHIM_PATHS.get(name);
  const shimmed = shim
    ? [...readFileSync(shim, "utf8").matchAll(/^export (?:const|function|class) (\w+)/gm)].map(
        (match) => match[1],
      )
    : [];
  const names = Object.getOwnPropertyNames(process.getBuiltinModule(name));
  const missing = names.filter(
    (each) => /^[A-Za-z_$][\w$]*$/.test(each) && each !== "default" && !shimmed.includes(each),
  );
  return [
    'const unavailableInBrowser = (name) => function () { throw new Error(name + " is not available in a browser"); };',
    ...missing.map(
      (each, i) =>
        `const missing${i} = /* @__PURE__ */ unavailableInBrowser("${name}.${each}"); export { missing${i} as ${each} };`,
    ),
    shim ? `export * from ${JSON.stringify(shim)};` : "",
    `export default /* @__PURE__ */ unavailableInBrowser("${name}");`,
  ].join("\n");
}

const nodeShims: Plugin = {
  name: "node-shims",
  setup(build) {
    // commander can also spawn subcommands, which no command does here.
    build.onResolve({ filter: /^node:(child_process|fs|path|process)$/ }, ({ path, importer }) => {
      if (!importer.includes("/commander/")) return undefined;
      return { path, namespace: path === "node:process" ? "process" : "empty" };
    });
    build.onLoad({ filter: /.*/, namespace: "process" }, () => ({
      contents: "module.exports = process;",
      loader: "js",
    }));

    build.onResolve({ filter: /^[a-z]/ }, ({ path }) =>
      isBuiltin(path)
        ? { path: path.replace("node:", ""), namespace: "node", sideEffects: false }
        : undefined,
    );
    build.onLoad({ filter: /.*/, namespace: "node" }, ({ path }) => ({
      contents: browserModule(path),
      loader: "js",
      resolveDir: ROOT,
    }));

    build.onResolve({ filter: /^ws$/ }, () => ({ path: join(ROOT, SHIMS.ws) }));
    build.onResolve({ filter: /^\.\/csr\.ts$/ }, ({ importer }) =>
      importer.includes("/packages/pki/")
        ? { path: join(ROOT, "learn/playground/src/shims/csr.ts") }
        : undefined,
    );
    build.onResolve({ filter: /\/spdy\/connection\.ts$/ }, () => ({
      path: join(ROOT, "learn/playground/src/shims/spdy.ts"),
    }));
    build.onResolve({ filter: /\/(grpc-js-)?connection\.ts$/ }, ({ importer }) =>
      /\/packages\/rpc\/src\/(hot-path|client\/channel)\.ts$/.test(importer)
        ? { path: join(ROOT, "learn/playground/src/shims/grpc-dial.ts") }
        : undefined,
    );

    // These files of prom-client are for process metrics, and for summaries, which nothing uses.
    build.onResolve(
      { filter: /^\.\/lib\/(defaultMetrics|pushgateway|cluster|summary)$/ },
      ({ path }) => ({
        path,
        namespace: "empty",
      }),
    );
    build.onLoad({ filter: /.*/, namespace: "empty" }, () => ({
      contents: "module.exports = {};",
      loader: "js",
    }));
  },
};

/** Embeds the files of `learn/images`, which the sources read from the disk. */
const scriptImages: Plugin = {
  name: "script-images",
  setup(build) {
    build.onLoad({ filter: /containers[\\/]images[\\/]script-images\.ts$/ }, () => ({
      contents: JSON.stringify({ SCRIPT_IMAGES }),
      loader: "json",
    }));
  },
};

/**
 * Returns the files of all labs as one JSON object, by path. The page loads it when a user opens
 * the labs.
 */
function labsJson(): Buffer {
  const paths = glob("learn/labs/*/**/*").filter((path) => /\/(lab\.yaml|\w+\.md)$/.test(path));
  return Buffer.from(
    JSON.stringify(
      Object.fromEntries(paths.map((path) => [path.slice("learn/labs/".length), readText(path)])),
    ),
  );
}

/**
 * Returns the files of `learn/drills` as one JSON object, by path. The page loads it when a
 * user opens the drills.
 */
function drillsJson(): Buffer {
  const paths = glob("learn/drills/**/*").filter((path) => /\.(yaml|sh)$/.test(path));
  return Buffer.from(
    JSON.stringify(
      Object.fromEntries(paths.map((path) => [path.slice("learn/drills/".length), readText(path)])),
    ),
  );
}

/** For code that was written for Node.js, such as the cluster that runs in a Web Worker. */
const WITH_SHIMS = {
  format: "esm",
  platform: "browser",
  target: "es2024",
  minify: true,
  charset: "utf8",
  legalComments: "none",
  inject: [join(ROOT, "learn/playground/src/shims/globals.ts")],
  plugins: [nodeShims, scriptImages, exerciseSchemas],
} satisfies BuildOptions;

const bundleWithShims = (
  bundler: Bundler,
  entry: string,
  options: BuildOptions = {},
): Promise<Buffer> => bundler.bundleFile({ ...WITH_SHIMS, entryPoints: [entry], ...options });

/**
 * The libraries that both the page and the cluster use, each with the name of its asset. As
 * elsewhere, a chunk is needed from the start.
 */
const SHARED_LIBRARIES = { yaml: "chunk-yaml", marked: "marked" };

/**
 * Bundles the shared libraries, so that a browser downloads each of them once.
 * @returns their assets, and the plugin that makes other assets import them
 */
async function bundleSharedLibraries(bundler: Bundler): Promise<[Files, Plugin]> {
  const files: Files = new Map();
  const paths = new Map<string, string>();
  for (const [library, asset] of Object.entries(SHARED_LIBRARIES)) {
    const code = await bundleScript(bundler, library);
    const name = `${asset}-${contentHash(code)}.js`;
    files.set(`assets/${name}`, code);
    paths.set(library, `./${name}`);
  }
  const plugin: Plugin = {
    name: "shared-libraries",
    setup(build) {
      build.onResolve({ filter: /^[a-z]+$/ }, (file) => {
        const path = paths.get(file.path);
        return path ? { path, external: true, sideEffects: false } : undefined;
      });
    },
  };
  return [files, plugin];
}

/**
 * Bundles the cluster into its entry point, the parts that it loads on demand, such as the drill
 * runner, and the chunks that they share.
 */
async function bundleCluster(bundler: Bundler, shared: Plugin): Promise<Files> {
  const names = {
    outdir: "/assets",
    entryNames: "cluster-main-[hash]",
    chunkNames: "cluster-[name]-[hash]",
  };
  const plugins = [shared, ...WITH_SHIMS.plugins];
  return collectAssets(
    await bundler.bundle({
      ...WITH_SHIMS,
      ...names,
      plugins,
      entryPoints: [CLUSTER],
      splitting: true,
    }),
  );
}

/**
 * Returns the Node.js APIs without a shim that the cluster's bundle refers to, such as "fs.close".
 */
async function missingNodeApis(bundler: Bundler): Promise<string[]> {
  const code = (await bundleWithShims(bundler, CLUSTER, { minify: false })).toString();
  return (code.match(/(?<=unavailableInBrowser\d*\(")[^"]+\.[^"]+(?="\))/g) ?? []).sort();
}

/**
 * Bundles a small script whose name has no content hash, because other pages or the browser refer
 * to it.
 */
function bundleScript(
  bundler: Bundler,
  entry: string,
  define: Record<string, string> = {},
): Promise<Buffer> {
  return bundler.bundleFile({
    entryPoints: [entry],
    format: "esm",
    target: "es2024",
    minify: true,
    define,
  });
}

/**
 * Returns the URL of the "Source" link, or "" for none. In GitHub Actions, it defaults to the
 * repository that is being built.
 * @throws Error unless it is an HTTP or HTTPS URL
 */
function sourceUrl(flag: string | undefined): string {
  const { GITHUB_SERVER_URL: server, GITHUB_REPOSITORY: repository } = process.env;
  const text = flag ?? (server && repository && `${server}/${repository}`);
  if (!text) return "";
  const url = URL.parse(text);
  if (!url || !/^https?:$/.test(url.protocol)) {
    throw new Error(`--source ${text}: use an http or https URL`);
  }
  return url.href.replaceAll("&", "&amp;").replaceAll('"', "&quot;");
}

/**
 * @param base the URL path of the site, which the documentation needs. Without it, the
 *   documentation is left out
 */
async function playgroundFiles(
  bundler: Bundler,
  base: string | undefined,
  source: string,
  quality?: number,
): Promise<Files> {
  const [libraries, shared] = await bundleSharedLibraries(bundler);
  const scripts: Files = new Map([...libraries, ...(await bundleCluster(bundler, shared))]);
  const chunks = [...scripts.keys()].filter((path) => /^assets\/(cluster-)?chunk-/.test(path));
  const preloads = chunks.map((path) => `<link rel="modulepreload" href="${path}">`);
  const names = { CLUSTER: assetName(scripts, "cluster-main", ".js"), CHUNKS: preloads.join("\n") };

  const files = await bundlePage(bundler, PLAYGROUND, {
    scripts,
    values: { ...names, "SOURCE-URL": source },
    plugins: [shared],
    quality,
  });

  const labs = labsJson();
  // A saved file has the cluster as one script, without the drills.
  const cluster = await bundleWithShims(bundler, CLUSTER, { external: ["*/drill-host.ts"] });
  const compressed = (contents: string | Buffer) =>
    gzipSync(contents, { level: 9 }).toString("base64");
  const embedded = {
    PROGRAM: compressed(`(() => {"use strict";${cluster}\n})();`),
    LABS: compressed(labs),
  };
  files.set("saved.html", await bundleStandalonePage(bundler, SAVED, embedded));

  files.set("labs.json", labs);
  files.set("drills.json", drillsJson());
  files.set("jq.js", await bundleScript(bundler, JQ));
  files.set("jq.wasm", readFileSync(fileURLToPath(import.meta.resolve("jq-wasm/jq.wasm"))));

  const css = await bundler.bundleFile({
    entryPoints: ["learn/dashboard/src/embed/example.css"],
    minify: true,
  });
  const style = `example-${contentHash(css)}.css`;
  files.set(`assets/${style}`, css);
  const icon = assetName(files, "icon", ".svg");
  if (base !== undefined) {
    for (const [path, contents] of await docsFiles(bundler, docsBase(base))) {
      files.set(`docs/${path}`, contents);
    }
  }
  files.set(
    "example.html",
    Buffer.from(
      fillTemplate(readText("learn/dashboard/src/embed/example.html"), {
        ICON: icon,
        STYLE: style,
      }),
    ),
  );

  files.set(
    "flotilla-cluster.js",
    await bundleScript(bundler, "learn/dashboard/src/embed/flotilla-cluster.ts"),
  );

  files.set("offline.js", await bundleServiceWorker(bundler, files));
  files.set(NOTICES_FILE, formatNotices(bundler.notices()));
  return files;
}

/** Bundles the service worker, which caches these files for offline use. */
function bundleServiceWorker(bundler: Bundler, files: Files): Promise<Buffer> {
  const cached = [...files].filter(([path]) => !/\.(br|gz)$/.test(path));
  const version = contentHash(Buffer.concat(cached.map(([, contents]) => contents)));
  const paths = cached.map(([path]) => path.replace(/^index\.html$/, "./"));
  return bundleScript(bundler, "learn/dashboard/src/offline.ts", {
    VERSION: JSON.stringify(version),
    FILES: JSON.stringify(paths),
  });
}

/** All flags except --base and --source are for tests. */
const FLAGS = {
  /** The URL path under which the site will be served. Only the documentation depends on it. */
  base: { type: "string", default: "/" },
  /** The URL of the source repository, which the playground links to. */
  source: { type: "string" },
  "no-docs": { type: "boolean" },
  /** Compresses faster. */
  fast: { type: "boolean" },
  /** Bundles only this entry point, into a file instead of a directory. */
  entry: { type: "string" },
  "list-missing-apis": { type: "boolean" },
} as const;

export async function main(args: string[]): Promise<void> {
  const { values, positionals } = parseArgs({ args, options: FLAGS, allowPositionals: true });
  const [output = join(ROOT, "site")] = positionals;
  const bundler = new Bundler();
  if (values["list-missing-apis"]) return console.log((await missingNodeApis(bundler)).join("\n"));
  if (values.entry) {
    return writeFileSync(output, await bundleWithShims(bundler, resolve(values.entry)));
  }
  const files = await playgroundFiles(
    bundler,
    values["no-docs"] ? undefined : values.base,
    sourceUrl(values.source),
    values.fast ? 10 : undefined,
  );
  writeSite(output, files);
  const bytes = [...files]
    .filter(([path]) => path.endsWith(".js.br"))
    .reduce((sum, [, { length }]) => sum + length, 0);
  console.log(
    `Built the playground in ${output}. Its scripts are ${Math.round(bytes / 1000)} kB compressed.`,
  );
  console.log(`Serve it with any web server, for example: npx http-server ${output}`);
}
