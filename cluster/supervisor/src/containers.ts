import { isAlive, type ProcessId, readStat } from "@flotilla/process/proc.ts";
import type { Channel } from "@flotilla/rpc";
import { type ContainerStatus, RuntimeServiceService as Cri } from "@flotilla/rpc/cri";
import { loggedComponents } from "./logs.ts";

/** A container that runs a system component, such as etcd. */
export interface SystemContainer {
  component: string;
  /** The container's restart count. */
  attempt: number;
  /** The container's main process, or undefined if it has exited. */
  main: ProcessId | undefined;
}

type ContainerInfo = SystemContainer & { podName: string; podUid: string; createdAtNs: number };

/**
 * The timeout of CRI calls. It is short, because `flotilla status` and others must not block on a
 * hung runtime.
 */
const TIMEOUT_MS = 2000;

/**
 * Lists a node's system containers over CRI.
 *
 * If the runtime is paused or was killed, the last response is used. Its pids are checked against
 * /proc on every call, so a component that has since exited isn't reported as running. Before the
 * first response, components are inferred from their log directories.
 */
export class SystemContainers {
  private readonly channel: Pick<Channel, "call">;
  private readonly podLogs: string;
  private last: ContainerInfo[] | undefined;
  /** Cache of started containers by ID. Their pid never changes, so each is only inspected once. */
  private started = new Map<string, ContainerInfo>();

  /** @param channel must report pids as this process sees them */
  constructor(channel: Pick<Channel, "call">, podLogs: string) {
    this.channel = channel;
    this.podLogs = podLogs;
  }

  /** Queries the runtime. It never fails. */
  async refresh(): Promise<void> {
    // A paused or killed runtime fails in many ways, and is a normal state here; see above.
    this.last = await this.fetch().catch(() => this.last);
  }

  /** Returns the containers of the last response. */
  known(): SystemContainer[] {
    const known =
      this.last ??
      loggedComponents(this.podLogs).map((component) => ({
        component,
        attempt: 0,
        main: undefined,
      }));
    return known.map(({ component, attempt, main }) => ({
      component,
      attempt,
      main: isAlive(main) ? main : undefined,
    }));
  }

  private async fetch(): Promise<ContainerInfo[]> {
    const labelSelector = { "io.kubernetes.pod.namespace": "kube-system" };
    const filter = { id: "", state: undefined, podSandboxId: "", labelSelector };
    const { containers } = await this.channel.call(
      Cri.listContainers,
      { filter },
      { timeoutMs: TIMEOUT_MS },
    );

    const all = await Promise.all(
      containers.map(async ({ id }) => ({
        id,
        found: this.started.get(id) ?? (await this.describe(id)),
      })),
    );
    this.started = new Map();
    for (const { id, found } of all) {
      if (found?.main) this.started.set(id, found);
    }

    const newest = new Map<string, ContainerInfo>();
    for (const { found } of all) {
      if (!found) continue;
      const key = `${found.podName}/${found.component}`;
      const other = newest.get(key);
      if (!other || isNewer(found, other)) newest.set(key, found);
    }

    return [...newest.values()];
  }

  /**
   * Inspects a container. Returns undefined if it isn't a system component or can't be inspected.
   */
  private async describe(containerId: string): Promise<ContainerInfo | undefined> {
    const request = { containerId, verbose: true };
    // The container may be gone or the runtime may have just been killed. The next call retries.
    const response = await this.channel
      .call(Cri.containerStatus, request, { timeoutMs: TIMEOUT_MS })
      .catch(() => undefined);
    const status = response?.status;
    if (!status || !isComponent(status)) return undefined;

    const { pid = 0 } = JSON.parse(response?.info["info"] ?? "{}") as { pid?: number };
    const stat = pid > 0 ? readStat(pid) : undefined;
    return {
      podName: status.labels["io.kubernetes.pod.name"] ?? "",
      podUid: status.labels["io.kubernetes.pod.uid"] ?? "",
      createdAtNs: Number(status.createdAt),
      component: status.labels["io.kubernetes.container.name"] ?? "",
      attempt: status.metadata?.attempt ?? 0,
      main: stat && { pid, startTicks: stat.startTicks },
    };
  }
}

/**
 * Returns whether container `a` has replaced `b`. A static pod keeps its name when its manifest
 * changes, and upstream's kubelet keeps the old pod's containers for up to a minute.
 */
function isNewer(a: ContainerInfo, b: ContainerInfo): boolean {
  if (a.podUid !== b.podUid) return a.createdAtNs > b.createdAtNs;
  return a.attempt > b.attempt || (a.attempt === b.attempt && a.main !== undefined);
}

/** Matches the containers that count as components even if a user has replaced their image. */
const CORE_COMPONENT = /^(etcd|kube-(apiserver|controller-manager|scheduler|proxy))$/;

function isComponent({ image, labels }: ContainerStatus): boolean {
  const name = labels["io.kubernetes.container.name"] ?? "";
  if (CORE_COMPONENT.test(name) && labels["io.kubernetes.pod.name"]?.startsWith(`${name}-`)) {
    return true;
  }

  // The pod that deletes a volume and the clients of a chaos experiment have one of our images, but
  // are no components.
  return name !== "helper-pod" && /^flotilla\/(?!workload:)/.test(image?.image ?? "");
}
