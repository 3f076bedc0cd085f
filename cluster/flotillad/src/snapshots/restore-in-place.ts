// Restores a snapshot while the nodes keep running:
//
//   stage          freeze the nodes: commit, kill the pods,      thaw: remove the pods from the
//   the volumes    replace their volumes, write to etcd          runtimes, start the kubelets
//
// What acts on its memory of the discarded state restarts: the pods, their kubelets, and the
// leading controller manager. The API servers, the proxies and DNS follow through their watches.

import { isDeepStrictEqual } from "node:util";
import { isApiError, type Lease, Leases } from "@flotilla/api";
import { retry, waitFor } from "@flotilla/base";
import { getRole } from "@flotilla/cluster-spec";
import type { Steps } from "@flotilla/control";
import type { Channel } from "@flotilla/rpc";
import type { KeyLine } from "@flotilla/rpc/etcd/key-lines";
import { NodeAgentService as Agent, type PodScope } from "@flotilla/rpc/node";
import type { Cluster } from "../cluster/index.ts";
import { isRestoring } from "../config/index.ts";
import { getScopeLoss, type Permit } from "../gate/index.ts";
import type { NodeHandle } from "../nodes/index.ts";
import { imageDeps, type SnapshotDeps } from "./deps.ts";
import { reachMember, readKeys, writeKeys } from "./etcd.ts";
import { findChangedImage } from "./images.ts";
import { savedFiles } from "./node-files.ts";
import { decodeObject, getKeyPath, isEncrypted, requireReadable } from "./objects.ts";
import {
  type InPlacePlan,
  isDeleting,
  NotInPlaceError,
  planInPlace,
  VOLUME_DIRECTORIES,
} from "./plan-in-place.ts";
import { type Restore, restoredSpec } from "./restore.ts";
import { onAllNodes, whileFrozen } from "./save.ts";
import { requireSpace } from "./space.ts";
import { volumeImages } from "./volumes.ts";

const MANAGER = "kube-controller-manager";
const NOT_FROZEN = ["etcd", "container-runtime", "cri-docker", "docker", "containerd"];
/**
 * How often the restored keys are written at most. A request that an API server has sent just
 * before it was frozen may still reach etcd.
 */
const MAX_WRITE_ROUNDS = 3;
const MANAGER_RETRY = { timeoutMs: 60_000, intervalMs: 50 };
const DELETION_WAIT = { timeoutMs: 15_000, intervalMs: 500 };
const NEVER = new AbortController().signal;

/**
 * Passes the gate and records the restore. It is called while the nodes are frozen, and nothing has
 * changed before it.
 */
type Commit = (signal: AbortSignal) => Promise<Permit>;

interface Plan extends InPlacePlan {
  /** The controller manager that leads, and the revision of its lease. */
  manager: { node: string; revision: number } | undefined;
}

/** Restores one snapshot, or one of its namespaces, in place. */
export class InPlaceRestore {
  private readonly deps: SnapshotDeps;
  private readonly cluster: Cluster;
  private readonly source: Pick<Restore, "snapshot" | "keys">;
  /** The namespace to restore, or "" for the whole cluster. */
  readonly namespace: string;
  private readonly nowMs: number;

  /** @param namespace "" for the whole cluster */
  constructor(deps: SnapshotDeps, cluster: Cluster, source: Restore, namespace: string) {
    this.deps = deps;
    this.cluster = cluster;
    this.source = source;
    this.namespace = namespace;
    this.nowMs = deps.clock.now();
  }

  /**
   * Resolves to the UIDs of the pods that should become Ready.
   * @param canceled has no effect after the commit
   * @throws NotInPlaceError before the commit, or any other Error
   */
  async run(steps: Steps, canceled: AbortSignal, commit: Commit): Promise<string[]> {
    const { snapshot } = this.source;
    const etcd = await this.connectHealthyCluster();
    const { directories } = this.plan(await this.waitForDeletions(etcd, canceled));

    requireSpace(this.deps.layout.state, snapshot.sizeBytes);
    await steps.step("stage", `Copying the volumes of snapshot "${snapshot.name}"`, () =>
      this.stage(directories, canceled),
    );

    return steps.step("restore", "Replacing pods, volumes and objects in place", async () => {
      const { plan, permit } = await this.replaceWhileFrozen(etcd, canceled, commit);
      await this.restartKubelets(plan, permit);
      return plan.readyPods;
    });
  }

  /** Resolves when a controller manager leads again, and all components run. */
  async waitForComponents(): Promise<void> {
    const { cluster, deps } = this;
    await retry(deps.clock, MANAGER_RETRY, async () => {
      if (!(await cluster.leader(MANAGER))) throw new Error(`no ${MANAGER} leads`);
      await this.requireComponents();
    });
  }

  private async connectHealthyCluster(): Promise<Channel> {
    const { cluster, deps, namespace } = this;
    const { spec, status, down, images } = this.source.snapshot;
    if (cluster.state.desired !== "running" || isRestoring(cluster.state)) {
      throw new NotInPlaceError("the cluster is not running");
    }

    const missing = spec.nodes.find(({ name }) => !cluster.node(name));
    if (missing) throw new NotInPlaceError(`the cluster no longer has the node ${missing.name}`);
    const stopped = cluster.all().find(({ state }) => state !== "running");
    if (stopped) throw new NotInPlaceError(`${stopped.name} is not running`);
    await this.requireComponents();

    if (!namespace) {
      if (down.length > 0) throw new NotInPlaceError(`${down[0]} was down`);
      const hasSameSpec = isSameJson(
        restoredSpec(cluster.spec, spec, { keepsNodes: false }),
        cluster.spec,
      );
      if (!hasSameSpec || !isSameJson(status, cluster.status)) {
        throw new NotInPlaceError("the cluster's nodes or settings have changed");
      }
    }
    const image = await findChangedImage(imageDeps(deps, cluster), images);
    if (image) throw new NotInPlaceError(`the image ${image} has changed`);

    const [leader] = (await cluster.leader("etcd"))?.split("_") ?? [];
    if (!leader) throw new NotInPlaceError("etcd has no leader");
    return reachMember(deps.clock, deps.etcdClient(leader));
  }

  /**
   * Waits for pending deletions. Resolves to etcd's keys. It gives up silently, since a finalizer
   * may never be removed.
   */
  private async waitForDeletions(etcd: Channel, signal: AbortSignal): Promise<KeyLine[]> {
    const { clock } = this.deps;
    let live: KeyLine[] = [];
    await waitFor(clock, { ...DELETION_WAIT, signal }, async () => {
      live = await readKeys(etcd, signal);
      return !isDeleting(live, this.namespace);
    });
    signal.throwIfAborted();
    return live;
  }

  private async requireComponents(): Promise<void> {
    const broken = (await this.cluster.components()).find(({ state }) => state !== "running");
    if (broken) throw new NotInPlaceError(`${broken.name} is not running`);
  }

  private plan(live: readonly KeyLine[]): Plan {
    const { cluster, namespace, nowMs } = this;
    requireReadable(live);
    const keepsProxy = cluster.isNftablesHeld;
    const plan = planInPlace({ saved: this.source.keys, live, namespace, keepsProxy, nowMs });

    const unreal = plan.nodes.find((name) => !cluster.node(name));
    if (unreal) throw new NotInPlaceError(`a pod is on ${unreal}, which is not a real node`);

    const lease = live.find((line) => getKeyPath(line) === `leases/kube-system/${MANAGER}`);
    const [node] = (lease && decodeObject<Lease>(lease))?.spec?.holderIdentity?.split("_") ?? [];
    return { ...plan, manager: lease && node ? { node, revision: lease.modRevision } : undefined };
  }

  private requireSameFiles(plan: Plan, signal: AbortSignal): Promise<void> {
    const { cluster, namespace } = this;
    // A namespace only depends on the nodes' files for the keys that decrypt its objects.
    const decrypts = ({ context }: NodeHandle) =>
      getRole(cluster, context.node) === "control-plane" && plan.puts.some(isEncrypted);
    const compared = cluster
      .all()
      .filter((node) => this.isSaved(node) && (!namespace || decrypts(node)));
    return onAllNodes(compared, signal, (node) => this.compareFiles(node));
  }

  private async compareFiles(node: NodeHandle): Promise<void> {
    const { path } = await node.call(Agent.findChangedFile, {
      source: this.locateFiles(node),
      files: { exclude: [...savedFiles(node.context).exclude, VOLUME_DIRECTORIES], include: [] },
    });
    if (path) throw new NotInPlaceError(`/${path} on ${node.name} has changed`);
  }

  private stage(directories: string[], canceled: AbortSignal): Promise<void> {
    const { keys, snapshot } = this.source;
    const nodes = this.cluster.all().filter((node) => this.isSaved(node));

    return onAllNodes(nodes, canceled, (node, signal) => {
      const volumes = volumeImages(keys, snapshot.spec, node.context.node).filter(
        ({ directory }) =>
          this.namespace
            ? directories.includes(directory)
            : directory.startsWith("var/lib/volumes/"),
      );
      const files = { exclude: ["*"], include: directories };
      return node.stream(
        Agent.stageFiles,
        { source: this.locateFiles(node), volumes, files },
        signal,
      );
    });
  }

  private replaceWhileFrozen(
    etcd: Channel,
    canceled: AbortSignal,
    commit: Commit,
  ): Promise<{ plan: Plan; permit: Permit }> {
    const { cluster, deps } = this;

    const replace = async (frozen: AbortSignal) => {
      const signal = AbortSignal.any([frozen, canceled]);
      const plan = this.plan(await readKeys(etcd, signal));
      await this.requireSameFiles(plan, signal);
      const permit = await commit(signal);

      await onAllNodes(cluster.all(), NEVER, (node) => {
        const request = {
          scope: this.getScope(node, plan),
          directories: plan.directories,
          stopKubelet: [...plan.nodes, plan.manager?.node].includes(node.name),
          onlyDelete: !this.isSaved(node),
        };
        return node.replacePods(request, permit);
      });
      await this.writeAndVerify(etcd, plan, permit);
      return { plan, permit };
    };
    return whileFrozen(deps.clock, cluster.all(), NEVER, replace, NOT_FROZEN);
  }

  private async writeAndVerify(etcd: Channel, first: Plan, permit: Permit): Promise<void> {
    permit.require(getScopeLoss(this.namespace));
    let plan = first;
    for (let round = 0; plan.deletes.length + plan.puts.length > 0; round++) {
      if (round === MAX_WRITE_ROUNDS) {
        throw new Error(`a client keeps changing ${plan.deletes[0] ?? plan.puts[0]?.key} in etcd`);
      }
      await writeKeys(etcd, plan);
      plan = this.plan(await readKeys(etcd, NEVER));
    }
  }

  private async restartKubelets(plan: Plan, permit: Permit): Promise<void> {
    const { cluster } = this;
    await onAllNodes(cluster.all(), NEVER, (node) =>
      node.removePods(this.getScope(node, plan), permit),
    );
    if (!plan.manager) return;

    // Only now, so that the next leader lists from API servers that have caught up.
    const preconditions = { resourceVersion: String(plan.manager.revision) };
    await cluster
      .apiClient()
      .delete(Leases, MANAGER, { namespace: "kube-system", preconditions })
      .catch((error) => {
        if (!isApiError(error, "Conflict") && !isApiError(error, "NotFound")) throw error;
      });
  }

  private getScope({ name }: NodeHandle, { manager }: Plan): PodScope {
    return { namespace: this.namespace, components: name === manager?.node ? [MANAGER] : [] };
  }

  private isSaved(node: NodeHandle): boolean {
    return this.source.snapshot.spec.nodes.some(({ name }) => name === node.name);
  }

  private locateFiles({ name }: NodeHandle): string {
    return this.deps.store.paths(this.source.snapshot.name).node(name);
  }
}

/**
 * Returns whether two objects are equal as JSON. A snapshot's spec has been through JSON, which
 * drops undefined fields.
 */
const isSameJson = (a: object, b: object): boolean =>
  isDeepStrictEqual(JSON.parse(JSON.stringify(a)), JSON.parse(JSON.stringify(b)));
