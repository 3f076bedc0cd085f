// The build compiles this file to `dist/precompile.mjs`. It writes the missing code caches of the
// bundles that a cluster starts with. The other bundles get theirs when they first run. If it is
// given the directory of a cluster's copy of the bundles, those get the caches too.
import { join } from "node:path";
import { compileBundle, copyCodeCache } from "@flotilla/cluster-spec/code-cache.ts";

/**
 * In the order in which nodes start them, because the npm package runs this during `up`. The CLI
 * and flotillad are already running then.
 */
const BUNDLES = [
  "node-agent",
  "container-runtime",
  "kubelet",
  "grpc-js",
  "etcd",
  "apiserver",
  "controller-manager",
  "scheduler",
  "kube-proxy",
  "dns",
  "overlay",
  "relay",
  "watchdog",
  "flotillad",
  "bootstrap",
  "cli",
  "cli-bootstrap",
  "validation-worker",
];

const copy = process.argv[2];

for (const name of BUNDLES) {
  const bundle = join(import.meta.dirname, `${name}.js`);
  compileBundle(bundle);
  if (!copy) continue;
  copyCodeCache(bundle, join(copy, `${name}.js`));
  // A read-only installation has no cache to copy.
  compileBundle(join(copy, `${name}.js`));
}
