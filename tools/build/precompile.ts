// The build compiles this file to `dist/precompile.mjs`. It writes the missing code caches of the
// bundles that a cluster starts with. The other bundles get theirs when they first run.
import { join } from "node:path";
import { compileBundle } from "@flotilla/cluster-spec/code-cache.ts";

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
  "validation-worker",
];

for (const name of BUNDLES) compileBundle(join(import.meta.dirname, `${name}.js`));
