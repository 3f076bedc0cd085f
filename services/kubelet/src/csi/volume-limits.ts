import type { CSIDriver } from "@flotilla/api";
import { type Clock, type Logger, sleep } from "@flotilla/base";
import { formatError } from "../errors.ts";
import type { CsiDriver } from "./driver.ts";

/**
 * How often volume limits are checked for a due refresh. It is the shortest period that a CSIDriver
 * may set.
 */
const POLL_INTERVAL_MS = 10_000;

interface Deps {
  clock: Clock;
  log: Logger;
  drivers(): ReadonlyMap<string, CsiDriver>;
  csiDriver(name: string): Promise<CSIDriver | undefined>;
  /** Fetches the node's volume limit from the driver and writes it to CSINode. */
  updateLimit(name: string, driver: CsiDriver): Promise<void>;
}

/**
 * Keeps the node's volume limits up to date (KEP-4876). They change when other devices are attached
 * to the node. A driver is polled every nodeAllocatableUpdatePeriodSeconds, if its CSIDriver sets
 * that.
 */
export async function syncVolumeLimits(
  { clock, log, drivers, csiDriver, updateLimit: report }: Deps,
  signal: AbortSignal,
): Promise<void> {
  const queriedMs = new Map<string, number>();
  while (!signal.aborted) {
    await sleep(clock, POLL_INTERVAL_MS, signal);
    for (const [name, driver] of drivers()) {
      try {
        const periodSeconds = (await csiDriver(name))?.spec?.nodeAllocatableUpdatePeriodSeconds;
        const nowMs = clock.monotonic();
        if (
          !periodSeconds ||
          nowMs - (queriedMs.get(name) ?? Number.NEGATIVE_INFINITY) < Number(periodSeconds) * 1_000
        ) {
          continue;
        }
        queriedMs.set(name, nowMs);
        await report(name, driver);
      } catch (error) {
        log.debug("could not update the node's volume limit", {
          driver: name,
          why: formatError(error),
        });
      }
    }
  }
}
