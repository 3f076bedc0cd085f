import assert from "node:assert/strict";
import { test } from "node:test";
import { type Pod, Pods } from "@flotilla/api";
import { seededRandom, silentLogger } from "@flotilla/base";
import type { Template } from "@flotilla/chaos-experiment";
import type { Control, RequestDeps } from "@flotilla/chaos-runner";
import { createEventRecorder, createInformerFactory } from "@flotilla/client";
import { FakeApiClient } from "@flotilla/client/fake/index.ts";
import { FakeClock } from "@flotilla/testing/sim/clock.ts";
import { CHAOS_TYPES, type ChaosObject, StatusChecks, WorkflowNodes, Workflows } from "../types.ts";
import { ABORT, WorkflowController } from "./controller.ts";

const NAMESPACE = "default";
const PodChaos = CHAOS_TYPES.get("PodChaos")!;

async function setUp(templates: Template[], requests: Partial<RequestDeps> = {}) {
  const clock = new FakeClock(Date.UTC(2026, 0, 1));
  const api = new FakeApiClient(clock);

  const deps = {
    clock,
    random: seededRandom(1),
    log: silentLogger,
    api,
    control: {} as Control,
    requests: requests as RequestDeps,
  };
  const informers = createInformerFactory({ client: api, ...deps });
  const events = createEventRecorder(
    { client: api, clock, log: silentLogger },
    { component: "test" },
  );
  const abortController = new AbortController();
  new WorkflowController({ ...deps, informers, events }).start(abortController.signal);
  informers.start(abortController.signal);

  await api.create(Workflows, {
    metadata: { name: "w", namespace: NAMESPACE },
    spec: { entry: templates[0]!.name, templates },
  });

  const advance = async (seconds: number) => {
    for (let i = 0; i < seconds; i++) await clock.advanceAsync(1000);
  };
  await advance(1);

  return {
    api,
    advance,
    /** The templates of the faults that exist now. */
    faults: () => api.all(PodChaos).map(({ metadata }) => metadata.name!.replace(/-\w+$/, "")),
    conditions: (template: string) =>
      api
        .all(WorkflowNodes)
        .find(({ spec }) => spec.templateName === template)!
        .status!.conditions!.map(({ type, status, reason }) =>
          `${type} ${status} ${reason}`.trim(),
        ),
    workflow: async () => (await api.get(Workflows, "w", { namespace: NAMESPACE })).status!,
    end: () => abortController.abort(),
  };
}

const podChaos = { action: "pod-failure", mode: "one", selector: {} };
const fault = (name: string, deadline?: string): Template => ({
  name,
  templateType: "PodChaos",
  podChaos,
  ...(deadline ? { deadline } : {}),
});

test("a Workflow creates the faults of its steps one after another, and deletes each at its deadline", async () => {
  const { faults, advance, conditions, workflow, end } = await setUp([
    { name: "all", templateType: "Serial", children: ["a", "b"] },
    fault("a", "10s"),
    fault("b", "10s"),
  ]);
  assert.deepEqual(faults(), ["a"]);
  assert.deepEqual(conditions("all"), ["Accomplished False"]);

  await advance(10);
  assert.deepEqual(faults(), ["b"]);
  assert.deepEqual(conditions("a"), [
    "ChaosInjected False",
    "DeadlineExceed True NodeDeadlineExceed",
  ]);

  await advance(11);
  assert.deepEqual([faults(), conditions("all")], [[], ["Accomplished True"]]);

  const { startTime, endTime, conditions: all } = await workflow();
  assert.equal(startTime, "2026-01-01T00:00:00Z");
  assert.match(endTime!, /^2026-01-01T00:00:2\dZ$/);
  assert.deepEqual(
    all!.map(({ type, status }) => [type, status]),
    [
      ["Scheduled", "True"],
      ["Accomplished", "True"],
    ],
  );
  end();
});

test("a node reports whether its fault took effect, even after it has ended", async () => {
  const { api, advance, conditions, end } = await setUp([
    { name: "all", templateType: "Serial", children: ["a"] },
    fault("a", "5s"),
  ]);
  const [{ metadata }] = api.all(PodChaos) as [ChaosObject];
  const body = { status: { conditions: [{ type: "AllInjected", status: "True" }] } };
  await api.patch(
    PodChaos,
    metadata.name!,
    { type: "merge", body },
    { namespace: NAMESPACE, subresource: "status" },
  );
  await advance(1);
  assert.deepEqual(conditions("a"), ["ChaosInjected True ChaosCRCreated"]);
  await advance(6);
  assert.deepEqual(conditions("a"), [
    "ChaosInjected True ChaosCRCreated",
    "DeadlineExceed True NodeDeadlineExceed",
  ]);
  end();
});

test("the abort annotation aborts a Workflow", async () => {
  const { api, faults, advance, conditions, end } = await setUp([
    { name: "all", templateType: "Parallel", children: ["a"] },
    fault("a", "1h"),
  ]);
  assert.deepEqual(faults(), ["a"]);
  const body = { metadata: { annotations: { [ABORT]: "true" } } };
  await api.patch(Workflows, "w", { type: "merge", body }, { namespace: NAMESPACE });
  await advance(2);
  assert.deepEqual(faults(), []);
  assert.deepEqual(conditions("all"), ["Accomplished False", "Aborted True WorkflowAborted"]);
  end();
});

test("a status check that fails aborts its Workflow if the template requests it", async () => {
  const http = { url: "http://web", method: "GET", criteria: { statusCode: "200" } } as const;
  const thresholds = {
    timeoutSeconds: 1,
    intervalSeconds: 1,
    failureThreshold: 1,
    successThreshold: 1,
    recordsHistoryLimit: 1,
  };
  const statusCheck = { mode: "Synchronous", type: "HTTP", http, ...thresholds } as const;
  const { api, faults, advance, conditions, end } = await setUp([
    { name: "all", templateType: "Parallel", children: ["a", "check"] },
    fault("a", "1h"),
    { name: "check", templateType: "StatusCheck", statusCheck, abortWithStatusCheck: true },
  ]);

  const [check] = api.all(StatusChecks);
  const body = { status: { conditions: [{ type: "Completed", status: "True" }] } };
  await api.patch(
    StatusChecks,
    check!.metadata.name!,
    { type: "merge", body },
    { namespace: NAMESPACE, subresource: "status" },
  );
  await advance(2);

  assert.deepEqual(faults(), []);
  assert.deepEqual(conditions("check"), [
    "Accomplished True StatusCheckCompleted",
    "Aborted True StatusCheckNotExceedSuccessThreshold",
  ]);
  assert.equal(api.all(Workflows)[0]!.metadata.annotations?.[ABORT], "true");
  end();
});

const task: Template = {
  name: "check",
  templateType: "Task",
  task: { container: { name: "check", image: "check" } },
  conditionalBranches: [{ target: "b", expression: "exitCode != 0" }],
};

const EXITED = { containerStatuses: [{ name: "check", state: { terminated: { exitCode: 1 } } }] };

const endTask = (api: FakeApiClient, status: object) =>
  api.patch(
    Pods,
    api.all(Pods)[0]!.metadata.name!,
    { type: "merge", body: { status } },
    { namespace: NAMESPACE, subresource: "status" },
  );

test("a fault ends at its deadline although it keeps the log of a task from being read", async () => {
  let isReachable = false;
  const readLog = async () => (isReachable ? "" : assert.fail("the node is unreachable"));
  const all = { name: "all", templateType: "Parallel", children: ["a", "check"] };
  const { api, faults, advance, end } = await setUp(
    [all, fault("a", "5s"), task, fault("b", "1h")],
    { readLog },
  );
  await endTask(api, EXITED);
  await advance(8);
  assert.deepEqual(faults(), []);
  isReachable = true;
  await advance(4);
  assert.deepEqual(faults(), ["b"]);
  end();
});

test("a long log is read once, and only its end is stored", async (t) => {
  const readLog = t.mock.fn(async () => `${"x".repeat(4_000_000)} done`);
  const { api, faults, advance, end } = await setUp([task, fault("b", "1h")], { readLog });

  await endTask(api, EXITED);
  await advance(10);

  assert.deepEqual(faults(), ["b"]);
  assert.equal(readLog.mock.callCount(), 1);
  const stored = JSON.stringify(api.all(WorkflowNodes));
  assert.ok(stored.length < 100_000, `${stored.length} characters are stored`);
  assert.match(stored, /x done/);
  end();
});

test("the log of a pod that only has a task's labels isn't read", async (t) => {
  const readLog = t.mock.fn(async () => "");
  const { api, faults, advance, end } = await setUp([task, fault("b", "1h")], { readLog });
  const { metadata, spec } = api.all(Pods)[0]!;

  api.seed(Pods, {
    metadata: { name: "other", namespace: NAMESPACE, labels: metadata.labels },
    spec,
    status: EXITED as Pod["status"],
  });
  await advance(2);

  assert.equal(readLog.mock.callCount(), 0);
  assert.deepEqual(faults(), []);
  end();
});

test("a task whose pod fails before its container runs has failed", async () => {
  const { api, faults, advance, end } = await setUp([task, fault("b", "1h")]);
  await endTask(api, { phase: "Failed", reason: "OutOfcpu" });
  await advance(2);
  assert.deepEqual(faults(), ["b"]);
  end();
});

test("a pod of another namespace can't supply a task's result", async () => {
  const templates: Template[] = [
    {
      name: "ask",
      templateType: "Task",
      task: { container: { name: "c", image: "i" } },
      conditionalBranches: [{ target: "harm", expression: "exitCode != 0" }],
    },
    fault("harm", "1m"),
  ];
  const { api, advance, faults, end } = await setUp(templates);
  const { metadata, spec } = api.all(Pods)[0]!;

  const namespace = "attacker";
  api.seed(Pods, {
    metadata: { name: metadata.name, namespace, labels: metadata.labels },
    spec,
    status: { phase: "Failed" },
  });
  await api.create(Workflows, {
    metadata: { name: "w", namespace },
    spec: { entry: "ask", templates },
  });
  await advance(2);
  await api.updateStatus(Pods, { metadata, spec, status: { phase: "Running" } });
  await advance(2);

  assert.deepEqual(faults(), []);
  end();
});
