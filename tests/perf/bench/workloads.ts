// Measures how soon workloads get their pods and how soon a namespace is deleted, with our
// scheduler and controller manager and with upstream's. Each pair uses its own Flotilla API server
// and etcd. There are no kubelets, so a pod counts once it is bound. The argument is the number of
// rounds:
//   npm run bench -- workloads 5
import { eventually } from "@flotilla/testing";
import {
  Controllers,
  type Implementation,
  NO_UPSTREAM,
  UPSTREAM,
} from "../../support/controllers.ts";
import { Pool } from "./api-client.ts";
import { cpuMs } from "./api-load.ts";
import { BenchApiServer } from "./api-server.ts";
import { median, round, timedSeconds } from "./measure.ts";
import { untilBound } from "./workloads-bound.ts";

const NODES = 5;
const PODS = 200;
const TIMEOUT_MS = 180_000;
/** No kubelets report that the nodes are healthy, so the grace periods must be long. */
const MANAGER_FLAGS = ["--node-monitor-grace-period=10h", "--node-startup-grace-period=10h"];
const HIGH_QPS_FLAGS = ["--kube-api-qps=5000", "--kube-api-burst=5000"];

interface Candidate {
  implementation: Implementation;
  managerFlags: readonly string[];
  schedulerFlags: readonly string[];
}

const CANDIDATES: Record<string, Candidate> = {
  ours: {
    implementation: "ours",
    managerFlags: [...MANAGER_FLAGS, ...HIGH_QPS_FLAGS],
    schedulerFlags: HIGH_QPS_FLAGS,
  },
  upstream: { implementation: "upstream", managerFlags: MANAGER_FLAGS, schedulerFlags: [] },
  upstreamRaised: {
    implementation: "upstream",
    managerFlags: [...MANAGER_FLAGS, ...HIGH_QPS_FLAGS],
    schedulerFlags: HIGH_QPS_FLAGS,
  },
};

const template = (app: string, more: object = {}) => ({
  metadata: { labels: { app } },
  spec: {
    terminationGracePeriodSeconds: 0,
    containers: [{ name: "c", image: "x", resources: { requests: { cpu: "1m" } } }],
    ...more,
  },
});
const selector = (app: string) => ({ matchLabels: { app } });

interface Task {
  path: string;
  pods: number;
  spec(app: string): object;
}

const TASKS: Record<string, Task> = {
  deployment200: {
    path: "apis/apps/v1/namespaces/NS/deployments",
    pods: PODS,
    spec: (app) => ({ replicas: PODS, selector: selector(app), template: template(app) }),
  },
  job200: {
    path: "apis/batch/v1/namespaces/NS/jobs",
    pods: PODS,
    spec: (app) => ({
      completions: PODS,
      parallelism: PODS,
      template: template(app, { restartPolicy: "Never" }),
    }),
  },
  statefulSet20: {
    path: "apis/apps/v1/namespaces/NS/statefulsets",
    pods: 20,
    spec: (app) => ({
      replicas: 20,
      serviceName: app,
      podManagementPolicy: "Parallel",
      selector: selector(app),
      template: template(app),
    }),
  },
};

/** Content of the namespace to delete: 500 objects that can be deleted without a kubelet. */
const CONTENT: [path: string, count: number, body: object][] = [
  ["configmaps", 300, { data: { a: "b" } }],
  ["secrets", 100, { stringData: { a: "b" } }],
  ["services", 50, { spec: { clusterIP: "None", selector: { app: "x" } } }],
  ["pods", 50, { spec: { schedulerName: "none", containers: [{ name: "c", image: "x" }] } }],
];

/**
 * One pair of scheduler and controller manager with its own API server. While one is measured, the
 * others are idle.
 */
class Testbed {
  readonly seconds: Record<string, number[]> = {};
  readonly server: BenchApiServer;
  private readonly pool: Pool;
  private readonly controllers: Controllers;

  private constructor(server: BenchApiServer, pool: Pool, controllers: Controllers) {
    this.server = server;
    this.pool = pool;
    this.controllers = controllers;
  }

  static async start(candidate: Candidate): Promise<Testbed> {
    const server = await BenchApiServer.start();
    const pool = await Pool.open(server.ports, server.identity, 8);

    const allocatable = { cpu: "64", memory: "256Gi", pods: "1000" };
    const now = new Date().toISOString().replace(/\.\d+/, "");
    const conditions = [
      { type: "Ready", status: "True", lastHeartbeatTime: now, lastTransitionTime: now },
    ];
    for (let i = 0; i < NODES; i++) {
      const labels = { "kubernetes.io/hostname": `n${i}` };
      const status = { capacity: allocatable, allocatable, conditions };
      await pool.send("POST", "/api/v1/nodes", { metadata: { name: `n${i}`, labels }, status });
    }

    const nodeFlags = (process.env["BENCH_CONTROLLER_ARGS"] ?? "").split(" ").filter(Boolean);
    const testbed = new Testbed(
      server,
      pool,
      Controllers.start(server, { ...candidate, nodeFlags }),
    );

    const { deployment200 } = TASKS;
    await testbed.place("warm-up", {
      ...deployment200!,
      pods: 5,
      spec: (app) => ({ ...deployment200!.spec(app), replicas: 5 }),
    });
    return testbed;
  }

  async run(roundNumber: number): Promise<void> {
    for (const [name, task] of Object.entries(TASKS)) {
      this.record(name, await this.place(`${name.toLowerCase()}-${roundNumber}`, task));
    }
    this.record("namespace500", await this.timeNamespaceDeletion(`full-${roundNumber}`));
  }

  /** Returns the seconds from the request until the last of its pods has a node. */
  private async place(namespace: string, task: Task): Promise<number> {
    await this.createNamespace(namespace);
    const { done } = await untilBound(this.server, namespace, task.pods, TIMEOUT_MS);
    const path = `/${task.path.replace("NS", namespace)}`;
    const took = await timedSeconds(async () => {
      await this.pool.send("POST", path, { metadata: { name: "w" }, spec: task.spec("w") });
      await done;
    });
    await this.pool.send("DELETE", `${path}/w?propagationPolicy=Background`);
    await this.removeNamespace(namespace);
    return took;
  }

  private async timeNamespaceDeletion(namespace: string): Promise<number> {
    await this.createNamespace(namespace);
    for (const [resource, count, body] of CONTENT) {
      const path = `/api/v1/namespaces/${namespace}/${resource}`;
      for (let i = 0; i < count; i++) {
        await this.pool.send("POST", path, { metadata: { name: `o-${i}` }, ...body });
      }
    }
    return timedSeconds(() => this.removeNamespace(namespace));
  }

  /** Creates a namespace and waits for its service account, without which no pods are admitted. */
  private async createNamespace(name: string): Promise<void> {
    await this.pool.send("POST", "/api/v1/namespaces", { metadata: { name } });
    const account = `/api/v1/namespaces/${name}/serviceaccounts/default`;
    await eventually(
      `service account of ${name}`,
      () => this.pool.send("GET", account).then(Boolean),
      TIMEOUT_MS,
      20,
    );
  }

  private async removeNamespace(name: string): Promise<void> {
    const path = `/api/v1/namespaces/${name}`;
    await this.pool.send("DELETE", path);
    const isDeleted = () =>
      this.pool.send("GET", path).then(
        () => false,
        (error: Error) => error.message.includes(": 404 "),
      );
    await eventually(`${name} is gone`, isDeleted, TIMEOUT_MS, 20);
  }

  private record(name: string, seconds: number): void {
    (this.seconds[name] ??= []).push(seconds);
  }

  /**
   * Returns the CPU seconds used so far by the API server, the controller manager and the
   * scheduler.
   */
  cpu(): Record<string, number> {
    const [manager, scheduler] = this.controllers.pids;
    const cpuSeconds = (pid: number) => round(cpuMs([pid]) / 1000);
    return {
      apiServer: cpuSeconds(this.server.pids[0]!),
      manager: cpuSeconds(manager!),
      scheduler: cpuSeconds(scheduler!),
    };
  }

  async stop(): Promise<void> {
    this.pool.close();
    await this.controllers.stop();
    await this.server.stop();
  }
}

export default async function bench(args: string[]): Promise<Record<string, unknown>> {
  const rounds = Number(args[0] ?? 3);
  const only = args[1]?.split(",");
  const hasUpstream = UPSTREAM.manager !== undefined && UPSTREAM.scheduler !== undefined;
  if (!hasUpstream) console.error(NO_UPSTREAM);
  const names = Object.keys(CANDIDATES).filter(
    (name) => (hasUpstream || name === "ours") && (only?.includes(name) ?? true),
  );

  const testbeds: Record<string, Testbed> = {};
  try {
    for (const name of names) testbeds[name] = await Testbed.start(CANDIDATES[name]!);
    for (let i = 0; i < rounds; i++) for (const name of names) await testbeds[name]!.run(i);

    const medians = (name: string) =>
      Object.fromEntries(
        Object.entries(testbeds[name]!.seconds).map(([task, all]) => [task, median(all)]),
      );
    const rounded = (metrics: Record<string, number>) =>
      Object.fromEntries(Object.entries(metrics).map(([k, v]) => [k, round(v)]));

    /** How many times as fast as the reference ours are. */
    const ratios = (reference: string) => {
      const ours = medians("ours");
      return rounded(
        Object.fromEntries(
          Object.entries(medians(reference)).map(([task, s]) => [task, s / ours[task]!]),
        ),
      );
    };

    const references = names.filter((name) => name !== "ours");
    return {
      rounds,
      ...Object.fromEntries(names.map((name) => [`${name}Seconds`, rounded(medians(name))])),
      ...(testbeds["ours"]
        ? Object.fromEntries(references.map((name) => [`times_${name}`, ratios(name)]))
        : {}),
      cpuSeconds: Object.fromEntries(names.map((name) => [name, testbeds[name]!.cpu()])),
    };
  } finally {
    await Promise.all(Object.values(testbeds).map((testbed) => testbed.stop()));
  }
}
