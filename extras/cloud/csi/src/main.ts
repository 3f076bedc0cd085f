import { runMain } from "@flotilla/process";
import { createDiskDriver } from "./app.ts";
import { bindMounter } from "./mounter.ts";

await runMain(
  "flotilla-cloud-disk",
  "CSI node plugin for the volumes of the simulated cloud.",
  {
    "node-name": { type: "string", default: "", help: "name of this node" },
    "node-root": {
      type: "string",
      default: "/",
      help: "directory in which the devices of attached volumes appear",
    },
    "kubelet-dir": {
      type: "string",
      default: "/var/lib/kubelet",
      help: "root directory of the kubelet, where drivers register",
    },
  },
  (flags, { log }) =>
    createDiskDriver(
      { log, mounter: bindMounter },
      {
        nodeName: flags["node-name"],
        nodeRoot: flags["node-root"],
        kubeletDir: flags["kubelet-dir"],
      },
    ),
);
