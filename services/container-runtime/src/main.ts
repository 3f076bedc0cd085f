import { readProxies } from "@flotilla/oci";
import { runMain } from "@flotilla/process";
import { createContainerRuntime } from "./app.ts";
import { FLAGS, pullSettings } from "./flags.ts";

const SUMMARY =
  "CRI runtime whose pods are plain processes in their own namespaces, Docker containers, or both.";

await runMain("flotilla-container-runtime", SUMMARY, FLAGS, (flags, deps) =>
  createContainerRuntime(deps, {
    listen: flags.listen,
    rootDir: flags["root-dir"],
    imageDir: flags["image-dir"],
    pulls: pullSettings(flags, readProxies(process.env)),
    cniConfDir: flags["cni-conf-dir"],
    cniBinDirs: flags["cni-bin-dir"].split(":"),
    streamingAddress: flags["streaming-bind-address"],
    cgroupParent: flags["cgroup-parent"],
    snapshotter: flags.snapshotter,
    node: {
      root: flags["node-root"],
      mounts: flags["node-mounts"],
      readOnlyMounts: flags["node-read-only-mounts"],
    },
    hostAccessPolicy: flags["host-access-policy"],
    handlers: flags.handlers,
    defaultHandler: flags["default-handler"],
    dockerEndpoint: flags["docker-endpoint"],
    dockerInNode: flags["docker-in-node"],
    labels: flags.labels,
    pauseImage: flags["pod-sandbox-image"],
  }),
);
