// The load generator plays the kubelets, through the public API only, so that both control planes
// get the same requests.
import { setTimeout as sleep } from "node:timers/promises";
import type { Client } from "./client.ts";

const LEASES = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases";
const MERGE_PATCH = "application/merge-patch+json";
/** Upstream's kubelets renew their lease this often. */
const RENEW_MS = 10_000;
const RENEW_TICK_MS = 100;
const ZONES = 3;

export const nodeName = (index: number): string => `node-${index}`;

const time = () => new Date().toISOString().replace(/\.\d+/, "");
const microTime = () => new Date().toISOString().replace("Z", "000Z");

/** Creates Ready nodes of this capacity in three zones. */
export function createNodes(
  client: Client,
  count: number,
  capacity: Record<string, string>,
): Promise<void> {
  return client.repeat(count, (index) => {
    const name = nodeName(index);
    const labels = {
      "kubernetes.io/hostname": name,
      "topology.kubernetes.io/zone": `zone-${index % ZONES}`,
    };
    const conditions = [
      { type: "Ready", status: "True", lastHeartbeatTime: time(), lastTransitionTime: time() },
    ];
    return client.send("POST", "/api/v1/nodes", {
      metadata: { name, labels },
      status: { capacity, allocatable: capacity, conditions },
    });
  });
}

export function createLeases(client: Client, count: number): Promise<void> {
  return client.repeat(count, (index) => {
    const name = nodeName(index);
    return client.send("POST", LEASES, {
      metadata: { name },
      spec: { holderIdentity: name, leaseDurationSeconds: 40, renewTime: microTime() },
    });
  });
}

/** Renews the leases of the nodes, evenly spread over time, until the signal aborts. */
export async function renewLeases(
  client: Client,
  count: number,
  signal: AbortSignal,
): Promise<void> {
  const startedMs = performance.now();
  for (let renewed = 0; !signal.aborted; await sleep(RENEW_TICK_MS)) {
    const first = renewed;
    renewed = Math.floor(((performance.now() - startedMs) / RENEW_MS) * count);
    await client.repeat(renewed - first, (i) =>
      client.send(
        "PATCH",
        `${LEASES}/${nodeName((first + i) % count)}`,
        { spec: { renewTime: microTime() } },
        MERGE_PATCH,
      ),
    );
  }
}

/**
 * Reports the pod as running and ready. `index` must be unique, since it becomes the pod's IP
 * address.
 */
export async function startPod(
  client: Client,
  namespace: string,
  name: string,
  index: number,
): Promise<void> {
  const ip = `100.${64 + (index >> 16)}.${(index >> 8) & 255}.${index & 255}`;
  const conditions = [{ type: "Ready", status: "True", lastTransitionTime: time() }];
  const status = { phase: "Running", podIP: ip, podIPs: [{ ip }], conditions };
  await client.send(
    "PATCH",
    `/api/v1/namespaces/${namespace}/pods/${name}/status`,
    { status },
    MERGE_PATCH,
  );
}
