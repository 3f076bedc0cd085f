/**
 * Starts members of Flotilla's or upstream etcd as processes on loopback, for tests and benchmarks.
 */

import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, openSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { freePorts } from "@flotilla/testing";
import { getProgram } from "@flotilla/testing/programs.ts";

const root = join(dirname(fileURLToPath(import.meta.url)), "../../../..");

/**
 * Which binary to run: Flotilla's etcd as bundled for clusters, Flotilla's etcd as tests run it, or
 * upstream etcd.
 */
export type Kind = "bundle" | "source" | "etcd";

/**
 * Returns the version of the real etcd on the PATH, such as "3.6.13", or undefined if there is
 * none.
 */
export const realEtcdVersion = (): string | undefined =>
  /Version: (\S+)/.exec(spawnSync("etcd", ["--version"], { encoding: "utf8" }).stdout ?? "")?.[1];

export const hasRealEtcd = () => realEtcdVersion() !== undefined;

/**
 * Tests of the kind "source" run with the flags of `flotilla up --failover fast`: they need many
 * elections in little time, and an election caused by a busy host must not fail their writes. The
 * simulations cover the default timing.
 */
const FAST_FAILOVER = ["--experimental-early-election", "--experimental-proposal-retry"];

export interface Member {
  readonly name: string;
  readonly clientUrl: string;
  readonly peerUrl: string;
  process: ChildProcess | undefined;
}

export class EtcdCluster {
  readonly members: Member[];
  readonly dir: string;
  private readonly kind: Kind;
  private readonly flags: readonly string[];

  private constructor(kind: Kind, members: Member[], flags: readonly string[]) {
    this.kind = kind;
    this.members = members;
    this.flags = flags;
    this.dir = mkdtempSync(join(tmpdir(), `etcd-${kind}-`));
  }

  static async start(
    kind: Kind,
    size = 3,
    flags: readonly string[] = [],
    scheme = "http",
  ): Promise<EtcdCluster> {
    const ports = await freePorts(size * 2);
    const members = Array.from({ length: size }, (_, i) => ({
      name: `m${i}`,
      clientUrl: `${scheme}://127.0.0.1:${ports[i * 2]}`,
      peerUrl: `${scheme}://127.0.0.1:${ports[i * 2 + 1]}`,
      process: undefined,
    }));
    const cluster = new EtcdCluster(kind, members, flags);
    for (const m of members) cluster.run(m);
    return cluster;
  }

  /**
   * Reserves addresses for one more member. The caller adds it to the cluster and then calls `run`.
   */
  async newMember(): Promise<Member> {
    const [client, peer] = await freePorts(2);
    const clientUrl = `http://127.0.0.1:${client}`;
    const m: Member = {
      name: `m${this.members.length}`,
      clientUrl,
      peerUrl: `http://127.0.0.1:${peer}`,
      process: undefined,
    };
    this.members.push(m);
    return m;
  }

  run(m: Member, more: readonly string[] = []): void {
    const log = openSync(join(this.dir, `${m.name}.log`), "a");
    const [command, ...first] =
      this.kind === "etcd" ? ["etcd"] : flotillaCommand(this.kind === "bundle");
    const args = [
      ...first,
      "--name",
      m.name,
      "--data-dir",
      join(this.dir, m.name),
      "--listen-client-urls",
      m.clientUrl,
      "--advertise-client-urls",
      m.clientUrl,
      "--listen-peer-urls",
      m.peerUrl,
      "--initial-advertise-peer-urls",
      m.peerUrl,
      "--initial-cluster",
      this.members.map((o) => `${o.name}=${o.peerUrl}`).join(","),
      ...(this.kind === "source" ? FAST_FAILOVER : []),
      ...this.flags,
      ...more,
    ];

    m.process = spawn(command!, args, {
      stdio: ["ignore", log, log],
      env: { ...process.env, ...ENVIRONMENT },
    });
  }

  async kill(m: Member, signal: NodeJS.Signals = "SIGKILL"): Promise<void> {
    const { process } = m;
    if (!process || process.exitCode !== null || process.signalCode !== null) return;
    const exited = new Promise((resolve) => process.once("exit", resolve));
    process.kill(signal);
    await exited;
  }

  async destroy(): Promise<void> {
    await Promise.all(this.members.map((m) => this.kill(m)));
    rmSync(this.dir, { recursive: true, force: true });
  }
}

/** The environment that a cluster sets for its etcd members. */
const ENVIRONMENT = {
  UV_THREADPOOL_SIZE: "2",
  MALLOC_MMAP_THRESHOLD_: "131072",
  MALLOC_TRIM_THRESHOLD_: "262144",
  MALLOC_ARENA_MAX: "2",
};

/**
 * Returns the command for Flotilla's etcd. The bundle runs with the same Node flags as in a
 * cluster. Tests run the sources, unless `npm test` has built etcd.
 */
function flotillaCommand(bundled: boolean): string[] {
  const bundle = join(root, "dist/etcd.mjs");
  if (!bundled || !existsSync(bundle)) return [process.execPath, getProgram("etcd")];
  return [process.execPath, "--max-semi-space-size=4", bundle];
}
