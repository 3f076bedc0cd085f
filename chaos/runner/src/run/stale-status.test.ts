// Compares every metric with what really happened, in runs in which the API's status is stale or
// wrong. The truth is the scenario's own schedule, or the server's own log.
import assert from "node:assert/strict";
import { test } from "node:test";
import { apiError, ConfigMaps, Deployments, EndpointSlices, Nodes, Pods } from "@flotilla/api";
import { rfc3339, sleep } from "@flotilla/base";
import { METRICS, type MetricName } from "../measure/metrics.ts";
import { SimulatedCluster } from "../testing/simulated-cluster.ts";

const FAULT_MS = 10_000;
const STATUS = { namespace: "default", subresource: "status" };

function hitNodes(action: string, ...address: string[]) {
  const physicalmachineChaos = { action, mode: "all", address };
  return {
    entry: "a",
    templates: [
      {
        name: "a",
        templateType: "PhysicalMachineChaos",
        deadline: `${FAULT_MS}ms`,
        physicalmachineChaos,
      },
    ],
  };
}

/** Runs each action at its time since the fault. */
function schedule(
  cluster: SimulatedCluster,
  ...actions: [delayMs: number, action: () => unknown][]
): void {
  cluster.onFault = () => {
    for (const [delayMs, action] of actions) cluster.later(delayMs, action);
  };
}

/**
 * Watches deliver nothing while the fault lasts, as those of an API server that is cut off from
 * etcd.
 */
function stallWatches(cluster: SimulatedCluster): void {
  const watch = cluster.api.watch.bind(cluster.api);
  cluster.api.watch = async function* (type, options) {
    for await (const event of watch(type, options)) {
      while (cluster.state === "faulty") await sleep(cluster.clock, 100);
      yield event;
    }
  };
}

function startContainer(cluster: SimulatedCluster, containerID: string): Promise<unknown> {
  const status = { containerStatuses: [{ name: "web", containerID, state: { running: {} } }] };
  return cluster.api.patch(Pods, "web-1", { type: "merge", body: { status } }, STATUS);
}

type Truth = { [K in MetricName]?: number | undefined };

interface Scenario {
  /** The metrics that are compared, and by how much each may differ from the truth. */
  tolerances: { [K in MetricName]?: number };
  spec: object;
  /**
   * Scripts the cluster. The result returns the truth after the run; undefined means that nothing
   * may be reported.
   */
  arrange: (cluster: SimulatedCluster) => Promise<() => Truth>;
}

const shortPowerFailure = (probe: object): Scenario => ({
  tolerances: { recovery: 600, rescheduling: 0, detection: 0, endpoints: 0 },
  spec: { steadyState: [{ name: "ready", ...probe }], faults: hitNodes("power-off", "worker1") },
  async arrange(cluster) {
    const metadata = { name: "web", namespace: "default" };
    const endpoints = [
      { addresses: ["10.0.0.1"], targetRef: { uid: cluster.api.all(Pods)[0]?.metadata.uid } },
    ];
    cluster.seed(EndpointSlices, { metadata, addressType: "IPv4", endpoints });
    cluster.seed(Deployments, {
      metadata,
      spec: { selector: { matchLabels: { app: "web" } } },
      status: {
        readyReplicas: 1,
        availableReplicas: 1,
        conditions: [{ type: "Available", status: "True" }],
      },
    });
    await startContainer(cluster, "first");

    schedule(cluster, [18_000, () => startContainer(cluster, "second")]);
    return () => ({
      recovery: 18_000,
      rescheduling: 18_000,
      detection: undefined,
      endpoints: undefined,
    });
  },
});

const SCENARIOS: Record<string, Scenario> = {
  "a node stays Ready through a power failure": shortPowerFailure({ ready: { kind: "Node" } }),
  "a pod stays Ready through a power failure": shortPowerFailure({ ready: { kind: "Pod" } }),
  "a Deployment stays available through a power failure": shortPowerFailure({
    ready: { kind: "Deployment" },
  }),
  "a node's condition outlasts a power failure": shortPowerFailure({
    condition: { resource: "nodes.v1", type: "Ready" },
  }),
  "a pod's condition outlasts a power failure": shortPowerFailure({
    condition: { resource: "pods.v1", namespace: "default", type: "Ready" },
  }),
  "a Deployment's condition outlasts a power failure": shortPowerFailure({
    condition: { resource: "deployments.v1.apps", namespace: "default", type: "Available" },
  }),

  "one of three Ready pods hangs, and another is slow": {
    tolerances: {
      failedRequests: 0,
      errorRate: 1,
      latencyP50: 0,
      latencyP90: 0,
      latencyP95: 0,
      latencyP99: 0,
      firstGoodRequest: 500,
      recovery: 200,
    },
    spec: {
      load: [{ name: "web", perSecond: 50, http: { url: "http://web/" } }],
      expect: { latencyP50: "1s", latencyP90: "1s", latencyP95: "1s", latencyP99: "1s" },
    },
    async arrange(cluster) {
      const log: number[] = [];
      cluster.serve = () => {
        const delayMs = cluster.state === "faulty" ? ([5, 300, 60_000][log.length % 3] ?? 0) : 5;
        log.push(Math.min(delayMs, 2000));
        return { status: 200, delayMs };
      };

      return () => {
        // The first second's requests precede the steady state.
        const sorted = log.slice(50).sort((a, b) => a - b);
        const at = (percentile: number) =>
          sorted[Math.ceil((percentile / 100) * sorted.length) - 1];
        const failed = sorted.filter((delayMs) => delayMs === 2000).length;
        assert.ok(Math.abs(failed - 500 / 3) < 2, "the load keeps its rate");
        return {
          failedRequests: failed,
          errorRate: (100 * failed) / sorted.length,
          latencyP50: at(50),
          latencyP90: at(90),
          latencyP95: at(95),
          latencyP99: at(99),
          firstGoodRequest: FAULT_MS,
          recovery: FAULT_MS + 2000,
        };
      };
    },
  },

  "the API refuses writes while all nodes are Ready": {
    tolerances: { firstWrite: 100, longestGap: 200, recovery: 100, failedRequests: 0 },
    spec: { load: [{ name: "writes", api: { verb: "write" } }] },
    async arrange(cluster) {
      let refused = 0;
      cluster.api.react("patch", ConfigMaps.resource, () => {
        if (cluster.state !== "faulty") return;
        refused++;
        throw apiError("ServiceUnavailable", "no leader");
      });
      return () => ({
        firstWrite: FAULT_MS,
        longestGap: FAULT_MS,
        recovery: FAULT_MS,
        failedRequests: refused,
      });
    },
  },

  "the watch cache stops following etcd": {
    tolerances: { staleness: 200 },
    spec: { load: [{ name: "reads", api: { verb: "read", resourceVersion: "0" } }] },
    async arrange(cluster) {
      cluster.api.react("patch", ConfigMaps.resource, () =>
        cluster.state === "faulty" ? {} : undefined,
      );
      return () => ({ staleness: FAULT_MS });
    },
  },

  "a Ready database first loses writes, and then refuses them": {
    tolerances: { dataLoss: 250, downtime: 250 },
    spec: { workloads: [{ name: "writes", perSecond: 20, image: "client", command: ["client"] }] },
    async arrange(cluster) {
      const behave = (behavior: string) => () =>
        Object.assign(cluster.database, { behavior: () => behavior });
      schedule(cluster, [0, behave("lose")], [3000, behave("refuse")], [8000, behave("work")]);
      return () => ({ dataLoss: 3000, downtime: 5000 });
    },
  },

  "a deposed etcd leader still claims to lead": {
    tolerances: { election: 50 },
    spec: { faults: hitNodes("pause", "cp1") },
    async arrange(cluster) {
      const claim = (etcdLeader: string) => () => Object.assign(cluster, { etcdLeader });
      cluster.etcdLeader = "cp1_7";
      schedule(cluster, [0, claim("cp3_6")], [4000, claim("cp2_8")]);
      return () => ({ election: 4000 });
    },
  },

  "a running node is already NotReady before its fault": {
    tolerances: { detection: 0 },
    spec: { steadyState: [] },
    async arrange(cluster) {
      await cluster.setNodeReady("worker1", "Unknown");
      return () => ({ detection: undefined });
    },
  },

  "the watch delivers the taints only after the fault": {
    tolerances: { evictionRate: 0.02 },
    spec: { faults: hitNodes("pause", "cp1", "worker1"), expect: { evictionRate: { max: 1 } } },
    async arrange(cluster) {
      const taint = (name: string) => () => {
        const taints = [
          {
            key: "node.kubernetes.io/unreachable",
            effect: "NoExecute",
            timeAdded: rfc3339(cluster.clock.now()),
          },
        ];
        return cluster.api.patch(Nodes, name, { type: "merge", body: { spec: { taints } } });
      };
      stallWatches(cluster);
      schedule(cluster, [2000, taint("cp1")], [6000, taint("worker1")]);
      return () => ({ evictionRate: 1 / 8 });
    },
  },

  "the watch misses that another node was NotReady": {
    tolerances: { notReadyNodes: 0 },
    spec: { expect: { notReadyNodes: 0 } },
    async arrange(cluster) {
      const status = {
        conditions: [
          {
            type: "Ready",
            status: "True",
            lastTransitionTime: rfc3339(cluster.clock.now() + 5000),
          },
        ],
      };
      schedule(cluster, [
        5000,
        () =>
          cluster.api.patch(
            Nodes,
            "cp1",
            { type: "merge", body: { status } },
            { subresource: "status" },
          ),
      ]);
      return () => ({ notReadyNodes: 1 });
    },
  },
};

for (const [name, { tolerances, spec, arrange }] of Object.entries(SCENARIOS)) {
  test(name, async () => {
    const cluster = new SimulatedCluster();
    const getTruth = await arrange(cluster);
    const [run] = (await cluster.run({ load: [], faults: hitNodes("pause", "worker1"), ...spec }))
      .runs;
    assert.ok(run && run.aborted === undefined, run?.aborted);

    const truth = getTruth();
    for (const [metric, tolerance] of Object.entries(tolerances) as [MetricName, number][]) {
      const reported: number | undefined = run.metrics[metric];
      const isTrue: boolean =
        reported === truth[metric] ||
        Math.abs(Number(reported) - Number(truth[metric])) <= tolerance;
      assert.ok(isTrue, `${metric} is reported as ${reported}, but was ${truth[metric]}`);
    }
  });
}

test("both kinds of connections reach both pods behind a round-robin proxy", async () => {
  const cluster = new SimulatedCluster();
  let count = 0;
  cluster.serve = () => ({
    status: count++ % 2 === 0 && cluster.state === "faulty" ? 500 : 200,
    delayMs: 5,
  });

  const load = [{ name: "web", http: { url: "http://web/" } }];
  const [run] = (await cluster.run({ load, faults: hitNodes("pause", "worker1") })).runs;

  const failing = run?.observations.series.filter(({ samples }) =>
    samples.some(({ error }) => error),
  );
  assert.deepEqual(
    failing?.map(({ connections }) => connections),
    ["new", "keep-alive"],
  );
});

test("every metric has a scenario", () => {
  const compared = Object.values(SCENARIOS).flatMap(({ tolerances }) => Object.keys(tolerances));
  assert.deepEqual(new Set(compared), new Set(Object.keys(METRICS)));
});
