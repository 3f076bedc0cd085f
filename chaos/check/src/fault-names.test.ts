import assert from "node:assert/strict";
import { test } from "node:test";
import type { Pod } from "@flotilla/api";
import { seededRandom } from "@flotilla/base";
import type { FaultContext } from "@flotilla/chaos-experiment";
import {
  EXPLORE_ACTIONS,
  faultKind,
  readExperiment,
  readExperimentWithoutFaults,
  workflow,
  writeExperiment,
} from "@flotilla/chaos-experiment";
import { describeInjection } from "@flotilla/chaos-runner";
import { asStored } from "@flotilla/client/fake/index.ts";
import { FAULTS, type FaultName, identifyFault } from "@flotilla/faults";
import { Component, NodeStatus } from "@flotilla/rpc/control";
import { buildCatalog } from "./explore/catalog.ts";
import { findTargetGroups } from "./explore/targets.ts";
import { compose, TARGETS } from "./wizard/compose.ts";
import { complete } from "./wizard/wizard.ts";

const NODES = ["cp1", "cp2", "worker1"];
const COMPONENTS = ["etcd", "kube-apiserver", "kube-scheduler", "kube-controller-manager"];

const createPods = (component: string, namespace: string) =>
  NODES.map((nodeName, i) =>
    asStored<Pod>({
      metadata: {
        name: `${component}-${nodeName}`,
        namespace,
        labels: { component },
        ownerReferences: [
          {
            apiVersion: "apps/v1",
            kind: "StatefulSet",
            name: component,
            uid: "1",
            controller: true,
          },
        ],
      },
      spec: {
        nodeName,
        containers: [{ name: component, volumeMounts: [{ name: "data", mountPath: "/data" }] }],
        volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }],
      },
      status: { phase: "Running", podIPs: [{ ip: `10.244.${i}.2` }] },
    }),
  );

const context: FaultContext = {
  random: seededRandom(1),
  namespace: "default",
  api: {} as FaultContext["api"],
  pods: [
    ...createPods("db", "default"),
    ...COMPONENTS.flatMap((name) => createPods(name, "kube-system")),
  ],
  nodes: [],
  services: [],
  nodeStatuses: NODES.map((name) => NodeStatus.create({ name, state: "running" })),
  components: COMPONENTS.flatMap((component) =>
    NODES.map((node) =>
      Component.create({
        name: `${component}-${node}`,
        component,
        node,
        pid: 1,
        state: "running",
        leader: node === "cp1",
      }),
    ),
  ),
  kill: () => assert.fail(),
  injectOnce: () => assert.fail(),
  now: () => 0,
};

/** Checks that the dashboard and the report call an experiment's fault by this name. */
function assertNamed(file: string, name: FaultName): void {
  const template = readExperiment(file, "test.yaml").spec.faults.templates[0]!;
  if (template.operation) return assert.equal(template.operation.action, name);

  const kind = faultKind(template.templateType);
  const injection = kind.injections(template[kind.field], context)[0]!;

  if (injection.kind === "once") {
    assert.ok(FAULTS[name].isInstant, file);
  } else {
    assert.equal(identifyFault(injection.fault), name, file);
  }
  assert.ok(describeInjection(injection).predicate.startsWith(FAULTS[name].predicate!), file);
}

const getDuration = (name: FaultName) => (FAULTS[name].isInstant ? "" : "5s");
const readExplore = (explore: object) =>
  readExperimentWithoutFaults(writeExperiment("test", { explore }), "test.yaml").spec;

test("the faults of `chaos new` keep their names through Chaos Mesh YAML", async () => {
  for (const [target, { actions }] of Object.entries(TARGETS)) {
    for (const action of actions) {
      assertNamed(compose(await complete({ target, action }, undefined)), action);
    }
  }
});

test("the faults of `chaos explore` keep their names through Chaos Mesh YAML", () => {
  const etcd = { namespace: "kube-system", labelSelector: "component=etcd" };
  const spec = readExplore({ targets: [{ labelSelector: "component=db" }, etcd] });
  const groups = findTargetGroups(spec, context.pods, context.components);
  const catalog = buildCatalog(groups, spec.explore.actions);

  assert.deepEqual(new Set(catalog.map(({ action }) => action)), new Set(EXPLORE_ACTIONS));
  for (const { action, template } of catalog) {
    assertNamed(
      writeExperiment("test", { faults: workflow(getDuration(action), template) }),
      action,
    );
  }
});

test("an unknown fault is rejected with the names of the known ones", () => {
  assert.throws(() => readExplore({ actions: ["melt"] }), /actions\[0\]: .*"melt".*"isolate"/);
});
