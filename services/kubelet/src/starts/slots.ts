import { lstatSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import type { Logger } from "@flotilla/base";
import { FileLock } from "@flotilla/process/file-lock.ts";

/** The places for containers that are starting at the same moment. */
export interface Slots {
  /**
   * Takes a free one. Returns a function that gives it back, or undefined if all are taken.
   * @param spareOne leaves the last place free, if there are several
   */
  tryTake(spareOne?: boolean): (() => void) | undefined;
}

/**
 * Returns how many containers a machine can start at the same time. Starting one keeps a processor busy. With twice as many, a herd isn't
 * ready sooner, but everything else has to wait longer. One alone would leave a processor idle while it waits for the disk.
 */
export const startsFor = (cpus: number): number => Math.max(2, cpus);

/** Places that only this process uses. */
export function localSlots(count: number): Slots {
  let free = count;
  return {
    tryTake(spareOne) {
      if (free === 0 || (spareOne && free === 1 && count > 1)) return undefined;
      free--;
      return () => void free++;
    },
  };
}

/**
 * Places that all kubelets of a machine share, whatever cluster they belong to. Each place is a locked file. Without such a folder, or if
 * its files can't be locked, this kubelet has places of its own.
 */
export function sharedSlots(log: Logger, dir: string, count: number): Slots {
  if (dir === "") return localSlots(count);
  try {
    mkdirSync(dir, { recursive: true, mode: 0o700 });
    // Another user who owns the folder could keep all places for ever.
    if (lstatSync(dir).uid !== process.getuid?.()) throw new Error("it belongs to another user");
    return lockedSlots(Array.from({ length: count }, (_, at) => new FileLock(join(dir, String(at)))));
  } catch (error) {
    log.warn("this kubelet doesn't know how many containers others start on this machine", { folder: dir, error });
    return localSlots(count);
  }
}

function lockedSlots(locks: readonly FileLock[]): Slots {
  const allButOne = locks.slice(0, Math.max(1, locks.length - 1));
  return {
    tryTake(spareOne) {
      const lock = (spareOne ? allButOne : locks).find((each) => each.tryTake());
      return lock && (() => lock.free());
    },
  };
}
