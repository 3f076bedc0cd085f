import type { DirectoryKind } from "./owned-directory.ts";

/** Everything that versions without the marker have put into a cluster's state directory. */
const EARLIER_ENTRIES = new Set([
  "admin.conf",
  "cloud",
  "cluster.json",
  "experiments",
  "images",
  "kubeconfigs.json",
  "lab",
  "logs",
  "machines",
  "page.json",
  "pki",
  "proxies.json",
  "recording",
  "run",
  "tools",
]);

/**
 * The state directory of a local cluster. The CLI and flotillad must agree on how it is recognized.
 */
export const CLUSTER_DIRECTORY: DirectoryKind = {
  description: "the state directory of a Flotilla cluster",
  marker: ".flotilla-cluster",
  isUnmarked: (names) =>
    ["logs", "run", "page.json", "proxies.json"].every((name) => names.includes(name)) &&
    names.every((name) => EARLIER_ENTRIES.has(name)),
};
