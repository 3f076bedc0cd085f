import assert from "node:assert/strict";
import { test } from "node:test";
import { errorMessage, seededRandom } from "@flotilla/base";
import type { FaultContext, Template } from "@flotilla/chaos-experiment";
import type { ApiClient } from "@flotilla/client";
import type { ActiveFault } from "@flotilla/rpc/control";
import { FakeClock } from "@flotilla/testing/sim/clock.ts";
import type { RequestDeps } from "../watch/attempt.ts";
import type { Control } from "./control.ts";
import { runWorkflow } from "./workflow.ts";

/**
 * A fake flotillad that records its calls. `ended` is the state of its fault at the first renewal.
 */
function fakeControl(clock: FakeClock, ended?: "lost" | "healed") {
  const calls: string[] = [];
  const fault = {
    id: "f",
    fault: undefined,
    owner: "",
    sinceMs: clock.now(),
    expiresMs: 0,
    hits: 1,
    effect: "paused it",
  } satisfies ActiveFault;

  const recordCall = <T>(text: string, result: T) => {
    calls.push(`${(clock.monotonic() / 1000).toFixed(0)} s ${text}`);
    return Promise.resolve(result);
  };

  const control = {
    kill: (target: string) =>
      recordCall(`kill ${target}`, {
        components: [],
        message: `killed ${target}`,
        atMs: clock.now(),
      }),
    inject: () => recordCall("inject", fault),
    renew: async () => {
      const reply = ended ?? fault;
      ended = undefined;
      return reply;
    },
    heal: () => recordCall("heal", fault),
  } as unknown as Control;
  return { calls, control };
}

const nodeStatuses = ["worker1", "worker2"].map((name) => ({
  name,
  role: "worker",
  address: "",
  state: "running",
  runtime: "",
}));

async function runTemplates(templates: Template[], ended?: "lost" | "healed") {
  const clock = new FakeClock();
  const { calls, control } = fakeControl(clock, ended);

  const context = async (): Promise<FaultContext> => ({
    random: seededRandom(1),
    namespace: "default",
    api: {} as ApiClient,
    pods: [],
    nodes: [],
    services: [],
    nodeStatuses,
    components: [],
    kill: control.kill,
    injectOnce: control.injectOnce,
    now: () => clock.now(),
  });

  const running = runWorkflow(
    { entry: templates[0]!.name, templates },
    {
      clock,
      control,
      context,
      waitForFailover: () => assert.fail("there are no roles"),
      readFile: () => assert.fail(),
      hasInjected: () => false,
      onInjection: async () => ({ injected: () => clock.monotonic(), healed: () => {} }),
      progress: () => {},
      report: () => {},
      signal: new AbortController().signal,
      owner: "a test",
      requests: {} as RequestDeps,
    },
  );
  const outcome = running.then(({ impacts, failure }) => ({
    impacts,
    error: failure && errorMessage(failure.error),
  }));

  for (let i = 0; i < 60; i++) await clock.advanceAsync(1000);
  return { ...(await outcome), calls };
}

const pause = (name: string, node: string, deadline: string): Template => ({
  name,
  templateType: "PhysicalMachineChaos",
  deadline,
  physicalmachineChaos: { action: "pause", mode: "one", address: [node] },
});

test("children of Serial run one after another, and each fault is healed after its deadline", async () => {
  const serial = { name: "all", templateType: "Serial", children: ["a", "wait", "b"] };
  const { calls, impacts } = await runTemplates([
    serial,
    pause("a", "worker1", "5s"),
    { name: "wait", templateType: "Suspend", deadline: "3s" },
    pause("b", "worker2", "2s"),
  ]);
  assert.deepEqual(calls, ["0 s inject", "5 s heal", "8 s inject", "10 s heal"]);
  assert.deepEqual(
    impacts.map(({ what, tookEffect }) => [what, tookEffect]),
    [
      ["worker1", true],
      ["worker2", true],
    ],
  );
});

test("children of Parallel run at the same time", async () => {
  const { calls } = await runTemplates([
    { name: "all", templateType: "Parallel", children: ["a", "b"] },
    pause("a", "worker1", "5s"),
    pause("b", "worker2", "2s"),
  ]);
  assert.deepEqual(calls, ["0 s inject", "0 s inject", "2 s heal", "5 s heal"]);
});

test("a fault is reinjected if flotillad has lost it", async () => {
  const { calls } = await runTemplates([pause("a", "worker1", "5s")], "lost");
  assert.deepEqual(calls, ["0 s inject", "1 s inject", "5 s heal"]);
});

test("a manually healed fault is not reinjected, and no further faults are injected", async () => {
  const serial = { name: "all", templateType: "Serial", children: ["a", "b"] };
  const { calls, error } = await runTemplates(
    [serial, pause("a", "worker1", "5s"), pause("b", "worker2", "2s")],
    "healed",
  );
  assert.deepEqual(calls, ["0 s inject", "1 s heal"]);
  assert.match(error ?? "", /healed/);
});

test("a fault without a target aborts its parallel siblings, and no new steps start", async () => {
  const { calls, error } = await runTemplates([
    { name: "all", templateType: "Serial", children: ["both", "c"] },
    { name: "both", templateType: "Parallel", children: ["a", "b"] },
    pause("a", "worker1", "50s"),
    pause("b", "worker9", "50s"),
    pause("c", "worker2", "1s"),
  ]);
  assert.deepEqual(calls, ["0 s inject", "5 s heal"]);
  assert.match(error ?? "", /no node "worker9"/);
});

test("the deadline of a step ends the faults in it", async () => {
  const { calls } = await runTemplates([
    { name: "all", templateType: "Serial", children: ["a", "b"], deadline: "3s" },
    pause("a", "worker1", "5s"),
    pause("b", "worker2", "2s"),
  ]);
  assert.deepEqual(calls, ["0 s inject", "3 s heal"]);
});

test("a schedule starts its fault until its deadline", async () => {
  const physicalmachineChaos = {
    action: "pause",
    mode: "one",
    address: ["worker1"],
    duration: "3s",
  };
  const type = "PhysicalMachineChaos";
  const schedule = (concurrencyPolicy: "Forbid" | "Allow", every: string): Template => ({
    name: "often",
    templateType: "Schedule",
    deadline: "21s",
    schedule: { schedule: every, type, concurrencyPolicy, physicalmachineChaos },
  });

  assert.deepEqual((await runTemplates([schedule("Forbid", "*/10 * * * * *")])).calls, [
    "10 s inject",
    "13 s heal",
    "20 s inject",
    "21 s heal",
  ]);
  assert.deepEqual((await runTemplates([schedule("Forbid", "@every 2s")])).calls.slice(0, 4), [
    "2 s inject",
    "5 s heal",
    "6 s inject",
    "9 s heal",
  ]);
});

test("a scheduled fault without a duration lasts until the schedule's deadline, as in Chaos Mesh", async () => {
  const physicalmachineChaos = { action: "pause", mode: "one", address: ["worker1"] };
  const schedule = {
    schedule: "@every 2s",
    type: "PhysicalMachineChaos",
    concurrencyPolicy: "Forbid",
    physicalmachineChaos,
  } as const;
  const { calls } = await runTemplates([
    { name: "often", templateType: "Schedule", deadline: "9s", schedule },
  ]);
  assert.deepEqual(calls, ["2 s inject", "9 s heal"]);
});
