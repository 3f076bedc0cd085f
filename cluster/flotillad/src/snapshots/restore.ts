// A restore has two phases. `stage` copies the snapshot next to the nodes' files while the cluster
// runs, and may fail or be canceled without any effect. Then `commit` powers the nodes off and
// writes the decision to cluster.json, and `finish` replaces the files. If flotillad is killed
// after that, the next one calls `finish` again, which then copies the snapshot itself.

import { existsSync, mkdirSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { type Namespace, Namespaces, type PersistentVolume, type Pod } from "@flotilla/api";
import { type Clock, withTimeout } from "@flotilla/base";
import {
  type ClusterRecord,
  type ClusterSpec,
  type ClusterStatus,
  getResources,
  getRole,
  listControlPlanes,
  type NodeSpec,
  STAGING,
} from "@flotilla/cluster-spec";
import type { Steps } from "@flotilla/control";
import { UsageError } from "@flotilla/control/errors.ts";
import type { KeyLine } from "@flotilla/rpc/etcd/key-lines";
import { NodeAgentService as Agent, PowerRequest_Action } from "@flotilla/rpc/node";
import type { Cluster } from "../cluster/index.ts";
import { Gate, type Permit } from "../gate/index.ts";
import { adviseAddingContainers, type NodeHandle } from "../nodes/index.ts";
import { EMPTY_DIR_VOLUMES } from "./archive/format.ts";
import { imageDeps, type SnapshotDeps } from "./deps.ts";
import { highestRevision, prepareRestore } from "./etcd.ts";
import { restoreImages } from "./images.ts";
import { replacedFiles } from "./node-files.ts";
import { listObjects } from "./objects.ts";
import { restoredKeys } from "./restored-keys.ts";
import { onAllNodes } from "./save.ts";
import { requireSpace } from "./space.ts";
import type { Snapshot } from "./store.ts";
import { listVolumesOn, volumeImages } from "./volumes.ts";

/**
 * How far a restore raises etcd's revision. This is more than a cluster writes between two
 * restores, and more than the billion in etcd's documentation.
 */
const REVISION_BUMP = 1e10;
const DISCARD_TIMEOUT_MS = 10_000;
const NEVER = new AbortController().signal;

/**
 * Returns whether a node can be restored as it is. Otherwise it is removed, and created again if
 * the snapshot has it.
 */
function isSameNode(current: ClusterSpec, saved: ClusterSpec, node: NodeSpec): boolean {
  const other = saved.nodes.find(({ name }) => name === node.name);
  return (
    other?.address === node.address &&
    getResources(saved, other).disk === getResources(current, node).disk
  );
}

/**
 * Returns the spec after a restore. The cluster's host ports are kept, and it never gains access to
 * the host. Pure.
 * @param keepsNodes whether nodes are containers. Those that the snapshot doesn't have then stay,
 *   without data
 */
export function restoredSpec(
  current: ClusterSpec,
  saved: ClusterSpec,
  { keepsNodes }: { keepsNodes: boolean },
): ClusterSpec {
  const added = keepsNodes
    ? current.nodes.filter((node) => !saved.nodes.some(({ name }) => name === node.name))
    : [];
  return {
    ...saved,
    nodes: [...saved.nodes, ...added],
    apiPort: current.apiPort,
    servicesPort: current.servicesPort,
    registryPort: current.registryPort,
    nodePorts: current.nodePorts ?? saved.nodePorts,
    ...(current.isolation && { isolation: current.isolation }),
    ...(current.deniesHostAccess && { deniesHostAccess: true }),
  };
}

/**
 * Returns the status after a restore. Nodes that the snapshot doesn't have keep their memberships.
 */
function getRestoredStatus(current: ClusterRecord, saved: ClusterRecord): ClusterStatus {
  const status = structuredClone(saved.status);
  if (!status.memberships) return status;

  for (const node of current.spec.nodes) {
    const isSaved = saved.spec.nodes.some(({ name }) => name === node.name);
    if (!isSaved) status.memberships[node.name] = getRole(current, node);
  }
  return status;
}

/** Restores one snapshot. */
export class Restore {
  readonly snapshot: Snapshot;
  readonly keys: readonly KeyLine[];
  private readonly deps: SnapshotDeps;
  private readonly cluster: Cluster;
  private readonly staged = new Set<string>();
  /** The revision above which etcd continues. Undefined until `chooseRevision` has been called. */
  private revision: number | undefined;

  /**
   * Verifies a snapshot. There is no other way to begin a restore.
   * @throws UsageError if there is no such snapshot, or DamagedSnapshotError
   */
  static async open(
    deps: SnapshotDeps,
    cluster: Cluster,
    { name, steps, canceled }: { name: string; steps: Steps; canceled?: AbortSignal },
  ): Promise<Restore> {
    const restore = new Restore(deps, cluster, name);
    await steps.step("verify", `Verifying snapshot "${name}"`, () =>
      deps.store.verify(name, canceled),
    );
    return restore;
  }

  private constructor(deps: SnapshotDeps, cluster: Cluster, name: string) {
    this.deps = deps;
    this.cluster = cluster;
    this.snapshot = deps.store.get(name);
    this.keys = deps.store.keys(name);
  }

  /**
   * Copies the snapshot's files to the nodes. It changes nothing but the nodes' staging
   * directories, which `discardStaged` removes.
   * @throws UsageError
   */
  async stage(steps: Steps, canceled: AbortSignal): Promise<void> {
    const { cluster, deps, snapshot } = this;
    const nodes = this.findReusableNodes();
    requireSpace(deps.layout.state, snapshot.sizeBytes);

    await steps.step("stage", `Copying snapshot "${snapshot.name}" to the nodes`, async () => {
      await cluster.provision();
      await this.stageNodes(nodes, await this.chooseRevision(), canceled);
    });
  }

  /** Returns the names of the pulled images that the restore gives their saved contents. */
  listReplacedImages(): string[] {
    return this.snapshot.images.pulled.map(({ name }) => name);
  }

  /**
   * Powers the nodes off, and commits the restore. From then on, the cluster doesn't start before
   * `finish` has succeeded.
   */
  async commit(permit: Permit): Promise<void> {
    const { cluster, snapshot } = this;
    permit.require({ kind: "cluster" });
    await this.cutPower();
    cluster.commit({ kind: "restore", snapshot: snapshot.name }, permit, {
      desired: "running",
      restoredRevision: this.revision,
      chaos: snapshot.chaos,
    });
  }

  /**
   * Gives the cluster the snapshot's nodes, files and images. The restore must be committed.
   * Idempotent.
   */
  async finish(steps: Steps): Promise<void> {
    const permit = Gate.resume(this.cluster.state);
    const messages = await steps.step("restore", "Replacing the data of the nodes", async () => {
      await this.cluster.provision();

      // A node that still ran could send its old state to a restored one.
      await this.cluster.hollow.stop();
      await this.cutPower();

      await this.restoreNodes(permit);
      await this.stageRemainingNodes(permit);
      await this.moveStagedFiles(permit);
      const kept = this.listNodesWithUnsavedVolumes().map(
        ({ name }) =>
          `Warning: ${name} keeps its current files. The snapshot has claims there, but not their data, because the node had no container when it was saved`,
      );
      return [...kept, ...(await this.restoreImages())];
    });
    for (const message of messages) steps.info(message);

    this.markFinished();
  }

  /**
   * Returns the nodes that can be restored as they are.
   * @throws UsageError if the others can't be created
   */
  private findReusableNodes(): NodeHandle[] {
    const { cluster, snapshot } = this;
    const nodes = cluster
      .all()
      .filter(({ context }) => isSameNode(cluster.spec, snapshot.spec, context.node));

    const missing = snapshot.spec.nodes
      .filter(({ name }) => !nodes.some((node) => node.name === name))
      .map(({ name }) => name);
    if (this.hasFixedNodes && missing.length > 0) {
      throw new UsageError(this.describeMissingContainers(missing));
    }
    return nodes;
  }

  private describeMissingContainers(missing: readonly string[]): string {
    const { cluster, snapshot } = this;
    const moved = missing.find((name) => cluster.node(name));
    if (moved) {
      return `${moved} has another address or disk in the snapshot, which a container can't get. To create a cluster from the snapshot, export it: flotilla snapshot export ${snapshot.name} FILE`;
    }

    const current = cluster.all().map(({ name }) => name);
    return `the snapshot also has ${missing.join(", ")}; ${adviseAddingContainers(missing, current)}`;
  }

  /** Chooses a revision that is higher than any that a client may have seen, for `commit`. */
  async chooseRevision(): Promise<number> {
    const { cluster, deps } = this;
    const live = await highestRevision(
      listControlPlanes(cluster).map(({ name }) => deps.etcdClient(name)),
    );
    const saved = this.keys.reduce((highest, { modRevision }) => Math.max(highest, modRevision), 0);
    this.revision = Math.max(live, saved, cluster.state.restoredRevision ?? 0) + REVISION_BUMP;
    return this.revision;
  }

  /** Covers the nodes that `stage` hasn't: new ones, or all of them after a crash. */
  private async stageRemainingNodes(permit: Permit): Promise<void> {
    const { cluster, snapshot } = this;
    const kept = this.listNodesWithUnsavedVolumes();
    const unstaged = cluster
      .all()
      .filter((node) => !this.staged.has(node.name) && !kept.includes(node));
    // The old files go first, in case the disk is what made an earlier attempt fail.
    await replaceFiles(unstaged, { onlyDelete: true }, permit);

    const saved = unstaged.filter((node) =>
      snapshot.spec.nodes.some(({ name }) => name === node.name),
    );
    // A clone has no earlier revisions.
    await this.stageNodes(saved, cluster.state.restoredRevision ?? 0, NEVER);
  }

  /**
   * Returns the nodes that the snapshot lacks, although it has PersistentVolumes on them. The
   * volumes of a removed container outlive it, and their claims stay Bound. A snapshot from that
   * time has nothing to replace them with.
   */
  private listNodesWithUnsavedVolumes(): NodeHandle[] {
    const { cluster, snapshot } = this;
    const volumes = listObjects<PersistentVolume>(this.keys, "persistentvolumes");
    return cluster
      .all()
      .filter((node) => !snapshot.spec.nodes.some(({ name }) => name === node.name))
      .filter(({ context }) => listVolumesOn(context.node, volumes).length > 0);
  }

  private async moveStagedFiles(permit: Permit): Promise<void> {
    const staged = this.cluster.all().filter(({ name }) => this.staged.has(name));
    // A failed move may use up staged files, so another attempt must stage them again.
    this.staged.clear();
    await replaceFiles(staged, { onlyDelete: false }, permit);
  }

  private restoreImages(): Promise<string[]> {
    const { cluster, deps, snapshot } = this;
    const paths = deps.store.paths(snapshot.name);
    return restoreImages(imageDeps(deps, cluster), snapshot.images, paths);
  }

  /**
   * Checks that the API serves the snapshot's objects. An etcd that finds no data starts a new
   * cluster, which would look healthy.
   * @throws Error if it doesn't
   */
  async verifyObjects(): Promise<void> {
    const saved = listObjects<Namespace>(this.keys, "namespaces").find(
      ({ metadata }) => metadata.name === "kube-system",
    );
    if (!saved) return;

    const { metadata } = await this.cluster.apiClient().get(Namespaces, "kube-system");
    if (metadata.uid !== saved.metadata.uid) {
      throw new Error("etcd has started without the snapshot's objects; repeat the restore");
    }
  }

  /**
   * Returns warnings that say where the snapshot has the emptyDirs of running pods that may not
   * restart. Such a pod fails in a restore, and the kubelet then deletes its emptyDirs.
   * @param namespace empty for all namespaces
   */
  listEmptyDirWarnings(namespace: string): string[] {
    const paths = this.deps.store.paths(this.snapshot.name);
    const warnings: string[] = [];

    for (const { metadata, spec, status } of listObjects<Pod>(this.keys, "pods")) {
      if (namespace && metadata.namespace !== namespace) continue;
      if (spec?.restartPolicy !== "Never" || status?.phase !== "Running") continue;

      const volumes = dirname(EMPTY_DIR_VOLUMES).replace("*", () => metadata.uid ?? "");
      const directory = join(paths.node(spec.nodeName ?? ""), volumes);
      if (!existsSync(directory)) continue;
      warnings.push(
        `Warning: the pod ${metadata.namespace}/${metadata.name} fails and loses its emptyDirs, because its restartPolicy is Never. The snapshot has them in ${directory}`,
      );
    }
    return warnings;
  }

  /** Allows the cluster to start again. */
  markFinished(): void {
    const { cluster, snapshot } = this;
    cluster.state.down = [...snapshot.down];
    cluster.state.leavingHollow = undefined;
    cluster.clearPending();
  }

  private get hasFixedNodes(): boolean {
    return !this.deps.driver.capabilities.managesNodes;
  }

  private async cutPower(): Promise<void> {
    await Promise.all(this.cluster.all().map((node) => node.power(PowerRequest_Action.CUT)));
  }

  private async restoreNodes(permit: Permit): Promise<void> {
    const { cluster, snapshot } = this;
    const spec = restoredSpec(cluster.spec, structuredClone(snapshot.spec), {
      keepsNodes: this.hasFixedNodes,
    });
    for (const node of cluster.spec.nodes) {
      if (!isSameNode(cluster.spec, spec, node)) await cluster.remove(node.name, permit);
    }
    const hasNewNodes = spec.nodes.length > cluster.spec.nodes.length;
    cluster.change(spec, getRestoredStatus(cluster, snapshot));
    if (hasNewNodes) await cluster.provision();
  }

  private async stageNodes(
    nodes: readonly NodeHandle[],
    afterRevision: number,
    canceled: AbortSignal,
  ): Promise<void> {
    if (nodes.length === 0) return;
    const { clock, install, layout, store, writeMember } = this.deps;
    const { snapshot } = this;
    const scratch = join(layout.run, "restore");
    rmSync(scratch, { recursive: true, force: true });
    mkdirSync(scratch, { mode: 0o700 });

    try {
      const keys = restoredKeys(this.keys, afterRevision, clock.now());
      const restore = await prepareRestore(this.deps, snapshot.spec, keys, scratch);
      await onAllNodes(nodes, canceled, async (handle, signal) => {
        const node =
          snapshot.spec.nodes.find(({ name }) => name === handle.name) ?? handle.context.node;
        const source = store.paths(snapshot.name).node(node.name);
        await handle.stream(
          Agent.stageFiles,
          { source, volumes: volumeImages(this.keys, snapshot.spec, node), files: undefined },
          signal,
        );
        if (getRole(snapshot, node) === "control-plane") {
          await writeMember(
            install,
            snapshot,
            node,
            restore,
            join(layout.node(node.name).root, STAGING),
          );
        }
      });

      for (const { name } of nodes) this.staged.add(name);
    } finally {
      rmSync(scratch, { recursive: true, force: true });
    }
  }
}

/** Deletes the nodes' staging directories. If an agent fails, its next staging does that. */
export async function discardStaged(clock: Clock, nodes: readonly NodeHandle[]): Promise<void> {
  await withTimeout(clock, DISCARD_TIMEOUT_MS, (signal) =>
    Promise.allSettled(
      nodes.map((node) =>
        node.stream(Agent.stageFiles, { source: "", volumes: [], files: undefined }, signal),
      ),
    ),
  );
}

function replaceFiles(
  nodes: readonly NodeHandle[],
  { onlyDelete }: { onlyDelete: boolean },
  permit: Permit,
): Promise<void> {
  return onAllNodes(nodes, NEVER, (node) =>
    node.replaceFiles({ files: replacedFiles(node.context.spec), onlyDelete }, permit),
  );
}
