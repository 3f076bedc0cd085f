import { join } from "node:path";

/** The disk operations that the write-ahead log and the snapshots need. */
export interface Disk {
  mkdir(path: string): void;
  /** Returns the sorted names in a folder, or an empty list if there is no such folder. */
  list(path: string): string[];
  read(path: string): Buffer;
  /** Reads a file in another thread, so that several files can be read at the same time. Simulated disks don't have this method. */
  readInBackground?: ((path: string) => Promise<Buffer>) | undefined;
  /** Opens a file for writing and creates it if necessary. It keeps the first `keep_bytes` bytes and removes the rest. */
  open(path: string, keep_bytes: number): Promise<DiskFile>;
  /** Renames a file atomically. The new name is durable when the promise resolves. */
  rename(from: string, to: string): Promise<void>;
  remove(path: string): void;
}

export interface DiskFile {
  /**
   * @param zeros_bytes how many zeros the disk may write behind the data, if it has room for them. Later appends overwrite them, so the
   * file doesn't grow then. The rest of them may stay in the file if it isn't closed
   */
  append(data: Buffer, zeros_bytes?: number): Promise<void>;
  /** Resolves when everything that was appended is on the disk. */
  sync(): Promise<void>;
  /**
   * Appends data, and resolves when this data is on the disk. What was appended before is not synced by it. A disk only has this method
   * if it is faster than `append` followed by `sync`.
   */
  appendSynced?: DiskFile["append"] | undefined;
  /** Closes the file after everything that was begun. Nothing may be written afterwards. */
  close(): Promise<void>;
}

/**
 * Returns the message for the operator when the log could not be written. The member stops in this case, as etcd does: nobody
 * knows what the disk contains, and a second sync could report success without having written anything (known as "fsyncgate").
 */
export function walFailure(error: Error, dataDir: string): string {
  const { code } = error as NodeJS.ErrnoException;
  const what = "failed to save Raft hard state and entries";
  if (code !== "ENOSPC" && code !== "EDQUOT") return `${what}: the disk of ${dataDir} does not work`;
  return `${what}: no space left on the disk of ${dataDir}. Nothing that was acknowledged is lost: free some space and start the member again`;
}

export const pathOf = (...parts: string[]) => join(...parts);
