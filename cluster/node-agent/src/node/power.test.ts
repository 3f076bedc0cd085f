// Requires: linux
import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLogger } from "@flotilla/base";
import type { ProcessId } from "@flotilla/process/proc.ts";
import { PowerRequest_Action as Action, NodeStatus_Power as State } from "@flotilla/rpc/node";
import { FakeClock } from "@flotilla/testing";
import type { Node } from "./node.ts";
import { Power } from "./power.ts";

const PROCESSES = ["kubelet", "scheduler", "pod"];
/** No real process has such a PID. */
const FIRST_PID = 1e8;
const getId = (name: string) => ({ pid: FIRST_PID + PROCESSES.indexOf(name) });
const getName = ({ pid }: ProcessId) => PROCESSES[pid - FIRST_PID] ?? assert.fail();

const BOOT = ["share mounts", "link up", "set up sandbox", "start services"];

/**
 * Returns a new agent's `Power` on a fake kernel.
 * @param previous the state in which a previous agent has left the node
 */
function setUp(previous: State = State.OFF) {
  const running = new Set(previous === State.OFF ? [] : PROCESSES);
  const events: string[] = [];
  const record = async (event: string) => void events.push(event);
  const stop = async (name: string, graceMs: number) => {
    if (running.delete(name)) events.push(`${graceMs > 0 ? "stop" : "kill"} ${name}`);
  };

  const kubelet = {
    get process() {
      return running.has("kubelet") ? getId("kubelet") : undefined;
    },
    stop: (graceMs: number) => stop("kubelet", graceMs),
  };
  const sandbox = {
    isDedicated: true,
    setUp: () => record("set up sandbox"),
    tearDown: async () => {},
    setLink: (state: string) => record(`link ${state}`),
  };
  const node = {
    config: { name: "cp1", disk: {}, services: [{ name: "kubelet" }] },
    paths: { root: "/nonexistent", kubelet: "/nonexistent", directories: [] },
    sandbox,
    components: { list: async () => [{ name: "kube-scheduler", main: getId("scheduler") }] },
    services: {
      all: [kubelet],
      find: () => kubelet,
      boot() {
        events.push("start services");
        for (const name of PROCESSES) running.add(name);
      },
    },
  } as unknown as Node;

  const disk = {
    state: "mounted",
    cutPower: () => record("cut disk"),
    remount: () => record("remount disk"),
    sync: () => record("sync disk"),
  };
  const kernel = {
    findProcesses: () => [...running].map(getId),
    isPaused: () => previous === State.PAUSED,
    signal: (id: ProcessId, signal: string) => record(`${signal} ${getName(id)}`),
    terminateProcess: (_clock: unknown, id: ProcessId, graceMs: number) =>
      stop(getName(id), graceMs),
    forgetConnections: () => record("forget connections"),
    shareMounts: () => record("share mounts"),
    openDisk: () => disk,
  } as unknown as ConstructorParameters<typeof Power>[2];
  const power = new Power(node, { clock: new FakeClock(), log: silentLogger }, kernel);

  /** Performs actions in order. Resolves to what the last one has done. */
  const perform = async (...actions: Action[]) => {
    for (const action of actions) {
      events.length = 0;
      await power.perform(action);
    }
    return events;
  };
  return { power, sandbox, disk, events, perform };
}

const TRANSITIONS: [previous: keyof typeof State, (keyof typeof Action)[], keyof typeof State][] = [
  ["OFF", [], "OFF"],
  ["ON", [], "ON"],
  ["PAUSED", [], "PAUSED"],
  ["PAUSED", ["ON"], "PAUSED"],
  ["ON", ["QUIESCE"], "OFF"],
  ["OFF", ["ON", "PAUSE", "ON"], "PAUSED"],
  ["OFF", ["ON", "PAUSE", "RESUME"], "ON"],
  ["OFF", ["ON", "PREPARE_FREEZE", "FREEZE"], "PAUSED"],
  ["OFF", ["ON", "PAUSE", "CUT", "ON"], "ON"],
  ["OFF", ["ON", "CUT", "PAUSE"], "OFF"],
  ["OFF", ["ON", "CUT", "FREEZE"], "OFF"],
  ["OFF", ["ON", "CUT", "RESUME"], "OFF"],
  ["OFF", ["ON", "SHUT_DOWN"], "OFF"],
];

for (const [previous, actions, expected] of TRANSITIONS) {
  test(`a node that was ${previous} is ${expected} after [${actions}]`, async () => {
    const { power, perform } = setUp(State[previous]);
    await perform(...actions.map((name) => Action[name]));
    assert.equal(power.state, State[expected]);
  });
}

test("a node boots once, and again if that has failed", async (t) => {
  const { power, sandbox, perform } = setUp();
  t.mock.method(sandbox, "setUp", () => Promise.reject(new Error("no network")), { times: 1 });
  await assert.rejects(perform(Action.ON), /no network/);
  assert.equal(power.state, State.OFF);

  assert.deepEqual(await perform(Action.ON), BOOT);
  assert.deepEqual(await perform(Action.ON), []);
});

test("a power failure cuts the network and the disk before any process dies", async () => {
  const { perform } = setUp();
  assert.deepEqual(await perform(Action.ON, Action.CUT), [
    "link down",
    "cut disk",
    "kill kubelet",
    "kill scheduler",
    "kill pod",
    "forget connections",
    "remount disk",
  ]);
  assert.deepEqual(await perform(Action.CUT), [], "a node that is off loses no writes");
});

test("a power failure during the boot keeps the services from starting", async () => {
  const { power, events } = setUp();
  await Promise.all([power.perform(Action.ON), power.perform(Action.CUT)]);
  assert.deepEqual([power.state, events], [State.OFF, BOOT.slice(0, -1)]);
});

test("a shutdown resumes a paused node, stops the kubelet first, and syncs last", async () => {
  const { perform } = setUp();
  assert.deepEqual(await perform(Action.ON, Action.PAUSE, Action.SHUT_DOWN), [
    "SIGCONT pod",
    "SIGCONT scheduler",
    "SIGCONT kubelet",
    "stop kubelet",
    "stop scheduler",
    "stop pod",
    "sync disk",
  ]);
});

test("a boot waits for a shutdown, and a power failure meanwhile cancels it", async () => {
  const { power, events, perform } = setUp();
  const performAtOnce = (...actions: Action[]) =>
    Promise.all(actions.map((action) => power.perform(action)));

  await perform(Action.ON);
  await performAtOnce(Action.SHUT_DOWN, Action.ON);
  assert.deepEqual(events.slice(-BOOT.length - 1), ["sync disk", ...BOOT]);

  await performAtOnce(Action.SHUT_DOWN, Action.ON, Action.CUT);
  assert.equal(power.state, State.OFF);
});

test("a node whose disk has failed is powered off before the disk is remounted", async () => {
  const { power, disk, perform } = setUp();
  await perform(Action.ON);
  disk.state = "failed";

  assert.deepEqual(await perform(Action.MOUNT_DISK), [
    "kill kubelet",
    "kill scheduler",
    "kill pod",
    "remount disk",
  ]);
  assert.equal(power.state, State.OFF);
});

test("the processes of a separate host are never signaled", async () => {
  const { sandbox, events, perform } = setUp(State.ON);
  sandbox.isDedicated = false;

  for (const action of [Action.CUT, Action.SHUT_DOWN, Action.PAUSE]) {
    await assert.rejects(perform(action), /cp1 is a separate host/);
    assert.deepEqual(events, []);
  }
});
