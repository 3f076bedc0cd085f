import { runMain } from "@flotilla/process";
import { createDiskDriver } from "./assemble.ts";

await runMain(
  "flotilla-cloud-disk",
  "Lets the pods of one machine use volumes of the pretended cloud, as a CSI driver.",
  {
    "node-name": { type: "string", default: "", help: "name of this machine's node" },
    "machine-root": { type: "string", default: "/", help: "folder in which the devices of attached volumes appear" },
    "kubelet-dir": { type: "string", default: "/var/lib/kubelet", help: "root folder of the kubelet, where drivers register" },
  },
  (flags, { log }) =>
    createDiskDriver({ log }, { nodeName: flags["node-name"], machineRoot: flags["machine-root"], kubeletDir: flags["kubelet-dir"] }),
);
