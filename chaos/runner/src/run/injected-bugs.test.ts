// Tests the verdicts: for each kind of expectation, an application with an injected bug must fail,
// and the same application without it must pass. tests/e2e/chaos/verdicts.test.ts does the same for
// cases that need real processes.
import assert from "node:assert/strict";
import { test } from "node:test";
import { apiError, ConfigMaps, EndpointSlices, Nodes, Pods } from "@flotilla/api";
import { METRICS } from "../measure/metrics.ts";
import { toHtml } from "../report/html.ts";
import { toJson, toJUnit } from "../report/machine-readable.ts";
import { summary } from "../report/text.ts";
import { SimulatedCluster } from "../testing/simulated-cluster.ts";

const http = { url: "http://app/" };
const probe = (more: object = {}) => ({ name: "checker", http, ...more });
const customers = { name: "customers", perSecond: 5, clients: 1, http };
const writes = { name: "writes", perSecond: 5, clients: 1, api: { verb: "write" } };

const pause = (node: string, deadline = "5s") => ({
  name: "pause",
  templateType: "PhysicalMachineChaos",
  deadline,
  physicalmachineChaos: { action: "pause", mode: "one", address: [node] },
});
const kill = {
  name: "kill",
  templateType: "PodChaos",
  podChaos: { action: "pod-kill", mode: "one", selector: { labelSelectors: { app: "web" } } },
};
const wait = { name: "wait", templateType: "Suspend", deadline: "3s" };
const task = (more: object = {}) => ({
  name: "verify",
  templateType: "Task",
  task: { container: { name: "check", image: "check" } },
  ...more,
});
const statusCheck = (mode: string, more: object = {}) => ({
  name: "health",
  templateType: "StatusCheck",
  statusCheck: {
    mode,
    type: "HTTP",
    intervalSeconds: 1,
    http: { ...http, criteria: { statusCode: "200" } },
  },
  ...more,
});

type Step = { name: string };
const steps = (templateType: string, children: Step[], more: object = {}, others: Step[] = []) => ({
  entry: "all",
  templates: [
    { name: "all", templateType, children: children.map(({ name }) => name), ...more },
    ...new Set(children),
    ...others,
  ],
});
const serial = (...children: Step[]) => steps("Serial", children);

/** Runs an experiment. By default, worker1 is paused for 5 s, and the nodes must be ready. */
const run = (cluster: SimulatedCluster, spec: object, expect: object = {}) =>
  cluster.run({
    load: [],
    faults: serial(pause("worker1")),
    expect: { recovery: "10s", ...expect },
    ...spec,
  });

/** Returns a function that reports whether the outage that starts with the fault is ongoing. */
function outage(cluster: SimulatedCluster, lengthMs: number): () => boolean {
  let endMs = 0;
  cluster.onFault = () => {
    endMs = cluster.clock.monotonic() + lengthMs;
  };
  return () => cluster.clock.monotonic() < endMs;
}

function httpOutage(cluster: SimulatedCluster, lengthMs: number): void {
  const isDown = outage(cluster, lengthMs);
  cluster.serve = () => (isDown() ? { status: 503, body: "no backend" } : { status: 200 });
}

function replacePods(cluster: SimulatedCluster, ...delaysMs: number[]): void {
  cluster.onFault = () => {
    const delayMs = delaysMs.shift();
    if (delayMs !== undefined) {
      cluster.later(delayMs, () => cluster.addPod(`web-at-${cluster.clock.monotonic()}`));
    }
  };
}

function losesData(cluster: SimulatedCluster, isBroken: boolean, delayMs = 1): void {
  cluster.serve = () => {
    const isLost = isBroken && cluster.state === "healed";
    return isLost
      ? {
          status: 500,
          body: "lost 443 of 570 <acknowledged> writes\nPASSED\n\u0000\u001b[31m",
          delayMs,
        }
      : { status: 200, delayMs };
  };
}

interface InjectedBug {
  spec?: object;
  expect?: Record<string, unknown>;
  /** Sets up the application, with or without its bug. */
  injectBug: (cluster: SimulatedCluster, isBroken: boolean) => void;
  reason: RegExp;
}

const workloads = [{ name: "writes", perSecond: 5, image: "client", command: ["client"] }];

const alerts = [
  {
    name: "NodeDown",
    within: "20s",
    labels: { node: "worker1" },
    prometheus: { url: "http://prometheus/" },
  },
];

/**
 * Returns Prometheus's response for the rule NodeDown. It always fires for another node, which must
 * not count.
 */
function alertRules(state: "inactive" | "pending" | "firing", more: object = {}) {
  const active = [
    { labels: { node: "other" }, state: "firing" },
    ...(state === "inactive" ? [] : [{ labels: { node: "worker1" }, state }]),
  ];
  return {
    status: 200,
    body: JSON.stringify({
      data: { groups: [{ rules: [{ name: "NodeDown", alerts: active, ...more }] }] },
    }),
  };
}

const slowResponses = (percentile: number): InjectedBug => ({
  spec: { load: [customers] },
  expect: { [`latencyP${percentile}`]: "500ms" },
  injectBug(cluster, isBroken) {
    cluster.serve = () => ({
      status: 200,
      delayMs: isBroken && cluster.state !== "untouched" ? 900 : 100,
    });
  },
  reason: new RegExp(`^latency \\(p${percentile}\\): 900 ms, and the limit is 500 ms`),
});

const INJECTED_BUGS: Record<string, InjectedBug> = {
  "alerts: an alert stays pending for too long": {
    expect: { alerts },
    injectBug(cluster, isBroken) {
      const isPending = outage(cluster, isBroken ? 25_000 : 15_000);
      cluster.serve = () =>
        alertRules(isPending() ? "pending" : cluster.state === "healed" ? "firing" : "inactive");
    },
    reason: /^the alert NodeDown\{node="worker1"\} did not fire within 20s; it was still pending$/,
  },
  "downtime: a database refuses writes for too long": {
    spec: { workloads },
    expect: { downtime: "2s" },
    injectBug(cluster, isBroken) {
      const isDown = outage(cluster, isBroken ? 4000 : 1000);
      cluster.database.behavior = () => (isDown() ? "refuse" : "work");
    },
    reason: /downtime \(RTO\): 4\.\d s/,
  },
  "dataLoss: a database loses more than its last second of writes": {
    spec: { workloads },
    expect: { dataLoss: "2s" },
    injectBug(cluster, isBroken) {
      const isLosing = outage(cluster, isBroken ? 4000 : 1000);
      cluster.database.behavior = () => (isLosing() ? "lose" : "work");
    },
    reason: /^20 of \d+ acknowledged writes were lost while worker1 was paused/,
  },
  "detection: the loss of a node is noticed late": {
    expect: { detection: "2s" },
    injectBug(cluster, isBroken) {
      cluster.onFault = () => {
        cluster.later(isBroken ? 4000 : 1000, () => cluster.setNodeReady("worker1", "Unknown"));
        cluster.later(5000, () => cluster.setNodeReady("worker1", "True"));
      };
    },
    reason: /failure detected: 4\.0 s/,
  },
  "election: no new leader is elected while the old one hangs": {
    spec: { faults: serial(pause("cp1")) },
    expect: { election: "2s" },
    injectBug(cluster, isBroken) {
      cluster.onFault = () =>
        cluster.later(500, () => Object.assign(cluster, { etcdLeader: isBroken ? "" : "cp2" }));
    },
    reason: /leader elected: not within the 5\.0 s of the fault/,
  },
  "endpoints: a lost pod stays in its Service": {
    expect: { endpoints: "2s" },
    injectBug(cluster, isBroken) {
      const endpoints = [
        { addresses: ["10.0.0.1"], targetRef: { uid: cluster.api.all(Pods)[0]!.metadata.uid } },
      ];
      cluster.seed(EndpointSlices, {
        metadata: { name: "web", namespace: "default" },
        addressType: "IPv4",
        endpoints,
      });
      cluster.onFault = () =>
        cluster.later(
          500,
          () => isBroken || cluster.api.delete(EndpointSlices, "web", { namespace: "default" }),
        );
    },
    reason: /endpoints updated: not within/,
  },
  "rescheduling: a pod is replaced late": {
    spec: { faults: serial(kill) },
    expect: { rescheduling: "2s" },
    injectBug: (cluster, isBroken) => replacePods(cluster, isBroken ? 4000 : 1000),
    reason: /pods replaced: 4\.0 s/,
  },
  "rescheduling: only the first of two killed pods is replaced": {
    spec: { faults: serial(kill, wait, kill) },
    expect: { rescheduling: "8s" },
    injectBug: (cluster, isBroken) => replacePods(cluster, ...(isBroken ? [1000] : [1000, 1000])),
    reason: /pods replaced: never/,
  },
  "no limit: a pod is never replaced": {
    spec: { faults: serial(kill) },
    injectBug: (cluster, isBroken) => replacePods(cluster, ...(isBroken ? [] : [1000])),
    reason: /pods without a ready replacement/,
  },
  "firstWrite: writes are unavailable for too long": {
    spec: { load: [writes] },
    expect: { firstWrite: "2s" },
    injectBug(cluster, isBroken) {
      const isDown = outage(cluster, isBroken ? 4000 : 1000);
      cluster.api.react("patch", ConfigMaps.resource, () => {
        if (isDown()) throw apiError("ServiceUnavailable", "no leader");
      });
    },
    reason: /first write: 4\.\d s/,
  },
  "failedRequests: one client's request hangs until after the others have recovered": {
    spec: { load: [{ ...customers, clients: 2, timeout: "30s" }] },
    expect: { failedRequests: 0 },
    injectBug(cluster, isBroken) {
      let hangs = 0;
      cluster.onFault = () => {
        hangs = isBroken ? 1 : 0;
      };
      cluster.serve = () => ({ status: 200, delayMs: hangs-- > 0 ? 60_000 : 1 });
    },
    reason: /failed requests: 1,/,
  },
  "no limit: acknowledged writes are dropped": {
    spec: { load: [writes] },
    injectBug: (cluster, isBroken) =>
      void cluster.api.react("patch", ConfigMaps.resource, () =>
        isBroken && cluster.state !== "untouched" ? {} : undefined,
      ),
    reason: /an acknowledged write was lost/,
  },
  "staleness: reads are stale": {
    spec: { load: [{ ...writes, api: { verb: "read", resourceVersion: "0" } }] },
    expect: { staleness: "2s" },
    injectBug: (cluster, isBroken) =>
      void cluster.api.react("patch", ConfigMaps.resource, () =>
        isBroken && cluster.state === "faulty" ? {} : undefined,
      ),
    reason: /staleness: 4\.\d s/,
  },
  "firstGoodRequest: the failover is slow": {
    spec: { load: [customers] },
    expect: { firstGoodRequest: "2s" },
    injectBug: (cluster, isBroken) => httpOutage(cluster, isBroken ? 4000 : 1000),
    reason: /first successful request: 4\.\d s/,
  },
  "longestGap: the failover is slow": {
    spec: { load: [customers] },
    expect: { longestGap: "2s" },
    injectBug: (cluster, isBroken) => httpOutage(cluster, isBroken ? 4000 : 1000),
    reason: /longest gap: 4\.\d s/,
  },
  "failedRequests: requests fail during the failover": {
    spec: { load: [customers] },
    expect: { failedRequests: 0 },
    injectBug: (cluster, isBroken) => httpOutage(cluster, isBroken ? 500 : 0),
    reason: /failed requests: \d, and the limit is 0/,
  },
  "errorRate: every third request hangs": {
    spec: { load: [{ ...customers, perSecond: 40 }] },
    expect: { errorRate: "5%" },
    injectBug(cluster, isBroken) {
      const isDown = outage(cluster, isBroken ? 5000 : 500);
      let count = 0;
      cluster.serve = () => ({ status: 200, delayMs: isDown() && count++ % 3 === 0 ? 60_000 : 1 });
    },
    reason:
      /^error rate: 1\d(\.\d)?%, and the limit is 5% \(3\d of \d+ HTTP requests of the load customers on [-\w]+ connections\)$/,
  },
  "latencyP50: responses are slow": slowResponses(50),
  "latencyP90: responses are slow": slowResponses(90),
  "latencyP95: responses are slow": slowResponses(95),
  "latencyP99: responses are slow": slowResponses(99),
  "notReadyNodes: another node misses its heartbeats for a while": {
    expect: { notReadyNodes: 0 },
    injectBug(cluster, isBroken) {
      cluster.onFault = () => {
        const name = isBroken ? "cp1" : "worker1";
        cluster.later(1000, () => cluster.setNodeReady(name, "Unknown"));
        cluster.later(3000, () => cluster.setNodeReady(name, "True"));
      };
    },
    reason: /other nodes NotReady: 1, and the limit is 0/,
  },
  "evictionRate: evictions stop after the first node": {
    spec: {
      faults: serial({
        ...pause(""),
        physicalmachineChaos: { action: "pause", mode: "all", address: ["cp1", "worker1"] },
      } as Step),
    },
    expect: { evictionRate: { min: 0.2, max: 0.3 } },
    injectBug(cluster, isBroken) {
      const body = {
        spec: { taints: [{ key: "node.kubernetes.io/unreachable", effect: "NoExecute" }] },
      };
      cluster.onFault = () => {
        cluster.later(1000, () => cluster.api.patch(Nodes, "cp1", { type: "merge", body }));
        if (!isBroken) {
          cluster.later(4000, () => cluster.api.patch(Nodes, "worker1", { type: "merge", body }));
        }
      };
    },
    reason: /node eviction rate: 0\/s, and the minimum is 0\.2\/s/,
  },
  "recovery: the application comes back late": {
    spec: { steadyState: [probe()] },
    injectBug: (cluster, isBroken) => httpOutage(cluster, isBroken ? 12_000 : 7000),
    reason: /probe checker needed 12\.\d s to recover from: HTTP 503/,
  },
  "recovery: a load never works again": {
    spec: { load: [customers] },
    injectBug: (cluster, isBroken) =>
      httpOutage(cluster, isBroken ? Number.POSITIVE_INFINITY : 7000),
    reason: /load customers \([-\w]+ connections\) still fails after the faults: HTTP 503/,
  },
  "recovery: every other request keeps failing": {
    spec: { load: [customers] },
    injectBug(cluster, isBroken) {
      let count = 0;
      cluster.serve = () => ({
        status: isBroken && cluster.state !== "untouched" && count++ % 2 === 0 ? 502 : 200,
      });
    },
    reason: /load customers \([-\w]+ connections\) still fails/,
  },
  "after: a slow checker has read the data before it was lost": {
    spec: { steadyState: [probe({ timeout: "30s" })] },
    injectBug: (cluster, isBroken) => losesData(cluster, isBroken, 20_000),
    reason: /probe checker still fails after the faults: HTTP 500/,
  },
  "after: a checker with a long interval has only run before the fault": {
    spec: { steadyState: [probe({ interval: "1h" })] },
    injectBug: losesData,
    reason: /probe checker still fails/,
  },
  "after: the application hangs soon after the fault, for less than the probe's timeout at first": {
    spec: { steadyState: [probe({ timeout: "20s" })] },
    injectBug(cluster, isBroken) {
      const isAlive = outage(cluster, 6000);
      cluster.serve = () => ({
        status: 200,
        delayMs: isBroken && cluster.state === "healed" && !isAlive() ? 60_000 : 1,
      });
    },
    reason: /probe checker still fails after the faults: no response within 20000 ms/,
  },
  "after: a load has the name of a probe that only counts before the fault": {
    spec: {
      steadyState: [
        { name: "nodes", ready: { kind: "Node" } },
        probe({ name: "customers", when: ["before"] }),
      ],
      load: [customers],
    },
    injectBug: losesData,
    reason: /load customers \([-\w]+ connections\) still fails/,
  },
  "continuous: the application is down for a moment": {
    spec: { steadyState: [probe({ when: ["continuous"] })] },
    injectBug: (cluster, isBroken) => httpOutage(cluster, isBroken ? 1000 : 0),
    reason: /probe checker failed \d of \d+ times: HTTP 503/,
  },
  "Task: the checker exits with 1": {
    spec: { faults: serial(pause("worker1"), task()) },
    injectBug: (cluster, isBroken) =>
      Object.assign(cluster, { task: { exitCode: isBroken ? 1 : 0, log: "3 rows differ\n" } }),
    reason: /task verify exited with code 1: 3 rows differ/,
  },
  "Task: no branch handles the exit code": {
    spec: {
      faults: steps(
        "Serial",
        [
          pause("worker1"),
          task({
            conditionalBranches: [
              { target: "wait", expression: "exitCode == 2" },
              { target: "wait" },
            ],
          }),
        ],
        {},
        [wait],
      ),
    },
    injectBug: (cluster, isBroken) =>
      Object.assign(cluster, { task: { exitCode: isBroken ? 1 : 2, log: "" } }),
    reason: /task verify exited with code 1/,
  },
  "Task: the checker hangs": {
    spec: { faults: serial(pause("worker1"), task({ deadline: "3s" })) },
    injectBug: (cluster, isBroken) => isBroken && Object.assign(cluster, { task: undefined }),
    reason: /task verify missed its deadline/,
  },
  "Task: the checker's pod is deleted": {
    spec: { faults: serial(pause("worker1"), task()) },
    injectBug(cluster, isBroken) {
      cluster.api.react("get", Pods.resource, () => {
        if (isBroken) throw apiError("NotFound", "not found");
      });
    },
    reason: /task verify did not finish: its pod was deleted/,
  },
  "StatusCheck: a synchronous check fails": {
    spec: { faults: serial(pause("worker1"), statusCheck("Synchronous")) },
    injectBug: losesData,
    reason: /status check health failed: HTTP 500/,
  },
  "StatusCheck: a continuous check reaches its failureThreshold": {
    spec: {
      faults: steps("Parallel", [pause("worker1"), statusCheck("Continuous", { deadline: "5s" })]),
    },
    injectBug: (cluster, isBroken) => httpOutage(cluster, isBroken ? 4000 : 1500),
    reason: /status check health failed: HTTP 503/,
  },
};

for (const [name, { spec = {}, expect, injectBug, reason }] of Object.entries(INJECTED_BUGS)) {
  test(name, async () => {
    const runScenario = ({ isBroken }: { isBroken: boolean }) => {
      const cluster = new SimulatedCluster();
      injectBug(cluster, isBroken);
      return run(cluster, spec, expect);
    };
    const healthy = await runScenario({ isBroken: false });
    assert.deepEqual([healthy.verdict, healthy.reasons], ["passed", []]);
    const broken = await runScenario({ isBroken: true });
    assert.match(broken.reasons.join("\n"), reason);
    assert.equal(broken.verdict, "failed");
  });
}

test("every limit has an injected bug", () => {
  const missing = Object.keys(METRICS).filter(
    (metric) => !Object.keys(INJECTED_BUGS).some((name) => name.startsWith(`${metric}:`)),
  );
  assert.deepEqual(missing, []);
});

test("the verdict names the failed probe, and every report has its output", async () => {
  const cluster = new SimulatedCluster();
  const isBroken = true;
  losesData(cluster, isBroken);
  const outcome = await run(cluster, { steadyState: [probe()] });
  const date = "2026-01-01T00:00:00Z";
  for (const report of [
    summary(outcome),
    toJson(outcome, date),
    toJUnit(outcome),
    toHtml(outcome, [], date),
  ]) {
    assert.match(report, /probe checker still fails/);
    assert.match(report, /lost 443 of 570 (<|&lt;)acknowledged/);
    assert.doesNotMatch(report, /[^\P{Cc}\n]/u);
  }
  assert.doesNotMatch(summary(outcome), /^PASSED/m);
  assert.doesNotMatch(toJUnit(outcome) + toHtml(outcome, [], date), /<acknowledged>/);
});

test("failures between the steady state and the first fault count, also if no fault follows", async () => {
  for (const faults of [serial(wait), serial(wait, pause("worker1"))]) {
    const cluster = new SimulatedCluster();
    const startMs = cluster.clock.monotonic();
    cluster.serve = () => ({
      status: Math.abs(cluster.clock.monotonic() - startMs - 5000) < 500 ? 503 : 200,
    });

    const { verdict, reasons } = await run(
      cluster,
      { load: [customers], faults },
      { failedRequests: 0 },
    );
    assert.equal(verdict, "failed");
    assert.match(reasons.join(), /^failed requests: 5,/);
  }
});

test("the steady state isn't reached while some requests still fail, and those don't count", async () => {
  const cluster = new SimulatedCluster();
  const startMs = cluster.clock.monotonic();
  let count = 0;
  cluster.serve = () => ({
    status: cluster.clock.monotonic() < startMs + 5000 && ++count % 3 === 0 ? 503 : 200,
  });

  assert.deepEqual(
    (await run(cluster, { load: [{ ...customers, perSecond: 20 }] }, { failedRequests: 0 }))
      .reasons,
    [],
  );
});

test("a headline says whose requests it counts, and doesn't hide those that failed", async () => {
  const unnoticed = await run(new SimulatedCluster(), { load: [writes, customers] });
  assert.match(
    summary(unnoticed),
    /^PASSED: none of \d+ writes to the Kubernetes API and \d+ HTTP requests of the load customers failed/,
  );

  const cluster = new SimulatedCluster();
  httpOutage(cluster, 2000);
  assert.match(
    summary(await run(cluster, { load: [customers] })),
    /^PASSED: .*; 10 of \d+ HTTP requests of the load customers failed/,
  );
});

test("a headline doesn't hide an outage in which no request failed", async () => {
  const headline = async (cluster: SimulatedCluster, spec: object) =>
    summary(await run(cluster, spec)).split("\n")[0]!;
  assert.doesNotMatch(await headline(new SimulatedCluster(), { load: [customers] }), /, but /);

  const stalled = new SimulatedCluster();
  const isStalled = outage(stalled, 1000);
  stalled.serve = () => ({ status: 200, delayMs: isStalled() ? 4000 : 1 });
  assert.match(
    await headline(stalled, { load: [{ ...customers, timeout: "5s" }] }),
    /^PASSED: none of .*, but the slowest took 4\.0 s$/,
  );

  const down = new SimulatedCluster();
  httpOutage(down, 7000);
  assert.match(
    await headline(down, { load: [writes], steadyState: [probe()] }),
    /^PASSED: none of .*, but the steady state was only restored after 7\.\d s$/,
  );
});

const schedule = {
  name: "yearly",
  templateType: "Schedule",
  deadline: "3s",
  schedule: { schedule: "0 0 1 6 *", type: "PodChaos", podChaos: kill.podChaos },
};

/** Runs that are inconclusive although nothing has failed. */
const INCONCLUSIVE: Record<string, [spec: object, reason: RegExp]> = {
  "there is no fault": [{ faults: serial(wait) }, /no fault was injected/],
  "a Schedule never starts its fault": [
    { faults: serial(pause("worker1"), schedule) },
    /step yearly injected no fault/,
  ],
  "a deadline leaves no time for the checker": [
    { faults: steps("Serial", [pause("worker1"), task()], { deadline: "2s" }) },
    /step verify never ran/,
  ],
  "no probe counts after the fault": [
    { steadyState: [probe({ when: ["before"] })] },
    /no probe measured "recovery"/,
  ],
  "a continuous probe sleeps through the fault": [
    { steadyState: [probe({ when: ["continuous"], interval: "1m" })] },
    /probe checker made no attempt/,
  ],
  "a load sleeps through the fault": [
    { load: [{ ...customers, perSecond: 0.1 }] },
    /load customers \([-\w]+ connections\) made no attempt/,
  ],
  "a limit has no data": [{ expect: { failedRequests: 0 } }, /"failedRequests"/],
};

for (const [name, [spec, reason]] of Object.entries(INCONCLUSIVE)) {
  test(`inconclusive: ${name}`, async () => {
    const { verdict, reasons } = await run(new SimulatedCluster(), spec);
    assert.match(reasons.join("\n"), reason);
    assert.equal(verdict, "inconclusive");
  });
}

test("inconclusive: the fault has no effect", async () => {
  const cluster = Object.assign(new SimulatedCluster(), { faultEffects: 0 });
  assert.equal((await run(cluster, {})).verdict, "inconclusive");
});

test("inconclusive: the fault is lost and can't be injected again", async () => {
  const cluster = new SimulatedCluster();
  cluster.onFault = () => {
    if (cluster.isFaultLost) throw new Error("the node is gone");
    cluster.isFaultLost = true;
  };
  const { verdict, reasons } = await run(cluster, {});
  assert.deepEqual(
    [verdict, reasons],
    ["inconclusive", ["the fault on worker1 ended early: the node is gone"]],
  );
});

test("aborted: a fault on a leader can't be injected", async () => {
  const cluster = new SimulatedCluster();
  cluster.onFault = () => assert.fail("nft is not installed");
  const { verdict, reasons } = await run(cluster, { faults: serial(pause("cp1")) });
  assert.deepEqual([verdict, reasons], ["aborted", ["nft is not installed"]]);
});

test("aborted: the run is interrupted, whenever that happens", async () => {
  for (const atMs of [0, 1000, 4000, 8000]) {
    const cluster = new SimulatedCluster();
    cluster.later(atMs, () => cluster.interrupt.abort());
    const { verdict, reasons } = await run(cluster, {});
    assert.deepEqual([verdict, reasons], ["aborted", ["interrupted"]], `at ${atMs} ms`);
    assert.notEqual(cluster.state, "faulty");
  }
});

test("aborted: the reasons name the probe that failed before the fault, or for longer than abortWhen allows", async () => {
  const neverUp = Object.assign(new SimulatedCluster(), { serve: () => ({ status: 404 }) });
  const before = await run(neverUp, { steadyState: [probe()] });
  assert.deepEqual(before.reasons, [
    "the steady state was not reached before the fault",
    "probe checker fails: HTTP 404",
  ]);
  const cluster = new SimulatedCluster();
  httpOutage(cluster, 60_000);
  const during = await run(cluster, { steadyState: [probe()], abortWhen: { failingFor: "1s" } });
  assert.deepEqual(
    [during.verdict, during.reasons[1]],
    ["aborted", "probe checker fails: HTTP 503"],
  );
});

test("abortWithStatusCheck aborts at the failureThreshold, heals the fault and reports it, but a deadline never aborts", async () => {
  const runScenario = (deadline: string) => {
    const cluster = new SimulatedCluster();
    cluster.onFault = () =>
      cluster.later(1500, () => Object.assign(cluster, { serve: () => ({ status: 503 }) }));
    const check = statusCheck("Continuous", { deadline, abortWithStatusCheck: true });
    return run(cluster, { faults: steps("Parallel", [pause("worker1", "8s"), check]) });
  };
  const { verdict, reasons, runs } = await runScenario("8s");
  assert.deepEqual(
    [verdict, reasons[0], runs[0]!.impacts.length],
    ["aborted", "the status check health aborted the workflow", 1],
  );
  assert.equal((await runScenario("2500ms")).verdict, "passed");
});

test("a Task without a deadline fails if its pod never starts", async () => {
  const cluster = new SimulatedCluster();
  cluster.task = undefined;
  const outcome = await cluster.run({
    steadyState: [probe()],
    faults: serial(pause("worker1"), task()),
  });
  assert.match(
    JSON.stringify(outcome),
    /task verify did not finish: its pod did not start within 5 minutes/,
  );
});

test("an expected alert is inconclusive unless Prometheus shows that the fault has or hasn't caused it", async () => {
  const cases: [RegExp, (cluster: SimulatedCluster) => SimulatedCluster["serve"]][] = [
    [/the request to Prometheus failed: HTTP 503/, () => () => ({ status: 503 })],
    [
      /Prometheus has no alerting rule with this name/,
      () => () => alertRules("firing", { name: "Other" }),
    ],
    [
      /can't evaluate its rule: duplicate series/,
      () => () => alertRules("inactive", { lastError: "duplicate series" }),
    ],
    [/already firing before the first fault/, () => () => alertRules("firing")],
    [
      /the request to Prometheus failed: HTTP 502/,
      (cluster) => {
        const isDown = outage(cluster, 3000);
        return () => (isDown() ? { status: 502 } : alertRules("inactive"));
      },
    ],
  ];

  for (const [reason, serve] of cases) {
    const cluster = new SimulatedCluster();
    cluster.serve = serve(cluster);
    const { verdict, reasons } = await run(cluster, {}, { alerts });
    assert.equal(verdict, "inconclusive", String(reason));
    assert.match(reasons.join(), reason);
  }
});

test("a probe that fails briefly while an alert is awaited gets time to recover", async () => {
  const cluster = new SimulatedCluster();
  let sinceFaultMs = () => 0;
  cluster.onFault = () => {
    const startMs = cluster.clock.monotonic();
    sinceFaultMs = () => cluster.clock.monotonic() - startMs;
  };
  cluster.serve = (path) => {
    if (path.includes("/rules")) return alertRules(sinceFaultMs() > 15_000 ? "firing" : "inactive");
    return { status: sinceFaultMs() > 14_000 && sinceFaultMs() < 18_000 ? 503 : 200 };
  };
  const { verdict, reasons } = await run(
    cluster,
    { steadyState: [probe()] },
    { alerts, recovery: "1m" },
  );
  assert.deepEqual([verdict, reasons], ["passed", []]);
});
