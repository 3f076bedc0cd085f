import assert from "node:assert/strict";
import { test } from "node:test";
import { Writer } from "@flotilla/rpc/transport";
import { REQUEST_TIMEOUT_MS } from "../node/proposals.ts";
import { SimMember, SimNetwork, Simulator } from "./index.ts";

const NAMES = ["m1", "m2", "m3"];
const SEEDS = [1, 2, 3, 4, 5];
const STEP_MS = 10;

/**
 * Kills the leader and sends one write to a follower. Returns how long the election and the write
 * took, in virtual time.
 */
async function killLeader(seed: number, fastFailover: boolean) {
  const simulator = new Simulator(seed);
  const network = new SimNetwork(simulator);
  const initialCluster = NAMES.map((name) => `${name}=http://${name}:2380`).join(",");
  const options = {
    initialCluster,
    state: "new",
    rules: {},
    injectBug() {},
    onViolation: assert.fail,
    fastFailover,
  } as const;
  const members = NAMES.map((name) => new SimMember(simulator, network, { ...options, name }));

  const leader = () => members.find((member) => member.running?.replica.isLeader);
  const elapsedMs = async (sinceMs: number, isDone: () => unknown) => {
    while (!isDone() && simulator.nowMs - sinceMs < 20_000) await simulator.run(STEP_MS, () => {});
    return simulator.nowMs - sinceMs;
  };

  for (const member of members) member.start();
  const firstElectionMs = await elapsedMs(0, leader);
  await simulator.run(2000, () => {});

  leader()?.stop("killed", false);
  const killedMs = simulator.nowMs;
  // By now the followers know that the connection is broken.
  await simulator.run(STEP_MS, () => {});

  let write: string | undefined;
  const put = new Writer().latin1(0x0a, "key").finish();
  members
    .find((member) => member.running)
    ?.running?.replica.propose("put", put, undefined, (result) => {
      write = result instanceof Error ? result.message : "ok";
    });

  const electionMs = await elapsedMs(killedMs, leader);
  const writeMs = await elapsedMs(killedMs, () => write);
  return { firstElectionMs, electionMs, writeMs, write };
}

test("by default, followers wait for the election timeout, and a write to the dead leader times out, as in etcd", async () => {
  for (const seed of SEEDS) {
    const result = await killLeader(seed, false);
    const context = `seed ${seed}: ${JSON.stringify(result)}`;
    assert.ok(result.firstElectionMs < 800, context);
    // The timeout counts from the last heartbeat, and a split vote repeats it.
    assert.ok(result.electionMs >= 800 && result.electionMs < 4500, context);
    assert.ok(result.writeMs >= REQUEST_TIMEOUT_MS, context);
    assert.equal(
      result.write,
      "etcdserver: request timed out, possibly due to previous leader failure",
      context,
    );
  }
});

test("with the shortcuts, a new leader is elected at once, and the write succeeds", async () => {
  for (const seed of SEEDS) {
    const result = await killLeader(seed, true);
    assert.ok(
      result.write === "ok" && result.writeMs < 500,
      `seed ${seed}: ${JSON.stringify(result)}`,
    );
  }
});
