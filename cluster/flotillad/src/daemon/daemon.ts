import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { Backoff, errorMessage, Mutex, sleep } from "@flotilla/base";
import {
  awaitsInit,
  type ClusterRecord,
  checkConflicts,
  getDistribution,
  type Layout,
  planChange,
  SpecError,
  validateSpec,
  withNode,
} from "@flotilla/cluster-spec";
import { Steps } from "@flotilla/control";
import { UsageError } from "@flotilla/control/errors.ts";
import type {
  ClusterRequest,
  ExportForTemporaryRequest,
  ExportSnapshotRequest,
  KubeconfigReply,
  NodeShellReply,
  RestoreSnapshotRequest,
  SaveSnapshotRequest,
  UpgradeRequest,
} from "@flotilla/rpc/control";
import { contextName } from "../certificates/index.ts";
import type { Cluster } from "../cluster/index.ts";
import {
  type ClusterState,
  isRestoring,
  type ParsedRequest,
  parseUpRequest,
  readState,
} from "../config/index.ts";
import { DISK_FULL_BYTES } from "../doctor/index.ts";
import { DamagedFileError } from "../errors.ts";
import type { ClusterFaults } from "../faults/index.ts";
import { Gate } from "../gate/index.ts";
import { freeSpaceBytes, limitDisksToHost, nodeShell } from "../nodes/index.ts";
import {
  type CloneSource,
  describeUndo,
  discardStaged,
  exportRunningCluster,
  exportSavedCluster,
  exportSnapshot,
  importSnapshot,
  isUndoName,
  listExpired,
  RETENTION_RULE,
  Restore,
  type SnapshotDeps,
  SnapshotStore,
  saveSnapshot,
  saveUndoSnapshot,
  updateUndoSnapshot,
  writeMember,
} from "../snapshots/index.ts";
import { bringUp, launch } from "./bring-up.ts";
import {
  type Command,
  type Context,
  type DaemonDeps,
  DEFAULT_TIMEOUT_MS,
  HOST,
} from "./context.ts";
import { isDuringDrill, powerOnForDrill } from "./during-drill.ts";
import { NftablesHolds } from "./nftables-holds.ts";
import { drainAndRemoveNodes, removeNodes } from "./operations/remove-nodes.ts";
import { finishAndBringUp, restoreWithReboot } from "./operations/restore.ts";
import {
  repeatInterruptedRestore,
  restoreInPlace,
  restoreNamespace,
} from "./operations/restore-in-place.ts";
import { upgradeCluster } from "./operations/upgrade.ts";
import { finishPending } from "./pending.ts";
import { startAll, startNode, stopAll, stopNode } from "./power.ts";
import { RangeClaims } from "./range-claims.ts";
import { forContainers } from "./up/container-request.ts";
import { switchProxyMode } from "./up/proxy-mode.ts";
import { clearStarting } from "./up/starting-file.ts";
import type { Startup } from "./up/wait.ts";

/** A call to the control API whose progress is streamed to the client. */
export interface Call {
  steps: Steps;
  /** Aborts when the client disconnects. */
  canceled: AbortSignal;
}

/** The fields of each request that may erase data. */
interface CommandRequest {
  /** How long to wait for the cluster, or 0 for the default. */
  timeoutMs: number;
  /** Whether the user has agreed to lose what the command erases. */
  discard?: boolean | undefined;
}

interface CommandOptions extends CommandRequest {
  /** Whether the command restores an undo snapshot. */
  isUndoing?: boolean;
}

interface UpOptions extends Call, CommandRequest {
  /** What a new cluster is cloned from. */
  source?: CloneSource;
}

const RESUME_RETRY = { initialMs: 200, maxMs: 5000 };
const DISK_CHECK_INTERVAL_MS = 10_000;
const DISK_LIMIT_INTERVAL_MS = 1000;
const KUBEADM_POLL_INTERVAL_MS = 500;

/**
 * Manages the lifecycle of one cluster for the control API. It runs one command at a time, gives
 * each one a gate, and resumes after a crash. `bring-up.ts` has the steps of `flotilla up`, and
 * `operations/` has the operations that must pass the gate.
 */
export class Daemon {
  readonly deps: DaemonDeps;
  private readonly layout: Layout;
  private readonly host: typeof HOST;
  private current: Cluster | undefined;
  /** Serializes operations that change the cluster. */
  private readonly mutex = new Mutex();
  private readonly released = new AbortController();
  /** Cancels all pending starts. It is aborted and replaced when the cluster is stopped. */
  private starting = new AbortController();
  private readonly rangeClaims: RangeClaims;
  readonly faults: ClusterFaults;
  readonly nftablesHolds: NftablesHolds;
  readonly snapshots: SnapshotDeps;

  constructor(layout: Layout, deps: DaemonDeps, host = HOST) {
    this.layout = layout;
    this.host = host;
    this.deps = deps;
    // Only root's clusters get routes on the host. Rootless ones just avoid the others in their
    // directory.
    this.rangeClaims = new RangeClaims(deps.isRoot ? "host" : dirname(layout.state));
    const state = readState(layout.clusterFile);
    if (state) {
      this.current = this.newCluster(state);
    } else if (existsSync(join(layout.state, "nodes"))) {
      // A new cluster must not be created on top of an old one's certificates and etcd data.
      throw new DamagedFileError(layout.clusterFile, new Error("it is missing"));
    }
    this.faults = host.createFaults(layout, () => this.cluster(), deps);
    this.nftablesHolds = new NftablesHolds({
      ...deps,
      getCluster: () => this.running(),
      runExclusive: (change) => this.mutex.runExclusive(change),
      switchMode: (cluster, canceled = this.released.signal) =>
        switchProxyMode(cluster, deps, AbortSignal.any([canceled, this.starting.signal])),
      released: this.released.signal,
    });
    this.snapshots = {
      ...deps,
      layout,
      store: new SnapshotStore(layout.snapshots, deps.install),
      etcdClient: this.faults.etcdClient,
      writeMember,
    };
  }

  /**
   * Runs at startup: adopts the cluster's running processes and starts the missing ones. Retries
   * with backoff, because errors such as a full disk are transient.
   */
  async resume(): Promise<void> {
    const { clock, random, log } = this.deps;
    const backoff = new Backoff(RESUME_RETRY, random);

    while (!this.released.signal.aborted) {
      try {
        return await this.mutex.runExclusive(() => this.resumeOnce());
      } catch (error) {
        log.error("could not resume the cluster", { error });
      }
      await sleep(clock, backoff.next(""), this.released.signal);
    }
  }

  private async resumeOnce(): Promise<void> {
    const { clock, log } = this.deps;
    const cluster = this.current;
    clearStarting(this.layout);
    await this.snapshots.store
      .removeGarbage()
      .catch((error) => log.warn("could not delete an incomplete snapshot", { error }));
    if (cluster?.state.desired !== "running") return;

    const startup = this.newStartup(0, silentSteps(this.deps));
    await launch(this.context(), startup);
    await discardStaged(clock, cluster.all());
    await cluster.hollow.start();
    await this.faults.healOrphans();
    void this.nftablesHolds.syncEventually();
    await cluster
      .openPorts()
      .catch((error) => log.warn("could not open the host ports", { error }));
    await repeatInterruptedRestore(this.context(), startup).catch((error) =>
      log.error("could not repeat an interrupted restore", { error }),
    );
  }

  /** Keeps the free space of the nodes' disks within the host's. Runs until `release`. */
  async limitDisks(): Promise<void> {
    const { clock, log } = this.deps;
    let lastProblem = "";
    while (!this.released.signal.aborted) {
      try {
        const cluster = this.running();
        if (cluster?.status.nodeStorage?.kind === "disk") {
          limitDisksToHost(this.layout, cluster.spec.nodes);
        }
      } catch (error) {
        if (errorMessage(error) !== lastProblem) {
          log.warn("could not limit the nodes' disks to the host's free space", { error });
        }
        lastProblem = errorMessage(error);
      }
      await sleep(clock, DISK_LIMIT_INTERVAL_MS, this.released.signal);
    }
  }

  /**
   * Restarts nodes whose disks have failed because the host's disk was full, once the host has free
   * space again. Runs until `release`.
   */
  async watchDisks(): Promise<void> {
    const { clock, log } = this.deps;
    while (!this.released.signal.aborted) {
      try {
        const nodes = this.running()?.all() ?? [];
        if (
          nodes.some(({ hasFailedDisk }) => hasFailedDisk) &&
          freeSpaceBytes(this.layout.state) >= DISK_FULL_BYTES
        ) {
          await this.resume();
        }
      } catch (error) {
        log.warn("could not check the nodes' disks", { error });
      }
      await sleep(clock, DISK_CHECK_INTERVAL_MS, this.released.signal);
    }
  }

  /**
   * Polls for changes that kubeadm has made on blank nodes, and applies them to the cluster's
   * state. Runs until `release`.
   */
  async followKubeadm(): Promise<void> {
    const { clock, log } = this.deps;
    while (!this.released.signal.aborted && (!this.current || this.current.spec.blank)) {
      await this.mutex
        .runExclusive(async () => this.running()?.followKubeadm())
        .catch((error) => log.warn("could not follow what kubeadm has done", { error }));
      await sleep(clock, KUBEADM_POLL_INTERVAL_MS, this.released.signal);
    }
  }

  /**
   * Returns the daemon's cluster.
   * @throws UsageError if there is no cluster yet
   */
  cluster(): Cluster {
    if (!this.current) {
      throw new UsageError("there is no cluster yet; create one with: flotilla up");
    }
    return this.current;
  }

  /** Returns the cluster if its desired state is "running" and its API address is known. */
  running(): Cluster | undefined {
    return this.current?.state.desired === "running" && this.current.isPrepared
      ? this.current
      : undefined;
  }

  /** Creates, clones or updates the cluster. Resolves when it is ready. */
  up(received: ClusterRequest, options: UpOptions): Promise<void> {
    const { steps, source } = options;
    return this.runCommand("up", options, options, async (command) => {
      try {
        const request = await parseUpRequest(received);
        for (const note of request.notes) steps.info(note);

        if (this.current) {
          await this.update(request, source, command);
        } else if (source) {
          await this.clone(request, source, command);
        } else {
          await this.create(request, command);
        }
      } finally {
        // This flotillad was started for a cluster that couldn't be created, for example because of
        // an invalid flag.
        if (!this.current) this.deps.exit();
      }
    });
  }

  private async create(request: ParsedRequest, startup: Startup): Promise<void> {
    this.saveNewCluster(await this.createSpec(request, startup.steps));
    await bringUp(this.context(), startup);
  }

  private async update(
    request: ParsedRequest,
    source: CloneSource | undefined,
    command: Command,
  ): Promise<void> {
    const context = this.context();
    const { cluster } = context;
    if (source) {
      requireSameSource(cluster, source);
      command.steps.info("The cluster exists, so it keeps its data");
    }

    // Finish any pending operation first, because the requested changes apply to the spec that
    // results from it.
    await finishPending(context, command);
    const requested = this.admit(request);
    if (isDuringDrill(context)) {
      const { spec, toRemove, refused, upgradeTo } = planChange(cluster, requested);
      const isSame = JSON.stringify(spec) === JSON.stringify(cluster.spec);
      if (isSame && toRemove.length + refused.length === 0 && !upgradeTo) {
        return powerOnForDrill(context, command.steps);
      }
      throw new UsageError(
        "the cluster can't be changed during a drill; end it first with: flotilla drill stop",
      );
    }
    const toRemove = await this.host.updateSpec(cluster, this.deps, { ...command, requested });

    const remove = () => drainAndRemoveNodes(context, toRemove, command);
    await bringUp(context, { ...command, removeNodes: toRemove.length > 0 ? remove : undefined });
    await repeatInterruptedRestore(context, command);
  }

  /**
   * Creates a cluster from an exported snapshot. A clone is a new cluster that begins with a
   * committed restore.
   */
  private async clone(
    request: ParsedRequest,
    source: CloneSource,
    startup: Startup,
  ): Promise<void> {
    const { steps } = startup;
    const { name, spec, status, chaos } = await importSnapshot(this.snapshots, source, {
      requested: request,
      plan: (requested) => this.createSpec(requested, steps),
      steps,
    });
    const pending = { kind: "restore", snapshot: name } as const;
    const cluster = this.saveNewCluster({ spec, status, chaos, pending, clonedFrom: source.path });

    const restore = await Restore.open(this.snapshots, cluster, { name, steps });
    await finishAndBringUp(this.context(), restore, startup);
  }

  private createSpec(request: ParsedRequest, steps: Steps): Promise<ClusterRecord> {
    return this.host.createSpec(this.layout, this.deps, {
      requested: this.admit(request),
      rangeClaims: this.rangeClaims,
      steps,
    });
  }

  private saveNewCluster(state: Omit<ClusterState, "desired" | "down" | "forwards">): Cluster {
    this.current = this.newCluster({ ...state, desired: "running", down: [], forwards: [] });
    this.current.save();
    return this.current;
  }

  /** Upgrades upstream's components, or resumes an interrupted upgrade. */
  upgrade(request: UpgradeRequest, call: Call): Promise<void> {
    return this.runCommand(`upgrade ${request.source}`, request, call, (command) =>
      upgradeCluster(this.cluster(), this.deps, request.source, command),
    );
  }

  /**
   * Saves an undo snapshot ahead of an upgrade, because the nodes must not be paused during the
   * upgrade itself.
   */
  saveBeforeUpgrade(call: Call): Promise<void> {
    return this.runCommand("upgrade", { timeoutMs: 0 }, call, async ({ gate, canceled }) => {
      await gate.pass([{ kind: "etcd-data" }], { signal: canceled });
    });
  }

  /** Starts a node, or the whole cluster if `node` is empty. */
  start(node: string, timeoutMs: number, steps: Steps): Promise<void> {
    const startup = this.newStartup(timeoutMs, steps);
    return this.mutex.runExclusive(async () => {
      const context = this.context();
      if (node) return startNode(context, node, startup);

      await startAll(context, startup);
      await repeatInterruptedRestore(context, startup);
    });
  }

  /** Stops a node, or the whole cluster if `node` is empty. The latter cancels pending starts. */
  stop(node: string, steps: Steps): Promise<void> {
    if (!node) {
      this.starting.abort();
      this.starting = new AbortController();
    }
    return this.mutex.runExclusive(() =>
      node ? stopNode(this.context(), node, steps) : stopAll(this.context(), steps),
    );
  }

  /**
   * Creates a worker for the simulated cloud provider. Resolves when it is powered on.
   * @param capacity the resources that the node reports instead of the host's
   */
  addNode(name: string, capacity: Readonly<Record<string, string>>): Promise<void> {
    return this.mutex.runExclusive(async () => {
      const cluster = this.cluster();
      if (cluster.node(name)) throw new UsageError(`there is already a node "${name}"`);
      const capacityPairs = Object.entries(capacity).map((pair) => pair.join("="));
      const kubeletFlags =
        capacityPairs.length > 0
          ? { kubeletFlags: { "node-capacity": capacityPairs.join(",") } }
          : {};
      const spec = {
        ...cluster.spec,
        nodes: withNode(cluster.spec.nodes, "worker", {
          name,
          cloudManaged: true,
          ...kubeletFlags,
        }),
      };
      validateSpec(spec);
      cluster.change(spec);
      await cluster.launch({ steps: silentSteps(this.deps) });
    });
  }

  /**
   * Removes a worker with its data, as a cloud removes an instance: its pods aren't drained, and
   * its node stays in the API.
   */
  removeNode(name: string): Promise<void> {
    return this.runDiscarding(async (command) => {
      const { role } = this.node(name).context.node;
      if (role === "control-plane") {
        throw new UsageError(`${name} is a control plane and can't be removed`);
      }
      await removeNodes(this.context(), [name], command);
    });
  }

  /**
   * Removes a worker whose container the user has removed, unless it has come back while this
   * waited for other operations. Resolves to whether it did. The node's volumes are kept.
   */
  removeIfAbsent(name: string): Promise<boolean> {
    return this.runDiscarding(async (command) => {
      if (this.cluster().node(name)?.container !== "absent") return false;
      await removeNodes(this.context(), [name], command);
      return true;
    });
  }

  saveSnapshot(request: SaveSnapshotRequest, steps: Steps, canceled: AbortSignal): Promise<void> {
    const signal = AbortSignal.any([canceled, this.starting.signal, this.released.signal]);
    return this.mutex.runExclusive(async () =>
      saveSnapshot(this.snapshots, await this.requireSavable(), request, steps, signal),
    );
  }

  /** Exports a snapshot, or else the running cluster, as the source of a temporary cluster. */
  exportForTemporary(
    { snapshot, path }: ExportForTemporaryRequest,
    steps: Steps,
    canceled: AbortSignal,
  ): Promise<string[]> {
    const signal = AbortSignal.any([canceled, this.starting.signal, this.released.signal]);
    const target = { file: path, steps, canceled: signal };
    return this.mutex.runExclusive(async () =>
      snapshot
        ? exportSavedCluster(this.snapshots, this.cluster(), snapshot, target)
        : exportRunningCluster(this.snapshots, await this.requireSavable(), target),
    );
  }

  /**
   * Returns the cluster, after checking that a snapshot of it can be saved now.
   * @throws UsageError if it can't
   */
  private async requireSavable(): Promise<Cluster> {
    const cluster = this.cluster();
    if (!this.running() || isRestoring(cluster.state)) {
      throw new UsageError("the cluster is not running; start it with: flotilla start");
    }
    requireInit(cluster);
    if (!getDistribution(cluster.spec).capabilities.ownManifests) {
      throw new UsageError("snapshots can't read etcd in the format of upstream's kubeadm");
    }
    // Some faults change a node's files, and nothing would heal them after a restore.
    await this.requireNoFaults();
    return cluster;
  }

  /** Returns the cluster, or one of its namespaces, to a snapshot. */
  restoreSnapshot(request: RestoreSnapshotRequest, call: Call): Promise<void> {
    const { name, inPlace, namespace } = request;
    const title = `snapshot restore ${name}${namespace && ` -n ${namespace}`}`;
    const options = { ...request, isUndoing: isUndoName(name) };

    return this.runCommand(title, options, call, async (command) => {
      const context = this.context();
      const { cluster } = context;
      // A pending restore may be what fails, so this one replaces it.
      if (!isRestoring(cluster.state)) await finishPending(context, command);
      const restore = await Restore.open(this.snapshots, cluster, { name, ...command });

      if (namespace) {
        await this.requireNoFaults();
        await restoreNamespace(context, restore, namespace, command);
      } else if (inPlace) {
        await restoreInPlace(context, restore, command);
      } else {
        await restoreWithReboot(context, restore, command);
      }
      for (const warning of restore.listEmptyDirWarnings(namespace)) command.steps.info(warning);
    });
  }

  exportSnapshot(
    { name, path }: ExportSnapshotRequest,
    steps: Steps,
    canceled: AbortSignal,
  ): Promise<void> {
    return this.mutex.runExclusive(() =>
      exportSnapshot(this.snapshots, name, path, steps, canceled),
    );
  }

  keepSnapshot(name: string): Promise<void> {
    return this.mutex.runExclusive(async () => this.snapshots.store.keep(name));
  }

  removeSnapshot(name: string): Promise<void> {
    return this.mutex.runExclusive(async () => {
      const { pending } = this.cluster().state;
      if (pending?.kind === "failed-restore" && pending.snapshot === name) {
        throw new UsageError(
          `snapshot "${name}" is only partly restored; repeat that restore, or restore another one`,
        );
      }
      if (pending && pending.kind !== "remove-nodes" && pending.snapshot === name) {
        throw new UsageError(`snapshot "${name}" is being restored; finish with: flotilla start`);
      }
      await this.snapshots.store.remove(name);
    });
  }

  /** Starts the Chaos Mesh controller. From then on it runs whenever the cluster does. */
  installChaos(): void {
    const cluster = this.cluster();
    if (cluster.spec.deniesHostAccess) {
      throw new UsageError(
        "this clone denies access to its host, where the Chaos Mesh controller runs; clone it with --allow-host-access",
      );
    }
    cluster.state.chaos = true;
    cluster.save();
    if (cluster.state.desired === "running") this.faults.controller.start();
  }

  kubeconfig(): KubeconfigReply {
    const { spec } = this.cluster();
    requireInit(this.cluster());
    return {
      yaml: readFileSync(this.layout.adminKubeconfig, "utf8"),
      context: contextName(spec.name),
      server: `https://127.0.0.1:${spec.apiPort}`,
    };
  }

  /**
   * Returns what a client needs to open a shell on a node.
   * @throws UsageError if the node isn't running, or its container is paused
   */
  enter(name: string): NodeShellReply {
    const node = this.node(name);
    if (node.state === "dead") {
      throw new UsageError(`${name} is not running; start it with: flotilla start ${name}`);
    }
    if (node.container === "silent") throw new UsageError(`the container of ${name} is paused`);
    return nodeShell(node.context);
  }

  /** Resolves when the state of each node is known. */
  async connected(): Promise<void> {
    await Promise.all(this.current?.all().map(({ agent }) => agent.settled) ?? []);
  }

  /**
   * Closes this process's listeners and connections before flotillad exits. The cluster keeps
   * running.
   */
  release(): void {
    this.released.abort();
    this.rangeClaims.release();
    this.current?.release();
  }

  private node(name: string) {
    return this.cluster().requireNode(name);
  }

  /**
   * Runs a command that may erase data, after all earlier ones.
   * @param title names the command in its undo snapshot
   */
  private runCommand<T>(
    title: string,
    { timeoutMs, discard = false, isUndoing = false }: CommandOptions,
    call: Call,
    run: (command: Command) => Promise<T>,
  ): Promise<T> {
    const { steps } = call;
    const startup = this.newStartup(timeoutMs, steps);
    const canceled = AbortSignal.any([call.canceled, startup.signal, this.released.signal]);
    const gate = this.createGate(title, steps, { discard });

    return this.mutex.runExclusive(async () => {
      const result = await run({ ...startup, gate, canceled });
      // Old undo snapshots are only pruned after a success, and not when one of them was restored,
      // because the user may still be looking for the right one.
      if (gate.snapshots.length > 0 && !isUndoing) await this.pruneUndoSnapshots(gate, steps);
      return result;
    });
  }

  /**
   * Runs a command that erases data without saving an undo snapshot. The user has already agreed to
   * the loss, by terminating an instance in the simulated cloud or removing a Docker container.
   */
  private runDiscarding<T>(run: (command: Command) => Promise<T>): Promise<T> {
    const call = { steps: silentSteps(this.deps), canceled: this.released.signal };
    return this.runCommand("", { timeoutMs: 0, discard: true }, call, run);
  }

  private createGate(undoes: string, steps: Steps, { discard = false } = {}): Gate {
    return new Gate(
      { discard },
      {
        save: async (options) =>
          saveUndoSnapshot(this.snapshots, await this.requireSavable(), {
            ...options,
            undoes,
            steps,
          }),
        update: (snapshot, names) => {
          const nodes = names.map((name) => this.node(name));
          return steps.step("save", `Saving what ${names.join(", ")} wrote in the meantime`, () =>
            updateUndoSnapshot(this.snapshots, snapshot, nodes, this.released.signal),
          );
        },
        onSaved: (snapshot, losses) =>
          steps.info(describeUndo(this.snapshots.store, snapshot, losses), {
            undoSnapshot: snapshot,
          }),
      },
    );
  }

  private async pruneUndoSnapshots(gate: Gate, steps: Steps): Promise<void> {
    const { store } = this.snapshots;
    // If the clock was set back, the command's own snapshots aren't the newest.
    const expired = listExpired(store.list().snapshots);
    for (const name of expired.filter((each) => !gate.snapshots.includes(each))) {
      await store.remove(name);
      steps.info(`Deleted snapshot "${name}". ${RETENTION_RULE}`, { expiredSnapshot: name });
    }
  }

  private context(): Context {
    const { deps, host, faults, snapshots } = this;
    return {
      cluster: this.cluster(),
      deps,
      host,
      faults,
      snapshots,
      createGate: (command, steps) => this.createGate(command, steps),
      resumeLater: () => void this.resume(),
    };
  }

  private async requireNoFaults(): Promise<void> {
    if ((await this.faults.leases.list()).length > 0) {
      throw new UsageError("faults are active; heal them with: flotilla chaos stop --all");
    }
  }

  /**
   * Returns the timeout and the abort signal for one start. Call it before waiting for the mutex,
   * so that a `stop` also cancels queued starts.
   */
  private newStartup(timeoutMs: number, steps: Steps): Startup {
    return { steps, timeoutMs: timeoutMs || DEFAULT_TIMEOUT_MS, signal: this.starting.signal };
  }

  /** Refuses options that can't be combined, and adapts the request to the driver. */
  private admit(request: ParsedRequest): ParsedRequest {
    const isCompose = !this.deps.driver.capabilities.managesNodes;
    checkConflicts(request, { current: this.current?.spec, isCompose });
    return isCompose ? forContainers(request, this.current) : request;
  }

  /**
   * Creates the `Cluster` for a state. A cluster stays with the Docker engine that it was created
   * with, even if the user switches contexts.
   */
  private newCluster(state: ClusterState): Cluster {
    return this.host.createCluster(this.layout, state, {
      ...this.deps,
      docker: this.deps.connectDocker(state.spec.dockerEndpoint),
    });
  }
}

const silentSteps = (deps: DaemonDeps): Steps => new Steps(deps.clock, () => {});

function requireInit(cluster: ClusterRecord): void {
  if (awaitsInit(cluster)) {
    throw new UsageError("the nodes have no cluster yet; run kubeadm init on one of them");
  }
}

/**
 * Throws unless the existing cluster was cloned from this source. `flotilla up --from` may be
 * repeated, but it never replaces a cluster's data.
 */
function requireSameSource(cluster: Cluster, source: CloneSource): void {
  const { name } = cluster.spec;
  if (source.path !== cluster.state.clonedFrom) {
    throw new SpecError(`cluster "${name}" exists; give the clone another --name`);
  }
  if (source.allowHostAccess && cluster.spec.deniesHostAccess) {
    throw new SpecError(
      `cluster "${name}" was cloned without --allow-host-access; remove it first, or use another --name`,
    );
  }
}
