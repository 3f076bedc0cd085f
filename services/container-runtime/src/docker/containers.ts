import { existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { deleteOldest, sleep, unlessErrorCode } from "@flotilla/base";
import { criErrors, matchesContainer, nanos } from "@flotilla/cri";
import {
  type Container,
  type ContainerConfig,
  type ContainerFilter,
  ContainerState,
  type ContainerStatus,
  type ContainerStatusResponse,
  type LinuxContainerResources,
  Mount,
  type PodSandboxConfig,
} from "@flotilla/cri/messages.ts";
import type Docker from "dockerode";
import type { ContainerInfo, ContainerInspectInfo } from "dockerode";
import { daemon, getHttpStatus, ignoreStatuses, undefinedIfNotFound } from "./api.ts";
import type { DockerContext } from "./context.ts";
import { containerRequest, toDockerResources } from "./host-config.ts";
import { createImageVolumes, type ImageVolumes } from "./image-volumes.ts";
import type { Images } from "./images.ts";
import { reportsOomKill } from "./kernel-log.ts";
import {
  type ContainerData,
  containerLabels,
  containerName,
  getCriData,
  getSandboxId,
  hasCriData,
  isManaged,
} from "./labels.ts";
import { type NodeOnHost, toHostConfig, toHostPath, toNodePath } from "./node-paths.ts";
import type { PodCgroups } from "./pod-cgroups.ts";
import { protectKernel, withPrivileges } from "./privileged.ts";
import type { SandboxFiles } from "./sandbox-files.ts";
import { nameSuffix, verboseInfo } from "./sandboxes.ts";

const CGROUP_ROOT = "/sys/fs/cgroup";
/** The exit code of a killed container: 128 plus the number of SIGKILL. */
const KILLED_EXIT_CODE = 137;
/** How long to wait for an OOM event that follows a container's exit. */
const OOM_EVENT_WAIT_MS = 300;
/**
 * How many killed containers are remembered. Forgetting one only costs another wait for an OOM
 * event.
 */
const MAX_KILLED = 1_000;

/**
 * Manages this runtime's Docker containers. Docker stores all their state, so it survives a runtime
 * restart.
 */
export class Containers {
  private readonly context: DockerContext;
  private readonly files: SandboxFiles;
  private readonly images: Images;
  private readonly podCgroups: PodCgroups;
  private readonly volumes: ImageVolumes;
  /**
   * IDs of the containers for which no OOM event is expected: this runtime has killed them, or has
   * already waited for one.
   */
  private readonly killed = new Set<string>();

  constructor(context: DockerContext, files: SandboxFiles, images: Images, podCgroups: PodCgroups) {
    this.context = context;
    this.files = files;
    this.images = images;
    this.podCgroups = podCgroups;
    this.volumes = createImageVolumes(context, images);
  }

  async inspect(id: string): Promise<ContainerInspectInfo> {
    const found = await this.inDocker(id)
      .inspect()
      .catch((error) => {
        if (getHttpStatus(error) === 404) throw criErrors.containerNotFound(id);
        throw error;
      });
    if (!isManaged(this.context.labels, "container", found.Config.Labels)) {
      throw criErrors.containerNotFound(id);
    }
    return found;
  }

  async create(
    sandboxId: string,
    config: ContainerConfig,
    sandbox: PodSandboxConfig,
  ): Promise<string> {
    if (!config.metadata || !sandbox.metadata) throw criErrors.missing("config.metadata");

    const requested = config.image?.image ?? "";
    const { namespace } = sandbox.metadata;
    const image = await this.images.prepare(requested, namespace);
    if (!image) throw criErrors.imageNotFound(requested);

    const data = buildContainerData(
      { ...config, metadata: config.metadata },
      sandbox,
      this.context.clock.now(),
    );
    const resolv = this.files.resolvConfPath(sandboxId);
    const binds =
      resolv && !config.mounts.some((m) => m.containerPath === "/etc/resolv.conf")
        ? [`${resolv}:/etc/resolv.conf`]
        : [];
    const name = containerName(config.metadata.name, sandbox.metadata, config.metadata.attempt);
    const cgroup = this.podCgroups.findParent(
      { id: sandboxId, uid: sandbox.metadata.uid },
      sandbox.linux?.resources,
    );

    const { node, dockerInNode } = this.context;
    const onHost = toHostConfig(node, node.root || dockerInNode ? protectKernel(config) : config);
    const created = await this.volumes.make(onHost.mounts, namespace, (mounts, volumeImages) => {
      const labels = containerLabels(this.context.labels, sandboxId, {
        ...data,
        ...(image.imageRef && { imageRef: image.imageRef }),
        ...(volumeImages.length > 0 ? { volumeImages } : {}),
      });
      const request = containerRequest(
        { ...onHost, mounts },
        sandboxId,
        image.id,
        labels,
        binds,
        cgroup,
      );
      return this.createUnique(name, withPrivileges(request, this.context.privileges));
    });

    this.linkLog(created.id, data.logPath);
    this.context.lists.changed("container", created.id);
    await this.reportUsedImages();
    return created.id;
  }

  /** Creates a container, adding a random suffix to the name on a conflict. */
  private createUnique(
    name: string,
    request: ReturnType<typeof containerRequest>,
  ): Promise<Docker.Container> {
    const create = (as: string) => this.context.docker.createContainer({ ...request, name: as });
    return create(name).catch((error) => {
      const isTaken = getHttpStatus(error) === 409;
      return daemon(
        "failed to create the container",
        isTaken ? create(`${name}_${nameSuffix(this.context)}`) : Promise.reject(error),
      );
    });
  }

  /** Creates a symlink from log_path, where the kubelet expects the log, to Docker's log file. */
  private linkLog(id: string, logPath: string): void {
    if (!logPath) return;
    const link = this.locateLog(logPath);
    mkdirSync(dirname(link), { recursive: true });
    rmSync(link, { force: true });
    symlinkSync(join(this.context.dockerRootDir, "containers", id, `${id}-json.log`), link);
  }

  /** Returns the host's path of that symlink. */
  private locateLog(logPath: string): string {
    return join(toHostPath(this.context.node, dirname(logPath)).path, basename(logPath));
  }

  async start(id: string): Promise<void> {
    await daemon("failed to start the container", this.inDocker(id).start());
    await this.killAsGroup(id);
  }

  /**
   * Makes the OOM killer kill all processes of a container at once, as upstream's kubelet does with
   * cgroup v2. Docker has no such option, and systemd resets it with each update, so it is written
   * to the running container's cgroup if this runtime can see that.
   */
  private async killAsGroup(id: string): Promise<void> {
    if (!existsSync(`${CGROUP_ROOT}/cgroup.controllers`)) return;
    const pid = (await this.inspect(id).catch(undefinedIfNotFound))?.State.Pid;
    if (!pid) return;
    // The container may exit at any moment.
    unlessErrorCode(["ENOENT", "ESRCH", "ENODEV", "EROFS", "EACCES"], () => {
      const cgroup = /^0::(.*)$/m.exec(readFileSync(`/proc/${pid}/cgroup`, "utf8"))?.[1];
      const isVisible = cgroup?.includes(id) && !cgroup.startsWith("/..");
      if (isVisible) writeFileSync(`${CGROUP_ROOT}${cgroup}/memory.oom.group`, "1");
    });
  }

  async stop(id: string, timeoutSeconds: number): Promise<void> {
    if (!(await this.inspect(id).catch(undefinedIfNotFound))) return;
    this.markKilled(id);
    // A timeout of 0 means "kill at once", both in Docker and in CRI.
    await daemon(
      "failed to stop the container",
      ignoreStatuses(this.inDocker(id).stop({ t: timeoutSeconds })),
    );
  }

  /**
   * Kills a container.
   * @param id must come from `list`, which only has this node's containers
   */
  async kill(id: string): Promise<void> {
    this.markKilled(id);
    await daemon(
      "failed to kill the container",
      ignoreStatuses(this.inDocker(id).kill({ signal: "SIGKILL" }), [404, 409]),
    );
  }

  private markKilled(id: string): void {
    this.killed.add(id);
    // Bounds the set: an entry added after its container was removed is never deleted.
    if (this.killed.size > MAX_KILLED) deleteOldest(this.killed);
  }

  async remove(id: string): Promise<void> {
    this.killed.delete(id);
    const found = await this.inspect(id).catch(undefinedIfNotFound);
    if (!found) return;
    const { logPath, volumeImages } = getCriData<ContainerData>(found.Config.Labels);
    await daemon(
      "failed to remove the container",
      ignoreStatuses(this.inDocker(id).remove({ force: true, v: true }), [404, 409]),
    );
    if (logPath) rmSync(this.locateLog(logPath), { force: true });
    if (volumeImages) await this.volumes.collect(() => this.mountedImages());
    this.context.lists.changed("container", id);
    await this.reportUsedImages();
  }

  /** Reports the images that pods use. A failure is only logged, and the next call retries. */
  private async reportUsedImages(): Promise<void> {
    if (!this.images.setUsed) return;
    try {
      const containers = await this.context.lists.get("container");
      const mounted = await this.mountedImages();
      await this.images.setUsed(new Set([...containers.map(({ ImageID }) => ImageID), ...mounted]));
    } catch (error) {
      this.context.log.warn("could not record which images are in use", { error });
    }
  }

  private async mountedImages(): Promise<Set<string>> {
    const all = await this.context.lists.get("container");
    return new Set(
      all
        .filter((c) => hasCriData(c.Labels))
        .flatMap((c) => getCriData<ContainerData>(c.Labels).volumeImages ?? []),
    );
  }

  async list(filter: ContainerFilter | undefined): Promise<Container[]> {
    const found = await this.context.lists.get("container");
    return found
      .filter((c) => hasCriData(c.Labels))
      .map(fromList)
      .filter((c) => matchesContainer(c, filter));
  }

  async status(id: string, { verbose = false } = {}): Promise<ContainerStatusResponse> {
    let found = await this.inspect(id);
    let isOomKilled = this.wasOomKilled(found);
    if (!isOomKilled && !this.killed.has(id) && mayHaveRunOutOfMemory(found)) {
      await sleep(this.context.clock, OOM_EVENT_WAIT_MS);
      found = await this.inspect(id);
      this.markKilled(id);

      // With the systemd cgroup driver, the event sometimes never comes.
      isOomKilled =
        this.wasOomKilled(found) || reportsOomKill(this.context.readKernelLog(), found.Id);
      if (isOomKilled) this.saveOomKill(found);
    }

    const info = verboseInfo(verbose, {
      pid: found.State.Pid,
      sandboxID: getSandboxId(found.Config.Labels),
      procFiles: verbose ? readProcFiles(found.State.Pid) : undefined,
    });
    return { status: toStatus(found, isOomKilled, this.context.node), info };
  }

  private wasOomKilled(container: ContainerInspectInfo): boolean {
    const { Id, State, Config } = container;
    if (State.OOMKilled) return true;
    if (criState(State.Status) !== ContainerState.CONTAINER_EXITED) return false;
    if (this.files.hasOomKill(getSandboxId(Config.Labels), Id)) return true;
    if (!this.context.lists.hasOomEvent(Id)) return false;

    this.saveOomKill(container);
    return true;
  }

  /** Persists an OOM kill that Docker's state lacks, so that it survives a runtime restart. */
  private saveOomKill({ Id, Config }: ContainerInspectInfo): void {
    try {
      this.files.saveOomKill(getSandboxId(Config.Labels), Id);
    } catch (error) {
      this.context.log.warn("could not record an OOM kill", { container: Id, error });
    }
  }

  async update(id: string, resources: LinuxContainerResources): Promise<void> {
    const { OomScoreAdj: _, ...rest } = toDockerResources(resources);
    await daemon("failed to update the container", this.inDocker(id).update(rest));
    await this.killAsGroup(id);
  }

  private inDocker(id: string): Docker.Container {
    return this.context.docker.getContainer(id);
  }
}

/**
 * Reads the files of a process that the kubelet needs for its statistics. It can't read them
 * itself, because Docker's containers are outside of the node's PID namespace. Returns undefined if
 * the process has exited.
 */
function readProcFiles(pid: number): Record<string, string> | undefined {
  const read = (file: string) => readFileSync(`/proc/${pid}/${file}`, "utf8");
  return unlessErrorCode(["ENOENT", "ESRCH"], () => ({
    cgroup: read("cgroup"),
    "net/dev": read("net/dev"),
  }));
}

/** Returns the CRI data to store in the container's labels, because Docker has no fields for it. */
function buildContainerData(
  config: ContainerConfig & Pick<ContainerData, "metadata">,
  sandbox: PodSandboxConfig,
  createdMs: number,
): ContainerData {
  return {
    metadata: config.metadata,
    labels: config.labels,
    annotations: config.annotations,
    createdMs,
    image: config.image?.userSpecifiedImage || config.image?.image || "",
    logPath:
      config.logPath && sandbox.logDirectory ? join(sandbox.logDirectory, config.logPath) : "",
    tty: config.tty,
    stdin: config.stdin,
    stdinOnce: config.stdinOnce,
  };
}

function fromList(c: ContainerInfo): Container {
  const data = getCriData<ContainerData>(c.Labels);
  return {
    id: c.Id,
    podSandboxId: getSandboxId(c.Labels),
    metadata: data.metadata,
    image: {
      image: data.image,
      annotations: {},
      userSpecifiedImage: data.image,
      runtimeHandler: "docker",
    },
    imageRef: data.imageRef ?? c.ImageID,
    state: criState(c.State),
    createdAt: nanos(data.createdMs),
    labels: data.labels,
    annotations: data.annotations,
  };
}

/** Converts Docker's name of a container's state to CRI's state. */
export function criState(state: string): ContainerState {
  if (state === "running" || state === "paused" || state === "restarting") {
    return ContainerState.CONTAINER_RUNNING;
  }
  if (state === "created") return ContainerState.CONTAINER_CREATED;
  if (state === "exited" || state === "dead" || state === "removing") {
    return ContainerState.CONTAINER_EXITED;
  }
  return ContainerState.CONTAINER_UNKNOWN;
}

function toStatus(c: ContainerInspectInfo, oomKilled: boolean, node: NodeOnHost): ContainerStatus {
  const data = getCriData<ContainerData>(c.Config.Labels);
  const state = criState(c.State.Status);
  const exited = state === ContainerState.CONTAINER_EXITED;

  // Docker reports a container that failed to start as "created" with an error, but the kubelet
  // expects "exited".
  const failed = state === ContainerState.CONTAINER_CREATED && c.State.ExitCode !== 0;
  const finishedMs = Date.parse(c.State.FinishedAt);
  // For a very short-lived container, Docker may report a start time after the finish time.
  const startedMs = Date.parse(c.State.StartedAt);

  return {
    id: c.Id,
    metadata: data.metadata,
    state: failed ? ContainerState.CONTAINER_EXITED : state,
    createdAt: nanos(data.createdMs),
    startedAt: nanos(exited ? Math.min(startedMs, finishedMs) : startedMs),
    finishedAt: nanos(failed ? data.createdMs : finishedMs),
    exitCode: c.State.ExitCode,
    image: {
      image: data.image,
      annotations: {},
      userSpecifiedImage: data.image,
      runtimeHandler: "docker",
    },
    imageRef: data.imageRef ?? c.Image,
    reason: failed ? "ContainerCannotRun" : exited ? exitReason(c.State.ExitCode, oomKilled) : "",
    message: c.State.Error,
    labels: data.labels,
    annotations: data.annotations,
    mounts: (c.Mounts ?? []).map((m) =>
      Mount.create({
        containerPath: m.Destination,
        hostPath: toNodePath(node, m.Source),
        readonly: !m.RW,
      }),
    ),
    logPath: data.logPath,
    user: undefined, // the daemon doesn't report which groups it found in the image
  };
}

/**
 * Returns whether a container may have been OOM-killed although Docker doesn't report it yet.
 * Docker learns of the exit and its cause from two events, in any order. The kubelet reads the
 * status only once, so it is worth waiting for the second one. The exit time is no guide: a busy
 * daemon handles both events seconds later.
 */
function mayHaveRunOutOfMemory({
  State: state,
  HostConfig: { Memory },
}: ContainerInspectInfo): boolean {
  return state.Status === "exited" && state.ExitCode === KILLED_EXIT_CODE && Boolean(Memory);
}

function exitReason(exitCode: number, oomKilled: boolean): string {
  if (oomKilled) return "OOMKilled";
  return exitCode === 0 ? "Completed" : "Error";
}
