import { type ChildProcess, execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  createClusterCas,
  issue,
  issueControlPlane,
  issueFrontProxy,
  issuePrivilegedUser,
  type KeyPair,
} from "@flotilla/pki";
import { systemRandom } from "@flotilla/process";
import { freePorts, until } from "@flotilla/testing";
import { FAST_STARTUP_ENV, kubectl, kubectlVersions } from "@flotilla/testing/clients.ts";
import { getProgram } from "@flotilla/testing/programs.ts";
import { Caller } from "./caller.ts";

/** How long an API server may take to start. A busy host may need more than a minute. */
const MAX_READY_MS = 200_000;

/** The timeout of kubectl. Only a kubectl that hangs should ever reach this limit. */
const MAX_KUBECTL_MS = 300_000;

/** Limit for kubectl's output. The longest is the OpenAPI v2 document of all kinds. */
const MAX_OUTPUT_BYTES = 64 * 1024 * 1024;

/** How much of a process's log is included in a startup error. */
const LOG_TAIL_CHARS = 4000;

export interface CommandResult {
  code: number;
  stdout: string;
  stderr: string;
}

export interface HarnessOptions {
  /** "etcd" runs upstream's etcd instead of Flotilla's. */
  store?: "ours" | "etcd";
  /** Returns additional flags for all API servers. They may name files in `dir`. */
  flags?: (dir: string) => string[];
}

/** Starts real processes for the integration tests: one etcd member, API servers, and kubectl. */
export class Harness {
  readonly dir = mkdtempSync(join(tmpdir(), "flotilla-apiserver-"));
  private readonly children: ChildProcess[] = [];
  private readonly replicas = new Map<number, ChildProcess>();
  private etcd: ChildProcess | undefined;
  private ports: number[] = [];
  /** The gRPC port of the first replica. */
  private grpcPort = 0;
  /** The cluster's CAs. Tests can use them to issue more certificates. */
  cas!: ReturnType<typeof createClusterCas>;
  private readonly options: HarnessOptions;

  constructor(options: HarnessOptions = {}) {
    this.options = options;
  }

  /** Returns the paths of the real kubectls that the tests use, oldest first. */
  static kubectls(): string[] {
    return kubectlVersions().map(kubectl);
  }

  async start(replicas: number): Promise<void> {
    // Kill all processes even if the test run crashes.
    process.once("exit", () => this.stop());
    [this.grpcPort = 0, ...this.ports] = await freePorts(3 + replicas);
    this.writeCredentials();
    this.startEtcd();
    for (let replica = 0; replica < replicas; replica++) this.startReplica(replica);
    for (let replica = 0; replica < replicas; replica++) await this.ready(replica);
  }

  startEtcd(): void {
    const store = `http://127.0.0.1:${this.ports[0]}`;
    const peer = `http://127.0.0.1:${this.ports[1]}`;
    const command = this.options.store === "etcd" ? "etcd" : process.execPath;
    this.etcd = this.spawn("etcd", command, [
      ...(this.options.store === "etcd" ? [] : [getProgram("etcd")]),
      "--name=m",
      `--data-dir=${join(this.dir, "data")}`,
      `--listen-client-urls=${store}`,
      `--advertise-client-urls=${store}`,
      `--listen-peer-urls=${peer}`,
      `--initial-advertise-peer-urls=${peer}`,
      `--initial-cluster=m=${peer}`,
    ]);
  }

  async killEtcd(): Promise<void> {
    const exited = once(this.etcd!, "exit");
    this.etcd!.kill("SIGKILL");
    await exited;
  }

  /** Kills etcd, runs `change` on its data directory, and restarts it. */
  async restartEtcd(change: (dataDir: string) => void): Promise<void> {
    await this.killEtcd();
    change(join(this.dir, "data"));
    this.startEtcd();
  }

  /** Returns the exit code of a replica, or null while it runs. */
  exitCode(replica: number): number | null {
    return this.replicas.get(replica)!.exitCode;
  }

  startReplica(replica: number): ChildProcess {
    const file = (name: string) => join(this.dir, name);
    const child = this.spawn(`apiserver-${replica}`, process.execPath, [
      getProgram("apiserver"),
      `--etcd-servers=http://127.0.0.1:${this.ports[0]}`,
      "--bind-address=127.0.0.1",
      `--advertise-address=127.0.0.${replica + 1}`,
      `--secure-port=${this.ports[2 + replica]}`,
      `--grpc-port=${replica === 0 ? this.grpcPort : 0}`,
      `--client-ca-file=${file("ca.crt")}`,
      `--tls-cert-file=${file("apiserver.crt")}`,
      `--tls-private-key-file=${file("apiserver.key")}`,
      `--service-account-key-file=${file("sa.pub")}`,
      `--service-account-signing-key-file=${file("sa.key")}`,
      "--authorization-mode=Node,RBAC",
      "--allow-privileged=true",
      // There is no kube-proxy.
      "--enable-aggregator-routing=true",
      ...(this.options.flags?.(this.dir) ?? []),
    ]);
    this.replicas.set(replica, child);
    return child;
  }

  /**
   * Starts a controller manager with its own certificate. As in a cluster, it uses gRPC, here to
   * the first replica.
   */
  startControllerManager(): ChildProcess {
    const env = { nowMs: Date.now(), random: systemRandom };
    const user = issue(
      this.cas.ca,
      { subject: { commonName: "system:kube-controller-manager" }, usages: ["client"] },
      env,
    );
    const file = join(this.dir, "controller-manager.conf");
    const config = kubeconfig(this.cas.ca.cert, [this.port(0)], { manager: user });
    const extensions = [
      { name: "flotilla.dev/grpc", extension: { servers: [`127.0.0.1:${this.grpcPort}`] } },
    ];
    const clusters = config.clusters.map(({ name, cluster }) => ({
      name,
      cluster: { ...cluster, extensions },
    }));
    writeFileSync(file, JSON.stringify({ ...config, clusters, "current-context": "manager-0" }));
    return this.spawn("controller-manager", process.execPath, [
      getProgram("controller-manager"),
      `--kubeconfig=${file}`,
      "--secure-port=0",
      "--leader-elect=false",
      "--use-service-account-credentials",
    ]);
  }

  /** Kills and restarts a replica. Resolves when the new process is ready. */
  async restart(replica: number, signal: NodeJS.Signals = "SIGKILL"): Promise<void> {
    await this.kill(replica, signal);
    this.startReplica(replica);
    await this.ready(replica);
  }

  async kill(replica: number, signal: NodeJS.Signals = "SIGKILL"): Promise<void> {
    const child = this.replicas.get(replica)!;
    const exited = new Promise((resolve) => child.once("exit", resolve));
    child.kill(signal);
    await exited;
  }

  pid(replica: number): number {
    return this.replicas.get(replica)!.pid!;
  }

  kubectl(
    binary: string,
    args: string[],
    options: { replica?: number; user?: string; stdin?: string } = {},
  ): Promise<CommandResult> {
    const { replica = 0, user = "admin", stdin } = options;
    const cluster = [
      "--kubeconfig",
      join(this.dir, "kubeconfig"),
      "--context",
      `${user}-${replica}`,
    ];
    return new Promise((resolve) => {
      const env = {
        ...FAST_STARTUP_ENV,
        PATH: "/usr/bin:/bin",
        HOME: join(this.dir, `home-${replica}`),
      };
      const child = execFile(
        binary,
        [...cluster, ...args],
        { env, timeout: MAX_KUBECTL_MS, maxBuffer: MAX_OUTPUT_BYTES },
        (error, stdout, stderr) => {
          resolve({ code: error ? Number(error.code ?? 124) : 0, stdout, stderr });
        },
      );
      if (stdin !== undefined) child.stdin!.end(stdin);
    });
  }

  stop(): void {
    for (const child of this.children) child.kill("SIGKILL");
    rmSync(this.dir, { recursive: true, force: true, maxRetries: 5 });
  }

  get etcdUrl(): string {
    return `http://127.0.0.1:${this.ports[0]}`;
  }

  port(replica: number): number {
    return this.ports[2 + replica]!;
  }

  private spawn(name: string, command: string, args: string[]): ChildProcess {
    const log = openSync(join(this.dir, `${name}.log`), "a");
    const child = spawn(command, args, { stdio: ["ignore", log, log] });
    this.children.push(child);
    return child;
  }

  /**
   * Waits until a replica is ready.
   * @throws Error with the tail of the replica's log if it exits or doesn't become ready
   */
  async ready(replica: number): Promise<void> {
    const child = this.replicas.get(replica)!;
    const admin = Caller.admin(this);
    const state = await until(async () => {
      if (child.exitCode !== null) return `ended with exit code ${child.exitCode}`;
      return (await admin.request("/readyz", { replica })).text === "ok" && "ready";
    }, MAX_READY_MS).catch(() => "is not ready");
    if (state === "ready") return;
    const log = readFileSync(join(this.dir, `apiserver-${replica}.log`), "utf8").slice(
      -LOG_TAIL_CHARS,
    );
    throw new Error(`API server ${replica} ${state}; the end of its log:\n${log}`);
  }

  private writeCredentials(): void {
    const write = (name: string, text: string) => writeFileSync(join(this.dir, name), text);
    const env = { nowMs: Date.now(), random: systemRandom };
    const cas = createClusterCas(env);
    this.cas = cas;
    const { apiserver } = issueControlPlane(
      cas,
      { node: "cp", address: "127.0.0.1", extra: ["localhost"] },
      env,
    );
    const frontProxyClient = issueFrontProxy(cas, env);

    write("ca.crt", cas.ca.cert);
    write("apiserver.crt", apiserver.cert);
    write("apiserver.key", apiserver.key);
    write("front-proxy-ca.crt", cas.frontProxyCa.cert);
    write("front-proxy-client.crt", frontProxyClient.cert);
    write("front-proxy-client.key", frontProxyClient.key);
    write("sa.pub", cas.serviceAccount.publicPem);
    write("sa.key", cas.serviceAccount.privatePem);

    const admin = issuePrivilegedUser(cas, env);
    const jane = issue(
      cas.ca,
      { subject: { commonName: "jane", organizations: ["dev"] }, usages: ["client"] },
      env,
    );
    for (const [user, pair] of Object.entries({ admin, jane })) {
      write(`${user}.crt`, pair.cert);
      write(`${user}.key`, pair.key);
    }
    write("ca.key", cas.ca.key);
    write(
      "kubeconfig",
      JSON.stringify(kubeconfig(cas.ca.cert, this.ports.slice(2), { admin, jane })),
    );
  }
}

function kubeconfig(ca: string, ports: number[], users: Record<string, KeyPair>) {
  const base64 = (text: string) => Buffer.from(text).toString("base64");
  return {
    apiVersion: "v1",
    kind: "Config",
    clusters: ports.map((port, i) => ({
      name: `c${i}`,
      cluster: { server: `https://127.0.0.1:${port}`, "certificate-authority-data": base64(ca) },
    })),
    users: Object.entries(users).map(([name, pair]) => ({
      name,
      user: { "client-certificate-data": base64(pair.cert), "client-key-data": base64(pair.key) },
    })),
    contexts: ports.flatMap((_, i) =>
      Object.keys(users).map((user) => ({
        name: `${user}-${i}`,
        context: { cluster: `c${i}`, user },
      })),
    ),
  };
}
