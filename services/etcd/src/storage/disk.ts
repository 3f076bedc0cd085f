import { join } from "node:path";

/** The disk operations that the write-ahead log and the snapshots need. */
export interface Disk {
  mkdir(path: string): void;
  /** Returns the sorted names in a directory, or an empty list if it doesn't exist. */
  list(path: string): string[];
  read(path: string): Buffer;
  /**
   * Reads a file in another thread, so that several files can be read at the same time. Simulated
   * disks don't have this method.
   */
  readInBackground?: ((path: string) => Promise<Buffer>) | undefined;
  /**
   * Opens a file for writing and creates it if necessary. It keeps the first `keepBytes` bytes and
   * removes the rest.
   */
  open(path: string, keepBytes: number): Promise<DiskFile>;
  /** Renames a file atomically. The new name is durable when the promise resolves. */
  rename(from: string, to: string): Promise<void>;
  remove(path: string): void;
}

export interface DiskFile {
  /**
   * Appends data to the file.
   * @param zerosBytes how much zero padding may be preallocated after the data, if there is space.
   *   Later appends overwrite it, so the file doesn't grow then. Padding may remain if the file
   *   isn't closed
   */
  append(data: Buffer, zerosBytes?: number): Promise<void>;
  /** Resolves when everything that was appended is on the disk. */
  sync(): Promise<void>;
  /**
   * Appends data, and resolves when it is durable (O_DSYNC). Earlier appends are not synced by it.
   * A disk only has this method if it is faster than `append` followed by `sync`.
   */
  appendSynced?: DiskFile["append"] | undefined;
  /**
   * Closes the file once in-flight operations have completed. Nothing may be written afterwards.
   */
  close(): Promise<void>;
}

/**
 * Returns the message for the operator when the WAL could not be written. The member then exits, as
 * etcd does: the state of the disk is unknown, and a second fsync could report success without
 * having written anything ("fsyncgate").
 */
export function walFailure(error: Error, dataDir: string): string {
  const { code } = error as NodeJS.ErrnoException;
  const what = "failed to save Raft hard state and entries";
  if (code !== "ENOSPC" && code !== "EDQUOT") {
    return `${what}: the disk of ${dataDir} does not work`;
  }
  return `${what}: no space left on the disk of ${dataDir}. Nothing that was acknowledged is lost: free some space and restart the member`;
}

export const joinPath = (...parts: string[]) => join(...parts);
