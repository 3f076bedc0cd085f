import assert from "node:assert/strict";
import { test } from "node:test";
import { Events, Leases, Pods } from "@flotilla/api";
import { seededRandom, silentLogger, sleep, untilAborted } from "@flotilla/base";
import { FakeApiClient } from "@flotilla/client/fake/index.ts";
import { FakeClock } from "@flotilla/testing";
import { Manager, type ManagerOptions } from "./manager.ts";

const ELECTION = {
  namespace: "kube-system",
  name: "test",
  leaseDurationMs: 15_000,
  renewDeadlineMs: 10_000,
  retryPeriodMs: 2_000,
};

function setUp() {
  const clock = new FakeClock();
  const client = new FakeApiClient(clock);
  const steps: string[] = [];
  /** A manager with one controller, which takes three seconds to stop. */
  const create = (identity: string, options?: ManagerOptions) => {
    const manager = new Manager(
      { clock, client, random: seededRandom(1), log: silentLogger },
      options,
    );
    manager.add("slow", (signal) => {
      steps.push(`${identity} started`);
      const stopped = untilAborted(signal)
        .then(() => sleep(clock, 3000))
        .then(() => void steps.push(`${identity} stopped`));
      return [{ stopped: () => stopped }];
    });
    return { manager, pods: manager.informers.informer(Pods), election: { ...ELECTION, identity } };
  };
  const stop = async (running: { stop(): Promise<void> }) => {
    await Promise.all([running.stop(), clock.advanceAsync(10_000)]);
  };
  return { clock, client, steps, create, stop };
}

test("only the leader runs controllers and informers, and it hands over after its controllers have stopped", async () => {
  const { clock, steps, create, stop } = setUp();
  const a = create("a");
  const b = create("b");
  const first = a.manager.start(a.election);
  await clock.advanceAsync(100);
  const second = b.manager.start(b.election);
  await clock.advanceAsync(30_000);
  assert.deepEqual([a.pods.hasSynced(), b.pods.hasSynced()], [true, false]);
  const names = [a, b].map(({ manager }) => manager.checks().map(({ name }) => name));
  assert.deepEqual(names, [["leaderElection", "slow"], ["leaderElection"]]);
  await stop(first);
  assert.deepEqual(steps, ["a started", "a stopped", "b started"]);
  await stop(second);
});

test("a manager that loses the lease stops its controllers", async () => {
  const { clock, client, steps, create } = setUp();
  const { manager, election } = create("a", {
    onStoppedLeading: () => steps.push("no longer leading"),
  });
  const result = manager.run(new AbortController().signal, election);
  await clock.advanceAsync(1000);
  await client.patch(
    Leases,
    "test",
    { type: "merge", body: { spec: { holderIdentity: "other" } } },
    { namespace: "kube-system" },
  );
  await clock.advanceAsync(15_000);
  assert.equal(await result, "lost");
  assert.deepEqual(steps, ["a started", "a stopped", "no longer leading"]);
});

test("stop sends the queued events", async () => {
  const clock = new FakeClock();
  const client = new FakeApiClient(clock);
  const create = client.create.bind(client);
  client.create = (...args) => sleep(clock, 1000).then(() => create(...args));
  const manager = new Manager({ clock, client, random: seededRandom(1), log: silentLogger });
  const running = manager.start();
  const pod = {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { namespace: "default", name: "p", uid: "1" },
  };
  manager.eventRecorder({ component: "test" }).event(pod, "Normal", "Stopping", "the last event");
  const sent = running.stop().then(() => client.all(Events).length);
  await clock.advanceAsync(2000);
  assert.equal(await sent, 1);
});
