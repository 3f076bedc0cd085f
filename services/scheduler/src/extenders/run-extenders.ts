import type { NodeInfo } from "@flotilla/api/scheduling/index.ts";
import type { Logger } from "@flotilla/base";
import type { Cycle, Plugin, Rejection } from "../plugin.ts";
import type { Extender } from "./extender.ts";

/**
 * Calls the extenders with the nodes that passed all plugins. Their responses are returned as one
 * more plugin, so that the final decision uses the cluster's state after the responses have
 * arrived.
 * @throws Error if the call to a non-ignorable extender fails
 */
export async function filterAndScoreWithExtenders(
  extenders: readonly Extender[],
  { pod }: Cycle,
  feasible: readonly NodeInfo[],
  log: Logger,
): Promise<Plugin> {
  const rejections = new Map<string, Rejection>();

  let left = feasible;
  for (const extender of extenders) {
    if (!extender.filter || left.length === 0) continue;
    try {
      for (const [name, rejection] of await extender.filter(pod, left)) {
        rejections.set(name, rejection);
      }
    } catch (error) {
      if (!extender.ignorable) throw error;
      log.warn("skipping ignorable extender", { url: extender.url, why: (error as Error).message });
    }
    left = left.filter(({ name }) => !rejections.has(name));
  }

  const scores = new Map<string, number>();
  await Promise.all(
    extenders.map(async (extender) => {
      if (!extender.prioritize || left.length === 0) return;
      try {
        for (const [name, score] of await extender.prioritize(pod, left)) {
          scores.set(name, (scores.get(name) ?? 0) + score);
        }
      } catch (error) {
        // As upstream, an extender that fails to score is left out of the scores.
        log.warn("extender failed to score nodes", {
          url: extender.url,
          why: (error as Error).message,
        });
      }
    }),
  );

  const queried = new Set(feasible.map(({ name }) => name));
  return {
    name: "Extenders",
    retryOn: ["node-added", "node-changed", "pod-added", "pod-changed", "pod-removed"],
    begin: () => ({
      // Nodes that became feasible during the request have not been examined by the extenders.
      filter: ({ name }) =>
        queried.has(name)
          ? rejections.get(name)
          : { reasons: ["node(s) not seen by the extenders yet"], unresolvable: true },
      score: ({ name }) => scores.get(name) ?? 0,
    }),
  };
}
