import { spawn } from "node:child_process";
import { type FileHandle, mkdir, rmdir, stat, unlink, writeFile } from "node:fs/promises";
import { dirname } from "node:path";
import { ignoreErrorCodes, undefinedIfMissing } from "@flotilla/base";
import { countMountsAt, mountsIn, mountsThatPropagate } from "@flotilla/process/mount-table.ts";
import { systemExec } from "../exec.ts";

/**
 * Mounts an open file or directory at a path.
 * @throws Error with the output of mount(8) if it fails
 */
export type BindMount = (from: FileHandle, to: string) => Promise<void>;

/**
 * Mounts a volume's subPath at a path that only the kubelet can change, reusing a mount of the same
 * file. The runtime gets this path. If it got the path in the volume, a container could exchange
 * that for a symlink before the runtime mounts it (CVE-2021-25741).
 */
export async function mountSubPath(bind: BindMount, from: FileHandle, to: string): Promise<void> {
  const source = await from.stat();
  const existing = await stat(to).catch(ignoreErrorCodes("ENOENT", "ESTALE"));
  if (existing && existing.dev === source.dev && existing.ino === source.ino) return;
  if (existing) {
    for (const path of mountsThatPropagate(mountsIn(to))) {
      await systemExec("mount", ["--make-rslave", path]);
    }
  }
  // The mount of an earlier container is stale if its source has been replaced, for instance by an
  // update of a ConfigMap. The kernel refuses to mount on top of a deleted file.
  for (let stale = countMountsAt(to); stale > 0; stale--) await systemExec("umount", ["-l", to]);
  await createMountPoint(to, source.isDirectory());
  await bind(from, to);
}

/**
 * Ensures a mount point of the right type. One of the wrong type is replaced, since an update may
 * replace a file with a directory.
 */
async function createMountPoint(path: string, isDirectory: boolean): Promise<void> {
  const found = await stat(path).catch(undefinedIfMissing);
  if (found?.isDirectory() === isDirectory) return;
  if (found) await (found.isDirectory() ? rmdir(path) : unlink(path));
  await mkdir(isDirectory ? path : dirname(path), { recursive: true, mode: 0o750 });
  if (!isDirectory) await writeFile(path, "", { flag: "wx" });
}

/**
 * Bind-mounts an open file with mount(8). The child process inherits the open file as fd 3, and
 * mount(8) must not canonicalize that path.
 */
export const systemBindMount: BindMount = (from, to) =>
  new Promise((resolve, reject) => {
    const child = spawn("mount", ["--no-canonicalize", "--bind", "/proc/self/fd/3", to], {
      stdio: ["ignore", "ignore", "pipe", from.fd],
    });
    let output = "";
    child.stderr!.on("data", (chunk) => (output += chunk));
    child.once("error", reject);
    child.once("close", (code) =>
      code === 0 ? resolve() : reject(new Error(`mount exited with ${code}: ${output.trim()}`)),
    );
  });
