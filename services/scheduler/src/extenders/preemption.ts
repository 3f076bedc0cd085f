import type { Pod } from "@flotilla/api";
import type { Logger } from "@flotilla/base";
import type { Preemption } from "../preempt.ts";
import type { Extender } from "./extender.ts";

/**
 * Returns the preemption candidates that remain after calling the extenders, which may remove nodes
 * and change the victims.
 * @throws Error if the call to a non-ignorable extender fails
 */
export async function processPreemptionWithExtenders(
  extenders: readonly Extender[],
  pod: Pod,
  candidates: readonly Preemption[],
  log: Logger,
): Promise<readonly Preemption[]> {
  let left = candidates;
  for (const extender of extenders) {
    if (left.length === 0) break;
    if (!extender.preempt) continue;
    try {
      left = await extender.preempt(pod, left);
    } catch (error) {
      if (!extender.ignorable) throw error;
      log.warn("skipping ignorable extender", { url: extender.url, why: (error as Error).message });
    }
  }
  return left;
}
