import assert from "node:assert/strict";
import { test } from "node:test";
import { Simulator } from "@flotilla/etcd/virtual";
import { SimulatedRuntime } from "@flotilla/kubelet/simulated";
import { PodSandboxConfig } from "@flotilla/rpc/cri";
import { hollowContainers } from "./hollow.ts";

test("a new pod never gets the IP address of a running one", async () => {
  const simulator = new Simulator(1);
  const runtime = new SimulatedRuntime(simulator, {
    node: "worker1",
    subnet: "10.244.3",
    backend: hollowContainers(simulator),
  });
  const create = async (uid: string) => {
    const created = runtime.runSandbox(PodSandboxConfig.create({ metadata: { uid } }));
    await simulator.run(1000, () => {});
    return runtime.sandbox(await created);
  };
  const running = await create("running");
  for (let i = 0; i < 600; i++) {
    const { id, address } = await create(`job-${i}`);
    assert.notEqual(address, running.address, `pod ${i}`);
    runtime.removeSandbox(id);
  }
});
