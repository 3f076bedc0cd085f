import { retry } from "@flotilla/base";
import { type Backend, criErrors } from "@flotilla/cri";
import { ContainerState, type RuntimeCondition } from "@flotilla/cri/messages.ts";
import { dialPod } from "../dial.ts";
import {
  connectDocker,
  describeFailure,
  getHttpStatus,
  ignoreStatuses,
  negotiate,
  undefinedIfNotFound,
} from "./api.ts";
import { ContainerLists } from "./container-lists.ts";
import { Containers } from "./containers.ts";
import type { DockerConfig, DockerContext, DockerDeps } from "./context.ts";
import { podsCgroup } from "./host-config.ts";
import { createImages, type Images } from "./images.ts";
import { readKernelLog } from "./kernel-log.ts";
import { type ContainerData, getCriData } from "./labels.ts";
import { NodeImages } from "./node-images.ts";
import { createPauseImage } from "./pause-image.ts";
import { createPodCgroups, type PodCgroups } from "./pod-cgroups.ts";
import { readOwnPrivileges, readPrivileges } from "./privileged.ts";
import { createSandboxFiles } from "./sandbox-files.ts";
import { Sandboxes } from "./sandboxes.ts";
import { layerSize, listStats, readStats } from "./stats.ts";
import { attachSession, execSession, execSync } from "./streams.ts";

/** The components that implement the backend's calls. */
interface BackendDeps {
  context: DockerContext;
  sandboxes: Sandboxes;
  containers: Containers;
  images: Images;
  podCgroups: PodCgroups;
}

/** Creates the runtime handler that runs pods as Docker containers. */
export async function createDockerBackend(
  deps: DockerDeps,
  config: DockerConfig,
): Promise<Backend> {
  const context = await connect(deps, config);
  const files = createSandboxFiles(config.rootDir);
  if (config.dockerInNode && !files.exist()) {
    await removeForgottenContainers(context);
    files.createDirectory();
  }
  const images = config.dockerInNode ? new NodeImages(context) : createImages(context);
  const podCgroups = createPodCgroups(context.podsCgroup);
  const containers = new Containers(context, files, images, podCgroups);
  const backend = {
    context,
    images,
    podCgroups,
    containers,
    sandboxes: new Sandboxes(context, files),
  };
  return {
    ...runtimeInfo(context),
    ...sandboxCalls(backend),
    ...containerCalls(backend),
    ...streamCalls(backend),
    ...imageCalls(images),
    watch: (listener) => context.lists.watch(listener),
    close: async () => context.lists.close(),
  };
}

/** How to wait for a daemon that starts at the same time as this process. */
const DAEMON_START = { timeoutMs: 60_000, intervalMs: 100 };

/**
 * Queries the daemon's info.
 * @throws CriError if the daemon is unreachable
 */
async function connect(deps: DockerDeps, config: DockerConfig): Promise<DockerContext> {
  const attempt = () => connectDocker(config.dockerEndpoint);
  const docker = await (config.dockerInNode ? retry(deps.clock, DAEMON_START, attempt) : attempt());
  const info = await docker.info().catch((error: Error) => {
    throw criErrors.failed("cannot connect to the Docker daemon", error.message);
  });

  const getPauseImageId = createPauseImage(docker, config.pauseImage);
  // A node's own daemon only needs the image for its first pod, and many nodes never get one.
  if (!config.dockerInNode) {
    getPauseImageId().catch((error) =>
      deps.log.error("could not build the pause image", { image: config.pauseImage, error }),
    );
  }

  // The last label distinguishes the containers of several runtimes that were started without
  // --labels.
  const labels = { ...config.labels, "flotilla.cri.root": config.rootDir };
  return {
    ...deps,
    ...config,
    docker,
    labels,
    dockerRootDir: info.DockerRootDir,
    version: info.ServerVersion,
    podsCgroup: podsCgroup(info.CgroupDriver, config.cgroupParent),
    enforcesLimits: info.MemoryLimit && info.CpuCfsQuota,
    privileges: config.dockerInNode ? readOwnPrivileges() : readPrivileges(),
    getPauseImageId,
    lists: new ContainerLists(docker, deps.clock, labels),
    readKernelLog,
  };
}

/**
 * Removes the containers of all pods. A restore of a snapshot deletes this runtime's files while
 * the node is off, and the containers would tell the kubelet about the state that was discarded.
 */
async function removeForgottenContainers({ docker, labels }: DockerContext): Promise<void> {
  const label = Object.entries(labels).map((pair) => pair.join("="));
  const containers = await docker.listContainers({ all: true, filters: { label } });
  await Promise.all(
    containers.map(({ Id }) =>
      ignoreStatuses(docker.getContainer(Id).remove({ force: true, v: true }), [404, 409]),
    ),
  );
}

/** Returns the runtime handler's name, features, version and conditions. */
function runtimeInfo({ docker, dockerEndpoint, network, version, enforcesLimits }: DockerContext) {
  return {
    handler: "docker",
    isLookupExpensive: true,
    // Docker always adds the groups from the image's own files.
    features: { supplementalGroupsPolicy: false },
    // All Docker containers share the daemon's user namespace.
    handlerFeatures: { recursiveReadOnlyMounts: false, userNamespaces: false },
    version: async () => ({ name: "docker", version }),
    async conditions() {
      const pong = await docker
        .ping()
        .catch((error) =>
          getHttpStatus(error) === 400 ? negotiate(docker, dockerEndpoint) : Promise.reject(error),
        )
        .catch((error: Error) => error);
      const down = pong instanceof Error ? describeFailure(pong) : undefined;
      const problem = await network.problem();

      return [
        condition(
          "RuntimeReady",
          down && `docker: failed to get docker version: ${down}`,
          "DockerDaemonNotReady",
        ),
        condition("NetworkReady", problem, "NetworkPluginNotReady"),
        condition(
          "DockerLimitsEnforced",
          enforcesLimits ? undefined : "Docker has no cpu or memory cgroup controller",
          "CgroupsUnavailable",
        ),
      ];
    },
  } satisfies Partial<Backend>;
}

function sandboxCalls({ context: { lists }, sandboxes, containers, podCgroups }: BackendDeps) {
  const inSandbox = async (id: string) =>
    (await containers.list(undefined)).filter((c) => c.podSandboxId === id);
  const withUid = async (id: string) => ({ id, uid: (await sandboxes.criData(id)).metadata.uid });

  return {
    ownsSandbox: (id) => exists(sandboxes.criData(id)),
    async runSandbox(sandbox) {
      if (!sandbox.metadata) throw criErrors.missing("config.metadata");
      const id = await lists.afterCreation("sandbox", sandboxes.run(sandbox));
      podCgroups.create({ id, uid: sandbox.metadata.uid }, sandbox.linux?.resources);
      return id;
    },
    async stopSandbox(id) {
      const running = (await inSandbox(id)).filter(
        (c) => c.state === ContainerState.CONTAINER_RUNNING,
      );
      await Promise.all(
        running.map((c) => lists.afterChange("container", c.id, containers.kill(c.id))),
      );
      await lists.afterChange("sandbox", id, sandboxes.stop(id));
    },
    async removeSandbox(id) {
      await Promise.all(
        (await inSandbox(id)).map((c) =>
          lists.afterChange("container", c.id, containers.remove(c.id)),
        ),
      );

      // A sandbox that no longer exists has nothing left to remove.
      const owner = await withUid(id).catch(undefinedIfNotFound);
      await sandboxes.stop(id);
      await lists.afterChange("sandbox", id, sandboxes.remove(id));
      if (owner) podCgroups.remove(owner);
    },
    updateSandboxResources: async (id, resources) =>
      podCgroups.update(await withUid(id), resources),
    sandboxStatus: (id, verbose) => sandboxes.status(id, verbose),
    listSandboxes: (filter) => sandboxes.list(filter),
  } satisfies Partial<Backend>;
}

function containerCalls({ context, containers }: BackendDeps) {
  const { lists } = context;

  return {
    ownsContainer: (id) => exists(containers.inspect(id)),
    createContainer: (sandboxId, container, sandbox) =>
      lists.afterCreation("container", containers.create(sandboxId, container, sandbox)),
    startContainer: (id) => lists.afterChange("container", id, containers.start(id)),
    stopContainer: (id, timeoutSeconds) =>
      lists.afterChange("container", id, containers.stop(id, timeoutSeconds)),
    removeContainer: (id) => lists.afterChange("container", id, containers.remove(id)),
    listContainers: (filter) => containers.list(filter),
    containerStatus: (id, verbose) => containers.status(id, { verbose }),
    updateResources: (id, resources) => containers.update(id, resources),
    reopenLog: async () => {}, // Docker rotates its log itself, and the link to it stays valid
    async containerStats(id) {
      const { status } = await containers.status(id);
      if (!status) throw criErrors.containerNotFound(id);

      const stats = await readStats(context, status);
      return {
        ...stats,
        writableLayer: stats.writableLayer && {
          ...stats.writableLayer,
          usedBytes: { value: await layerSize(context, id) },
        },
      };
    },
    async listContainerStats(filter) {
      const requested = {
        id: "",
        podSandboxId: "",
        labelSelector: {},
        ...filter,
        state: { state: ContainerState.CONTAINER_RUNNING },
      };
      return listStats(context, await containers.list(requested));
    },
  } satisfies Partial<Backend>;
}

function streamCalls({ context, sandboxes, containers }: BackendDeps) {
  return {
    execSync: (id, command, timeoutSeconds) => execSync(context, id, command, timeoutSeconds),
    exec: (id, options) => execSession(context, id, options),
    async attach(id, options) {
      const { Config } = await containers.inspect(id);
      return attachSession(context, id, {
        ...options,
        tty: getCriData<ContainerData>(Config.Labels).tty,
        stdinOnce: Config.StdinOnce,
      });
    },
    async dial(id, port) {
      const data = await sandboxes.criData(id);
      if (data.hostNetwork) return dialPod(undefined, port);
      return dialPod(`/proc/${await sandboxes.pid(id)}/ns/net`, port);
    },
  } satisfies Partial<Backend>;
}

function imageCalls(images: Images) {
  return {
    listImages: (image) => images.list(image),
    imageStatus: (image) => images.status(image),
    pullImage: (image, auth, signal) => images.pull(image, auth, signal),
    removeImage: (image) => images.remove(image),
    imageFsInfo: () => images.fsInfo(),
  } satisfies Partial<Backend>;
}

const exists = (lookup: Promise<unknown>): Promise<boolean> =>
  lookup.catch(undefinedIfNotFound).then((found) => found !== undefined);

function condition(type: string, problem: string | undefined, reason: string): RuntimeCondition {
  return { type, status: !problem, reason: problem ? reason : "", message: problem ?? "" };
}
