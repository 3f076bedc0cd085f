import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Clock } from "@flotilla/base";
import { PAUSE_COMMAND, PAUSE_IMAGE, pauseBinary } from "@flotilla/cri/pause.ts";
import { Channel, Code, RpcError } from "@flotilla/rpc";
import {
  type ActiveFault,
  ControlService,
  type EtcdAccessReply,
  type ExecInPodReply,
  type ExecInPodRequest,
  type Fault,
  Image,
  LifecycleAction,
  type ListBlockedEgressReply,
  type ListeningPod,
  type PodRef,
  type Progress,
  Progress_State,
  type RunActionReply,
  type StatusReply,
} from "@flotilla/rpc/control";
import { type ConnectionEvents, NodeAgentService } from "@flotilla/rpc/node";

/** The subset of flotillad's control API that experiments use. */
export interface Control {
  status(): Promise<StatusReply>;
  kill(target: string): Promise<RunActionReply>;
  /** Returns the identity of a component's leader, or "" if there is none. */
  leader(component: string): Promise<string>;
  /**
   * Warms up fault injection, so that a fault injected within the next minute starts immediately.
   */
  prepareFaults(): Promise<void>;
  inject(fault: Fault, owner: string, leaseMs: number): Promise<ActiveFault>;
  /**
   * Injects a fault and heals it at once.
   * @throws Error if it had no effect
   */
  injectOnce(fault: Fault): Promise<{ message: string; atMs: number }>;
  /**
   * Resolves to "lost" if flotillad no longer has the fault, for example because it was killed, and
   * to "healed" if it was healed manually.
   */
  renew(id: string, leaseMs: number): Promise<ActiveFault | "lost" | "healed">;
  heal(id: string): Promise<ActiveFault | undefined>;
  /** Heals all faults of an owner, including faults that an earlier process injected. */
  healOwned(owner: string): Promise<void>;
  /** Returns the URLs at which a Service is reachable from the host, one per port. */
  serviceUrls(namespace: string, name: string): Promise<string[]>;
  /**
   * Returns a Unix socket that forwards to an address in the cluster network, such as
   * "172.30.0.11:2379".
   */
  openTunnel(address: string): Promise<string>;
  etcdAccess(): Promise<EtcdAccessReply>;
  /**
   * Keeps kube-proxy out of userspace mode until the hold is released or this process exits.
   * @param signal cancels the switch, but doesn't end the hold
   */
  holdNftables(signal: AbortSignal): Promise<NftablesHold | "unsupported">;
  saveSnapshot(name: string, signal: AbortSignal): Promise<void>;
  /** Saves the undo snapshot ahead of `upgrade`, so that no node is paused during a measurement. */
  saveBeforeUpgrade(signal: AbortSignal): Promise<void>;
  /**
   * Upgrades the cluster.
   * @param progress gets a line for each step that is complete
   */
  upgrade(source: string, progress: (text: string) => void, signal: AbortSignal): Promise<void>;
  /**
   * Restores in place if that is possible. Resolves when the snapshot's pods are Ready again.
   * @param onReboot gets a line that says why it isn't, and one for each expired undo snapshot
   */
  restoreSnapshot(
    name: string,
    signal: AbortSignal,
    onReboot?: (text: string) => void,
  ): Promise<void>;
  /**
   * Returns the Unix socket of a node's agent.
   * @throws RpcError if the node is off
   */
  agentSocket(node: string): Promise<string>;
  /**
   * Runs a command in a pod's container, and resolves to its exit code and output.
   * @throws Error if the command can't be started, or doesn't exit in time
   */
  execInPod(request: ExecInPodRequest): Promise<ExecInPodReply>;
  /** Omits the pods that have terminated. */
  listListeningPorts(pods: PodRef[]): Promise<ListeningPod[]>;
  /** Yields the changes of the TCP connections through a node, beginning with an empty message. */
  watchConnections(node: string, signal: AbortSignal): AsyncIterable<ConnectionEvents>;
  /** Lists what the pods of a temporary cluster have tried in vain to reach. */
  listBlockedEgress(): Promise<ListBlockedEgressReply>;
  /** Makes `PAUSE_IMAGE` available to pods. */
  ensurePauseImage(): Promise<void>;
  close(): void;
}

interface NftablesHold {
  /** Aborts if flotillad exits, which ends the hold. */
  lost: AbortSignal;
  release(): Promise<void>;
}

/** What happens to the state that a restore replaces. */
export interface RestorePolicy {
  readonly discard: boolean;
  /** Gets the name of the snapshot in which it was saved. */
  onSaved(name: string): void;
}

const TIMEOUT_MS = 30_000;
const RESTORE_TIMEOUT_MS = 600_000;
const PROXY_SWITCH_TIMEOUT_MS = 150_000;
const UPGRADE_STEP_TIMEOUT_MS = 300_000;

export function connectControl(socket: string, clock: Clock, restores?: RestorePolicy): Control {
  const channel = new Channel(`unix://${socket}`, { clock });
  const options = { timeoutMs: TIMEOUT_MS };

  const classifyError = (error: unknown): "lost" | "healed" => {
    if (error instanceof RpcError && error.code === Code.NOT_FOUND) return "lost";
    if (error instanceof RpcError && error.code === Code.ABORTED) return "healed";
    throw error;
  };

  const agentSocket = async (node: string) =>
    (await channel.call(ControlService.nodeShell, { node }, options)).agentSocket;

  return {
    status: () => channel.call(ControlService.status, {}, options),
    kill: (target) =>
      channel.call(ControlService.runAction, { action: LifecycleAction.KILL, target }, options),
    leader: async (component) =>
      (await channel.call(ControlService.leader, { component }, options)).identity,
    prepareFaults: async () => void (await channel.call(ControlService.prepareFaults, {}, options)),
    inject: (fault, owner, leaseMs) =>
      channel.call(ControlService.inject, { fault, owner, leaseMs }, options),
    async injectOnce(fault) {
      const { id, sinceMs } = await channel.call(
        ControlService.inject,
        { fault, owner: "one-shot fault", leaseMs: TIMEOUT_MS },
        options,
      );
      const { hits, effect } = (await channel.call(ControlService.heal, { ids: [id] }, options))
        .faults[0]!;
      if (hits === 0) throw new Error(`the fault had no effect: ${effect}`);
      return { message: effect, atMs: sinceMs };
    },
    renew: (id, leaseMs) =>
      channel
        .call(ControlService.renew, { ids: [id], leaseMs }, options)
        .then(({ faults }) => faults[0] ?? "lost", classifyError),
    heal: (id) =>
      channel.call(ControlService.heal, { ids: [id] }, options).then(
        ({ faults }) => faults[0],
        (error) => void classifyError(error),
      ),
    async healOwned(owner) {
      const { faults } = await channel.call(ControlService.listFaults, {}, options);
      const ids = faults.filter((fault) => fault.owner === owner).map(({ id }) => id);
      if (ids.length > 0) {
        await channel.call(ControlService.heal, { ids }, options).catch(classifyError);
      }
    },
    serviceUrls: async (namespace, name) =>
      (await channel.call(ControlService.serviceUrl, { namespace, name, colocated: true }, options))
        .urls,
    openTunnel: async (address) =>
      (await channel.call(ControlService.openTunnel, { address }, options)).socket,
    agentSocket,
    async *watchConnections(node, signal) {
      const agent = new Channel(`unix://${await agentSocket(node)}`, { clock });
      try {
        yield* agent.replies(NodeAgentService.watchConnections, {}, { signal });
      } finally {
        agent.close();
      }
    },
    listListeningPorts: async (pods) =>
      (await channel.call(ControlService.listening, { pods }, options)).pods,
    listBlockedEgress: () => channel.call(ControlService.listBlockedEgress, {}, options),
    etcdAccess: () => channel.call(ControlService.etcdAccess, {}, options),
    execInPod: (request) =>
      channel.call(ControlService.execInPod, request, {
        timeoutMs: request.timeoutMs + TIMEOUT_MS,
      }),
    holdNftables: (signal) => holdNftables(channel, signal),
    async saveSnapshot(name, signal) {
      for await (const _ of channel.replies(
        ControlService.saveSnapshot,
        { name, skipExternalVolumes: false },
        { signal },
      )) {
      }
    },
    async saveBeforeUpgrade(signal) {
      if (restores?.discard) return;
      const replies = channel.replies(ControlService.saveBeforeUpgrade, {}, { signal });
      await followErasingCall(replies, restores, () => {});
    },
    upgrade(source, progress, signal) {
      const request = { source, timeoutMs: UPGRADE_STEP_TIMEOUT_MS, discard: restores?.discard };
      const replies = channel.replies(ControlService.upgrade, request, { signal });
      return followErasingCall(replies, restores, ({ state, message }) => {
        if (state === Progress_State.DONE || state === Progress_State.INFO) progress(message);
      });
    },
    restoreSnapshot(name, signal, onReboot) {
      const request = {
        name,
        timeoutMs: RESTORE_TIMEOUT_MS,
        discard: restores?.discard ?? false,
        inPlace: true,
        namespace: "",
      };
      const replies = channel.replies(ControlService.restoreSnapshot, request, { signal });
      return followErasingCall(replies, restores, ({ message }) => {
        if (/^(Rebooting|Deleted)/.test(message)) onReboot?.(message);
      });
    },
    ensurePauseImage: () => ensurePauseImage(channel),
    close: () => channel.close(),
  };
}

async function holdNftables(
  channel: Channel,
  signal: AbortSignal,
): Promise<NftablesHold | "unsupported"> {
  signal.throwIfAborted();
  const stream = new AbortController();
  const close = () => stream.abort();
  const replies = channel.replies(ControlService.holdNftables, {}, { signal: stream.signal });

  signal.addEventListener("abort", close);
  try {
    const { value: hold } = await replies.next();
    if (!hold) throw new Error("kube-proxy was not switched to nftables mode");

    const lost = new AbortController();
    const onEnd = () => lost.abort(new Error("flotillad has exited, which ends the nftables mode"));
    replies.next().then(onEnd, onEnd);

    const release = async () => {
      if (lost.signal.aborted) return;
      const options = { timeoutMs: PROXY_SWITCH_TIMEOUT_MS };
      await channel.call(ControlService.releaseNftables, hold, options).finally(close);
    };
    return { lost: lost.signal, release };
  } catch (error) {
    if (error instanceof RpcError && error.code === Code.UNIMPLEMENTED) return "unsupported";
    throw error;
  } finally {
    signal.removeEventListener("abort", close);
  }
}

async function ensurePauseImage(channel: Channel): Promise<void> {
  const options = { timeoutMs: TIMEOUT_MS };
  const { config } = await channel.call(ControlService.status, {}, options);
  if (config?.runtime === "docker") return; // its adapter builds the image

  const { images } = await channel.call(ControlService.listImages, {}, options);
  if (images.some(({ name }) => name === PAUSE_IMAGE)) return;

  const directory = mkdtempSync(join(tmpdir(), "flotilla-pause-"));
  try {
    const path = join(directory, "root");
    mkdirSync(path, { mode: 0o755 });
    writeFileSync(join(path, PAUSE_COMMAND[0]), pauseBinary(), { mode: 0o755 });
    const image = Image.create({ name: PAUSE_IMAGE, entrypoint: [...PAUSE_COMMAND] });
    await channel.call(ControlService.addImage, { image, path }, options);
  } finally {
    rmSync(directory, { recursive: true });
  }
}

/**
 * Follows the progress of a call that may erase data.
 * @throws Error with the remedy, if the cluster can't be saved first
 */
async function followErasingCall(
  replies: AsyncIterable<Progress>,
  policy: RestorePolicy | undefined,
  onProgress: (event: Progress) => void,
): Promise<void> {
  try {
    for await (const event of replies) {
      if (event.undoSnapshot) {
        policy?.onSaved(event.undoSnapshot);
      } else {
        onProgress(event);
      }
    }
  } catch (error) {
    if (!(error instanceof RpcError) || error.code !== Code.ABORTED) throw error;
    throw new Error(`${error.message}. To erase it anyway, add --discard`, { cause: error });
  }
}
