import { ConfigMaps, isNotFound } from "@flotilla/api";
import type { Clock } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import type { LoadClient } from "./loads.ts";

/** The time of a cached read, and the staleness of its data. */
export interface CachedRead {
  atMs: number;
  ageMs: number;
}

/** Records when each count was acknowledged, to compute the staleness of reads. */
export class CountTimes {
  private readonly acknowledgedMs: number[] = [];

  /**
   * Records when the next count was acknowledged. Counts begin at 0, and each is one more than the
   * last.
   */
  add(atMs: number): void {
    this.acknowledgedMs.push(atMs);
  }

  /**
   * Returns for how long `count` had been out of date when the read began at `atMs`, or 0 if it was
   * the newest count.
   */
  getAgeMs(count: number, atMs: number): number {
    return Math.max(0, atMs - (this.acknowledgedMs[count + 1] ?? atMs));
  }
}

/**
 * Increments a counter in a ConfigMap, and reads it back with resourceVersion "0". Each client
 * reads over its own connection, so that reads are spread over the API servers.
 */
export async function cachedReads(
  { name, namespace, labels }: { name: string; namespace: string; labels: Record<string, string> },
  { clock, api, connectApi }: { clock: Clock; api: ApiClient; connectApi: () => ApiClient },
): Promise<LoadClient> {
  const remove = () =>
    api.delete(ConfigMaps, name, { namespace }).catch((error) => {
      if (!isNotFound(error)) throw error;
    });

  await remove();
  await api.create(ConfigMaps, { metadata: { name, namespace, labels }, data: { count: "0" } });

  const times = new CountTimes();
  times.add(clock.monotonic());
  const cachedReads: CachedRead[] = [];
  const reader = connectApi();
  let count = 0;

  return {
    cachedReads,
    async attempt(signal) {
      const body = { data: { count: String(count + 1) } };
      await api.patch(ConfigMaps, name, { type: "merge", body }, { namespace, signal });
      count += 1;
      times.add(clock.monotonic());

      const atMs = clock.monotonic();
      const { items } = await reader.list(ConfigMaps, {
        namespace,
        resourceVersion: "0",
        fieldSelector: `metadata.name=${name}`,
        signal,
      });
      const observed = Number(items[0]?.data?.["count"] ?? -1);
      cachedReads.push({ atMs, ageMs: times.getAgeMs(observed, atMs) });
    },
    async finish() {
      reader.close();
      await remove();
      return undefined;
    },
  };
}
