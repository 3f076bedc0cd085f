import type { DatabaseSync } from "node:sqlite";
import { type Clock, sleep } from "@flotilla/base";

/** SQLite's code for a file that another process has locked. */
const SQLITE_BUSY = 5;
/** The poll interval while a lock is held elsewhere. An attempt takes less than 0.1 ms. */
const POLL_INTERVAL_MS = 20;

/**
 * The kind of a file lock. A shared lock can have several holders, as long as there is no exclusive
 * one.
 */
export type LockKind = "shared" | "exclusive";

/** The statements that acquire each kind of lock, which is held until ROLLBACK. */
const ACQUIRE = {
  shared: "BEGIN; SELECT count(*) FROM sqlite_schema",
  exclusive: "BEGIN EXCLUSIVE",
};

/**
 * A lock shared by all processes that can open its file, even across namespaces and containers. The
 * kernel releases it when its holder exits or is killed.
 *
 * Node has no file locking API, but its SQLite locks with fcntl(2) in a transaction, which takes
 * less than 0.1 ms. Nothing is ever written, so the file stays empty and needs no journal.
 */
export class FileLock {
  private readonly database: DatabaseSync;
  private held = false;

  /**
   * Opens the lock file, without acquiring the lock.
   * @param path a file in an existing directory; it is created if necessary.
   * @throws Error if it can't be used as a lock
   */
  constructor(path: string) {
    // Loaded only here, because few processes need it.
    const { DatabaseSync } = process.getBuiltinModule("node:sqlite");
    this.database = new DatabaseSync(path, { timeout: 0 });
  }

  /**
   * Acquires the lock without blocking. Returns whether it succeeded.
   * @throws Error if the file can't be locked
   */
  tryAcquire(kind: LockKind = "exclusive"): boolean {
    if (this.held) return false;
    try {
      this.database.exec(`PRAGMA journal_mode = MEMORY; ${ACQUIRE[kind]}`);
    } catch (error) {
      if (this.database.isTransaction) this.database.exec("ROLLBACK");
      if ((error as { errcode?: number }).errcode === SQLITE_BUSY) return false;
      throw error;
    }
    this.held = true;
    return true;
  }

  release(): void {
    if (!this.held) return;
    this.database.exec("ROLLBACK");
    this.held = false;
  }

  close(): void {
    this.held = false;
    this.database.close();
  }
}

/**
 * Locks a file without blocking. Returns the release function, or undefined if the lock is held.
 * @throws Error if the file can't be locked
 */
export function tryLock(path: string, kind: LockKind): (() => void) | undefined {
  const lock = new FileLock(path);
  if (lock.tryAcquire(kind)) return () => lock.close();
  lock.close();
  return undefined;
}

/**
 * Waits for the lock on a file. Resolves to the release function.
 * @throws Error if the file can't be locked
 */
export async function waitForLock(clock: Clock, path: string, kind: LockKind): Promise<() => void> {
  const lock = new FileLock(path);
  try {
    while (!lock.tryAcquire(kind)) await sleep(clock, POLL_INTERVAL_MS);
  } catch (error) {
    lock.close();
    throw error;
  }
  return () => lock.close();
}
