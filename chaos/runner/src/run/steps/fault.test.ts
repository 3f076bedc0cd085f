import assert from "node:assert/strict";
import { test } from "node:test";
import { Pods } from "@flotilla/api";
import { SimulatedCluster } from "../../testing/simulated-cluster.ts";

const podChaos = { action: "pod-pause", mode: "one", selector: { labelSelectors: { app: "web" } } };
const templates = [
  { name: "twice", templateType: "Serial", children: ["pause", "pause"] },
  { name: "pause", templateType: "PodChaos", deadline: "1s", podChaos },
];

for (const [what, status] of Object.entries({
  pod: { phase: "Pending" },
  container: { containerStatuses: [{ name: "web", state: { waiting: {} } }] },
})) {
  test(`a fault waits for a ${what} that an earlier fault has taken down`, async () => {
    const cluster = new SimulatedCluster();
    const setStatus = (status: object) =>
      cluster.api.patch(
        Pods,
        "web-1",
        { type: "merge", body: { status } },
        { namespace: "default", subresource: "status" },
      );
    const injectedMs: number[] = [];
    cluster.onFault = () => {
      if (injectedMs.push(cluster.clock.monotonic()) > 1) return;
      void setStatus(status);
      cluster.later(10_000, () => setStatus({ phase: "Running", containerStatuses: null }));
    };
    const { verdict } = await cluster.run({ load: [], faults: { entry: "twice", templates } });
    const [firstMs = 0, secondMs = 0] = injectedMs;
    assert.deepEqual([verdict, Math.floor((secondMs - firstMs) / 1000)], ["passed", 10]);
  });
}
