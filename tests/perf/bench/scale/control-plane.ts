import { readFileSync } from "node:fs";
import { Controllers, type Implementation } from "../../../support/controllers.ts";
import { cpuMs } from "../api-load.ts";
import { BenchApiServer } from "../api-server.ts";
import { round } from "../measure.ts";

/** With the default rate limits, both sides would create 20 pods and bind 50 a second. */
export const HIGH_QPS_FLAGS = ["--kube-api-qps=5000", "--kube-api-burst=5000"];
/**
 * A saturated API server can delay the lease renewals so much that pods would be evicted, and the
 * run would never end.
 */
const MANAGER_FLAGS = ["--node-monitor-grace-period=10h"];
/** Flags for Node in our scheduler and controller manager, such as --cpu-prof. */
const NODE_FLAGS = (process.env["BENCH_CONTROLLER_ARGS"] ?? "").split(" ").filter(Boolean);

export type PerComponent = Record<string, number>;

/**
 * One etcd member, an API server, a controller manager and a scheduler: all ours, or all
 * upstream's.
 */
export class ControlPlane {
  readonly server: BenchApiServer;
  private readonly implementation: Implementation;
  private readonly nodes: number;
  private controllers: Controllers | undefined;

  private constructor(implementation: Implementation, nodes: number, server: BenchApiServer) {
    this.nodes = nodes;
    this.implementation = implementation;
    this.server = server;
  }

  /** Starts etcd and the API server. */
  static async start(
    implementation: Implementation,
    nodes: number,
    flags: readonly string[],
  ): Promise<ControlPlane> {
    const store = implementation === "ours" ? "bundle" : "etcd";
    return new ControlPlane(
      implementation,
      nodes,
      await BenchApiServer.start({ program: implementation, store, nodes, flags }),
    );
  }

  startControllers(components: Controllers["components"]): void {
    const { implementation, nodes, server } = this;
    const options = {
      implementation,
      nodes,
      components,
      managerFlags: [...MANAGER_FLAGS, ...HIGH_QPS_FLAGS],
      schedulerFlags: HIGH_QPS_FLAGS,
      nodeFlags: NODE_FLAGS,
    };
    this.controllers = Controllers.start(server, options);
  }

  /**
   * Returns a function that reports the CPU seconds that each component, and this process as the
   * load generator, has used since.
   */
  countCpu(): () => PerComponent {
    const read = () => this.perComponent((pid) => cpuMs([pid]) / 1000, { generator: process.pid });
    const before = read();
    return () =>
      Object.fromEntries(
        Object.entries(read()).map(([name, used]) => [name, round(used - (before[name] ?? 0), 1)]),
      );
  }

  /**
   * Returns the memory of each component as its current proportional set size, and their sum.
   * `peakRss` is the sum of their peak resident sets, which counts the Node.js binary once for each
   * of our components.
   */
  memoryMb(): PerComponent {
    const read = (file: string, field: string) =>
      this.perComponent((pid) =>
        Math.round(
          Number(
            new RegExp(`^${field}:\\s+(\\d+)`, "m").exec(
              readFileSync(`/proc/${pid}/${file}`, "utf8"),
            )![1],
          ) / 1024,
        ),
      );
    const sum = (sizes: PerComponent) => Object.values(sizes).reduce((total, size) => total + size);
    const current = read("smaps_rollup", "Pss");
    return { ...current, total: sum(current), peakRss: sum(read("status", "VmHWM")) };
  }

  async stop(): Promise<void> {
    await this.controllers?.stop();
    await this.server.stop();
  }

  private perComponent(measure: (pid: number) => number, others: PerComponent = {}): PerComponent {
    const { server, controllers } = this;
    const started =
      controllers?.components.map((name, i) => [name, controllers.pids[i]!] as const) ?? [];
    const pids = {
      etcd: server.etcdPids[0]!,
      "kube-apiserver": server.pids[0]!,
      ...Object.fromEntries(started),
      ...others,
    };
    return Object.fromEntries(Object.entries(pids).map(([name, pid]) => [name, measure(pid)]));
  }
}
