import { type Clock, type Logger, sleep } from "@flotilla/base";
import { ExitEvents } from "./exit-events.ts";
import type { PodCache } from "./pod-cache.ts";
import type { Runtime } from "./runtime.ts";

/** The relist period while the runtime delivers no events, as upstream. */
const RELIST_PERIOD_MS = 1_000;
/**
 * The relist period while the runtime delivers events. It catches what no event reports, such as a
 * hung runtime.
 */
const EVENTED_PERIOD_MS = 10_000;
const UNHEALTHY_PERIOD_MS = 200;

export interface PlegDeps {
  clock: Clock;
  log: Logger;
  podCache: PodCache;
  runtime: Pick<Runtime, "watchContainers">;
}

/**
 * Runs the pod lifecycle event generator (PLEG), which detects pod changes by relisting. It relists
 * when the runtime reports a container exit, and rarely otherwise. Without runtime events it
 * relists once a second. `changed` is called for each pod whose change the kubelet didn't cause.
 */
export async function runPleg(
  deps: PlegDeps,
  changed: (uid: string) => void,
  relisted: (healthy: boolean, tookMs: number) => void,
  signal: AbortSignal,
  eventedPeriodMs = EVENTED_PERIOD_MS,
): Promise<void> {
  const events = new ExitEvents(deps, signal);
  let healthy = true;
  while (!signal.aborted) {
    const startedMs = deps.clock.monotonic();
    const event = events.next();
    const evented = events.reliable();
    try {
      for (const uid of await deps.podCache.relist()) changed(uid);
      healthy = true;
    } catch (error) {
      if (healthy) deps.log.error("GenericPLEG: Unable to retrieve pods", { error });
      healthy = false;
    }
    relisted(healthy, deps.clock.monotonic() - startedMs);
    const periodMs = !healthy ? UNHEALTHY_PERIOD_MS : evented ? eventedPeriodMs : RELIST_PERIOD_MS;
    await sleep(deps.clock, periodMs, signal, event);
  }
}
