import {
  type DaemonSet,
  findUntoleratedTaint,
  matchesNodeAffinity,
  type Node,
  type Taint,
  type Toleration,
} from "@flotilla/api";
import { daemonTemplate } from "./template.ts";

export interface Fit {
  shouldRun: boolean;
  /**
   * Whether an existing pod may stay. A NoSchedule taint that was added later does not remove it.
   */
  shouldContinueRunning: boolean;
}

/** Returns whether the DaemonSet needs a pod on this node. */
export function nodeShouldRunDaemonPod(set: DaemonSet, node: Node): Fit {
  const { spec } = daemonTemplate(set, "");
  const none = { shouldRun: false, shouldContinueRunning: false };
  if (!spec) return none;
  if (spec.nodeName && spec.nodeName !== node.metadata.name) return none;
  if (!matchesNodeAffinity(spec, node)) return none;
  const taints = (node.spec?.taints ?? []) as Taint[];
  const tolerations = spec.tolerations as Toleration[];
  const shouldRun =
    findUntoleratedTaint(taints, tolerations, ["NoSchedule", "NoExecute"]) === undefined;
  return {
    shouldRun,
    shouldContinueRunning: findUntoleratedTaint(taints, tolerations, ["NoExecute"]) === undefined,
  };
}
