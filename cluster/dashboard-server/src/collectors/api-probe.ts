import { Services } from "@flotilla/api";
import { withTimeout } from "@flotilla/base";
import type { AnyCluster, Collector, Sources } from "../collector.ts";

const TIMEOUT_MS = 1000;

/** Probes whether a consistent read succeeds on any API server, as it would for kubectl. */
export function apiProbe({ clock, live, unknown }: Sources): Collector<AnyCluster> {
  let ok: boolean | undefined;

  return {
    name: "api-probe",
    watchedMs: 500,
    idleMs: 10_000,
    async poll(cluster) {
      const startMs = clock.now();
      const read = (signal: AbortSignal) =>
        cluster.apiClient().get(Services, "kubernetes", { namespace: "default", signal });
      const succeeded = await withTimeout(clock, TIMEOUT_MS, read).then(
        () => true,
        () => false,
      );

      if (succeeded) {
        unknown.delete("objects");
      } else {
        unknown.add("objects");
      }
      // A cluster that is being started isn't a failure.
      if (ok !== undefined && ok !== succeeded) {
        live.report({
          type: "probe",
          at: succeeded ? clock.now() : startMs,
          probe: "api",
          ok: succeeded,
        });
      }
      if (succeeded || ok !== undefined) ok = succeeded;
    },
  };
}
