// The parts of an experiment that writes to a data store while its primary fails. Pure.
import { formatLabelSelector } from "@flotilla/api";
import { API_SERVICE, buildTemplate } from "@flotilla/chaos-experiment";
import type { DataStore } from "../model/data-store.ts";
import type { PrimaryScenarioType } from "../model/scenario.ts";
import type { Step } from "./step.ts";

const ROLE = "primary";
/** How long a fault lasts if no failover is awaited. Most elections take a few seconds. */
const FAULT_MS = { single: 3000, replicated: 20_000 };
/** How long a failover may take beyond its timeout. A Sentinel on a busy host pauses for 30 seconds. */
const FAILOVER_MARGIN_MS = 90_000;
/** A former primary may have to copy all data again, after the kubelet's backoff. */
export const MIN_STORE_RECOVERY_MS = 120_000;

/** Where a data store's copy is. */
export interface StorePlace {
  namespace: string;
  /** All namespaces with pods that may watch the primary, including those of operators. */
  namespaces: readonly string[];
}

/** Returns the experiment's roles, which say how to find the primary. */
export function buildRoles({ primary, labels }: DataStore, namespace: string): object[] {
  if (!primary) return [];
  const labelSelector = formatLabelSelector({ matchLabels: labels });
  // Starting a process in each pod can take seconds on a small host.
  const pace = primary.command && { interval: "3s", timeout: "15s" };
  return [{ name: ROLE, namespace, labelSelector, ...primary, ...pace }];
}

/** @param operation the time that a drain may take */
export function buildStoreStep(
  type: PrimaryScenarioType,
  store: DataStore & { node: string | undefined },
  { namespace, namespaces }: StorePlace,
  operation: { timeout: string; durationMs: number },
): Step {
  const { primary, labels, replicas, container, failoverSeconds, isolationSeconds } = store;
  const selector = primary ? { role: ROLE } : { namespaces: [namespace], labelSelectors: labels };
  const lasting = (template: Step["template"]): Step => {
    if (!primary || failoverSeconds === undefined) {
      const durationMs = replicas > 1 ? FAULT_MS.replicated : FAULT_MS.single;
      return { template, durationMs, hasDeadline: true };
    }
    const durationMs = 1000 * failoverSeconds + FAILOVER_MARGIN_MS;
    return { template: { ...template, untilFailover: ROLE }, durationMs, hasDeadline: true };
  };

  switch (type) {
    case "primary-crash": {
      const fields = { mode: "one", selector, containerNames: [container] };
      return { template: buildTemplate("kill", "pods", fields), durationMs: 0, hasDeadline: false };
    }

    case "primary-drain": {
      const fields = { selector, onlyNamespaces: [namespace], timeout: operation.timeout };
      const template = buildTemplate("drain", "pods", fields);
      return { template, durationMs: operation.durationMs, hasDeadline: false };
    }

    case "primary-isolation": {
      // The clients are in kube-system, so they are the only ones that still reach it.
      const template = buildTemplate("isolate", "pods", {
        mode: "one",
        selector,
        target: { mode: "all", selector: { namespaces, podPhaseSelectors: ["Running"] } },
        externalTargets: [API_SERVICE],
      });
      if (isolationSeconds === undefined) return lasting(template);
      return { template, durationMs: 1000 * isolationSeconds, hasDeadline: true };
    }

    case "primary-power-failure": {
      const target = primary ? { nodeOf: ROLE } : { address: [store.node] };
      return lasting(buildTemplate("power-off", "nodes", { mode: "one", ...target }));
    }
  }
}
