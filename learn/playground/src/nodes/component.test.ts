import assert from "node:assert/strict";
import { test } from "node:test";
import { SimMember, SimNetwork, Simulator } from "@flotilla/etcd/virtual";
import { etcdComponent, POLL_INTERVAL_MS } from "./component.ts";

const NAMES = ["cp1", "cp2", "cp3"];

for (const seed of [3, 10, 13]) {
  test(`a leader that is killed just before the supervisor polls returns as a follower, seed ${seed}`, async () => {
    const simulator = new Simulator(seed);
    const network = new SimNetwork(simulator);
    const initialCluster = NAMES.map((name) => `${name}=http://${name}:2380`).join(",");
    const options = {
      initialCluster,
      state: "new",
      rules: {},
      injectBug() {},
      onViolation: assert.fail,
    } as const;
    const members = NAMES.map((name) => new SimMember(simulator, network, { ...options, name }));
    const processes = members.map((member) => etcdComponent(member.name, member, simulator));
    const leader = () =>
      members.findIndex((member) => member.running && member.node?.status().leader === member.id);

    await simulator.run(3 * POLL_INTERVAL_MS - 0.01, () => {});
    const killed = leader();
    assert.notEqual(killed, -1);

    processes[killed]!.kill();
    await simulator.run(2000, () => {});
    assert.ok(
      ![-1, killed].includes(leader()),
      "another member leads before the killed one restarts",
    );
    assert.equal(processes[killed]!.state, "exited");

    await simulator.run(3000, () => {});
    assert.deepEqual([processes[killed]!.state, processes[killed]!.starts], ["running", 2]);
    assert.ok(
      ![-1, killed].includes(leader()),
      `${NAMES[killed]} was killed, and ${NAMES[leader()]} leads`,
    );
  });
}
