import assert from "node:assert/strict";
import { test } from "node:test";
import { ContainerStats } from "@flotilla/rpc/cri";
import { FakeClock } from "@flotilla/testing";
import { LABEL } from "../../cri/labels.ts";
import { UsageSource } from "./source.ts";

const attributes = { id: "web", labels: { [LABEL.podUid]: "pod" } };
const measured = (value: number) =>
  ContainerStats.create({ attributes, cpu: { usageCoreNanoSeconds: { value } } });

for (const [how, gap] of [
  ["omitted", []],
  ["listed without usage", [ContainerStats.create({ attributes })]],
] as const) {
  test(`the CPU time of a container that was ${how} once is counted once`, async () => {
    const clock = new FakeClock();
    let stats: readonly ContainerStats[] = [];
    const deps = {
      clock,
      podCache: { peek: () => ({ sandboxes: [], containers: [{ id: "web" }] }) },
      runtime: { listContainerStats: async () => stats, mainProcess: async () => undefined },
    };
    const source = new UsageSource(deps as never, undefined);

    const totals = [];
    for (stats of [[measured(1000)], gap, [measured(1200)]]) {
      const [{ allPods }] = await Promise.all([source.read(), clock.advanceAsync(1000)]);
      assert.equal(allPods.cpuNanoCores, 0);
      totals.push(allPods.cpuNs);
    }

    assert.deepEqual(totals, [1000, 1000, 1200]);
  });
}
