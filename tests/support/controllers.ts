// Starts a scheduler and a controller manager, ours or upstream's, next to the API server of a test
// or benchmark.
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { existsSync, openSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { componentEnv, largeClusterEnv, nodeCommand } from "@flotilla/cluster-spec";
import { kubeconfigYaml } from "@flotilla/pki";
import type { BenchApiServer } from "../perf/bench/api-server.ts";
import { ROOT } from "./run.ts";

export type Implementation = "ours" | "upstream";

const COMPONENTS = ["kube-controller-manager", "kube-scheduler"] as const;
type Component = (typeof COMPONENTS)[number];

const DIST = join(ROOT, "dist");
const INSTALL = { node: process.execPath, dist: DIST, path: process.env["PATH"] ?? "" };
const MAX_STOP_MS = 5_000;

/**
 * Paths of upstream's binaries, from KUBE_CONTROLLER_MANAGER, KUBE_SCHEDULER and KUBELET or from
 * the PATH.
 */
export const UPSTREAM = {
  manager: findBinary("KUBE_CONTROLLER_MANAGER", "kube-controller-manager"),
  scheduler: findBinary("KUBE_SCHEDULER", "kube-scheduler"),
  kubelet: findBinary("KUBELET", "kubelet"),
};

export const NO_UPSTREAM =
  "skipped: upstream's kube-controller-manager and kube-scheduler are not here. Put them on the PATH, or name them in KUBE_CONTROLLER_MANAGER and KUBE_SCHEDULER.";

/** Returns the version of an upstream binary, such as "Kubernetes v1.36.2". */
export const readVersion = (program: string): string =>
  spawnSync(program, ["--version"], { encoding: "utf8" }).stdout.trim();

function findBinary(variable: string, program: string): string | undefined {
  const { env } = process;
  const candidates = [
    env[variable] ?? "",
    ...(env["PATH"] ?? "").split(":").map((dir) => join(dir, program)),
  ];
  return candidates.find((path) => path !== "" && existsSync(path));
}

export interface ControllersOptions {
  implementation: Implementation;
  /** Defaults to both. */
  components?: readonly Component[];
  /** Defaults to the port of the first API server. */
  port?: number;
  managerFlags?: readonly string[];
  schedulerFlags?: readonly string[];
  /** The size of the cluster, which determines the heap limits of our programs. */
  nodes?: number;
  /** Flags for Node, such as --cpu-prof. Only used for our own programs. */
  nodeFlags?: readonly string[];
}

export class Controllers {
  /** What is running, in the order of `pids`. */
  readonly components: readonly Component[];
  private readonly children: ChildProcess[];

  private constructor(components: readonly Component[], children: ChildProcess[]) {
    this.components = components;
    this.children = children;
  }

  /** Starts the programs with administrator rights, since their permissions are not compared. */
  static start(server: BenchApiServer, options: ControllersOptions): Controllers {
    const {
      implementation,
      components = COMPONENTS,
      port = server.ports[0]!,
      nodeFlags = [],
    } = options;

    const { dir, identity } = server;
    const file = (name: string) => join(dir, name);
    const config = file(`${implementation}.conf`);
    const credentials = { cert: identity.cert.toString(), key: identity.key.toString() };
    const grpcServers = implementation === "ours" ? [`127.0.0.1:${server.grpcPorts[0]}`] : [];
    writeFileSync(
      config,
      kubeconfigYaml({
        clusterName: "compared",
        user: "admin",
        server: `https://127.0.0.1:${port}`,
        caCert: identity.ca.toString(),
        credentials,
        grpcServers,
      }),
    );

    const common = [
      `--kubeconfig=${config}`,
      `--authentication-kubeconfig=${config}`,
      `--authorization-kubeconfig=${config}`,
      "--leader-elect=false",
      "--secure-port=0",
    ];
    const manager = [
      `--service-account-private-key-file=${file("sa.key")}`,
      `--root-ca-file=${file("ca.crt")}`,
      ...(options.managerFlags ?? []),
    ];

    const children = components.map((component) => {
      const isManager = component === "kube-controller-manager";
      const upstreamBinary = isManager ? UPSTREAM.manager : UPSTREAM.scheduler;
      const command =
        implementation === "upstream" ? [upstreamBinary!] : flotillaCommand(component, nodeFlags);
      const flags = isManager ? manager : (options.schedulerFlags ?? []);
      const env = {
        ...componentEnv(INSTALL, component),
        ...largeClusterEnv(component, options.nodes ?? 0),
      };
      return run(
        file(`${implementation}-${component.replace("kube-", "")}.log`),
        dir,
        [...command, ...common, ...flags],
        env,
      );
    });

    return new Controllers(components, children);
  }

  get pids(): number[] {
    return this.children.map(({ pid }) => pid!);
  }

  async stop(): Promise<void> {
    await Promise.all(
      this.children.map((child) => {
        if (child.exitCode !== null || child.signalCode !== null) return undefined;
        const exited = new Promise((resolve) => child.once("exit", resolve));
        const limit = setTimeout(() => child.kill("SIGKILL"), MAX_STOP_MS);
        child.kill("SIGTERM");
        return exited.finally(() => clearTimeout(limit));
      }),
    );
  }
}

function run(
  log: string,
  dir: string,
  [program, ...args]: string[],
  env: Record<string, string>,
): ChildProcess {
  const output = openSync(log, "a");
  return spawn(program!, args, {
    stdio: ["ignore", output, output],
    cwd: dir,
    env: { ...process.env, ...env },
  });
}

/**
 * Returns the command for one of our components, with the same flags for Node as in a cluster. It
 * runs the bundle if that has been built, otherwise the source.
 */
function flotillaCommand(component: string, more: readonly string[]): string[] {
  const [node, ...args] = nodeCommand(INSTALL, component) as [string, ...string[]];
  const bundle = args.pop()!;
  const source = join(ROOT, "services", component.replace("kube-", ""), "src/main.ts");
  return [node, ...args, ...more, existsSync(bundle) ? bundle : source];
}
