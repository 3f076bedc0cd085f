// The workload SchedulingBasic/5000Nodes_10000Pods of upstream's scheduler_perf: only etcd, the API
// server and the scheduler run. Unlike there, the pods are created before the scheduler starts, so
// that creating them doesn't compete with it for the CPUs.
import { round } from "../measure.ts";
import { Client, watchUntil } from "./client.ts";
import type { ControlPlane } from "./control-plane.ts";
import { createNodes } from "./fake-kubelets.ts";

export const SCHEDULING_NODES = 5000;
/** The pods that are scheduled before the measurement begins. */
const INITIAL_PODS = 1000;
const MEASURED_PODS = 10_000;
const CAPACITY = { cpu: "4", memory: "32Gi", pods: "110" };
const RESOURCES = { cpu: "100m", memory: "500Mi" };
const POD = {
  metadata: { generateName: "pod-" },
  spec: {
    containers: [
      {
        name: "pause",
        image: "registry.k8s.io/pause:3.10",
        ports: [{ containerPort: 80 }],
        resources: { requests: RESOURCES, limits: RESOURCES },
      },
    ],
  },
};
const PODS = "/api/v1/namespaces/default/pods";

/**
 * Without a controller manager, nothing would remove the taint of new nodes or create service
 * accounts. scheduler_perf does the same.
 */
export const SCHEDULING_SERVER_FLAGS = [
  "--disable-admission-plugins=ServiceAccount,TaintNodesByCondition",
];

export async function runScheduling(plane: ControlPlane) {
  const client = await Client.open(plane.server, 32);
  try {
    await createNodes(client, SCHEDULING_NODES, CAPACITY);
    await client.repeat(INITIAL_PODS + MEASURED_PODS, () => client.send("POST", PODS, POD));
  } finally {
    client.close();
  }

  plane.startControllers(["kube-scheduler"]);
  let bound = 0;
  let startedMs = 0;
  let usedCpu = plane.countCpu();
  await watchUntil(
    plane.server,
    `${PODS}?watch=true&fieldSelector=${encodeURIComponent("spec.nodeName!=")}`,
    (line) => {
      if (line.startsWith('{"type":"ADDED"') && ++bound === INITIAL_PODS) {
        startedMs = performance.now();
        usedCpu = plane.countCpu();
      }
      return bound === INITIAL_PODS + MEASURED_PODS;
    },
  );

  const podsPerSecond = round(MEASURED_PODS / ((performance.now() - startedMs) / 1000), 0);
  return { podsPerSecond, cpuSeconds: usedCpu(), memoryMb: plane.memoryMb() };
}
