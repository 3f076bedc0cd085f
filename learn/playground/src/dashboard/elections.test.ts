// Replays elections from the traces of real etcd members, which run in virtual time.
import assert from "node:assert/strict";
import { test } from "node:test";
import { RaftTraces } from "@flotilla/dashboard-server/core.ts";
import { SimMember, SimNetwork, Simulator } from "@flotilla/etcd/virtual";
import {
  type ClusterEvent,
  type ElectionStep,
  electionSteps,
  findElections,
  LiveTable,
} from "@flotilla/recording";

const NAMES = ["cp1", "cp2", "cp3"];
const POLL_INTERVAL_MS = 500;

async function startMembers(seed: number, fastFailover = false) {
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

  const live = new LiveTable(() => {});
  const traces = new RaftTraces(live, 0);
  const events: ClusterEvent[] = [];

  const pass = async (durationMs: number) => {
    for (let passedMs = 0; passedMs < durationMs; passedMs += POLL_INTERVAL_MS) {
      await simulator.run(POLL_INTERVAL_MS, () => {});
      for (const { name, running } of members) {
        if (running) traces.report(name, running.replica.traceAfter(traces.position(name)));
      }
      events.push(...(live.take(0)?.events ?? []));
    }
  };

  const leader = () =>
    members.find(({ running }) => running?.replica.isLeader) ??
    assert.fail(`seed ${seed}: no leader`);

  const kill = (member: SimMember) => {
    events.push({
      type: "acted",
      at: member.clock?.now() ?? 0,
      action: "kill",
      targets: [`process/${member.name}/etcd`],
    });
    member.stop("killed");
  };

  const lastElection = () => {
    const election = findElections(events).at(-1) ?? assert.fail(`seed ${seed}: no election`);
    assert.deepEqual(
      findElections(events.flatMap((event) => [event, event])).at(-1),
      election,
      "duplicate events are ignored",
    );
    return { election, steps: electionSteps(election, events) };
  };

  for (const member of members) member.start();
  await pass(3000);
  return { network, members, events, pass, leader, kill, lastElection };
}

const formatKinds = (steps: readonly ElectionStep[]) => steps.map(({ kind }) => kind).join(" ");

test("a failover is replayed from the old leader's last message to the commit of the new leader's first entry", async () => {
  for (let seed = 1; seed <= 4; seed++) {
    const { pass, leader, kill, lastElection } = await startMembers(seed);
    const old = leader();
    kill(old);
    await pass(8000);
    const { election, steps } = lastElection();
    const context = `seed ${seed}: ${formatKinds(steps)}`;
    assert.deepEqual(
      [election.won?.member, election.won?.term],
      [leader().name, leader().node?.term],
      context,
    );
    // Two members may campaign at the same time, which adds steps in between.
    const order =
      "^contact fault timeout .*pre-vote .*pre-vote-reply .*candidate .*vote .*vote-reply .*elected .*append .*append-reply committed learned$";
    assert.match(formatKinds(steps), new RegExp(order), context);
    for (const { to, isLost } of steps.slice(1).flatMap(({ messages }) => messages)) {
      assert.equal(isLost, to === old.name, context);
    }

    const [contact, , timeout] = steps;
    assert.ok(contact && timeout?.kind === "timeout", context);
    // The timer counts ticks, of which a follower handles two at a time.
    assert.ok(Math.abs(timeout.at - contact.at - timeout.record.expiredMs) <= 110, context);
    const survivors = steps.at(-1)?.members.filter(({ role }) => role !== "down") ?? [];
    assert.deepEqual(survivors.map(({ role }) => role).sort(), ["follower", "leader"], context);
    for (const { state } of survivors) {
      assert.equal(state?.logTerms.at(-1), election.won?.term, context);
    }
  }
});

test("an election that didn't wait for a timeout is replayed without one", async () => {
  const { pass, leader, kill, lastElection } = await startMembers(1, true);
  kill(leader());
  await pass(1000);
  assert.match(formatKinds(lastElection().steps), /^contact fault early pre-vote .*elected/);
  assert.doesNotMatch(formatKinds(lastElection().steps), /timeout/);
});

test("the campaigns of a member that was partitioned aren't part of a failover that follows soon after", async () => {
  const { network, members, pass, leader, kill, lastElection } = await startMembers(1);
  const isolated = members.find((member) => member !== leader()) ?? assert.fail("no follower");
  for (const { url } of members) {
    network.cut(isolated.url, url);
    network.cut(url, isolated.url);
  }
  await pass(3000);
  network.heal();
  await pass(2000);
  assert.equal(lastElection().election.won, undefined);
  kill(leader());
  await pass(4000);
  assert.match(formatKinds(lastElection().steps), /^contact fault timeout .*elected/);
});

test("without a quorum, nobody wins, and neither the trace nor the replay keeps growing", async () => {
  const { members, pass, leader, kill, lastElection } = await startMembers(1);
  const survivor = leader();
  for (const member of members) if (member !== survivor) kill(member);
  await pass(200_000);
  const { election, steps } = lastElection();
  assert.equal(election.won, undefined);
  assert.equal(formatKinds(steps), "timeout pre-vote ".repeat(4).trim());
  assert.ok(steps.flatMap(({ messages }) => messages).every(({ isLost }) => isLost));
  assert.equal(survivor.running?.replica.traceAfter(0).trace.length, 256);
});

test("under a stable leader, members record nothing", async () => {
  const { events, pass, leader } = await startMembers(1);
  const write = async () => {
    for (let i = 0; i < 40; i++) {
      leader().running?.replica.propose("put", Buffer.from("\x0a\x03key"), undefined, (result) =>
        assert.ok(!(result instanceof Error)),
      );
      await pass(POLL_INTERVAL_MS);
    }
  };
  await write();
  const recorded = events.length;
  await write();
  assert.equal(events.length, recorded);
});
