import { eventually } from "@flotilla/testing";
import { BenchApiServer } from "../../perf/bench/api-server.ts";
import { Controllers, type Implementation } from "../../support/controllers.ts";
import { Api, type Json } from "./api.ts";
import { Kubelet } from "./kubelet.ts";

/** The nodes that exist at the start of every scenario. */
export const NODES = ["n1", "n2", "n3"];

const MANAGER_FLAGS = [
  "--node-monitor-period=1s",
  "--node-monitor-grace-period=20s",
  "--node-startup-grace-period=30s",
  "--node-eviction-rate=10",
  "--horizontal-pod-autoscaler-sync-period=2s",
  "--terminated-pod-gc-threshold=1000",
];
const HIGH_QPS_FLAGS = ["--kube-api-qps=1000", "--kube-api-burst=1000"];

export const nodeObject = (
  name: string,
  more: { labels?: object; spec?: object; allocatable?: object } = {},
): object => {
  const allocatable = {
    cpu: "4",
    memory: "8Gi",
    "ephemeral-storage": "100Gi",
    pods: "110",
    ...more.allocatable,
  };
  const time = new Date().toISOString().replace(/\.\d+/, "");
  const conditions = [
    {
      type: "Ready",
      status: "True",
      reason: "KubeletReady",
      lastHeartbeatTime: time,
      lastTransitionTime: time,
    },
  ];
  const labels = { "kubernetes.io/hostname": name, "kubernetes.io/os": "linux", ...more.labels };
  return {
    metadata: { name, labels },
    spec: more.spec ?? {},
    status: { capacity: allocatable, allocatable, conditions },
  };
};

/** An API server of ours with upstream's or our own controllers, and simulated kubelets. */
export class Side {
  readonly api: Api;
  readonly kubelet: Kubelet;
  readonly implementation: Implementation;
  readonly dir: string;
  private readonly stops: (() => unknown)[];

  private constructor(
    implementation: Implementation,
    dir: string,
    api: Api,
    kubelet: Kubelet,
    stops: (() => unknown)[],
  ) {
    this.implementation = implementation;
    this.dir = dir;
    this.api = api;
    this.kubelet = kubelet;
    this.stops = stops;
  }

  static async start(implementation: Implementation): Promise<Side> {
    const server = await BenchApiServer.start();
    const { identity, dir } = server;
    const port = server.ports[0]!;
    const api = new Api(port, identity);
    for (const [i, name] of NODES.entries()) {
      await api.post(
        "api/v1/nodes",
        nodeObject(name, { labels: { "topology.kubernetes.io/zone": `z${i + 1}` } }),
      );
    }

    const controllers = Controllers.start(server, {
      implementation,
      managerFlags: [...MANAGER_FLAGS, ...HIGH_QPS_FLAGS],
      schedulerFlags: HIGH_QPS_FLAGS,
    });
    // Kills all child processes even if this one crashes.
    process.once("exit", () =>
      [...controllers.pids, ...server.pids, ...server.etcdPids].forEach(killProcess),
    );

    await eventually(
      "namespace kube-node-lease",
      () => api.find("api/v1/namespaces/kube-node-lease") as Promise<Json>,
    );
    const kubelet = new Kubelet(api);

    const stops = [
      () => kubelet.stop(),
      () => controllers.stop(),
      () => api.close(),
      () => server.stop(),
    ];
    return new Side(implementation, dir, api, kubelet, stops);
  }

  async stop(): Promise<void> {
    for (const stop of this.stops) await stop();
  }
}

function killProcess(pid: number): void {
  try {
    process.kill(pid, "SIGKILL");
  } catch {
    // The process has already exited.
  }
}
