import type { NodeInfo } from "@flotilla/api/scheduling/index.ts";
import type { Logger } from "@flotilla/base";
import type { Cycle, Plugin, Rejection } from "../plugin.ts";
import type { Extender } from "./extender.ts";

/**
 * Asks the extenders about the nodes that passed all plug-ins. The answers are returned as one more plug-in, so that the final
 * decision uses the cluster's state after the answers have arrived.
 * @throws Error if an extender that is not ignorable cannot be asked
 */
export async function consult(extenders: readonly Extender[], { pod }: Cycle, feasible: readonly NodeInfo[], log: Logger): Promise<Plugin> {
  const rejections = new Map<string, Rejection>();
  let left = feasible;
  for (const extender of extenders) {
    if (!extender.filter || left.length === 0) continue;
    try {
      for (const [name, rejection] of await extender.filter(pod, left)) rejections.set(name, rejection);
    } catch (error) {
      if (!extender.ignorable) throw error;
      log.warn("extender is left out", { url: extender.url, why: (error as Error).message });
    }
    left = left.filter(({ name }) => !rejections.has(name));
  }
  const scores = new Map<string, number>();
  await Promise.all(
    extenders.map(async (extender) => {
      if (!extender.prioritize || left.length === 0) return;
      try {
        for (const [name, score] of await extender.prioritize(pod, left)) scores.set(name, (scores.get(name) ?? 0) + score);
      } catch (error) {
        // As upstream, an extender that fails to score is left out of the scores.
        log.warn("extender gave no scores", { url: extender.url, why: (error as Error).message });
      }
    }),
  );
  const asked = new Set(feasible.map(({ name }) => name));
  return {
    name: "Extenders",
    retryOn: ["node-added", "node-changed", "pod-added", "pod-changed", "pod-removed"],
    begin: () => ({
      // Nodes that became feasible during the request have not been examined by the extenders.
      filter: ({ name }) =>
        asked.has(name) ? rejections.get(name) : { reasons: ["node(s) not seen by the extenders yet"], unresolvable: true },
      score: ({ name }) => scores.get(name) ?? 0,
    }),
  };
}
