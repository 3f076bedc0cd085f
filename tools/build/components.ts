// Bundles every component into dist/<component>.js, which dist/<component>.mjs runs. A process that
// loads a single file starts ten times as fast as one that loads hundreds of sources.
import { execFileSync } from "node:child_process";
import { utimesSync, writeFileSync } from "node:fs";
import { isBuiltin } from "node:module";
import { join } from "node:path";
import type { BuildOptions, OnResolveArgs, Plugin } from "esbuild";
import { installedNode } from "../../cli/bin/pinned-node.mjs";
import { ROOT, readCommit } from "../lib/repository.ts";
import { addonNotice, copyHostAddon } from "./addon.ts";
import { buildDashboard } from "./dashboard.ts";
import { writeIfChanged } from "./files.ts";
import { Bundler, formatNotices, NOTICES_FILE, type Notice, nodeNotice } from "./notices.ts";

const DIST = join(ROOT, "dist");
const PRECOMPILE = join(DIST, "precompile.mjs");

/** The entry point of each program, by the name of its bundle. */
const PROGRAMS = {
  etcd: "services/etcd/src/main.ts",
  "bcrypt-worker": "services/etcd/src/auth/bcrypt-worker.ts", // a worker thread of etcd
  etcdutl: "services/etcd/src/restore/main.ts",
  apiserver: "services/apiserver/src/main.ts",
  "validation-worker": "services/apiserver/src/validation-worker.ts",
  scheduler: "services/scheduler/src/main.ts",
  "controller-manager": "services/controller-manager/src/main.ts",
  kubelet: "services/kubelet/src/main.ts",
  "hollow-nodes": "services/kubelet/src/hollow/main.ts",
  "kube-proxy": "services/kube-proxy/src/main.ts",
  "network-policy": "services/kube-proxy/src/network-policy/main.ts",
  "resource-metrics": "services/apiserver/src/usage/main.ts",
  "container-runtime": "services/container-runtime/src/main.ts",
  cni: "services/container-runtime/src/cni/main.ts",
  dns: "services/dns/src/main.ts",
  ingress: "services/ingress/src/main.ts",

  cli: "cli/src/main.ts",
  etcdctl: "cluster/tools/src/etcdctl/main.ts",
  crictl: "cluster/tools/src/crictl/main.ts",
  kubeadm: "cluster/bootstrap/src/kubeadm/main.ts",
  "node-tools": "cluster/tools/src/node-tools/main.ts",
  kubectl: "cluster/tools/src/kubectl/main.ts",
  envtest: "cli/src/envtest/main.ts",
  flotillad: "cluster/flotillad/src/main.ts",
  "node-agent": "cluster/node-agent/src/main.ts",
  "snapshot-archive": "cluster/flotillad/src/snapshots/archive/main.ts",
  watchdog: "cluster/flotillad/src/watchdog/main.ts",
  relay: "cluster/flotillad/src/relay/main.ts",
  bootstrap: "cluster/bootstrap/src/main.ts",
  overlay: "cluster/overlay/src/main.ts",

  chaos: "chaos/controller/src/main.ts",
  workload: "chaos/clients/src/main.ts",
  "fault-agent": "chaos/fault-agent/src/main.ts",
  faultfs: "chaos/fault-agent/src/faultfs/main.ts",

  cloud: "extras/cloud/provider/src/main.ts",
  "cloud-controller-manager": "extras/cloud/controller-manager/src/main.ts",
  "cloud-disk": "extras/cloud/csi/src/main.ts",
  "cluster-autoscaler": "extras/cloud/autoscaler/src/main.ts",
  federation: "extras/federation/controller/src/main.ts",
  classroom: "extras/classroom/src/main.ts",
};

/**
 * The modules that the CLI imports lazily, by the name of their bundle. In the CLI's own bundle,
 * every command would have to read them. Each bundle has its own copy of the modules that it
 * imports, so `instanceof` doesn't work across them.
 */
export const COMMAND_BUNDLES = {
  "cli-bootstrap": "@flotilla/bootstrap/host-commands.ts",
  "cli-chaos": "@flotilla/chaos-runner/commands",
  "cli-check": "@flotilla/check",
  "cli-lab": "@flotilla/exercise-runner/labs",
  "cli-drill": "@flotilla/exercise-runner/drills",
};

/** The name of the bundle with grpc-js, which all programs share. */
const GRPC_JS = "grpc-js";
/** The name of the bundle with the OpenTelemetry SDK. */
const OPENTELEMETRY = "opentelemetry";

/** Returns the names that `buildDist` accepts. */
export const componentNames = (): string[] => [...Object.keys(PROGRAMS), "dashboard"];

// Libraries import these modules eagerly, but most processes never use them. Together they would
// cost each process 2.5 MB and 10 ms.
const LAZY = new Set([
  "assert",
  "cluster",
  "dgram",
  "dns",
  "perf_hooks",
  "readline",
  "v8",
  "vm",
  "zlib",
]);
/**
 * The source of a function that returns a proxy for a module, which loads it when an export is
 * first read.
 */
const LAZY_MODULE = `(load, names) => new Proxy(() => {}, {
  get: (_, name) => load()[name],
  apply: (_, self, args) => load().apply(self, args),
  ownKeys: () => names,
  getOwnPropertyDescriptor: () => undefined,
})`;

// An ES import of a built-in module reads all of its exports. One export of node:http is a lazy
// getter that loads a whole HTTP client, which would cost every process 50 ms and 14 MB.
// process.getBuiltinModule avoids that.
const builtins: Plugin = {
  name: "builtins",
  setup(build) {
    build.onResolve({ filter: /^[a-z]/ }, ({ path }) =>
      LAZY.has(path.replace("node:", ""))
        ? { path: path.replace("node:", ""), namespace: "lazy" }
        : undefined,
    );

    build.onLoad({ filter: /.*/, namespace: "lazy" }, ({ path }) => {
      const module = process.getBuiltinModule(path);
      const names = JSON.stringify(
        [...new Set([...Object.getOwnPropertyNames(module), "default"])].filter(
          (name) => !(name in (() => {})),
        ),
      );
      // The module is cached, because looking it up takes longer than some of its functions, such
      // as a checksum of a few bytes.
      const load = `() => (loaded ??= process.getBuiltinModule("${path}"))`;
      return {
        contents: `let loaded; module.exports = (${LAZY_MODULE})(${load}, ${names});`,
        loader: "js",
      };
    });

    // Some libraries write "crypto" instead of "node:crypto".
    build.onResolve({ filter: /^[a-z]/ }, ({ path, kind }) =>
      kind === "import-statement" && isBuiltin(path) ? { path, namespace: "builtin" } : undefined,
    );

    // The annotation lets esbuild drop the exports that nothing imports, so they are never read.
    build.onLoad({ filter: /.*/, namespace: "builtin" }, ({ path }) => {
      const names = Object.getOwnPropertyNames(process.getBuiltinModule(path)).filter((name) =>
        /^[\w$]+$/.test(name),
      );
      const exports = names.map(
        (name) => `export const ${name} = /* @__PURE__ */ (() => builtin.${name})();`,
      );
      const module = `const builtin = /* @__PURE__ */ process.getBuiltinModule("${path}");\nexport default builtin;`;
      return { contents: [module, ...exports].join("\n"), loader: "js" };
    });
  },
};

// Replaces what libraries load but we never use: ssh2 is for Docker over SSH, gRPC's and
// protobufjs' packages are for channelz and BuildKit sessions, thread-stream is for loggers in a
// thread of their own, and prom-client's files are for metrics that we don't have.
const unused: Plugin = {
  name: "unused",
  setup(build) {
    const empty = ({ path }: OnResolveArgs) => ({ path, namespace: "unused" });
    build.onResolve({ filter: /^(ssh2|@grpc\/proto-loader|thread-stream)$/ }, empty);
    build.onResolve({ filter: /^protobufjs$/ }, (file) =>
      file.importer.includes("/node_modules/") ? empty(file) : undefined,
    );
    build.onResolve({ filter: /^@grpc\/grpc-js$/ }, (file) =>
      file.importer.includes("/dockerode/") ? empty(file) : undefined,
    );
    build.onResolve({ filter: /^\.\/lib\/(defaultMetrics|pushgateway|cluster)$/ }, (file) =>
      file.importer.endsWith("/prom-client/index.js") ? empty(file) : undefined,
    );
    // pino asks whether it runs in the main thread. Components have no other thread, and this
    // module takes 2 ms to load.
    build.onResolve({ filter: /^worker_threads$/ }, empty);
    build.onLoad({ filter: /.*/, namespace: "unused" }, ({ path }) => ({
      contents: path === "worker_threads" ? "exports.isMainThread = true;" : "module.exports = {};",
      loader: "js",
    }));
  },
};

// Few processes call grpc-js or record traces, but many can. In bundles of their own, these
// libraries are only read and parsed by those that do. The same goes for large commands.
const sharedBundles: Plugin = {
  name: "shared-bundles",
  setup(build) {
    build.onResolve({ filter: /^@grpc\/grpc-js$/ }, () => ({ path: GRPC_JS, namespace: "shared" }));
    build.onResolve({ filter: /^\.\/sdk\.ts$/ }, ({ importer }) =>
      importer === join(ROOT, "packages/tracing/src/index.ts")
        ? { path: OPENTELEMETRY, namespace: "shared" }
        : undefined,
    );
    for (const [name, specifier] of Object.entries(COMMAND_BUNDLES)) {
      build.onResolve({ filter: new RegExp(`^${specifier}$`) }, ({ kind }) =>
        kind === "dynamic-import" ? { path: name, namespace: "shared" } : undefined,
      );
    }
    build.onResolve({ filter: /.*/, namespace: "shared" }, ({ path }) => ({
      path,
      external: true,
    }));
    build.onLoad({ filter: /.*/, namespace: "shared" }, ({ path }) => ({
      contents: `module.exports = require("./${path}.mjs").default;`,
      loader: "js",
    }));
  },
};

/** Escapes the non-ASCII characters that esbuild leaves in regular expressions and comments. */
const toAscii = (text: string) =>
  text.replace(/[^\0-\x7f]/g, (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, "0")}`);

/** The parameters of the function that each bundle evaluates to. The launcher calls it. */
const PARAMETERS = "(require, __filename, __dirname, __url)";

async function buildPrograms(bundler: Bundler, entryPoints: Record<string, string>): Promise<void> {
  // The date is not the time of the build, so that builds are reproducible.
  const built = readCommit();
  const common: BuildOptions = {
    define: { "import.meta.url": "__url", ...(built && { BUILT_FROM: JSON.stringify(built) }) },
    outdir: DIST,
    platform: "node",
    target: "node26",
    sourcemap: "linked",
    sourcesContent: false, // the sources are next to dist/
    minifySyntax: true,
    minifyWhitespace: true,
    lineLimit: 160, // Node prints the line in which a process crashed, so lines must be short
    external: ["*.node"],
  };

  const programs = await bundler.bundle({
    ...common,
    entryPoints,
    plugins: [unused, sharedBundles, builtins],
    format: "esm",
    // The function is async for top-level await, and the imports of built-in modules have become
    // calls.
    banner: { js: `(async ${PARAMETERS} => {"use strict";` },
    footer: { js: "})" },
  });

  const library: BuildOptions = {
    ...common,
    format: "cjs",
    banner: {
      js: `(${PARAMETERS} => {"use strict"; const module = { exports: {} }, { exports } = module;`,
    },
    footer: { js: "return module.exports})" },
  };
  const grpcJs = await bundler.bundle({
    ...library,
    entryPoints: { [GRPC_JS]: "@grpc/grpc-js" },
    plugins: [unused, builtins],
  });
  const openTelemetry = await bundler.bundle({
    ...library,
    entryPoints: { [OPENTELEMETRY]: "packages/tracing/src/sdk.ts" },
    plugins: [unused, sharedBundles, builtins],
    // The exporter's ES module loads grpc-js through createRequire, which esbuild can't follow.
    conditions: ["require"],
  });
  const commandEntryPoints = "cli" in entryPoints ? COMMAND_BUNDLES : {};
  const commands = await bundler.bundle({
    ...library,
    entryPoints: commandEntryPoints,
    plugins: [unused, sharedBundles, builtins],
  });

  for (const { path, contents, text } of [...programs, ...commands, ...grpcJs, ...openTelemetry]) {
    writeIfChanged(path, path.endsWith(".js") ? Buffer.from(toAscii(text)) : contents);
  }

  const bundleScript = (path: string) =>
    bundler.bundleFile({ entryPoints: [path], platform: "node", format: "esm" });
  const launcher = await bundleScript("tools/build/launcher.ts");
  const names = Object.keys({ ...entryPoints, ...commandEntryPoints });
  for (const name of [...names, GRPC_JS, OPENTELEMETRY]) {
    writeIfChanged(join(DIST, `${name}.mjs`), launcher);
  }
  writeIfChanged(PRECOMPILE, await bundleScript("tools/build/precompile.ts"));
}

const KUBECTL_NOTICE: Notice = {
  title: "kubectl (only in the container image)",
  license: "Apache-2.0",
  text: "Copyright The Kubernetes Authors. The file LICENSE has the text of the license.\nThe licenses of its dependencies are at https://github.com/kubernetes/kubernetes/tree/master/LICENSES.",
};

/**
 * Builds these components into dist/. An empty list builds all of them, with their code caches and
 * license notices.
 */
export async function buildDist(names: string[]): Promise<void> {
  const start = new Date();
  const isSelected = (name: string) =>
    names.length === 0 ||
    names.includes(name) ||
    (name === "bcrypt-worker" && names.includes("etcd")) ||
    (name === "validation-worker" && names.includes("apiserver"));
  const bundler = new Bundler();
  await buildPrograms(
    bundler,
    Object.fromEntries(Object.entries(PROGRAMS).filter(([name]) => isSelected(name))),
  );
  copyHostAddon(DIST);
  if (isSelected("dashboard")) await buildDashboard(bundler);
  if (names.length > 0) return;

  const node = installedNode() ?? process.execPath;
  execFileSync(node, [PRECOMPILE], { stdio: "inherit" });

  const notices = [...bundler.notices(), addonNotice(), nodeNotice(node), KUBECTL_NOTICE];
  writeIfChanged(join(DIST, NOTICES_FILE), formatNotices(notices));
  const stamp = join(DIST, ".built");
  writeFileSync(stamp, "");
  // A source that changed during the build is newer than this, so the next start rebuilds.
  utimesSync(stamp, start, start);
}
