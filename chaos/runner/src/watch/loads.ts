import { ConfigMaps, isNotFound } from "@flotilla/api";
import type { Clock } from "@flotilla/base";
import type { Load } from "@flotilla/chaos-experiment";
import type { ApiClient } from "@flotilla/client";
import type { Attempt, RequestDeps } from "./attempt.ts";
import { type CachedRead, cachedReads } from "./cached-reads.ts";

export const NAMESPACE = "default";
/** Label with the name of the experiment that owns a ConfigMap. */
export const EXPERIMENT_LABEL = "flotilla.dev/experiment";

export interface LoadClient {
  attempt: Attempt;
  /** The results of cached API reads. */
  cachedReads?: readonly CachedRead[];
  /**
   * Compares what is stored with what was acknowledged, and removes the object. Resolves to the
   * lost write, if there is one.
   */
  finish: () => Promise<string | undefined>;
}

/**
 * Increments a counter in its own ConfigMap, to detect lost acknowledged writes at the end. A
 * failed write may still be applied later and overwrite higher counts, so the writer switches to a
 * new key after each failure.
 */
export async function countingWriter(
  experiment: string,
  load: string,
  client: number,
  api: ApiClient,
): Promise<LoadClient> {
  const name = `chaos-${experiment}-${load}-${client}`;
  const options = { namespace: NAMESPACE };
  await api.delete(ConfigMaps, name, options).catch((error) => {
    if (!isNotFound(error)) throw error;
  });
  const metadata = { name, namespace: NAMESPACE, labels: { [EXPERIMENT_LABEL]: experiment } };
  await api.create(ConfigMaps, { metadata, data: { count: "0" } });

  let sent = 0;
  let key = "count";
  /** The last acknowledged count of each key. */
  const acknowledged = new Map<string, number>();

  return {
    async attempt(signal) {
      const count = ++sent;
      try {
        await api.patch(
          ConfigMaps,
          name,
          { type: "merge", body: { data: { [key]: String(count) } } },
          { ...options, signal },
        );
      } catch (error) {
        key = `count-after-${count}`;
        throw error;
      }
      acknowledged.set(key, count);
    },
    async finish() {
      const { data } = await api.get(ConfigMaps, name, options);
      await api.delete(ConfigMaps, name, options);
      for (const [each, count] of acknowledged) {
        const stored = Number(data?.[each] ?? 0);
        if (stored < count) return `${name} holds ${stored}, and ${count} was acknowledged`;
      }
      return undefined;
    },
  };
}

/** Creates the clients of an API load. */
export async function loadClients(
  load: Load,
  experiment: string,
  deps: RequestDeps & { clock: Clock },
): Promise<LoadClient[]> {
  const { api, connectApi } = deps;
  const clients = Array.from({ length: load.clients }, (_, client) => client);
  if (load.api?.verb === "write") {
    return Promise.all(clients.map((client) => countingWriter(experiment, load.name, client, api)));
  }
  if (load.api?.resourceVersion === "0") {
    const labels = { [EXPERIMENT_LABEL]: experiment };
    const buildObject = (client: number) => ({
      name: `chaos-${experiment}-${load.name}-${client}`,
      namespace: NAMESPACE,
      labels,
    });
    return Promise.all(clients.map((client) => cachedReads(buildObject(client), deps)));
  }
  // Each client has a separate connection, to spread the reads over the API servers.
  return clients.map(() => {
    const reader = connectApi();
    return {
      attempt: async (signal) =>
        void (await reader.get(ConfigMaps, "kube-root-ca.crt", { namespace: NAMESPACE, signal })),
      finish: async () => void reader.close(),
    };
  });
}
