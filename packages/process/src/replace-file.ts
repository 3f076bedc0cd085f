import { closeSync, fchownSync, fsyncSync, openSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { unlessErrorCode } from "@flotilla/base";

export interface FileOwner {
  uid: number;
  gid: number;
}

/**
 * Replaces a file atomically and durably. Readers find either the old content or the new one, never a part, even after a crash or a
 * power failure or if the disk is full. It blocks until the disk has the file, so don't call it on a hot path.
 * @param owner gets the new file; by default it belongs to the user of this process
 * @throws Node's system error
 */
export function replaceFile(path: string, data: string | Uint8Array, mode = 0o666, owner?: FileOwner): void {
  writeAndRename(path, mode, (fd) => {
    if (owner) fchownSync(fd, owner.uid, owner.gid);
    writeFileSync(fd, data);
    fsyncSync(fd);
  });
  syncDirectory(dirname(path));
}

/**
 * Replaces a file atomically without waiting for the disk. Use it for files that change often and describe running processes.
 * After a power failure such a file may be old or empty, and its readers must tolerate that.
 * @throws Node's system error
 */
export function replaceVolatileFile(path: string, data: string | Uint8Array, mode = 0o666): void {
  writeAndRename(path, mode, (fd) => writeFileSync(fd, data));
}

/** Makes the creation, renaming and removal of a directory's entries durable. */
export function syncDirectory(path: string): void {
  // A directory may be writable without being readable.
  const fd = unlessErrorCode(["EACCES"], () => openSync(path, "r"));
  if (fd === undefined) return;
  try {
    // Some network and FUSE file systems can't sync a directory.
    unlessErrorCode(["EINVAL", "ENOTSUP", "ENOSYS"], () => fsyncSync(fd));
  } finally {
    closeSync(fd);
  }
}

function writeAndRename(path: string, mode: number, write: (fd: number) => void): void {
  // A hidden name, so that programs that read all files in the directory ignore it, such as a kubelet that reads its manifests.
  const next = join(dirname(path), `.${basename(path)}.flotilla.new`);
  try {
    rmSync(next, { force: true });
    const fd = openSync(next, "wx", mode);
    try {
      write(fd);
    } finally {
      closeSync(fd);
    }
    renameSync(next, path);
  } catch (error) {
    rmSync(next, { force: true });
    throw error;
  }
}
