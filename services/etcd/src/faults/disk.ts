import { type Clock, type Random, sleep } from "@flotilla/base";
import type { Disk, DiskFile } from "../storage/disk.ts";
import type { Faults } from "./state.ts";

export interface DiskFaultDeps {
  readonly clock: Clock;
  readonly random: Random;
}

/** A delayed call checks the configured delay this often, so that it ends immediately when the fault is cleared. */
const DELAY_STEP_MS = 50;

/** Wraps a disk and makes it slow, full or unable to sync while such a fault is set. */
export function faultyDisk(inner: Disk, faults: Faults, deps: DiskFaultDeps): Disk {
  return {
    mkdir: (path) => inner.mkdir(path),
    list: (path) => inner.list(path),
    read: (path) => inner.read(path),
    readInBackground: inner.readInBackground,
    async open(path, keep_bytes) {
      if (keep_bytes === 0 && faults.takeSpace(1) === 0) throw enospc(faults, "open");
      return faultyFile(await inner.open(path, keep_bytes), faults, deps);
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
    async append(data, zeros_bytes) {
      const fits_bytes = faults.takeSpace(data.length);
      if (fits_bytes === data.length) return inner.append(data, zeros_bytes);
      // Like the kernel, writes as much as fits and then fails.
      await inner.append(data.subarray(0, fits_bytes));
      throw enospc(faults, "write");
    },
    async sync() {
      await injectDelay(faults, deps);
      const { syncFailure_permille } = faults.current.disk;
      if (syncFailure_permille > 0 && deps.random.next() * 1000 < syncFailure_permille) {
        faults.count("sync-failed");
        throw errno("EIO", "EIO: i/o error, fdatasync");
      }
      await inner.sync();
    },
    // While the disk has a fault, this method is missing. The log then calls `append` and `sync`, which inject the fault.
    get appendSynced() {
      const { full, sync_delay_ms, syncFailure_permille } = faults.current.disk;
      return full || sync_delay_ms > 0 || syncFailure_permille > 0 ? undefined : inner.appendSynced;
    },
    close: () => inner.close(),
  };
}

async function injectDelay(faults: Faults, { clock }: DiskFaultDeps): Promise<void> {
  if (faults.current.disk.sync_delay_ms === 0) return;
  faults.count("sync-delayed");
  const from_ms = clock.monotonic();
  for (;;) {
    const left_ms = faults.current.disk.sync_delay_ms - (clock.monotonic() - from_ms);
    if (left_ms <= 0) return;
    await sleep(clock, Math.min(left_ms, DELAY_STEP_MS));
  }
}

function enospc(faults: Faults, call: string): Error {
  faults.count("disk-full");
  return errno("ENOSPC", `ENOSPC: no space left on device, ${call}`);
}

const errno = (code: string, message: string): Error => Object.assign(new Error(message), { code });
