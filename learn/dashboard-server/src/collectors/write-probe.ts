import { isNotFound, Leases } from "@flotilla/api";
import { rfc3339Micro, withTimeout } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import type { AnyCluster, Collector, Sources } from "../collector.ts";
import { Standstill } from "../outage.ts";

const NAMESPACE = "kube-system";
const TIMEOUT_MS = 2000;
const CALM_MS = 500;
/** The pause between two writes grows to this part of the time for which writes have stood still. */
const PAUSE_PART = 1 / 10;
/** Writes that wait for an answer. With more of them, the check itself would be a load. */
const PENDING_MAX = 20;

/**
 * Finds out how long nobody could write to the cluster, by small writes to Leases. There are two each second while somebody watches,
 * and 20 each second after a fault. If nobody watches any longer, they go on until a standstill has ended. They must never become a
 * load, for a cluster that only lacks processor time would then not recover:
 * 1. Writes at the same time go to different Leases. On the same one, all but one would fail with a conflict, and API servers would
 *    repeat them again and again.
 * 2. The longer writes stand still, the rarer they are tried. The measured time is too long by a tenth at most.
 */
export function writeProbe({ clock, live, isWatched, isEventful }: Sources): Collector<AnyCluster> {
  /** Set while it writes. */
  let client: ApiClient | undefined;
  let begun_ms = Number.NEGATIVE_INFINITY;
  /** All Leases that were written, and whether a write to them waits for its answer. */
  const leases = new Map<string, boolean>();
  const writes = new Standstill((ok, at) => live.report({ type: "probe", at, probe: "writes", ok }));

  const write = async (api: ApiClient, name: string, signal: AbortSignal) => {
    const renewTime = rfc3339Micro(clock.now());
    const body = { spec: { renewTime } };
    await api.patch(Leases, name, { type: "merge", body }, { namespace: NAMESPACE, signal }).catch((error) => {
      if (!isNotFound(error)) throw error;
      return api.create(Leases, { metadata: { name, namespace: NAMESPACE }, ...body }, { signal });
    });
  };
  /** Returns a Lease that no write waits for, or undefined if too many writes wait. */
  const freeLease = () => {
    for (let n = 1; n <= PENDING_MAX; n++) if (!leases.get(`flotilla-page-${n}`)) return `flotilla-page-${n}`;
    return undefined;
  };
  const pause_ms = () => {
    if (writes.since !== undefined) return (clock.now() - writes.since) * PAUSE_PART;
    return isEventful() ? 0 : CALM_MS;
  };
  const rest = () => {
    writes.forget();
    for (const name of leases.keys()) client?.delete(Leases, name, { namespace: NAMESPACE }).catch(() => {}); // only to be tidy
    leases.clear();
    client = undefined;
  };
  return {
    name: "write-probe",
    watched_ms: 50,
    idle_ms: 2000,
    look(cluster) {
      // A standstill must have an end in the recording. Otherwise the page would later say of every event that writes stand still.
      if (!isWatched() && writes.since === undefined) return rest();
      client = cluster.apiClient();
      writes.look(clock.now());
      const lease = freeLease();
      if (!lease || clock.monotonic() - begun_ms < pause_ms()) return;
      begun_ms = clock.monotonic();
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
    rest,
  };
}
