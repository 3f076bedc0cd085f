import assert from "node:assert/strict";
import { test } from "node:test";
import type { Pod } from "@flotilla/api";
import { seededRandom } from "@flotilla/base";
import { asStored } from "@flotilla/client/fake/index.ts";
import type { FaultContext, Injection } from "./fault-kind.ts";
import { faultKind } from "./index.ts";

const pod = (name: string, nodeName: string, ip: number) =>
  asStored<Pod>({
    metadata: { name, namespace: "shop", uid: name, labels: { app: name.split("-")[0] ?? "" } },
    spec: { nodeName, containers: [] },
    status: { phase: "Running", podIPs: [{ ip: `10.244.0.${ip}` }] },
  });

const ZONES = { w1: "a", w2: "a", w3: "b", w4: undefined };
const PODS = [
  pod("db-0", "w1", 10),
  pod("db-1", "w2", 11),
  pod("db-2", "w3", 12),
  pod("db-3", "w4", 13),
  pod("web", "w1", 20),
];

function createContext(holder: string, seed = 1): FaultContext {
  const candidates = PODS.filter(({ metadata }) => metadata.name.startsWith("db-"));
  const isHolder = ({ metadata }: Pod) => metadata.name === holder;
  return {
    random: seededRandom(seed),
    namespace: "default",
    roles: new Map([
      [
        "primary",
        {
          namespace: "shop",
          holders: candidates.filter(isHolder),
          peers: candidates.filter((each) => !isHolder(each)),
        },
      ],
    ]),
    pods: PODS,
    nodes: Object.entries(ZONES).map(([name, zone]) => ({
      metadata: { name, labels: { "topology.kubernetes.io/zone": zone } },
    })),
    nodeStatuses: Object.keys(ZONES).map((name) => ({ name, state: "running" })),
    services: [],
    components: [],
  } as unknown as FaultContext;
}

const inject = (kind: string, spec: object, context = createContext("db-0")): Injection[] =>
  faultKind(kind).injections({ mode: "all", ...spec }, context);
const targets = (...args: Parameters<typeof inject>): string =>
  inject(...args)
    .map(({ what }) => what)
    .sort()
    .join("; ");
const getNetworkFault = ([injection]: Injection[]) =>
  injection?.kind === "sustained" && injection.fault.kind?.$case === "network"
    ? injection.fault.kind.value
    : assert.fail("no network fault");

test("pods are selected by a role, in its namespace", () => {
  const paused = (selector: object) =>
    targets("PodChaos", { action: "pod-pause", selector }).replaceAll("pod shop/", "");
  assert.equal(paused({ role: "primary" }), "db-0");
  assert.equal(paused({ peersOf: "primary" }), "db-1; db-2; db-3");
  assert.equal(paused({ nodeOf: "primary" }), "db-0; web");
  assert.equal(paused({ zoneOf: "primary", labelSelectors: { app: "db" } }), "db-0; db-1");
  assert.equal(paused({ zoneOf: "primary", peersOf: "primary" }), "db-1");
});

test("nodes are selected by a role", () => {
  assert.equal(targets("PhysicalMachineChaos", { action: "pause", nodeOf: "primary" }), "w1");
  assert.equal(
    targets("PhysicalMachineChaos", { action: "pause", peersOf: "primary" }),
    "w2; w3; w4",
  );
  assert.equal(
    targets("PhysicalMachineChaos", { action: "power-off", zoneOf: "primary" }),
    "w1, w2",
  );
  assert.equal(targets("CloudChaos", { action: "zone-outage", zoneOf: "primary" }), "w1, w2 in a");
  assert.throws(
    () =>
      inject("PhysicalMachineChaos", { action: "pause", zoneOf: "primary" }, createContext("db-3")),
    /w4, which has no label/,
  );
});

test("a holder is partitioned from its peers, and so is its node", () => {
  const spec = {
    action: "partition",
    direction: "to",
    selector: { role: "primary" },
    target: { mode: "all", selector: { peersOf: "primary" } },
  };
  assert.deepEqual(
    getNetworkFault(inject("NetworkChaos", spec)).podFlows.map(({ pod, addresses }) => [
      pod?.uid,
      addresses.toSorted(),
    ]),
    [["db-0", ["10.244.0.11", "10.244.0.12", "10.244.0.13"]]],
  );
  const ofNode = {
    action: "network-partition",
    nodeOf: "primary",
    "network-partition": { peersOf: "primary", direction: "to" },
  };
  assert.deepEqual(
    getNetworkFault(inject("PhysicalMachineChaos", ofNode)).flows.map(
      ({ from, to }) => `${from}>${to}`,
    ),
    ["w1>w2", "w1>w3", "w1>w4"],
  );
});

const shapeOfPods = {
  action: "partition",
  shape: "isolate-one",
  selector: { namespaces: ["shop"], labelSelectors: { app: "db" } },
};
const shapeOfNodes = (effect: object) => ({
  action: "network-partition",
  address: ["w1", "w2", "w3"],
  "network-partition": effect,
});

test("the seed decides the positions in a shape, whatever the order of the pods", () => {
  const isolated = (context: FaultContext) => inject("NetworkChaos", shapeOfPods, context)[0]?.id;
  const seeds = Array.from({ length: 30 }, (_, i) => i);
  const bySeed = seeds.map((seed) => isolated(createContext("db-0", seed)));
  assert.equal(new Set(bySeed).size, 4);
  assert.deepEqual(
    seeds.map((seed) => isolated({ ...createContext("db-0", seed), pods: PODS.toReversed() })),
    bySeed,
  );
});

test("a shape is arranged around a role", () => {
  const context = () => createContext("db-2");
  assert.equal(
    targets("NetworkChaos", { ...shapeOfPods, around: "primary" }, context()),
    "network between {db-2} and {db-0, db-1, db-3}",
  );
  const bridge = getNetworkFault(
    inject("PhysicalMachineChaos", shapeOfNodes({ shape: "bridge", around: "primary" }), context()),
  );
  assert.deepEqual(bridge.flows.map(({ from, to }) => `${from}>${to}`).sort(), ["w1>w2", "w2>w1"]);
  assert.throws(
    () =>
      inject(
        "PhysicalMachineChaos",
        shapeOfNodes({ shape: "bridge", around: "primary" }),
        createContext("db-3"),
      ),
    /not among the targets/,
  );
});

test("a shape that is resumed keeps its positions", () => {
  for (const [kind, spec] of [
    ["NetworkChaos", { ...shapeOfPods, shape: "ring" }],
    ["PhysicalMachineChaos", shapeOfNodes({ shape: "bridge" })],
  ] as const) {
    const [{ id, peers = [], what } = assert.fail("no injection")] = inject(
      kind,
      spec,
      createContext("db-0", 7),
    );
    const chosen = [
      { id, selectorKey: "." },
      ...peers.map((peer) => ({ id: peer, selectorKey: ".Target" })),
    ];
    for (const seed of [1, 2, 3]) {
      assert.equal(targets(kind, spec, { ...createContext("db-0", seed), chosen }), what);
    }
  }
});
