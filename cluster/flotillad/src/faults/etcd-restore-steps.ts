import { createWriteStream, existsSync, readdirSync, renameSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { pipeline } from "node:stream/promises";
import { retry } from "@flotilla/base";
import { getDistribution, listControlPlanes, nodeCommand } from "@flotilla/cluster-spec";
import { UsageError } from "@flotilla/control/errors.ts";
import { replaceFile, syncDirectory } from "@flotilla/process";
import { run } from "@flotilla/process/command.ts";
import { readOptionalJson } from "@flotilla/process/optional-json.ts";
import type { Channel } from "@flotilla/rpc";
import { LifecycleAction } from "@flotilla/rpc/control";
import {
  DeleteRangeRequest,
  KVService,
  MaintenanceService,
  PutRequest,
  RangeRequest,
} from "@flotilla/rpc/etcd";
import { NodeAgentService } from "@flotilla/rpc/node";
import { makeNodeDirectory } from "@flotilla/supervisor";
import type { Cluster } from "../cluster/index.ts";
import { etcdDataDirectory, restoreMember } from "../snapshots/index.ts";
import type { FaultDeps } from "./dependencies.ts";
import type { RestoreSteps } from "./etcd-restore.ts";

const REQUEST = { timeoutMs: 10_000 };
const SNAPSHOT = { timeoutMs: 60_000 };
/** After the restore, the kubelet has to start etcd again, possibly after a backoff. */
const CONNECT = { timeoutMs: 20_000, intervalMs: 200 };
const CONCURRENT_WRITES = 64;
/** The key that raises the revision. No API server watches it. */
const FILLER_KEY = Buffer.from("/flotilla/etcd-restore");

/** Restores etcd as an administrator would, with `snapshot save` and `etcdutl snapshot restore`. */
export class ClusterRestoreSteps implements RestoreSteps {
  private readonly cluster: Cluster;
  private readonly deps: FaultDeps;
  private readonly id: string;
  private readonly connect: () => Promise<Channel>;
  private readonly backupFile: string;
  private readonly commitFile: string;

  /**
   * @param id the fault's ID, which is in the names of all its files
   * @param connect resolves to a channel to an etcd member that responds
   */
  constructor(cluster: Cluster, deps: FaultDeps, id: string, connect: () => Promise<Channel>) {
    this.cluster = cluster;
    this.deps = deps;
    this.id = id;
    this.connect = () => retry(deps.clock, CONNECT, connect);
    this.backupFile = join(deps.layout.run, `etcd-restore-${id}.db`);
    this.commitFile = join(deps.layout.run, `etcd-restore-${id}.json`);
  }

  /** @throws UsageError if a control plane node isn't running, or upstream's etcdutl is missing */
  async backUp(): Promise<void> {
    const { cluster, deps } = this;
    this.requireRunningNodes();
    const restore = [...this.getRestoreTool(), "snapshot", "restore", this.backupFile];

    const member = await this.connect();
    async function* readSnapshot() {
      const replies = member.replies(MaintenanceService.snapshot, {}, SNAPSHOT);
      for await (const { blob } of replies) yield blob;
    }
    await pipeline(readSnapshot, createWriteStream(this.backupFile, { mode: 0o600 }));

    for (const { node, scratch } of this.listMembers()) {
      await restoreMember(deps.install, cluster, node, restore, scratch);
      // The node may lose power after the restore, which discards what isn't durable. The node's
      // other files must stay as exposed to that as they are.
      const files = readdirSync(scratch, { recursive: true, encoding: "utf8" });
      await run(["sync", dirname(scratch), scratch, ...files.map((file) => join(scratch, file))]);
    }
  }

  async readRevision(): Promise<number> {
    const request = RangeRequest.create({ key: FILLER_KEY, countOnly: true });
    const { header } = await (await this.connect()).call(KVService.range, request, REQUEST);
    return header!.revision;
  }

  async replaceData(): Promise<void> {
    for (const { data, scratch } of this.listMembers()) {
      const [current, restored] = [join(data, "member"), join(scratch, "member")];
      if (!existsSync(restored)) continue;

      if (existsSync(current)) {
        // If flotillad was killed between the two renames, etcd may have created an empty member.
        rmSync(join(scratch, "replaced"), { recursive: true, force: true });
        renameSync(current, join(scratch, "replaced"));
      }
      renameSync(restored, current);
      syncDirectory(data);
    }
  }

  async raiseRevision(revision: number): Promise<void> {
    const member = await this.connect();
    const put = () => member.call(KVService.put, PutRequest.create({ key: FILLER_KEY }), REQUEST);
    do {
      await Promise.all(Array.from({ length: CONCURRENT_WRITES }, put));
    } while ((await this.readRevision()) <= revision);

    const request = DeleteRangeRequest.create({ key: FILLER_KEY });
    await member.call(KVService.deleteRange, request, REQUEST);
  }

  async restartAround(component: string, change: () => Promise<void>): Promise<void> {
    try {
      await this.signal(component, LifecycleAction.PAUSE);
      await change();
    } finally {
      await this.signal(component, LifecycleAction.KILL);
    }
  }

  /** @throws UsageError if a control plane node isn't running */
  commit(revision: number): void {
    this.requireRunningNodes();
    replaceFile(this.commitFile, JSON.stringify({ revision }));
  }

  readCommitted(): number | undefined {
    return readOptionalJson<{ revision: number }>(this.commitFile)?.revision;
  }

  hasUnusedData(): boolean {
    return this.listMembers().some(({ scratch }) => existsSync(join(scratch, "member")));
  }

  hasReplacedData(): boolean {
    return this.listMembers().some(({ scratch }) => existsSync(join(scratch, "replaced")));
  }

  cleanUp(): void {
    rmSync(this.commitFile, { force: true });
    rmSync(this.backupFile, { force: true });
    for (const { scratch } of this.listMembers()) rmSync(scratch, { recursive: true, force: true });
  }

  /**
   * Returns the host's paths of each member's data directory, and of the fault's directory beside it.
   * @throws Error if a symlink on a node would lead to the host's files
   */
  private listMembers() {
    return listControlPlanes(this.cluster).map((node) => {
      const { root } = this.deps.layout.node(node.name);
      const data = join(root, etcdDataDirectory(root));
      const scratch = `${data}.fault-${this.id}`;
      for (const directory of [data, scratch]) makeNodeDirectory(root, directory);
      return { node, data, scratch };
    });
  }

  private requireRunningNodes(): void {
    for (const { name } of listControlPlanes(this.cluster)) {
      if (this.cluster.requireNode(name).state !== "running") {
        throw new UsageError(`${name} is not running, and a restore needs all members of etcd`);
      }
    }
  }

  private getRestoreTool(): string[] {
    const [release] = getDistribution(this.cluster.spec).releases;
    if (!release) return nodeCommand(this.deps.install, "etcdutl");
    if (!release.restoreTool) {
      throw new UsageError("upstream's binaries must include etcdutl 3.5.10 or later");
    }
    return [join(release.directory, release.restoreTool)];
  }

  private async signal(component: string, action: LifecycleAction): Promise<void> {
    const nodes = listControlPlanes(this.cluster)
      .map(({ name }) => this.cluster.requireNode(name))
      .filter(({ state }) => state === "running" || state === "paused");
    const target = { $case: "component", value: component } as const;
    await Promise.all(nodes.map((node) => node.call(NodeAgentService.signal, { action, target })));
  }
}
