// Adapts what `--with` installs, such as an operator.
import type { Change, Draft } from "./draft.ts";

const CONTROL_PLANE = "node-role.kubernetes.io/control-plane";

const SHELTERED: Change = {
  action: "Put on the control plane node, where no scenario hits it",
  meaning:
    "If production's runs on a node that fails, a failover may wait until it has been replaced.",
};

/** Keeps the pods away from the workers, which the scenarios drain and power off. */
export function shelterPods(draft: Draft): void {
  for (const { owner, spec } of draft.listTemplates()) {
    if (owner.kind === "DaemonSet") continue;
    delete spec.affinity;
    delete spec.nodeName;
    delete spec.topologySpreadConstraints;
    spec.nodeSelector = { [CONTROL_PLANE]: "" };
    spec.tolerations = [...(spec.tolerations ?? []), { key: CONTROL_PLANE, operator: "Exists" }];
    if (owner.kind !== "Job") draft.report(SHELTERED, `${owner.kind} ${owner.metadata.name}`);
  }
}
