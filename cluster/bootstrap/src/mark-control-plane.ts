import { Nodes } from "@flotilla/api";
import { type Clock, retry } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";

export const CONTROL_PLANE_LABELS = {
  "node-role.kubernetes.io/control-plane": "",
  "node.kubernetes.io/exclude-from-external-load-balancers": "",
};
export const CONTROL_PLANE_TAINT = {
  key: "node-role.kubernetes.io/control-plane",
  effect: "NoSchedule",
} as const;

const TIMEOUT_MS = 60_000;

/** Labels and taints a node as a control plane. Waits until its kubelet has registered it. */
export const markControlPlane = (client: ApiClient, clock: Clock, name: string): Promise<unknown> =>
  retry(clock, { timeoutMs: TIMEOUT_MS, intervalMs: 500 }, async () => {
    const node = await client.get(Nodes, name);
    const labels = { ...node.metadata.labels, ...CONTROL_PLANE_LABELS };
    const others = (node.spec?.taints ?? []).filter(({ key }) => key !== CONTROL_PLANE_TAINT.key);
    const spec = { ...node.spec, taints: [...others, CONTROL_PLANE_TAINT] };
    // A conflict fails the update, which is then retried.
    return client.update(Nodes, { ...node, metadata: { ...node.metadata, labels }, spec });
  });
