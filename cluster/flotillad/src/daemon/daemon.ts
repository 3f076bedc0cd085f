import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { Backoff, errorMessage, Mutex, sleep } from "@flotilla/base";
import type { Layout } from "@flotilla/cluster-spec";
import {
  type ChangeRequest,
  type ClusterSpec,
  listControlPlanes,
  planChange,
  SpecError,
  validateSpec,
  withNode,
} from "@flotilla/cluster-spec";
import { Steps } from "@flotilla/control";
import { IrreversibleRestoreError, UsageError } from "@flotilla/control/errors.ts";
import {
  type ClusterConfig,
  type ExportSnapshotRequest,
  type KubeconfigReply,
  type NodeShellReply,
  Progress_State,
  type RestoreSnapshotRequest,
  type SaveSnapshotRequest,
} from "@flotilla/rpc/control";
import { PowerRequest_Action } from "@flotilla/rpc/node";
import type { Supervised } from "@flotilla/supervisor";
import { contextName } from "../certificates/index.ts";
import { Cluster, type ClusterDeps, claimSharedImages } from "../cluster/index.ts";
import {
  type ClusterState,
  checkFlags,
  parseUpRequest,
  readState,
  upstreamEtcd,
} from "../config/index.ts";
import { DISK_FULL_BYTES, type Finding, formatFinding, isProblem } from "../doctor/index.ts";
import { DamagedFileError } from "../errors.ts";
import { type ClusterFaults, clusterFaults } from "../faults/index.ts";
import {
  checkResources,
  chooseNodeStorage,
  ENGINE_POOLS,
  freeSpaceBytes,
  limitDisksToHost,
  manifestWriter,
  nodeShell,
  thisHost,
} from "../nodes/index.ts";
import { ensureRegistryBinary } from "../registry/index.ts";
import {
  type CloneSource,
  discardStaged,
  exportSnapshot,
  importSnapshot,
  Restore,
  readyPods,
  type SnapshotDeps,
  SnapshotStore,
  saveSnapshot,
} from "../snapshots/index.ts";
import { RangeClaims } from "./range-claims.ts";
import { checkContainers, waitForControlPlaneContainers } from "./up/container-checks.ts";
import { forContainers } from "./up/container-request.ts";
import { checkCluster, type PreflightDeps, planCluster } from "./up/preflight.ts";
import { rollOut } from "./up/rollout.ts";
import { hollowNodesReady, waitForHollowNodes } from "./up/wait-hollow.ts";
import { waitForPods } from "./up/wait-pods.ts";
import { waitForNode, waitUntilReady } from "./up/wait-ready.ts";

export interface DaemonDeps extends Omit<ClusterDeps, "docker">, PreflightDeps {
  /**
   * The process that restarts flotillad after a crash. It runs while the cluster's desired state is
   * "running".
   */
  watchdog?: Supervised;
  /** Exits this process after the current RPC's response is sent. */
  exit: () => void;
}

const TIMEOUT_MS = 120_000;
/** Grace period in which the chaos controller heals its faults. */
const STOP_GRACE_MS = 3000;
const RESUME_RETRY = { initialMs: 200, maxMs: 5000 };
const DISK_CHECK_INTERVAL_MS = 10_000;
const DISK_LIMIT_INTERVAL_MS = 1000;

/** Manages the lifecycle of one cluster for the control API. */
export class Daemon {
  readonly deps: DaemonDeps;
  private readonly layout: Layout;
  private current: Cluster | undefined;
  /** Serializes operations that change the cluster. */
  private readonly mutex = new Mutex();
  private readonly released = new AbortController();
  /** Aborted and replaced when the cluster is stopped, which cancels all pending starts. */
  private starting = new AbortController();
  private readonly rangeClaims: RangeClaims;
  readonly faults: ClusterFaults;
  readonly snapshots: SnapshotDeps;

  constructor(layout: Layout, deps: DaemonDeps) {
    this.layout = layout;
    this.deps = deps;
    // Only root's clusters get routes on the host. Rootless ones just avoid the others in their
    // directory.
    this.rangeClaims = new RangeClaims(deps.isRoot ? "host" : dirname(layout.state));
    const state = readState(layout.clusterFile);
    if (state) this.current = this.newCluster(state);
    // A new cluster must not be created on top of the certificates and the etcd data of an old one.
    else if (existsSync(join(layout.state, "nodes")))
      throw new DamagedFileError(layout.clusterFile, new Error("it is missing"));
    this.faults = clusterFaults(layout, () => this.cluster(), deps);
    this.snapshots = {
      ...deps,
      layout,
      store: new SnapshotStore(layout.snapshots, deps.install),
      etcdClient: this.faults.etcdClient,
    };
  }

  /**
   * Runs at startup: adopts the cluster's running processes and starts the missing ones. Retries
   * with backoff, because errors such as a full disk are transient.
   */
  async resume(): Promise<void> {
    const { clock, random, log } = this.deps;
    const backoff = new Backoff(RESUME_RETRY, random);

    const launched = () =>
      this.mutex.runExclusive(async () => {
        const cluster = this.current;
        await this.snapshots.store
          .removeGarbage()
          .catch((error) => log.warn("could not delete an incomplete snapshot", { error }));
        if (cluster?.state.desired !== "running") return true;

        await this.launch(cluster, silentSteps(this.deps), []);
        await discardStaged(clock, cluster.all());
        await cluster.hollow.start();
        await this.faults.healOrphans();
        await cluster
          .openPorts()
          .catch((error) => log.warn("could not open the host ports", { error }));
        return true;
      });

    while (!this.released.signal.aborted) {
      if (
        await launched().catch((error) => void log.error("could not resume the cluster", { error }))
      )
        return;
      await sleep(clock, backoff.next(""), this.released.signal);
    }
  }

  /** Keeps the free space of the nodes' disks within the host's. Runs until `release`. */
  async limitDisks(): Promise<void> {
    const { clock, log } = this.deps;
    let lastProblem = "";
    while (!this.released.signal.aborted) {
      try {
        const spec = this.running()?.spec;
        if (spec?.nodeStorage?.kind === "disk") limitDisksToHost(this.layout, spec.nodes);
      } catch (error) {
        if (errorMessage(error) !== lastProblem)
          log.warn("could not limit the nodes' disks to the host's free space", { error });
        lastProblem = errorMessage(error);
      }
      await sleep(clock, DISK_LIMIT_INTERVAL_MS, this.released.signal);
    }
  }

  /**
   * Restarts nodes whose disks have failed because the host's disk was full, once that has room
   * again. Runs until `release`.
   */
  async watchDisks(): Promise<void> {
    const { clock, log } = this.deps;
    while (!this.released.signal.aborted) {
      try {
        const nodes = this.running()?.all() ?? [];
        if (
          nodes.some(({ hasFailedDisk }) => hasFailedDisk) &&
          freeSpaceBytes(this.layout.state) >= DISK_FULL_BYTES
        )
          await this.resume();
      } catch (error) {
        log.warn("could not check the nodes' disks", { error });
      }
      await sleep(clock, DISK_CHECK_INTERVAL_MS, this.released.signal);
    }
  }

  /** @throws UsageError if there is no cluster yet */
  cluster(): Cluster {
    if (!this.current)
      throw new UsageError("there is no cluster yet; create one with: flotilla up");
    return this.current;
  }

  /** Returns the cluster if its desired state is "running" and its API address is known. */
  running(): Cluster | undefined {
    return this.current?.state.desired === "running" && this.current.isPrepared
      ? this.current
      : undefined;
  }

  /** @param source what a new cluster is cloned from */
  async up(
    config: ClusterConfig,
    timeoutMs: number,
    steps: Steps,
    source?: CloneSource,
  ): Promise<void> {
    const { signal } = this.starting;
    return this.mutex.runExclusive(async () => {
      const waitTimeoutMs = timeoutMs || TIMEOUT_MS;
      try {
        const parsed = parseUpRequest(config);
        if (source && !this.current)
          return await this.clone(config, parsed, source, waitTimeoutMs, steps, signal);
        if (source && source.path !== this.current?.state.clonedFrom) {
          throw new SpecError(`cluster "${config.name}" exists; give the clone another --name`);
        }
        if (source?.allowHostAccess && this.current?.spec.deniesHostAccess) {
          throw new SpecError(
            `cluster "${config.name}" was cloned without --allow-host-access; remove it first, or use another --name`,
          );
        }
        if (source) steps.info("The cluster exists, so it keeps its data");

        const requested =
          this.deps.driver.kind === "containers" ? forContainers(parsed, this.current) : parsed;
        const toRemove = this.current
          ? await this.change(this.current, requested, waitTimeoutMs, steps)
          : await this.create(config, requested, steps);
        await this.bringUp([], toRemove, waitTimeoutMs, steps, signal);
      } finally {
        // This flotillad was started for a cluster that couldn't be created, for example because of
        // an invalid flag.
        if (!this.current) this.deps.exit();
      }
    });
  }

  start(node: string, timeoutMs: number, steps: Steps): Promise<void> {
    const { signal } = this.starting;
    return this.mutex.runExclusive(async () => {
      const cluster = this.cluster();
      const waitTimeoutMs = timeoutMs || TIMEOUT_MS;
      if (!node) {
        await this.warnAboutHost(cluster, steps);
        cluster.state.down = [];
        const all = cluster.all().map(({ name }) => name);
        return this.bringUp(all, [], waitTimeoutMs, steps, signal);
      }

      await this.finishRestore(cluster, steps);
      if (cluster.hollow.has(node)) return this.startHollowNode(node, waitTimeoutMs, steps, signal);

      this.node(node);
      cluster.setDown(node, false);
      cluster.state.desired = "running";
      cluster.save();

      const infoOnly = new Steps(
        this.deps.clock,
        ({ state, message }) => void (state === Progress_State.INFO && steps.info(message)),
      );
      return steps.step("start", `Starting ${node}`, async () => {
        await cluster.launch(infoOnly, [node]);
        await cluster.hollow.start();
        await this.node(node).start(); // throws the reason if the node can't start
        const disabled = await this.node(node).startServices();
        for (const message of disabled) steps.info(message);
        if (disabled.length === 0)
          await waitForNode(cluster, this.deps.clock, node, waitTimeoutMs, signal);
      });
    });
  }

  stop(node: string, steps: Steps): Promise<void> {
    if (!node) {
      this.starting.abort();
      this.starting = new AbortController();
    }
    return this.mutex.runExclusive(() => (node ? this.stopNode(node, steps) : this.stopAll(steps)));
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
      await cluster.launch(silentSteps(this.deps), []);
    });
  }

  /**
   * Removes a worker with its data, as a cloud removes an instance: its pods aren't drained, and
   * its node stays in the API.
   */
  removeNode(name: string): Promise<void> {
    return this.mutex.runExclusive(async () => {
      const { role } = this.node(name).context.node;
      if (role === "control-plane")
        throw new UsageError(`${name} is a control plane and can't be removed`);
      await this.cluster().remove(name);
    });
  }

  /**
   * Removes a worker whose container is gone, unless it has come back while this waited for other
   * operations. Resolves to whether it did.
   */
  removeIfAbsent(name: string): Promise<boolean> {
    return this.mutex.runExclusive(async () => {
      if (this.cluster().node(name)?.container !== "absent") return false;
      await this.cluster().remove(name);
      return true;
    });
  }

  saveSnapshot(request: SaveSnapshotRequest, steps: Steps, canceled: AbortSignal): Promise<void> {
    const signal = AbortSignal.any([canceled, this.starting.signal, this.released.signal]);
    return this.mutex.runExclusive(async () => {
      const cluster = this.cluster();
      if (!this.running() || cluster.state.restoring)
        throw new UsageError("the cluster is not running; start it with: flotilla start");
      // Some faults change a node's files, and nothing would heal them after a restore.
      if ((await this.faults.leases.list()).length > 0)
        throw new UsageError("faults are active; heal them with: flotilla chaos stop --all");
      await saveSnapshot(this.snapshots, cluster, request, steps, signal);
    });
  }

  /** @param onSaved gets the name of the snapshot that undoes the restore */
  restoreSnapshot(
    { name, timeoutMs, discard }: RestoreSnapshotRequest,
    steps: Steps,
    canceled: AbortSignal,
    onSaved: (name: string) => void,
  ): Promise<void> {
    const { signal } = this.starting;
    const interrupted = AbortSignal.any([canceled, signal, this.released.signal]);
    return this.mutex.runExclusive(async () => {
      const cluster = this.cluster();
      const restore = await Restore.open(this.snapshots, cluster, name, steps, interrupted);
      try {
        await restore.stage(steps, interrupted);
        await this.faults.controller.stop(STOP_GRACE_MS);
        await this.faults.leases.healAll();
        if (discard) restore.commit();
        else await restore.saveAndCommit(interrupted, onSaved);
      } catch (error) {
        await discardStaged(this.deps.clock, cluster.all());
        // Staging has started the agents of a stopped cluster.
        if (cluster.state.desired === "stopped") await this.stopAll(silentSteps(this.deps));
        else if (cluster.state.chaos) this.faults.controller.start();
        if (error instanceof IrreversibleRestoreError) throw error;
        throw new UsageError(`${errorMessage(error)}. The cluster is unchanged`, { cause: error });
      }
      await this.bringUpRestored(restore, timeoutMs || TIMEOUT_MS, steps, signal);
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

  removeSnapshot(name: string): Promise<void> {
    return this.mutex.runExclusive(async () => {
      if (this.cluster().state.restoring === name)
        throw new UsageError(`snapshot "${name}" is being restored; finish with: flotilla start`);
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
    return {
      yaml: readFileSync(this.layout.adminKubeconfig, "utf8"),
      context: contextName(spec.name),
      server: `https://127.0.0.1:${spec.apiPort}`,
    };
  }

  enter(name: string): NodeShellReply {
    const node = this.node(name);
    if (node.state === "dead")
      throw new UsageError(`${name} is not running; start it with: flotilla start ${name}`);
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

  private startHollowNode(
    name: string,
    timeoutMs: number,
    steps: Steps,
    signal: AbortSignal,
  ): Promise<void> {
    const { clock } = this.deps;
    const cluster = this.running();
    if (!cluster) throw new UsageError("the cluster is not running; start it with: flotilla start");
    return steps.step("start", `Starting ${name}`, async () => {
      await cluster.hollow.setPower([name], "running");
      await hollowNodesReady(cluster, { clock, signal }, clock.monotonic() + timeoutMs);
    });
  }

  private stopNode(name: string, steps: Steps): Promise<void> {
    const { hollow } = this.cluster();
    if (hollow.has(name))
      return steps.step("stop", `Stopping ${name}`, () => hollow.setPower([name], "dead"));
    const node = this.node(name);
    this.cluster().setDown(name, true);
    return steps.step("stop", `Stopping ${name}`, () =>
      node.powerOff(PowerRequest_Action.SHUT_DOWN),
    );
  }

  private async stopAll(steps: Steps): Promise<void> {
    const cluster = this.cluster();
    await this.faults.controller.stop(STOP_GRACE_MS);
    await this.faults.leases.healAll();
    cluster.state.desired = "stopped";
    cluster.save();
    await this.deps.watchdog?.stop(0);
    await steps.step("stop", "Stopping all nodes", () => cluster.stop());
    this.deps.exit();
  }

  /** Completes a restore that was interrupted. */
  private async finishRestore(cluster: Cluster, steps: Steps): Promise<void> {
    const { restoring } = cluster.state;
    if (!restoring) return;
    const restore = await Restore.open(this.snapshots, cluster, restoring, steps);
    await restore.finish(steps);
  }

  /** Completes a restore that is committed, and waits for the cluster and its pods. */
  private async bringUpRestored(
    restore: Restore,
    timeoutMs: number,
    steps: Steps,
    signal: AbortSignal,
  ): Promise<void> {
    const { clock, watchdog } = this.deps;
    const { name, down } = restore.snapshot;
    watchdog?.start();
    await restore.finish(steps).catch((error) => {
      void this.resume();
      throw new Error(
        `${errorMessage(error)}. Snapshot "${name}" is intact, and flotillad keeps trying to restore it`,
        { cause: error },
      );
    });

    const deadlineMs = clock.monotonic() + timeoutMs;
    try {
      await this.bringUp([], [], timeoutMs, steps, signal);
      const cluster = this.cluster();
      const { deniesHostAccess = false } = cluster.spec;
      await waitForPods(
        { ...this.deps, client: cluster.apiClient(), signal, deniesHostAccess },
        readyPods(restore.keys, down),
        steps,
        deadlineMs,
      );
    } catch (error) {
      throw new Error(
        `snapshot "${name}" is restored, but the cluster isn't ready: ${errorMessage(error)}`,
        { cause: error },
      );
    }

    steps.info(`Restored snapshot "${name}"`);
  }

  private async launch(cluster: Cluster, steps: Steps, restore: readonly string[]): Promise<void> {
    this.deps.watchdog?.start();
    await this.finishRestore(cluster, steps);
    if (cluster.state.chaos) this.faults.controller.start();
    return cluster.launch(steps, restore);
  }

  private async bringUp(
    restore: readonly string[],
    toRemove: readonly string[],
    waitTimeoutMs: number,
    steps: Steps,
    signal: AbortSignal,
  ): Promise<void> {
    const cluster = this.cluster();
    cluster.state.desired = "running";
    cluster.save();
    await this.launch(cluster, steps, restore);
    if (this.deps.driver.kind === "containers") await checkContainers(cluster);
    const disabled = await Promise.all(cluster.all().map((node) => node.startServices()));
    for (const message of disabled.flat()) steps.info(message);
    await cluster.openPorts();
    const { registryPort } = cluster.spec;
    if (registryPort)
      steps.info(
        `Registry: push images to localhost:${registryPort}/NAME, and use the same name in pods`,
      );
    // Thousands of registrations would delay the real nodes, so hollow ones start last. They do so
    // even if a real one isn't Ready.
    await waitUntilReady(cluster, { ...this.deps, signal }, steps, waitTimeoutMs, toRemove).finally(
      () => cluster.hollow.start(),
    );
    await waitForHollowNodes(cluster, { ...this.deps, signal }, steps, waitTimeoutMs);
  }

  private async create(
    config: ClusterConfig,
    requested: ChangeRequest,
    steps: Steps,
  ): Promise<string[]> {
    this.current = this.newCluster({
      spec: await this.plan(config, requested, steps),
      desired: "running",
      down: [],
      forwards: [],
    });
    this.current.save();
    return [];
  }

  private async clone(
    config: ClusterConfig,
    requested: ChangeRequest,
    source: CloneSource,
    timeoutMs: number,
    steps: Steps,
    signal: AbortSignal,
  ): Promise<void> {
    const plan = (request: ChangeRequest) =>
      this.plan(
        config,
        this.deps.driver.kind === "containers" ? forContainers(request, undefined) : request,
        steps,
      );

    const { name, spec, chaos } = await importSnapshot(
      this.snapshots,
      source,
      requested,
      plan,
      steps,
    );

    this.current = this.newCluster({
      spec,
      desired: "running",
      down: [],
      forwards: [],
      chaos,
      restoring: name,
      clonedFrom: source.path,
    });
    this.current.save();
    await this.bringUpRestored(
      await Restore.open(this.snapshots, this.current, name, steps),
      timeoutMs,
      steps,
      signal,
    );
  }

  /** Chooses the spec of a new cluster, and checks that this host can run it. */
  private async plan(
    config: ClusterConfig,
    requested: ChangeRequest,
    steps: Steps,
  ): Promise<ClusterSpec> {
    const reserved = this.deps.driver.kind === "containers" ? ENGINE_POOLS : [];
    const planAround = (claimed: readonly string[]) =>
      planCluster(this.layout, config, requested, this.deps, [...reserved, ...claimed]);
    const { spec: first, runtimeNote, findings } = await this.rangeClaims.choose(planAround);
    const spec = requested.etcdBinary
      ? { ...first, etcd: await upstreamEtcd(requested.etcdBinary) }
      : first;
    validateSpec(spec);

    const errors = findings
      .filter(({ status }) => status === "error")
      .map((finding) => ` ✗ ${formatFinding(finding)}`);
    if (errors.length > 0)
      throw new Error(`this host can't run the cluster:\n${errors.join("\n")}`);

    spec.nodeStorage = await chooseNodeStorage(
      this.layout,
      spec,
      this.deps.driver.kind,
      this.deps.log,
    );
    checkResources(spec, thisHost(this.layout));
    await checkFlags(spec, this.deps.install, this.layout);
    if (spec.registryPort)
      await ensureRegistryBinary(this.layout, this.deps, { noInstall: requested.noInstall, steps });
    if (this.deps.driver.kind === "containers")
      await waitForControlPlaneContainers(this.layout, spec, this.deps.clock);
    claimSharedImages(this.layout);

    if (spec.etcd) steps.info(`Using upstream etcd ${spec.etcd.version} (${spec.etcd.binary})`);
    steps.info(`Runtime: ${spec.runtime}${runtimeNote && ` (${runtimeNote})`}`);
    if (spec.nodeStorage.kind === "directory") {
      steps.info(
        `Node disks: none (${spec.nodeStorage.reason}), so claims have no size limit, and power failures lose no writes`,
      );
    }
    reportProblems(findings, steps);
    return spec;
  }

  /**
   * A cluster stays with the Docker engine that it was created with, even if the user switches
   * contexts.
   */
  private newCluster(state: ClusterState): Cluster {
    return new Cluster(this.layout, state, {
      ...this.deps,
      docker: this.deps.connectDocker(state.spec.dockerEndpoint),
    });
  }

  /** No finding is fatal for an existing cluster, because parts of it may still work. */
  private async warnAboutHost({ state }: Cluster, steps: Steps): Promise<void> {
    reportProblems(
      await checkCluster(this.layout, state.spec, state.desired === "running", this.deps),
      steps,
    );
  }

  /**
   * Applies the changes of a repeated `flotilla up`. Resolves to the names of the nodes to remove.
   */
  private async change(
    cluster: Cluster,
    requested: ChangeRequest,
    waitTimeoutMs: number,
    steps: Steps,
  ): Promise<string[]> {
    const { spec, toRemove, flagged, refused } = planChange(cluster.spec, requested);

    const edited = listControlPlanes(cluster.spec).flatMap(({ name }) => {
      const paths = this.layout.node(name);
      return flagged.flatMap((component) =>
        manifestWriter(paths).isEdited(`${component}.yaml`)
          ? [join(paths.manifests, `${component}.yaml`)]
          : [],
      );
    });
    if (edited.length > 0) {
      throw new UsageError(
        `${edited.join(", ")}: edited manually, so these flags would have no effect. Set them in that file, or delete the file first`,
      );
    }

    if (refused.length > 0) {
      const { name } = cluster.spec;
      const remedy =
        this.deps.driver.kind === "containers"
          ? "Undo the change, or delete this Compose project with its volume first"
          : `Remove it first with: flotilla down --name ${name}`;
      throw new UsageError(`cluster "${name}" exists: ${refused.join("; ")}. ${remedy}`);
    }

    validateSpec(spec);
    checkResources(spec, thisHost(this.layout));
    if ((requested.apiPort ?? spec.apiPort) !== spec.apiPort)
      steps.info(`The API stays on port ${spec.apiPort}`);
    await Promise.all([
      checkFlags(spec, this.deps.install, this.layout, cluster.spec),
      this.warnAboutHost(cluster, steps),
    ]);
    if (spec.registryPort)
      await ensureRegistryBinary(this.layout, this.deps, { noInstall: requested.noInstall, steps });

    const joining = spec.nodes.length - cluster.spec.nodes.length;
    if (joining > 0) steps.info(`Adding ${joining} worker(s)`);
    await rollOut(cluster, this.deps.clock, spec, steps, waitTimeoutMs);
    return toRemove;
  }
}

const silentSteps = (deps: DaemonDeps): Steps => new Steps(deps.clock, () => {});

function reportProblems(findings: readonly Finding[], steps: Steps): void {
  for (const finding of findings.filter(isProblem))
    steps.info(`Warning: ${formatFinding(finding)}`);
}
