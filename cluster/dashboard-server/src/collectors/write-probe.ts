import { isNotFound, Leases } from "@flotilla/api";
import { rfc3339Micro, withTimeout } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import type { AnyCluster, Collector, Sources } from "../collector.ts";
import { OutageDetector } from "../outage.ts";

const NAMESPACE = "kube-system";
const TIMEOUT_MS = 2000;
const NORMAL_INTERVAL_MS = 500;
/** During an outage, the interval between writes is this fraction of its duration so far. */
const BACKOFF_FRACTION = 1 / 10;
/** Maximum writes in flight, so that the probe doesn't add significant load. */
const MAX_PENDING = 20;

/**
 * Measures write outages with small writes to Leases: 2 per second while the dashboard is open, and
 * 20 per second after a fault. If the dashboard is closed, they continue until a current outage
 * ends. They must never add enough load to keep a CPU-starved cluster from recovering:
 * 1. Concurrent writes go to different Leases. On a single one, all but one would conflict, and API
 *    servers would keep retrying them.
 * 2. Writes back off as the outage lasts. This overestimates its duration by at most 10%.
 */
export function writeProbe({
  clock,
  live,
  isWatched,
  isDisrupted,
}: Sources): Collector<AnyCluster> {
  /** The client that writes the Leases, while the probe is active. */
  let client: ApiClient | undefined;
  let startedMs = Number.NEGATIVE_INFINITY;
  /** All Leases written so far, and whether a write to them is in flight. */
  const leases = new Map<string, boolean>();
  const writes = new OutageDetector(({ ok, at }) =>
    live.report({ type: "probe", at, probe: "writes", ok }),
  );

  const write = async (api: ApiClient, name: string, signal: AbortSignal) => {
    const renewTime = rfc3339Micro(clock.now());
    const body = { spec: { renewTime } };
    await api
      .patch(Leases, name, { type: "merge", body }, { namespace: NAMESPACE, signal })
      .catch((error) => {
        if (!isNotFound(error)) throw error;
        return api.create(
          Leases,
          { metadata: { name, namespace: NAMESPACE }, ...body },
          { signal },
        );
      });
  };
  /** Returns a Lease without a write in flight, or undefined if there is none. */
  const freeLease = () => {
    for (let n = 1; n <= MAX_PENDING; n++) {
      if (!leases.get(`flotilla-dashboard-${n}`)) return `flotilla-dashboard-${n}`;
    }
    return undefined;
  };
  const intervalMs = () => {
    if (writes.since !== undefined) return (clock.now() - writes.since) * BACKOFF_FRACTION;
    return isDisrupted() ? 0 : NORMAL_INTERVAL_MS;
  };
  const suspend = () => {
    writes.reset();
    for (const name of leases.keys()) {
      client?.delete(Leases, name, { namespace: NAMESPACE }).catch(() => {}); // best-effort cleanup
    }
    leases.clear();
    client = undefined;
  };
  return {
    name: "write-probe",
    watchedMs: 50,
    idleMs: 2000,
    poll(cluster) {
      // The recording must contain the end of an outage. Otherwise the dashboard would show writes
      // as unavailable from then on.
      if (!isWatched() && writes.since === undefined) return suspend();
      client = cluster.apiClient();
      writes.check(clock.now());
      const lease = freeLease();
      if (!lease || clock.monotonic() - startedMs < intervalMs()) return;
      startedMs = clock.monotonic();
      leases.set(lease, true);
      const attempt = writes.begin(clock.now());
      const api = client;
      withTimeout(clock, TIMEOUT_MS, (signal) => write(api, lease, signal))
        .then(
          () => attempt.done(clock.now()),
          () => attempt.failed(),
        )
        .finally(() => leases.set(lease, false));
    },
    suspend,
  };
}
