import assert from "node:assert/strict";
import { test } from "node:test";
import { Writer } from "@flotilla/rpc/transport";
import { REQUEST_TIMEOUT_MS } from "../node/proposals.ts";
import { SimMember, SimNetwork, Simulator } from "./index.ts";

const NAMES = ["m1", "m2", "m3"];
const SEEDS = [1, 2, 3, 4, 5];
const STEP_MS = 10;

/** Starts a cluster in virtual time, and waits until it is idle. */
async function startCluster(seed: number, fastFailover = false, names = NAMES) {
  const simulator = new Simulator(seed);
  const network = new SimNetwork(simulator);
  const initialCluster = names.map((name) => `${name}=http://${name}:2380`).join(",");
  const options = {
    initialCluster,
    state: "new",
    rules: {},
    injectBug() {},
    onViolation: assert.fail,
    fastFailover,
  } as const;
  const members = names.map((name) => new SimMember(simulator, network, { ...options, name }));

  const leader = () => members.find((member) => member.running?.replica.isLeader);
  const elapsedMs = async (sinceMs: number, isDone: () => unknown) => {
    while (!isDone() && simulator.nowMs - sinceMs < 20_000) await simulator.run(STEP_MS, () => {});
    return simulator.nowMs - sinceMs;
  };

  for (const member of members) member.start();
  const firstElectionMs = await elapsedMs(0, leader);
  await simulator.run(2000, () => {});

  /** Writes through each of these members at once. The results are added as they arrive. */
  const write = (through: SimMember[]) => {
    const results: string[] = [];
    const put = new Writer().latin1(0x0a, "key").finish();
    for (const member of through) {
      member.running?.replica.propose("put", put, undefined, (result) => {
        results.push(result instanceof Error ? result.message : "ok");
      });
    }
    return results;
  };

  const first = leader()!;
  const followers = members.filter((member) => member !== first);
  return { simulator, first, followers, leader, elapsedMs, firstElectionMs, write };
}

/** Kills the leader and sends one write to each follower. */
async function killLeader(seed: number, fastFailover: boolean) {
  const cluster = await startCluster(seed, fastFailover);
  const { simulator, elapsedMs, firstElectionMs } = cluster;
  cluster.first.stop("killed");
  const killedMs = simulator.nowMs;
  // By now the followers know that the connection is broken.
  await simulator.run(STEP_MS, () => {});

  const writes = cluster.write(cluster.followers);
  const electionMs = await elapsedMs(killedMs, cluster.leader);
  const writeMs = await elapsedMs(killedMs, () => writes.length === 2);
  return { firstElectionMs, electionMs, writeMs, writes: writes.sort() };
}

test("by default, followers wait for the election timeout, and a write to the dead leader times out, as in etcd", async () => {
  for (const seed of SEEDS) {
    const result = await killLeader(seed, false);
    const context = `seed ${seed}: ${JSON.stringify(result)}`;
    assert.ok(result.firstElectionMs < 800, context);
    // The timeout counts from the last heartbeat, and a split vote repeats it.
    assert.ok(result.electionMs >= 800 && result.electionMs < 4500, context);
    assert.ok(result.writeMs >= REQUEST_TIMEOUT_MS, context);
    const timeout = "etcdserver: request timed out";
    const hint = result.electionMs < 2000 ? ", possibly due to previous leader failure" : "";
    assert.deepEqual(result.writes, [timeout, timeout + hint], context);
  }
});

test("with the shortcuts, a new leader is elected at once, and the write succeeds", async () => {
  for (const seed of SEEDS) {
    const result = await killLeader(seed, true);
    assert.ok(
      result.writes.join() === "ok,ok" && result.writeMs < 500,
      `seed ${seed}: ${JSON.stringify(result)}`,
    );
  }
});

test("writes wait for the leader's slow disk, but not for a follower's", async () => {
  for (const isLeader of [true, false]) {
    const { simulator, first, followers, elapsedMs, write } = await startCluster(1);
    (isLeader ? first : followers[0]!).disk.slowness = 200;

    const results = write(followers.slice(1));
    const writeMs = await elapsedMs(simulator.nowMs, () => results.length);
    assert.deepEqual(results, ["ok"]);
    assert.equal(writeMs > 50, isLeader, `${writeMs} ms`);
  }
});

test("after a restart, even a sole member waits for the rest of its election timeout", async () => {
  const { simulator, first, leader, elapsedMs } = await startCluster(1, false, ["m1"]);
  first.stop("killed");
  first.start();
  await elapsedMs(simulator.nowMs, () => first.running);

  const electionMs = await elapsedMs(simulator.nowMs, leader);
  assert.ok(electionMs >= 100 && electionMs < 1300, `${electionMs} ms`);
});

test("writes that were forwarded to a leader that has stepped down reach its successor", async () => {
  const { simulator, first, followers, elapsedMs, write } = await startCluster(1);
  for (const member of followers) member.pause();
  await simulator.run(5000, () => {});
  assert.equal(first.running?.replica.isLeader, false);

  for (const member of followers) member.resume();
  const results = write(followers);
  await elapsedMs(simulator.nowMs, () => results.length === 2);
  assert.deepEqual(results, ["ok", "ok"]);
});
