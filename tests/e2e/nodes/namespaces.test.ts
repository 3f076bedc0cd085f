// The node contract for `flotilla up`, with and without root.
import assert from "node:assert/strict";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { signal } from "@flotilla/process/proc.ts";
import { readRecord } from "@flotilla/supervisor";
import { eventually } from "@flotilla/testing";
import { TestCluster } from "../../support/cluster.ts";
import { USERS } from "../../support/users.ts";
import { adaptTestCluster, createCommands, nodeContract } from "./contract.ts";

for (const { who, uid, skip } of USERS) {
  describe(`nodes as namespaces, by ${who}`, { concurrency: 1, skip }, () => {
    const cluster = new TestCluster("nodes", uid);
    const contract = adaptTestCluster(cluster);
    const { flotilla, component } = createCommands(contract);
    before(() =>
      cluster.flotilla(["up", "--control-planes", "1", "--workers", "1", "--runtime", "process"]),
    );
    after(() => cluster.destroy());

    nodeContract(contract);

    test("a node outlives its agent, and the next one supervises it", async () => {
      const kubelet = await component("kubelet-worker1");
      const record = () =>
        readRecord(join(cluster.stateDir, cluster.name, "run/agent-worker1.json"));
      const first = record();
      signal(first, "SIGKILL");
      const hasNewAgent = async () =>
        record()?.pid !== first?.pid &&
        (await contract.flotilla(["ssh", "worker1", "true"])).code === 0;
      await eventually("there is a new agent", hasNewAgent);
      assert.deepEqual(await component("kubelet-worker1"), kubelet);
      await flotilla("kill", "kubelet@worker1");
      await eventually(
        "the kubelet runs again",
        async () => ![0, kubelet?.pid].includes((await component("kubelet-worker1"))?.pid),
      );
    });
  });
}
