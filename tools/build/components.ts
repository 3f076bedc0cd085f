// Bundles every component into dist/<component>.js, which dist/<component>.mjs runs. A process that loads a single file starts
// ten times as fast as one that loads hundreds of sources.
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, renameSync, utimesSync, writeFileSync } from "node:fs";
import { isBuiltin } from "node:module";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { buildPage } from "./build-page.mjs";

const begun = new Date();
const root = dirname(dirname(fileURLToPath(import.meta.url)));
const only = process.argv.slice(2);
/** The entry point of each program, by the name of its bundle. */
const PROGRAMS = {
  etcd: "services/etcd/src/main.ts",
  apiserver: "services/apiserver/src/main.ts",
  scheduler: "services/scheduler/src/main.ts",
  "controller-manager": "services/controller-manager/src/main.ts",
  kubelet: "services/kubelet/src/main.ts",
  "kube-proxy": "services/kube-proxy/src/main.ts",
  "container-runtime": "services/container-runtime/src/main.ts",
  cni: "services/container-runtime/src/cni/main.ts",
  dns: "services/dns/src/main.ts",
  ingress: "services/ingress/src/main.ts",

  cli: "cluster/cli/src/main.ts",
  etcdctl: "cluster/cli/src/etcdctl/main.ts",
  kubectl: "cluster/cli/src/kubectl/main.ts",
  flotillad: "cluster/flotillad/src/main.ts",
  watchdog: "cluster/flotillad/src/watchdog/main.ts",
  relay: "cluster/flotillad/src/relay/main.ts",
  bootstrap: "cluster/bootstrap/src/main.ts",
  overlay: "cluster/overlay/src/main.ts",

  chaos: "chaos/runner/src/main.ts",
  "fault-agent": "chaos/fault-agent/src/main.ts",
  tutor: "learn/lab-runner/src/main.ts",

  cloud: "extras/cloud/provider/src/main.ts",
  "cloud-controller-manager": "extras/cloud/controller-manager/src/main.ts",
  "cloud-disk": "extras/cloud/csi/src/main.ts",
  "cluster-autoscaler": "extras/cloud/autoscaler/src/main.ts",
  federation: "extras/federation/controller/src/main.ts",
  classroom: "extras/classroom/src/main.ts",
};
const entries = Object.fromEntries(
  Object.entries(PROGRAMS)
    .filter(([name]) => only.length === 0 || only.includes(name))
    .map(([name, main]) => [name, join(root, main)]),
);
// Libraries load these modules at their start, and most processes never use them. Together they would take 2.5 MB and 10 ms of each.
const LAZY = new Set(["assert", "cluster", "dgram", "dns", "perf_hooks", "readline", "v8", "vm", "zlib"]);
// Stands for a module, which is loaded when one of its exports is read.
const lazyModule = (load, names) =>
  new Proxy(() => {}, {
    get: (_, name) => load()[name],
    apply: (_, self, args) => load().apply(self, args),
    ownKeys: () => names,
    getOwnPropertyDescriptor: () => undefined,
  });
// An ES import of a built-in module reads all of its exports. One export of node:http is a lazy getter that loads a whole HTTP
// client, which would cost every process 50 ms and 14 MB. process.getBuiltinModule avoids that.
const builtins = {
  name: "builtins",
  setup(build) {
    build.onResolve({ filter: /^[a-z]/ }, ({ path }) =>
      LAZY.has(path.replace("node:", "")) ? { path: path.replace("node:", ""), namespace: "lazy" } : undefined,
    );
    build.onLoad({ filter: /.*/, namespace: "lazy" }, ({ path }) => {
      const module = process.getBuiltinModule(path);
      const names = JSON.stringify(
        [...new Set([...Object.getOwnPropertyNames(module), "default"])].filter((name) => !(name in (() => {}))),
      );
      // The module is kept, because looking it up takes longer than some of its functions, such as a checksum of a few bytes.
      const load = `() => (loaded ??= process.getBuiltinModule("${path}"))`;
      return { contents: `let loaded; module.exports = (${lazyModule})(${load}, ${names});`, loader: "js" };
    });
    // Some libraries write "crypto" instead of "node:crypto".
    build.onResolve({ filter: /^[a-z]/ }, ({ path, kind }) =>
      kind === "import-statement" && isBuiltin(path) ? { path, namespace: "builtin" } : undefined,
    );
    // The mark tells esbuild that it can leave out exports that nothing imports. So they are never read.
    build.onLoad({ filter: /.*/, namespace: "builtin" }, ({ path }) => {
      const names = Object.getOwnPropertyNames(process.getBuiltinModule(path)).filter((name) => /^[\w$]+$/.test(name));
      const exports = names.map((name) => `export const ${name} = /* @__PURE__ */ (() => builtin.${name})();`);
      const module = `const builtin = /* @__PURE__ */ process.getBuiltinModule("${path}");\nexport default builtin;`;
      return { contents: [module, ...exports].join("\n"), loader: "js" };
    });
  },
};
// Replaces what libraries load but we never use: ssh2 is for Docker over SSH, gRPC's and protobufjs' packages are for channelz and
// BuildKit sessions, thread-stream is for loggers in a thread of their own, and prom-client's files are for metrics that we don't have.
const unused = {
  name: "unused",
  setup(build) {
    const empty = ({ path }) => ({ path, namespace: "unused" });
    build.onResolve({ filter: /^(ssh2|protobufjs|@grpc\/grpc-js|@grpc\/proto-loader|thread-stream)$/ }, empty);
    build.onResolve({ filter: /^\.\/lib\/(defaultMetrics|pushgateway|cluster)$/ }, (file) =>
      file.importer.endsWith("/prom-client/index.js") ? empty(file) : undefined,
    );
    // pino asks whether it runs in the main thread. Components have no other thread, and this module takes 2 ms to load.
    build.onResolve({ filter: /^worker_threads$/ }, empty);
    build.onLoad({ filter: /.*/, namespace: "unused" }, ({ path }) => ({
      contents: path === "worker_threads" ? "exports.isMainThread = true;" : "module.exports = {};",
      loader: "js",
    }));
  },
};
// Returns the commit and its date. The date is not the time of the build, so that the same sources always produce the same files.
function builtFrom() {
  const git = (...args) => execFileSync("git", ["-C", root, ...args], { encoding: "utf8", stdio: ["ignore", "pipe", "ignore"] }).trim();
  try {
    if (git("rev-parse", "--show-prefix") !== "") return undefined; // the sources are in a subfolder of another repository
    const [commit, date] = git("log", "-1", "--format=%H %cI").split(" ");
    return {
      commit,
      clean: git("status", "--porcelain", "--untracked-files=no") === "",
      date: `${new Date(date).toISOString().slice(0, 19)}Z`,
    };
  } catch {
    return undefined; // the sources are not in a repository but, for example, in an image or an archive
  }
}
const built = builtFrom();
const result = await build({
  define: { "import.meta.url": "__url", ...(built && { BUILT_FROM: JSON.stringify(built) }) },
  plugins: [unused, builtins],
  entryPoints: entries,
  outdir: join(root, "dist"),
  bundle: true,
  platform: "node",
  target: "node24",
  format: "esm",
  sourcemap: "linked",
  sourcesContent: false, // they are here anyway
  minifySyntax: true,
  minifyWhitespace: true,
  // The launcher calls this function. A bundle may wait for promises, and its imports of built-in modules have become calls.
  banner: { js: '(async (require, __filename, __dirname, __url) => {"use strict";' },
  footer: { js: "})" },
  lineLimit: 160, // Node prints the line in which a program crashed, so lines must be short
  logLevel: "warning",
  write: false,
  external: ["*.node"],
});
if (result.errors.length) process.exit(1);

// Replaces a file atomically, and only if it has changed, so that a component that starts meanwhile reads either the old or the
// new file.
function replace(path, contents) {
  if (existsSync(path) && readFileSync(path).equals(contents)) return;
  writeFileSync(`${path}.new-${process.pid}`, contents);
  renameSync(`${path}.new-${process.pid}`, path);
}
/** Escapes the non-ASCII characters that esbuild leaves in regular expressions and comments. */
const toAscii = (text) => text.replace(/[^\0-\x7f]/g, (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, "0")}`);
mkdirSync(join(root, "dist"), { recursive: true });
for (const { path, contents, text } of result.outputFiles) replace(path, path.endsWith(".js") ? Buffer.from(toAscii(text)) : contents);
const launcher = readFileSync(join(root, "tools/launcher.mjs"));
for (const name of Object.keys(entries)) replace(join(root, `dist/${name}.mjs`), launcher);
if (only.length === 0 || only.includes("dashboard")) await buildPage();
if (only.length === 0) {
  const stamp = join(root, "dist/.built");
  writeFileSync(stamp, "");
  // A source that was changed during the build is newer than this, so the next start builds again.
  utimesSync(stamp, begun, begun);
}
