import assert from "node:assert/strict";
import { test } from "node:test";
import type { Pod, Stored } from "@flotilla/api";
import { readExperiment, writeExperiment } from "@flotilla/chaos-experiment";
import { Component } from "@flotilla/rpc/control";
import { buildCatalog } from "./catalog.ts";
import { drawSchedules } from "./draw.ts";
import { experimentFile, readSource } from "./experiment-file.ts";
import { type FaultSchedule, scheduleText } from "./schedule.ts";
import { findTargetGroups } from "./targets.ts";

const primary = { name: "primary", namespace: "db", labelSelector: "app=db", service: "db" };
const limits = { maxFaults: 3, maxDurationSeconds: 20 };

/**
 * Builds the catalog for a group of pods. The pods are on different nodes. In kube-system they are
 * components, and the first one leads.
 */
function setUp(spec: object, size = 3, namespace = "db") {
  const source = readSource(writeExperiment("test", spec), "test.yaml", (path) => `../${path}`);
  const pods = Array.from({ length: size }, (_, i) => ({
    metadata: { name: `db-${i}`, namespace, labels: { app: "db" } },
    spec: {
      serviceAccountName: namespace === "patroni" ? "patroni" : "default",
      nodeName: `node${i}`,
      containers: [{ name: "db" }],
    },
  }));
  const components = pods.map(({ metadata }, i) =>
    Component.create({ name: metadata.name, component: "etcd", leader: i === 0 }),
  );
  const groups = findTargetGroups(
    source.experiment.spec,
    pods as unknown as Stored<Pod>[],
    components,
  );
  return { source, groups, catalog: buildCatalog(groups, source.experiment.spec.explore.actions) };
}

function draw(
  seed: number,
  count: number,
  catalog = setUp({ roles: [primary] }).catalog,
): FaultSchedule[] {
  const schedules = drawSchedules(catalog, limits, seed);
  return Array.from({ length: count }, () => schedules.next().value);
}

test("the seed determines the schedules", () => {
  assert.deepEqual(draw(1, 5), draw(1, 5));
  assert.notDeepEqual(draw(1, 5), draw(2, 5));
});

test("each fault is drawn once before any is drawn again, and those on the primary come first", () => {
  const { catalog } = setUp({ roles: [primary] });
  const drawn = draw(7, catalog.length).flatMap((schedule) =>
    schedule.map(({ fault }) => fault.text),
  );
  assert.deepEqual(drawn.slice(0, catalog.length).sort(), catalog.map(({ text }) => text).sort());
  assert.deepEqual(drawn.slice(0, 9).sort(), [
    "delay the packets from the primary to its peers",
    "delete the primary",
    "drop the packets from the primary to its peers",
    "isolate the primary",
    "kill the primary",
    "partition app=db with the primary as the bridge",
    "partition the primary from its peers",
    "pause the primary",
    "power off the node of the primary",
  ]);
});

test("schedules keep their limits, and a fault only overlaps a network fault that still lasts", () => {
  const schedules = draw(3, 500);
  assert.ok(schedules.flat().some(({ overlaps }) => overlaps));
  for (const schedule of schedules) {
    const text = scheduleText(schedule);
    assert.ok(schedule.length <= limits.maxFaults, text);
    for (const [i, { durationSeconds, waitSeconds, overlaps }] of schedule.entries()) {
      const previous = schedule[i - 1];
      assert.ok(durationSeconds <= limits.maxDurationSeconds, text);
      if (overlaps) {
        assert.ok(
          previous?.fault.template.templateType === "NetworkChaos" &&
            waitSeconds < previous.durationSeconds,
          text,
        );
      }
    }
  }
});

test("the disk of an etcd member isn't slowed down while one is isolated", () => {
  const overlaps = (action: string) => {
    const targets = [{ namespace: "kube-system", labelSelector: "app=db" }];
    const { catalog } = setUp(
      { explore: { targets, actions: [action, "slow-disk"] } },
      3,
      "kube-system",
    );
    return draw(1, 100, catalog)
      .flat()
      .some((fault) => fault.overlaps);
  };

  assert.equal(overlaps("partition"), true);
  assert.equal(overlaps("isolate"), false);
});

test("every fault makes a valid experiment", () => {
  const { source, catalog } = setUp({ roles: [primary] }, 5);
  const schedule = draw(1, catalog.length, catalog).flat().slice(0, catalog.length);
  const { spec } = readExperiment(experimentFile(source, schedule, 4), "found.yaml");
  assert.equal(
    spec.faults.templates.filter(({ templateType }) => templateType.endsWith("Chaos")).length,
    catalog.length,
  );
});

test("the file has the schedule's timing, and its recovery limit begins when the faults end", () => {
  const workloads = [{ name: "own", command: ["sh"], files: ["client.sh"] }];
  const { source, catalog } = setUp({
    roles: [primary],
    workloads,
    snapshot: "saved",
    expect: { recovery: "1m" },
  });

  const scheduled = (
    text: string,
    waitSeconds: number,
    durationSeconds: number,
    { overlaps = false } = {},
  ) => {
    const fault = catalog.find((each) => each.text === text);
    assert.ok(fault);
    return { fault, waitSeconds, durationSeconds, overlaps };
  };

  const schedule = [
    scheduled("isolate the primary", 0, 10),
    scheduled("pause one pod of app=db", 4, 8, { overlaps: true }),
    scheduled("delete the primary", 3, 0),
  ];
  const { spec } = readExperiment(experimentFile(source, schedule, 4), "found.yaml");

  assert.deepEqual(
    spec.faults.templates.map(
      ({ name, templateType, children, deadline }) =>
        `${name} ${templateType} ${children ?? deadline ?? "once"}`,
    ),
    [
      "schedule Serial overlap-2,wait-3,pod-kill-3",
      "isolate-1 NetworkChaos 10s",
      "wait-2 Suspend 4s",
      "pause-2 PodChaos 8s",
      "delayed-2 Serial wait-2,pause-2",
      "overlap-2 Parallel isolate-1,delayed-2",
      "wait-3 Suspend 3s",
      "pod-kill-3 PodChaos once",
    ],
  );
  assert.deepEqual(
    [spec.expect.recovery, spec.snapshot, spec.seed, spec.workloads[0]?.files],
    ["1m15s", "saved", 4, ["../client.sh"]],
  );
});

test("only the allowed actions are drawn, and only those that the targets are enough for", () => {
  const texts = (actions: string[], size: number, namespace = "db") =>
    setUp(
      { explore: { targets: [{ namespace, labelSelector: "app=db" }], actions } },
      size,
      namespace,
    ).catalog.map(({ text }) => text);

  assert.deepEqual(texts(["partition", "isolate", "power-off"], 1), [
    "isolate the pod app=db",
    "power off node0",
  ]);
  assert.ok(
    texts(["partition"], 2, "patroni").includes(
      "partition one pod of app=db from its peers and the API",
    ),
  );
  assert.deepEqual(texts(["power-off"], 2), [
    "power off one of node0, node1",
    "power off all of node0, node1",
  ]);
  assert.deepEqual(texts(["pod-kill", "kill"], 3, "kube-system"), [
    "kill the leader of app=db",
    "kill one pod of app=db",
    "kill 2 pods of app=db",
    "kill all pods of app=db",
  ]);
});

test("set-based selectors are converted, and a file without targets is refused", () => {
  assert.deepEqual(
    setUp({ roles: [{ ...primary, labelSelector: "app in (db),!job" }] }).groups[0]?.selector
      .expressionSelectors,
    [
      { key: "app", operator: "In", values: ["db"] },
      { key: "job", operator: "DoesNotExist" },
    ],
  );
  assert.throws(() => setUp({}), /add spec.roles or spec.explore.targets/);
  assert.throws(
    () => setUp({ roles: [primary] }, 0),
    /no scheduled pod in the namespace db matches app=db/,
  );
  assert.throws(() => setUp({ explore: { maxDuration: "10ms" } }), /maxDuration: .*at least 1s/);
  assert.throws(
    () => readExperiment(writeExperiment("test", {}), "test.yaml"),
    /spec.faults: Required/,
  );
});
