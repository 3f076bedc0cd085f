import { copyFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { copyBinary } from "@flotilla/oci/copy-binary.ts";
import { writeRootfs } from "./rootfs.ts";

/** Resource limits for a lab's etcd, which holds only a few keys. */
const NODE_FLAGS = "--max-old-space-size=256 --max-semi-space-size=4";
/** Maps the image's commands to bundles. `etcdutl` restores snapshots. */
const COMMANDS = { etcd: "etcd", etcdutl: "etcd", etcdctl: "etcdctl" };

/**
 * Writes the rootfs of the image `lab/etcd`: Flotilla's etcd and its tools, Node.js and busybox.
 * Labs can't use the cluster's own etcd image, which runs on the node's file system and is
 * restricted to kube-system.
 * @param dist the directory of Flotilla's bundles
 * @throws LabError
 */
export async function writeEtcdFiles(root: string, dist: string, path: string): Promise<void> {
  await writeRootfs(root, ["app", "data"], path);
  await copyBinary(root, process.execPath);
  for (const bundle of ["etcd", "bcrypt-worker", "etcdctl", "grpc-js"]) {
    for (const file of [`${bundle}.mjs`, `${bundle}.js`]) {
      copyFileSync(join(dist, file), join(root, "app", file));
    }
  }
  for (const [name, bundle] of Object.entries(COMMANDS)) {
    writeFileSync(
      join(root, "bin", name),
      `#!/bin/sh\nexec node ${NODE_FLAGS} /app/${bundle}.mjs "$@"\n`,
      { mode: 0o755 },
    );
  }
}
