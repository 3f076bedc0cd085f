import assert from "node:assert/strict";
import { test } from "node:test";
import type { KubeObject } from "@flotilla/api";
import { builtinDefinitions, cloneJson } from "@flotilla/api";
import { minimal } from "./minimal.ts";
import { readScenario, type Scenario, writeScenario } from "./scenario.ts";
import { readStep } from "./step.ts";

const DEPLOYMENT: KubeObject & { spec: object } = {
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name: "web", labels: { app: "web" } },
  spec: {
    replicas: 3,
    selector: { matchLabels: { app: "web" } },
    template: {
      metadata: { labels: { app: "web" } },
      spec: {
        containers: [{ name: "web", image: "nginx" }],
        volumes: [{ name: "cache", emptyDir: { medium: "Memory" } }],
      },
    },
  },
};

test("a scenario with a Deployment, a fault and a question fits into a few hundred characters of a link", async () => {
  const scenario: Scenario = {
    question: "Why do only two pods run?",
    seed: 7,
    objects: [DEPLOYMENT],
    steps: ["partition cp1 cp2 for 60s"],
  };
  const text = await writeScenario(scenario);
  assert.match(text, /^[\w-]+$/);
  assert.ok(text.length < 450, `${text.length} characters`);
  assert.deepEqual(await readScenario(text), scenario);
});

test("a scenario can be written in YAML, and errors in it are reported", async () => {
  assert.deepEqual(await readScenario("question: Who leads?\nsteps: [kill etcd-leader]"), {
    question: "Who leads?",
    steps: ["kill etcd-leader"],
  });
  await assert.rejects(readScenario("quest: x"), /quest: .*unknown field.*question/);
  await assert.rejects(
    readScenario("objects: [{apiVersion: v1, kind: Pod, metadata: 3}]"),
    /metadata/,
  );
  await assert.rejects(readScenario("speed: 1000"), /speed: Invalid value: 1000: .*100/);
  await assert.rejects(readScenario("steps: [explode cp1]"), /invalid step "explode cp1"/);
  await assert.rejects(
    readScenario("objects: [{kind: Pod}]"),
    /objects\[0\]\.apiVersion: Required/,
  );
  await assert.rejects(
    readScenario((await writeScenario({ question: "Who leads now?" })).slice(0, -9)),
    /link is truncated or corrupted/,
  );
});

test("steps map to the dashboard's requests", () => {
  assert.deepEqual(readStep("kill etcd-leader"), {
    afterMs: 0,
    path: "act",
    request: { action: "kill", target: "etcd-leader" },
  });
  assert.deepEqual(readStep("after 10s partition cp1 cp2 for 60s"), {
    afterMs: 10_000,
    path: "faults",
    request: { action: "partition", targets: ["cp1", "cp2"], durationMs: 60_000 },
  });
  assert.deepEqual(readStep("pause worker1 for 5 s"), {
    afterMs: 0,
    path: "faults",
    request: { action: "pause", targets: ["worker1"], durationMs: 5000 },
  });
});

test("a step gets the fault's defaults", () => {
  assert.deepEqual(readStep("slow-disk cp1"), readStep("slow-disk cp1 --latency 500ms"));
});

test("a fault that is invalid, or that a browser can't inject, is refused at once", () => {
  assert.throws(() => readStep("boom cp1"), /start, down, power-off, partition, slow-disk$/);
  assert.throws(() => readStep("partition cp1"), /UsageError: invalid step .* NODE PEER/);
  for (const step of [
    "loss cp1 cp2 --percent 5",
    "isolate cp1",
    "zone-outage a",
    "stale-reads cp1",
  ]) {
    assert.throws(() => readStep(step), /needs a cluster with real nodes/);
  }
});

test("an object is reduced to what its user has written", () => {
  const filled = cloneJson(DEPLOYMENT);
  builtinDefinitions().findKind("apps", "v1", "Deployment")!.defaults(filled);
  assert.ok(
    JSON.stringify(filled).length > JSON.stringify(DEPLOYMENT).length + 200,
    "there are defaults",
  );
  Object.assign(filled.metadata, {
    uid: "u",
    resourceVersion: "5",
    annotations: { "deployment.kubernetes.io/revision": "1" },
  });
  assert.deepEqual(minimal({ ...filled, status: { replicas: 3 } } as KubeObject), DEPLOYMENT);
});
