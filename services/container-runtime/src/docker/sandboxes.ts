import { hostname } from "node:os";
import { waitFor } from "@flotilla/base";
import { criErrors, isConnected, matchesSandbox, nanos, podAttachment } from "@flotilla/cri";
import {
  NamespaceMode,
  type PodSandbox,
  type PodSandboxConfig,
  type PodSandboxFilter,
  PodSandboxState,
  type PodSandboxStatusResponse,
} from "@flotilla/cri/messages.ts";
import { readNamespaceId } from "@flotilla/process/proc.ts";
import type Docker from "dockerode";
import type { ContainerInfo, ContainerInspectInfo } from "dockerode";
import {
  daemon,
  describeFailure,
  getHttpStatus,
  ignoreStatuses,
  undefinedIfNotFound,
} from "./api.ts";
import type { DockerContext } from "./context.ts";
import {
  containerName,
  getCriData,
  hasCriData,
  isManaged,
  type SandboxData,
  sandboxLabels,
} from "./labels.ts";
import { pauseInNetwork } from "./pause-image.ts";
import type { NetworkState, SandboxFiles } from "./sandbox-files.ts";

/**
 * The path at which the pause container of a host-network pod finds the node's network namespace.
 */
const NODE_NETNS = "/node-netns";
const JOIN_TIMEOUT_MS = 30_000;
const JOIN_POLL_MS = 5;

/**
 * Manages this runtime's Docker sandboxes. Each has a pause container without a Docker network. It
 * gets its network from CNI, or uses the node's.
 */
export class Sandboxes {
  private readonly context: DockerContext;
  private readonly files: SandboxFiles;
  /**
   * Sandboxes that are being created. They aren't listed yet, since the kubelet would consider them
   * dead and replace them.
   */
  private readonly unfinished = new Set<string>();

  constructor(context: DockerContext, files: SandboxFiles) {
    this.context = context;
    this.files = files;
  }

  async run(config: PodSandboxConfig): Promise<string> {
    if (!config.metadata) throw criErrors.missing("config.metadata");
    await this.releaseVanished().catch((error) =>
      this.context.log.warn("could not release the addresses of removed sandboxes", { error }),
    );

    const options = config.linux?.securityContext?.namespaceOptions;
    const namespaces = {
      network: options?.network ?? 0,
      pid: options?.pid ?? NamespaceMode.CONTAINER,
      ipc: options?.ipc ?? 0,
    };
    const hostNetwork = namespaces.network === NamespaceMode.NODE;
    const { metadata, labels, annotations } = config;

    const id = await this.create(config, {
      metadata,
      labels,
      annotations,
      hostNetwork,
      namespaces,
      createdMs: this.context.clock.now(),
    });

    this.unfinished.add(id);
    try {
      await daemon("failed to start the sandbox", this.inDocker(id).start());
      this.files.saveResolvConf(id, config.dnsConfig);
      this.files.saveNetwork(id, await this.connect(id, config, hostNetwork));
      return id;
    } catch (error) {
      await ignoreStatuses(this.inDocker(id).remove({ force: true })).catch((failure) =>
        this.context.log.warn("could not remove a sandbox that failed to start", {
          sandbox: id,
          error: failure,
        }),
      );
      this.files.remove(id);
      throw error;
    } finally {
      this.unfinished.delete(id);
    }
  }

  /**
   * Releases the addresses and host ports of the sandboxes that somebody has removed with
   * `docker rm`. The kubelet never stops those, because they aren't listed any more.
   */
  private async releaseVanished(): Promise<void> {
    const listed = new Set((await this.context.lists.get("sandbox")).map(({ Id }) => Id));
    for (const id of this.files.listIds().filter((each) => !listed.has(each))) {
      // The list may be older than a sandbox that has just been created.
      if (await this.inspect(id).catch(undefinedIfNotFound)) continue;
      const { networked, metadata } = this.files.loadNetwork(id);
      if (networked) {
        await this.context.network.remove(podAttachment(id, "", { metadata, portMappings: [] }));
      }
      this.files.remove(id);
    }
  }

  /**
   * Creates the pause container, adding a random suffix if another cluster or an earlier run has
   * left a container with its name.
   */
  private async create(config: PodSandboxConfig, data: SandboxData): Promise<string> {
    const name = containerName("POD", data.metadata, data.metadata.attempt);
    const request = pauseRequest(this.context, await this.context.getPauseImageId(), config, data);
    const attempt = (as: string) => this.context.docker.createContainer({ ...request, name: as });
    try {
      return (await attempt(name)).id;
    } catch (error) {
      if (getHttpStatus(error) === 409) {
        return (await daemon("create the sandbox", attempt(`${name}_${nameSuffix(this.context)}`)))
          .id;
      }
      throw criErrors.failed("failed to create the sandbox", describeFailure(error));
    }
  }

  /** Sets up the network of a running sandbox. */
  private async connect(
    id: string,
    config: PodSandboxConfig,
    hostNetwork: boolean,
  ): Promise<NetworkState> {
    const { State } = await this.inDocker(id).inspect();
    if (hostNetwork) {
      await this.waitForNodeNetwork(State.Pid);
      return { ips: [], networked: false, hostNetworkPid: State.Pid };
    }
    const connection = await this.context.network.add(
      podAttachment(id, `/proc/${State.Pid}/ns/net`, config),
    );
    return { ...connection, metadata: config.metadata, networked: true };
  }

  /**
   * Waits until a pause process has joined the node's network, or has exited. Containers that start
   * earlier would have no network.
   */
  private async waitForNodeNetwork(pid: number): Promise<void> {
    const { clock } = this.context;
    const hasJoined = () => isAttachedToNode({ ips: [], networked: false, hostNetworkPid: pid });
    const polling = { timeoutMs: JOIN_TIMEOUT_MS, intervalMs: JOIN_POLL_MS };
    if (!(await waitFor(clock, polling, hasJoined))) {
      throw criErrors.failed("failed to start the sandbox", "it did not join the node's network");
    }
  }

  private async inspect(id: string): Promise<ContainerInspectInfo> {
    const found = await this.inDocker(id)
      .inspect()
      .catch((error) => {
        if (getHttpStatus(error) === 404) throw criErrors.sandboxNotFound(id);
        throw error;
      });
    if (!isManaged(this.context.labels, "sandbox", found.Config.Labels)) {
      throw criErrors.sandboxNotFound(id);
    }
    return found;
  }

  async stop(id: string): Promise<void> {
    const found = await this.inspect(id).catch(undefinedIfNotFound);
    if (!found) return;
    const state = this.files.loadNetwork(found.Id);
    if (state.networked) {
      const data = getCriData<SandboxData>(found.Config.Labels);
      const netns = found.State.Running ? `/proc/${found.State.Pid}/ns/net` : "";
      await this.context.network.remove(
        podAttachment(found.Id, netns, { metadata: data.metadata, portMappings: [] }),
      );
      this.files.saveNetwork(found.Id, { ...state, networked: false });
    }
    await daemon(
      "stop the sandbox",
      ignoreStatuses(this.inDocker(found.Id).kill({ signal: "SIGKILL" }), [404, 409]),
    );
  }

  async remove(id: string): Promise<void> {
    const found = await this.inspect(id).catch(undefinedIfNotFound);
    if (found) {
      await daemon(
        "remove the sandbox",
        ignoreStatuses(this.inDocker(found.Id).remove({ force: true, v: true }), [404, 409]),
      );
    }
    this.files.remove(found?.Id ?? id);
  }

  async status(id: string, verbose: boolean): Promise<PodSandboxStatusResponse> {
    const found = await this.inspect(id);
    const data = getCriData<SandboxData>(found.Config.Labels);
    const network = this.files.loadNetwork(found.Id);
    const [ip = "", ...more] = network.ips;
    return {
      status: {
        ...toPodSandbox(found.Id, data, found.State.Running && isAttachedToNode(network)),
        network: { ip, additionalIps: more.map((address) => ({ ip: address })) },
        linux: { namespaces: { options: { ...data.namespaces, targetId: "" } as never } },
      },
      info: verboseInfo(verbose, { pid: found.State.Pid }),
    };
  }

  async list(filter: PodSandboxFilter | undefined): Promise<PodSandbox[]> {
    const found = await this.context.lists.get("sandbox");
    const isReady = (c: ContainerInfo) =>
      c.State === "running" && isAttachedToNode(this.files.loadNetwork(c.Id));
    return found
      .filter((c) => hasCriData(c.Labels) && !this.unfinished.has(c.Id))
      .map((c) => toPodSandbox(c.Id, getCriData<SandboxData>(c.Labels), isReady(c)))
      .filter((s) => matchesSandbox(s, filter));
  }

  async criData(id: string): Promise<SandboxData> {
    return getCriData<SandboxData>((await this.inspect(id)).Config.Labels);
  }

  async pid(id: string): Promise<number> {
    return (await this.inspect(id)).State.Pid;
  }

  private inDocker(id: string): Docker.Container {
    return this.context.docker.getContainer(id);
  }
}

/** Returns Docker's request for the pause container of a sandbox. */
function pauseRequest(
  context: DockerContext,
  image: string,
  config: PodSandboxConfig,
  data: SandboxData,
) {
  const { hostNetwork, namespaces } = data;
  return {
    Image: image,
    Hostname: hostNetwork ? hostname() : config.hostname || undefined,
    Labels: sandboxLabels(context.labels, data),
    // Docker can't start a container in a network namespace given by path. So the pause container
    // joins the node's namespace itself, and the pod's other containers share the pause
    // container's.
    Entrypoint: hostNetwork ? pauseInNetwork(NODE_NETNS) : undefined,
    HostConfig: {
      CgroupParent: context.podsCgroup,
      NetworkMode: "none",
      IpcMode: namespaces.ipc === NamespaceMode.NODE ? "host" : "shareable",
      PidMode: namespaces.pid === NamespaceMode.NODE ? "host" : undefined,
      LogConfig: { Type: "none", Config: {} },
      Sysctls: config.linux?.sysctls ?? {},
      ...(hostNetwork
        ? { Binds: [`/proc/${process.pid}/ns/net:${NODE_NETNS}:ro`], CapAdd: ["SYS_ADMIN"] }
        : {}),
    },
  };
}

export function verboseInfo(
  verbose: boolean,
  info: Record<string, unknown>,
): Record<string, string> {
  return verbose ? { info: JSON.stringify(info) } : {};
}

export function nameSuffix(context: DockerContext): string {
  return Buffer.from(context.random.bytes(4)).toString("hex");
}

/**
 * Returns whether a sandbox is still attached to this node's network. Docker containers survive a
 * node restart, but the node then has a new network namespace.
 */
function isAttachedToNode({ hostInterfaces = [], hostNetworkPid }: NetworkState): boolean {
  if (hostNetworkPid !== undefined) {
    const nodeNamespace = readNamespaceId(hostNetworkPid, "net");
    return nodeNamespace === undefined || nodeNamespace === readNamespaceId("self", "net");
  }
  return isConnected(hostInterfaces);
}

function toPodSandbox(id: string, data: SandboxData, running: boolean): PodSandbox {
  return {
    id,
    metadata: data.metadata,
    state: running ? PodSandboxState.SANDBOX_READY : PodSandboxState.SANDBOX_NOTREADY,
    createdAt: nanos(data.createdMs),
    labels: data.labels,
    annotations: data.annotations,
    runtimeHandler: "docker",
  };
}
