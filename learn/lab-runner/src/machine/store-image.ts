import { copyFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { copyProgram } from "@flotilla/oci/copy-program.ts";
import { writeRootFolder } from "./root-folder.ts";

/** What the store of a lab may use. Its data are a few keys. */
const NODE_FLAGS = "--max-old-space-size=256 --max-semi-space-size=4 --v8-pool-size=1";
/** The image's commands, and the programs that they run. `etcdutl` restores snapshots. */
const COMMANDS = { etcd: "etcd", etcdutl: "etcd", etcdctl: "etcdctl" };

/**
 * Writes the root folder of the image `lab/store`, which contains Flotilla's etcd with its tools, Node and busybox. The cluster's own
 * image of etcd isn't for labs: it runs on the machine's files, so only pods in kube-system may use it.
 * @param dist the folder of Flotilla's programs
 * @throws TutorError
 */
export async function writeStoreFiles(root: string, dist: string, path: string): Promise<void> {
  await writeRootFolder(root, ["app", "data"], path);
  await copyProgram(root, process.execPath);
  for (const program of ["etcd", "bcrypt-worker", "etcdctl"])
    for (const file of [`${program}.mjs`, `${program}.js`]) copyFileSync(join(dist, file), join(root, "app", file));
  for (const [name, program] of Object.entries(COMMANDS))
    writeFileSync(join(root, "bin", name), `#!/bin/sh\nexec node ${NODE_FLAGS} /app/${program}.mjs "$@"\n`, { mode: 0o755 });
}
