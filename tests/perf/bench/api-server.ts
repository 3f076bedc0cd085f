// Starts API servers for benchmarks, ours or upstream's, with a single etcd member and their own
// certificates.
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { closeSync, existsSync, openSync, readFileSync, writeFileSync } from "node:fs";
import { Agent, request } from "node:https";
import { join } from "node:path";
import { componentEnv, largeClusterEnv, nodeCommand } from "@flotilla/cluster-spec";
import { createClusterCas, issueControlPlane, issuePrivilegedUser } from "@flotilla/pki";
import { systemRandom } from "@flotilla/process";
import { freePorts } from "@flotilla/testing";
import { EtcdCluster, type Kind } from "../../../services/etcd/src/testing/processes.ts";
import type { Identity } from "./api-client.ts";

const ROOT = join(import.meta.dirname, "../../..");
/**
 * BENCH_DIST is a directory with the bundles of another build, BENCH_NODE_ARGS has Node.js flags
 * for the API servers such as --cpu-prof, and KUBE_APISERVER is the path of upstream's binary if it
 * is not on the PATH.
 */
const {
  BENCH_DIST = join(ROOT, "dist"),
  BENCH_NODE_ARGS = "",
  KUBE_APISERVER = "kube-apiserver",
} = process.env;
const MAX_STOP_MS = 5_000;
/** How much of a server's log an error message shows. */
const LOG_LINES = 5;
const MAX_READY_MS = 120_000;

/** Our API server, or upstream's kube-apiserver if it is installed. */
export type Program = "ours" | "upstream";

/** Returns the version of upstream's kube-apiserver, or undefined if it is not installed. */
export const upstreamVersion = (): string | undefined =>
  spawnSync(KUBE_APISERVER, ["--version"], { encoding: "utf8" }).stdout?.trim();

interface Replica {
  port: number;
  grpcPort: number;
  log: string;
  process: ChildProcess;
}

export interface BenchOptions {
  program?: Program;
  store?: Kind;
  replicas?: number;
  /** Additional flags for the API servers. */
  flags?: readonly string[];
  /** The size of the cluster, which determines the heap limits of our API servers. */
  nodes?: number;
  /** How long the API servers may take until they are ready. */
  limitMs?: number;
}

export class BenchApiServer {
  readonly readyMs: number;
  readonly dir: string;
  readonly identity: Identity;
  private readonly etcd: EtcdCluster;
  private readonly replicas: Replica[];

  private constructor(etcd: EtcdCluster, replicas: Replica[], readyMs: number) {
    const file = (name: string) => readFileSync(join(etcd.dir, name));
    this.etcd = etcd;
    this.dir = etcd.dir;
    this.replicas = replicas;
    this.readyMs = readyMs;
    this.identity = { ca: file("ca.crt"), cert: file("admin.crt"), key: file("admin.key") };
  }

  /**
   * @throws Error with the tail of a server's log if it isn't ready in time. All processes are
   *   stopped in that case
   */
  static async start(options: BenchOptions = {}): Promise<BenchApiServer> {
    const {
      program = "ours",
      store: kind = "bundle",
      replicas: count = 1,
      flags = [],
      nodes = 0,
      limitMs = MAX_READY_MS,
    } = options;
    const etcd = await EtcdCluster.start(kind, 1);
    const replicas: Replica[] = [];
    try {
      writeCertificates(etcd.dir);
      const started = performance.now();
      for (let i = 0; i < count; i++) {
        replicas.push(await startReplica(etcd, i, program, flags, nodes));
      }
      await Promise.all(replicas.map((replica) => untilReady(replica, limitMs)));
      return new BenchApiServer(etcd, replicas, performance.now() - started);
    } catch (error) {
      await stopAll(replicas, etcd);
      throw error;
    }
  }

  get ports(): number[] {
    return this.replicas.map(({ port }) => port);
  }

  /** Ports of the gRPC API, which only our API server has. */
  get grpcPorts(): number[] {
    return this.replicas.map(({ grpcPort }) => grpcPort);
  }

  get pids(): number[] {
    return this.replicas.map(({ process }) => process.pid!);
  }

  get etcdPids(): number[] {
    return this.etcd.members.flatMap(({ process }) => process?.pid ?? []);
  }

  stop(): Promise<void> {
    return stopAll(this.replicas, this.etcd);
  }
}

/** Stops the servers with SIGTERM first, so that Node can write a requested profile. */
async function stopAll(replicas: readonly Replica[], etcd: EtcdCluster): Promise<void> {
  await Promise.all(
    replicas.map(({ process: child }) => {
      if (hasExited(child)) return undefined;
      const exited = new Promise((resolve) => child.once("exit", resolve));
      const limit = setTimeout(() => child.kill("SIGKILL"), MAX_STOP_MS);
      child.kill("SIGTERM");
      return exited.finally(() => clearTimeout(limit));
    }),
  );
  await etcd.destroy();
}

const hasExited = ({ exitCode, signalCode, pid }: ChildProcess): boolean =>
  exitCode !== null || signalCode !== null || pid === undefined;

async function startReplica(
  etcd: EtcdCluster,
  index: number,
  program: Program,
  more: readonly string[],
  nodes: number,
): Promise<Replica> {
  const [port, grpcPort] = (await freePorts(2)) as [number, number];
  const file = (name: string) => join(etcd.dir, name);
  const log = file(`apiserver-${index}.log`);
  const output = openSync(log, "a");

  const [command, ...args] =
    program === "ours"
      ? [...flotillaCommand(), `--grpc-port=${grpcPort}`]
      : [KUBE_APISERVER, ...UPSTREAM_FLAGS];
  const flags = [
    `--etcd-servers=${etcd.members.map((member) => member.clientUrl).join(",")}`,
    "--bind-address=127.0.0.1",
    `--advertise-address=127.0.0.${index + 1}`,
    `--secure-port=${port}`,
    `--client-ca-file=${file("ca.crt")}`,
    `--tls-cert-file=${file("apiserver.crt")}`,
    `--tls-private-key-file=${file("apiserver.key")}`,
    `--service-account-key-file=${file("sa.pub")}`,
    `--service-account-signing-key-file=${file("sa.key")}`,
    "--authorization-mode=Node,RBAC",
  ];
  const env = {
    ...process.env,
    ...componentEnv(INSTALL, "kube-apiserver"),
    ...largeClusterEnv("kube-apiserver", nodes),
  };

  const child = spawn(command!, [...args, ...flags, ...more], {
    stdio: ["ignore", output, output],
    cwd: etcd.dir,
    env,
  });
  closeSync(output);
  child.on("error", () => {}); // the binary doesn't exist, which `untilReady` reports
  return { port, grpcPort, log, process: child };
}

const INSTALL = { node: process.execPath, dist: BENCH_DIST, path: process.env["PATH"] ?? "" };

/** Flags that upstream's API server requires but ours has defaults for. */
const UPSTREAM_FLAGS = [
  "--service-account-issuer=https://kubernetes.default.svc",
  "--service-cluster-ip-range=10.96.0.0/12",
  "--endpoint-reconciler-type=none",
];

function flotillaCommand(): string[] {
  const bundle = join(BENCH_DIST, "apiserver.mjs");
  const nodeArgs = BENCH_NODE_ARGS.split(" ").filter((arg) => arg !== "");
  return [
    process.execPath,
    ...nodeFlags(),
    ...nodeArgs,
    existsSync(bundle) ? bundle : join(ROOT, "services/apiserver/src/main.ts"),
  ];
}

/** Returns the flags for Node with which a cluster starts its API servers. */
function nodeFlags(): string[] {
  return nodeCommand(INSTALL, "kube-apiserver").filter((arg) => arg.startsWith("--"));
}

function writeCertificates(dir: string): void {
  const env = { nowMs: Date.now(), random: systemRandom };
  const cas = createClusterCas(env);
  const { apiserver } = issueControlPlane(
    cas,
    { node: "cp1", address: "127.0.0.1", extra: ["localhost"] },
    env,
  );
  const admin = issuePrivilegedUser(cas, env);
  const files = {
    "ca.crt": cas.ca.cert,
    "apiserver.crt": apiserver.cert,
    "apiserver.key": apiserver.key,
    "admin.crt": admin.cert,
    "admin.key": admin.key,
    "sa.pub": cas.serviceAccount.publicPem,
    "sa.key": cas.serviceAccount.privatePem,
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(dir, name), text);
}

async function untilReady({ port, process: child, log }: Replica, limitMs: number): Promise<void> {
  const agent = new Agent({ rejectUnauthorized: false });
  for (const end = performance.now() + limitMs; ;) {
    const code = await new Promise<number>((resolve) => {
      const probe = request({ host: "127.0.0.1", port, path: "/readyz", agent }, (response) => {
        response.resume();
        resolve(response.statusCode ?? 0);
      });
      probe.on("error", () => resolve(0));
      probe.end();
    });
    if (code === 200) return agent.destroy();
    if (hasExited(child) || performance.now() > end) {
      const why = hasExited(child) ? "has ended" : `isn't ready after ${limitMs} ms`;
      throw new Error(
        `the API server ${why}:\n${readFileSync(log, "utf8").trimEnd().split("\n").slice(-LOG_LINES).join("\n")}`,
      );
    }
    await new Promise((resolve) => setTimeout(resolve, 10));
  }
}
