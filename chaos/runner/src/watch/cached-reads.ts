import { ConfigMaps, isNotFound } from "@flotilla/api";
import type { Clock } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import type { LoadClient } from "./loads.ts";

/** The time of a cached read, and the staleness of its data. */
export interface CachedRead {
  at_ms: number;
  age_ms: number;
}

/** Records when each count was acknowledged, to compute the staleness of reads. */
export class CountTimes {
  private readonly acknowledged_ms: number[] = [];

  /** Counts begin at 0, and each is one more than the last. */
  add(at_ms: number): void {
    this.acknowledged_ms.push(at_ms);
  }

  /** Returns for how long `count` had been out of date when the read began at `at_ms`, or 0 if it was the newest count. */
  ageOf(count: number, at_ms: number): number {
    return Math.max(0, at_ms - (this.acknowledged_ms[count + 1] ?? at_ms));
  }
}

/**
 * Increments a counter in a ConfigMap, and reads it back with resourceVersion "0". Each client reads over its own connection, so that reads
 * are spread over the API servers.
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
      const at_ms = clock.monotonic();
      const { items } = await reader.list(ConfigMaps, { namespace, resourceVersion: "0", fieldSelector: `metadata.name=${name}`, signal });
      const observed = Number(items[0]?.data?.["count"] ?? -1);
      cachedReads.push({ at_ms, age_ms: times.ageOf(observed, at_ms) });
    },
    async finish() {
      reader.close();
      await remove();
      return undefined;
    },
  };
}
