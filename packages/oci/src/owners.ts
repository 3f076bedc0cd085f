import { chmodSync, lchownSync } from "node:fs";
import { runMapped, subordinateIdsProblem } from "@flotilla/process/subordinate-ids.ts";
import type { Header } from "tar-stream";
import { lstatIfExists } from "./symlinks.ts";

const SET_IDS = 0o6000;

const getFileMode = (header: Header): number => (header.mode ?? 0o755) & 0o7777;

/**
 * Sets the owners and permissions of a layer's files.
 *
 * An unprivileged user can only do this in a user namespace. Rootless containers run in such a
 * namespace too, so what matters is the owner they see there. `flotilla image pull` unpacks layers
 * outside of it, and defers files owned by other users until `finish`.
 */
export class Owners {
  /** The files that still need their owner, by their paths. */
  private readonly deferred = new Map<string, Header>();
  private readonly canDefer = process.getuid?.() !== 0 && subordinateIdsProblem() === undefined;

  set(path: string, header: Header): void {
    const { uid = 0, gid = 0 } = header;
    this.deferred.delete(path); // an earlier entry of the archive may have had the same name
    try {
      lchownSync(path, uid, gid);
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      // EINVAL: the namespace doesn't have this user. The file stays root's.
      if (code !== "EPERM" && code !== "EINVAL") throw error;
      if (this.canDefer && (uid !== 0 || gid !== 0)) this.deferred.set(path, header);
    }
    // Must follow chown, which clears the setuid bit.
    if (header.type !== "symlink") chmodSync(path, getFileMode(header));
  }

  /**
   * Sets the owners and modes that were deferred while the files were unpacked.
   * @param isInRealDir whether the path to a file is free of symlinks, which a later entry may have
   *   added
   */
  async finish(isInRealDir: (path: string) => boolean): Promise<void> {
    const files = [...this.deferred].filter(([path, { type }]) => {
      // A later entry may also have removed the file itself, or replaced it by a link, which
      // chmod(1) would follow.
      const stats = isInRealDir(path) ? lstatIfExists(path) : undefined;
      return stats !== undefined && stats.isSymbolicLink() === (type === "symlink");
    });
    const owners = Map.groupBy(files, ([, { uid, gid }]) => `${uid}:${gid}`);
    for (const [owner, some] of owners) await runOnFiles(["chown", "-h", owner], some);
    const special = files.filter(
      ([, header]) => header.type !== "symlink" && getFileMode(header) & SET_IDS,
    );
    for (const [mode, some] of Map.groupBy(special, ([, header]) =>
      getFileMode(header).toString(8),
    )) {
      await runOnFiles(["chmod", mode], some);
    }
  }
}

const runOnFiles = (command: string[], files: [string, Header][]): Promise<void> =>
  runMapped(["xargs", "-0", ...command, "--"], files.map(([path]) => path).join("\0"));
