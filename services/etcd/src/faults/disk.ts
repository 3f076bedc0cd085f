import { type Clock, type Random, sleep } from "@flotilla/base";
import type { Disk, DiskFile } from "../storage/disk.ts";
import type { Faults } from "./state.ts";

export interface DiskFaultDeps {
  readonly clock: Clock;
  readonly random: Random;
}

/**
 * A delayed call checks the configured delay this often, so that it ends immediately when the fault
 * is cleared.
 */
const DELAY_STEP_MS = 50;

/** Wraps a disk and makes it slow, full or unable to sync while such a fault is set. */
export function faultyDisk(inner: Disk, faults: Faults, deps: DiskFaultDeps): Disk {
  return {
    mkdir: (path) => inner.mkdir(path),
    list: (path) => inner.list(path),
    read: (path) => inner.read(path),
    readInBackground: inner.readInBackground,
    async open(path, keepBytes) {
      // Opening a new or emptied file takes one byte of space, so that it fails on a full disk.
      if (keepBytes === 0 && faults.takeSpace(1) === 0) throw enospc(faults, "open");
      return faultyFile(await inner.open(path, keepBytes), faults, deps);
    },
    async rename(from, to) {
      await injectDelay(faults, deps);
      await inner.rename(from, to);
    },
    remove: (path) => inner.remove(path),
  };
}

function faultyFile(inner: DiskFile, faults: Faults, deps: DiskFaultDeps): DiskFile {
  return {
    async append(data, zerosBytes) {
      const fitsBytes = faults.takeSpace(data.length);
      if (fitsBytes === data.length) return inner.append(data, zerosBytes);
      // Like the kernel, writes as much as fits and then fails.
      await inner.append(data.subarray(0, fitsBytes));
      throw enospc(faults, "write");
    },
    async sync() {
      await injectDelay(faults, deps);
      const { syncFailurePermille } = faults.current.disk;
      if (syncFailurePermille > 0 && deps.random.next() * 1000 < syncFailurePermille) {
        faults.count("sync-failed");
        throw errno("EIO", "EIO: i/o error, fdatasync");
      }
      await inner.sync();
    },
    // While the disk has a fault, this method is missing. The log then calls `append` and `sync`,
    // which inject the fault.
    get appendSynced() {
      const { full, syncDelayMs, syncFailurePermille } = faults.current.disk;
      return full || syncDelayMs > 0 || syncFailurePermille > 0 ? undefined : inner.appendSynced;
    },
    close: () => inner.close(),
  };
}

async function injectDelay(faults: Faults, { clock }: DiskFaultDeps): Promise<void> {
  if (faults.current.disk.syncDelayMs === 0) return;
  faults.count("sync-delayed");
  const fromMs = clock.monotonic();
  for (;;) {
    const leftMs = faults.current.disk.syncDelayMs - (clock.monotonic() - fromMs);
    if (leftMs <= 0) return;
    await sleep(clock, Math.min(leftMs, DELAY_STEP_MS));
  }
}

function enospc(faults: Faults, call: string): Error {
  faults.count("disk-full");
  return errno("ENOSPC", `ENOSPC: no space left on device, ${call}`);
}

const errno = (code: string, message: string): Error => Object.assign(new Error(message), { code });
