import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Clock, FLOTILLA_VERSION, KeyedMutex, type Logger, type Random } from "@flotilla/base";
import {
  type Backend,
  ContainerEvents,
  matchesContainer,
  matchesSandbox,
  nanos,
  type PodNetwork,
} from "@flotilla/cri";
import { openCgroups } from "@flotilla/linux/cgroups.ts";
import { readNamespaceId } from "@flotilla/process/proc.ts";
import {
  type Container,
  ContainerState,
  type ContainerStatus,
  type PodSandbox,
  type RuntimeCondition,
} from "@flotilla/rpc/cri";
import { dialPod } from "../dial.ts";
import { ClusterImages, type PullSettings, toCriImage, toCriImages } from "../image-source.ts";
import { attachSession } from "./attach.ts";
import { Containers, criState } from "./containers.ts";
import {
  findContainer,
  findSandbox,
  isHostNetwork,
  type ProcessContext,
  pausePid,
  requireContainer,
  requireSandbox,
} from "./context.ts";
import { clearCache, readNodeFacts } from "./crun.ts";
import { execSession, execSync } from "./exec.ts";
import { HostAccessGuard } from "./host-access.ts";
import { Orphans } from "./orphans.ts";
import { overlayCheck } from "./overlay-check.ts";
import { createSandboxes } from "./sandboxes.ts";
import { type ContainerRecord, type SandboxState, StateStore } from "./state.ts";
import { containerStats, layerSize } from "./stats.ts";
import { supportsUserNamespaces } from "./user-namespace.ts";

export interface ProcessDeps {
  clock: Clock;
  random: Random;
  log: Logger;
  network: PodNetwork;
}

export interface ProcessConfig {
  rootDir: string;
  /** The directory of manually registered images. */
  imageDir: string;
  pulls: PullSettings;
  /** "overlayfs", "native", or "" to detect what the kernel supports. */
  snapshotter: string;
  /** The path of the containers' cgroups below each cgroup hierarchy. */
  cgroupParent: string;
  /** The file of a HostAccessPolicy. Without one, pods may access the host. */
  hostAccessPolicy?: string;
}

/** The components that implement the backend's calls. */
interface BackendDeps {
  context: ProcessContext;
  sandboxes: ReturnType<typeof createSandboxes>;
  containers: Containers;
}

/** Creates the runtime handler that runs pods as plain processes in their own namespaces. */
export function createProcessBackend(deps: ProcessDeps, config: ProcessConfig): Backend {
  const context = openContext(deps, config);
  const { images } = context;
  const backend = {
    context,
    sandboxes: createSandboxes(context),
    containers: new Containers(context),
  };

  // Exiting containers check this file to see whether their output is being read, which
  // `Containers` has started to do (see launch-script.ts).
  writeFileSync(join(config.rootDir, "pid"), `${process.pid}\n`);

  return {
    ...runtimeInfo(context),
    ...sandboxCalls(backend),
    ...containerCalls(backend),
    ...statsCalls(backend),
    ...streamCalls(backend),
    ...imageCalls(images),
    watch: (listener) => context.events.subscribe(listener),
    async close() {
      images.close();
      context.orphans.close();
      backend.containers.close();
    },
  };
}

/** Loads the state that a previous instance has left in the root directory. */
function openContext(deps: ProcessDeps, config: ProcessConfig): ProcessContext {
  mkdirSync(config.rootDir, { recursive: true });
  clearCache(config.rootDir);
  const sandboxStore = new StateStore<SandboxState>(join(config.rootDir, "sandboxes"));
  const containerStore = new StateStore<ContainerRecord>(join(config.rootDir, "containers"));
  return {
    ...deps,
    node: readNodeFacts(),
    rootDir: config.rootDir,
    images: new ClusterImages(deps, config),
    hostAccess: config.hostAccessPolicy ? new HostAccessGuard(config.hostAccessPolicy) : undefined,
    cgroups: openCgroups(config.cgroupParent),
    events: new ContainerEvents(),
    orphans: new Orphans(deps.clock),
    pauseLocks: new KeyedMutex(),
    nodeNetns: readNamespaceId("self", "net") ?? "",
    canOverlay: overlayCheck(config.rootDir, config.snapshotter),
    sandboxStore,
    containerStore,
    sandboxes: new Map(sandboxStore.loadAll().map((sandbox) => [sandbox.id, sandbox])),
    containers: new Map(containerStore.loadAll().map((container) => [container.id, container])),
  };
}

/** Returns the runtime handler's name, features, version and conditions. */
function runtimeInfo({ network, cgroups }: ProcessContext) {
  return {
    handler: "process",
    features: { supplementalGroupsPolicy: true },
    handlerFeatures: { recursiveReadOnlyMounts: false, userNamespaces: supportsUserNamespaces() },
    version: async () => ({ name: "flotilla-process", version: FLOTILLA_VERSION }),
    async conditions() {
      const problem = await network.problem();
      const limits = cgroups.problem;
      return [
        { type: "RuntimeReady", status: true, reason: "", message: "" },
        condition("NetworkReady", !problem, "NetworkPluginNotReady", problem ?? ""),
        condition("ProcessLimitsEnforced", !limits, "CgroupsUnavailable", limits ?? ""),
      ];
    },
  } satisfies Partial<Backend>;
}

function sandboxCalls({ context, sandboxes, containers }: BackendDeps) {
  const inSandbox = (id: string) =>
    [...context.containers.values()].filter((c) => c.sandboxId === id);

  const toSandbox = (s: SandboxState): PodSandbox => ({
    id: s.id,
    metadata: s.config.metadata,
    state: sandboxes.state(s),
    createdAt: nanos(s.createdMs),
    labels: s.config.labels,
    annotations: s.config.annotations,
    runtimeHandler: "process",
  });

  const stopSandbox = async (id: string) => {
    const sandbox = findSandbox(context, id);
    if (!sandbox) return;
    await Promise.all(inSandbox(sandbox.id).map((c) => containers.kill(c)));
    await sandboxes.stop(id);
  };

  return {
    ownsSandbox: async (id) => findSandbox(context, id) !== undefined,
    runSandbox: (sandbox) => sandboxes.run(sandbox),
    stopSandbox,
    async removeSandbox(id) {
      const sandbox = findSandbox(context, id);
      if (!sandbox) return;
      if (!sandbox.stopped) await stopSandbox(id);
      await Promise.all(inSandbox(sandbox.id).map((c) => containers.remove(c.id)));
      sandboxes.remove(id);
    },
    async sandboxStatus(id, verbose) {
      const sandbox = requireSandbox(context, id);
      const [ip = "", ...more] = sandbox.ips;
      const options = sandbox.config.linux?.securityContext?.namespaceOptions;

      return {
        status: {
          ...toSandbox(sandbox),
          network: { ip, additionalIps: more.map((address) => ({ ip: address })) },
          linux: { namespaces: { options } },
        },
        info: verboseInfo(verbose, { pid: isHostNetwork(sandbox) ? 0 : (sandbox.pause?.pid ?? 0) }),
      };
    },
    updateSandboxResources: async (id, resources) => sandboxes.updateResources(id, resources),
    // Only the state has to be read from the kernel. With hundreds of pods this would take long, so
    // the rest of the filter comes first.
    listSandboxes: async (filter) =>
      [...context.sandboxes.values()]
        .filter(({ id, config }) =>
          matchesSandbox({ id, labels: config.labels }, filter && { ...filter, state: undefined }),
        )
        .map(toSandbox)
        .filter((s) => matchesSandbox(s, filter)),
  } satisfies Partial<Backend>;
}

function containerCalls({ context, containers }: BackendDeps) {
  return {
    ownsContainer: async (id) => findContainer(context, id) !== undefined,
    createContainer: (sandboxId, container, sandbox) =>
      containers.create(sandboxId, container, sandbox),
    startContainer: (id) => containers.start(id),
    stopContainer: (id, timeoutSeconds) => containers.stop(id, timeoutSeconds),
    removeContainer: (id) => containers.remove(id),
    listContainers: async (filter) =>
      [...context.containers.values()]
        .filter((c) => matchesContainer(toContainer(c), filter && { ...filter, state: undefined }))
        .map((c) => toContainer(containers.refresh(c)))
        .filter((c) => matchesContainer(c, filter)),
    async containerStatus(id, verbose) {
      const record = containers.refresh(requireContainer(context, id));
      const pid = record.phase.kind === "running" ? record.phase.main.pid : 0;
      return {
        status: toStatus(record),
        info: verboseInfo(verbose, { pid, sandboxID: record.sandboxId }),
      };
    },
    async updateResources(id, resources) {
      const record = requireContainer(context, id);
      context.cgroups.update(record.cgroups, resources);
      if (record.config.linux) record.config.linux.resources = resources;
      context.containerStore.save(record);
    },
    reopenLog: async (id) => containers.reopenLog(requireContainer(context, id)),
  } satisfies Partial<Backend>;
}

function statsCalls({ context, containers }: BackendDeps) {
  return {
    async containerStats(id) {
      const record = requireContainer(context, id);
      const stats = containerStats(context, containers, record);
      return {
        ...stats,
        writableLayer: stats.writableLayer && {
          ...stats.writableLayer,
          usedBytes: { value: await layerSize(context, record) },
        },
      };
    },
    async listContainerStats(filter) {
      const requested = filter && { ...filter, state: { state: ContainerState.CONTAINER_RUNNING } };
      const running = [...context.containers.values()].filter(
        (c) => containers.refresh(c).phase.kind === "running",
      );
      return running
        .filter((c) => matchesContainer(toContainer(c), requested))
        .map((c) => containerStats(context, containers, c));
    },
  } satisfies Partial<Backend>;
}

function streamCalls({ context, containers }: BackendDeps) {
  return {
    execSync: (id, command, timeoutSeconds) =>
      execSync(context, containers, id, command, timeoutSeconds),
    exec: (id, options) => execSession(context, containers, id, options),
    attach: (id, options) => attachSession(context, containers, id, options),
    async dial(id, port) {
      const sandbox = requireSandbox(context, id);
      if (isHostNetwork(sandbox)) return dialPod(undefined, port);
      return dialPod(`/proc/${pausePid(sandbox)}/ns/net`, port);
    },
  } satisfies Partial<Backend>;
}

function imageCalls(images: ClusterImages) {
  return {
    listImages: async (image) => toCriImages(await images.list(image)),
    async imageStatus(image) {
      const found = await images.find(image);
      return found && toCriImage(found);
    },
    pullImage: async (image, auth, signal) => (await images.pull(image, auth, signal)).id,
    removeImage: (image) => images.remove(image),
    imageFsInfo: () => images.usage(),
  } satisfies Partial<Backend>;
}

/** Returns the additional information as containerd and CRI-O do, as JSON under the key "info". */
function verboseInfo(verbose: boolean, info: Record<string, unknown>): Record<string, string> {
  return verbose ? { info: JSON.stringify(info) } : {};
}

function condition(
  type: string,
  status: boolean,
  reason: string,
  message: string,
): RuntimeCondition {
  return { type, status, reason: status ? "" : reason, message: status ? "" : message };
}

function toContainer(record: ContainerRecord): Container {
  return {
    id: record.id,
    podSandboxId: record.sandboxId,
    metadata: record.config.metadata,
    image: record.config.image,
    imageRef: record.image.repoDigest || record.image.id,
    state: criState(record),
    createdAt: nanos(record.createdMs),
    labels: record.config.labels,
    annotations: record.config.annotations,
  };
}

function toStatus(record: ContainerRecord): ContainerStatus {
  const { phase } = record;
  const { id, metadata, image, imageRef, state, createdAt, labels, annotations } =
    toContainer(record);
  return {
    id,
    metadata,
    imageRef,
    state,
    createdAt,
    labels,
    annotations,
    image: image && { ...image, image: record.image.name },
    startedAt: phase.kind === "created" ? "0" : nanos(phase.startedMs),
    finishedAt: phase.kind === "exited" ? nanos(phase.finishedMs) : "0",
    exitCode: phase.kind === "exited" ? phase.exit_code : 0,
    reason: phase.kind === "exited" ? phase.reason : "",
    message: phase.kind === "exited" ? phase.message : "",
    mounts: record.config.mounts,
    logPath: record.logPath,
    user: record.user && { linux: record.user },
  };
}
