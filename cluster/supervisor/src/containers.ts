import type { Clock } from "@flotilla/base";
import { isAlive, type ProcessId, readStat } from "@flotilla/process/proc.ts";
import { Channel } from "@flotilla/rpc";
import { RuntimeServiceService as Cri } from "@flotilla/rpc/cri";
import { loggedComponents } from "./logs.ts";

/** A container with one of the cluster's own components, such as etcd. */
export interface SystemContainer {
  component: string;
  /** The number of times that the kubelet has started it again. */
  attempt: number;
  state: "running" | "paused" | "exited";
  main: ProcessId | undefined;
}

type Known = Pick<SystemContainer, "component" | "attempt" | "main"> & { pod: string };

/** `flotilla status` and others wait for this answer, so they don't wait long for a runtime that hangs. */
const TIMEOUT_MS = 2000;

/**
 * Finds the cluster's own components among a machine's containers, by asking its container runtime over CRI.
 *
 * The runtime may be paused or may have just been killed. Then the last answer is used. What it says about processes is checked
 * against /proc each time, so a component that has ended meanwhile isn't reported as running. If there has been no answer yet,
 * the components are those that have written logs.
 */
export class SystemContainers {
  private readonly channel: Channel;
  private readonly podLogs: string;
  private last: Known[] | undefined;
  /** Containers that have started, by their ids. Their process never changes, so the runtime is asked only once for each. */
  private started = new Map<string, Known>();

  constructor(socket: string, podLogs: string, clock: Clock) {
    this.channel = new Channel(`unix://${socket}`, { clock });
    this.podLogs = podLogs;
  }

  async list(): Promise<SystemContainer[]> {
    // A paused or killed runtime fails in many ways, and is a normal state here; see above.
    this.last = await this.ask().catch(() => this.last);
    const known = this.last ?? loggedComponents(this.podLogs).map((component) => ({ component, attempt: 0, main: undefined }));
    return known.map(({ component, attempt, main }) => {
      const state = !isAlive(main) ? "exited" : readStat(main!.pid)?.state === "T" ? "paused" : "running";
      return { component, attempt, state, main: state === "exited" ? undefined : main };
    });
  }

  close(): void {
    this.channel.close();
  }

  private async ask(): Promise<Known[]> {
    const labelSelector = { "io.kubernetes.pod.namespace": "kube-system" };
    const filter = { id: "", state: undefined, podSandboxId: "", labelSelector };
    const { containers } = await this.channel.call(Cri.listContainers, { filter }, { timeout_ms: TIMEOUT_MS });
    const all = await Promise.all(containers.map(async ({ id }) => ({ id, found: this.started.get(id) ?? (await this.describe(id)) })));
    this.started = new Map(all.flatMap(({ id, found }) => (found?.main ? [[id, found]] : [])));
    const newest = new Map<string, Known>();
    for (const { found } of all) {
      if (!found) continue;
      const key = `${found.pod}/${found.component}`;
      const other = newest.get(key);
      if (!other || other.attempt < found.attempt || (other.attempt === found.attempt && found.main)) newest.set(key, found);
    }
    return [...newest.values()];
  }

  /** Returns undefined if the container isn't one of ours or has been removed. */
  private async describe(containerId: string): Promise<Known | undefined> {
    const request = { containerId, verbose: true };
    // The container may be gone or the runtime may have just been killed. The next call asks again.
    const answer = await this.channel.call(Cri.containerStatus, request, { timeout_ms: TIMEOUT_MS }).catch(() => undefined);
    const status = answer?.status;
    if (!status?.image?.image.startsWith("flotilla/")) return undefined;
    const { pid = 0 } = JSON.parse(answer?.info["info"] ?? "{}") as { pid?: number };
    const stat = pid > 0 ? readStat(pid) : undefined;
    return {
      pod: status.labels["io.kubernetes.pod.uid"] ?? "",
      component: status.labels["io.kubernetes.container.name"] ?? "",
      attempt: status.metadata?.attempt ?? 0,
      main: stat && { pid, start_ticks: stat.start_ticks },
    };
  }
}
