import assert from "node:assert/strict";
import { test } from "node:test";
import {
  BIND_COMPLETED,
  type Node,
  Nodes,
  PersistentVolumeClaims,
  PersistentVolumes,
  type Pod,
  Pods,
} from "@flotilla/api";
import { seededRandom, silentLogger } from "@flotilla/base";
import { FakeApiClient } from "@flotilla/client/fake/index.ts";
import { FakeClock } from "@flotilla/testing";
import { createAutoscaler, defaultConfig } from "./app.ts";
import { group, node, pod } from "./testing/objects.ts";
import { isMarkedForDeletion } from "./view.ts";

const ZONE = "topology.kubernetes.io/zone";
const WEB = { matchLabels: { app: "web" } };
const CLAIM = { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] };

function nodeIn(zone: string, name: string): Node {
  const created = node(name);
  return { ...created, metadata: { name, labels: { ...created.metadata.labels, [ZONE]: zone } } };
}

/**
 * Runs one round with the node groups "a" and "b", each in the zone of its name, and with the claim
 * "data", whose volume is in zone b. A node belongs to a group if it is named after it, such as
 * "b0".
 */
async function runRound(nodes: Node[], pods: Pod[]) {
  const clock = new FakeClock();
  const api = new FakeApiClient(clock);
  api.seed(Nodes, ...nodes);
  api.seed(Pods, ...pods);
  api.seed(PersistentVolumeClaims, {
    metadata: { name: "data", namespace: "d", annotations: { [BIND_COMPLETED]: "yes" } },
    spec: { volumeName: "disk" },
  });
  const nodeSelectorTerms = [{ matchExpressions: [{ key: ZONE, operator: "In", values: ["b"] }] }];
  api.seed(PersistentVolumes, {
    metadata: { name: "disk" },
    spec: { nodeAffinity: { required: { nodeSelectorTerms } } },
  });

  const groups = ["a", "b"].map((id) => ({
    ...group(id, nodes.filter(({ metadata }) => metadata.name!.startsWith(id)).length, 5),
    template: nodeIn(id, `${id}-template`),
  }));
  const grown: string[] = [];
  const provider = {
    groups: async () => groups,
    increaseSize: async (id: string, delta: number) => void grown.push(`${id}+${delta}`),
    remove: async () => {},
    close() {},
  };

  const stop = new AbortController();
  const config = { ...defaultConfig, scaleDownUnneededTimeMs: 0 };
  const running = createAutoscaler(
    { clock, random: seededRandom(1), log: silentLogger, client: api, provider },
    config,
  ).run(stop.signal);
  await clock.advanceAsync(500);
  stop.abort();
  await clock.advanceAsync(500);
  await running;

  const removed = api.all(Nodes).filter(isMarkedForDeletion);
  return { grown, removed: removed.map(({ metadata }) => metadata.name) };
}

test("pods with the same hostPort get a node each", async () => {
  const port = { containers: [{ name: "c", ports: [{ containerPort: 80, hostPort: 80 }] }] };
  const pods = [
    pod("running", "0", "x", port),
    pod("p", "0", undefined, port),
    pod("q", "0", undefined, port),
  ];
  assert.deepEqual((await runRound([nodeIn("a", "x")], pods)).grown, ["a+2"]);
});

test("zone anti-affinity scales up the group in another zone", async () => {
  const affinity = {
    podAntiAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: ZONE, labelSelector: WEB }],
    },
  };
  const pods = [
    pod("running", "10m", "x"),
    pod("p", "10m", undefined, { affinity }),
    pod("q", "10m", undefined, { affinity }),
  ];
  assert.deepEqual((await runRound([nodeIn("a", "x"), nodeIn("a", "y")], pods)).grown, ["b+1"]);
});

test("a topology spread constraint scales up the group in the zone with fewer pods", async () => {
  const topologySpreadConstraints = [
    {
      topologyKey: ZONE,
      labelSelector: WEB,
      maxSkew: 1,
      minDomains: 2,
      whenUnsatisfiable: "DoNotSchedule",
    },
  ];
  const pods = [
    pod("running", "10m", "x"),
    pod("p", "10m", undefined, { topologySpreadConstraints }),
  ];
  assert.deepEqual((await runRound([nodeIn("a", "x")], pods)).grown, ["b+1"]);
});

test("a pod with a PVC scales up the group in its volume's zone", async () => {
  assert.deepEqual(
    (await runRound([nodeIn("a", "x")], [pod("p", "10m", undefined, CLAIM)])).grown,
    ["b+1"],
  );
});

test("the only node in the zone of a pod's volume is needed", async () => {
  const pods = [pod("p", "10m", "b0", CLAIM)];
  assert.deepEqual((await runRound([nodeIn("a", "x"), nodeIn("b", "b0")], pods)).removed, []);
  assert.deepEqual((await runRound([nodeIn("b", "x"), nodeIn("b", "b0")], pods)).removed, ["b0"]);
});
