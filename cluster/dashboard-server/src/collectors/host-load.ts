import { type CpuStats, HostLoad, hostCpus } from "@flotilla/process";
import type { Collector, Sources } from "../collector.ts";

/** The host counts as overloaded by its median load in this window. */
const WINDOW_MS = 10_000;

/** Finds out whether the host is overloaded, by the same rule as experiments. */
export function hostLoad(
  { clock, host }: Pick<Sources, "clock" | "host">,
  cpus: CpuStats = hostCpus,
): Collector<unknown> {
  let sampling: { load: HostLoad; sinceMs: number } | undefined;
  const stop = () => {
    sampling?.load.stop();
    sampling = undefined;
    host.isOverloaded = false;
  };

  return {
    name: "host-load",
    watchedMs: 1000,
    idleMs: undefined,
    poll() {
      sampling ??= { load: new HostLoad(clock, cpus, WINDOW_MS), sinceMs: clock.monotonic() };
      // Opening a browser loads the host for a moment, so the first samples alone prove nothing.
      const hasWindow = clock.monotonic() - sampling.sinceMs >= WINDOW_MS;
      host.isOverloaded = hasWindow && sampling.load.summary().isBusy;
    },
    suspend: stop,
    close: stop,
  };
}
