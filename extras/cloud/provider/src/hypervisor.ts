import type { Clock } from "@flotilla/base";
import { Channel } from "@flotilla/rpc";
import { ControlService, LifecycleAction } from "@flotilla/rpc/control";

/** The VM that backs a Node object. The cloud exposes it as an instance. */
export interface VirtualMachine {
  name: string;
  isControlPlane: boolean;
  isOn: boolean;
  addresses: string[];
  /** The node labels from the cluster file. */
  labels: Record<string, string>;
}

/** Manages the nodes' VMs, like a cloud's hypervisor. */
export interface Hypervisor {
  list(): Promise<VirtualMachine[]>;
  /**
   * Resolves when the VM is powered on.
   * @param capacity the node's capacity; if empty, the host's capacity
   */
  create(name: string, capacity: Record<string, string>): Promise<void>;
  remove(name: string): Promise<void>;
  /** Resolves when its node is Ready. */
  start(name: string): Promise<void>;
  /** Powers it off. */
  stop(name: string): Promise<void>;
  close(): void;
}

const TIMEOUT_MS = 60_000;
const START_TIMEOUT_MS = 120_000;

/**
 * Manages the nodes' VMs through flotillad.
 * @param socket its control socket
 */
export function connectHypervisor(socket: string, clock: Clock): Hypervisor {
  const channel = new Channel(`unix://${socket}`, { clock });
  const options = { timeoutMs: TIMEOUT_MS };

  return {
    async list() {
      const { nodes } = await channel.call(ControlService.listNodes, {}, options);
      return nodes.map(({ name, role, addresses, state, labels }) => ({
        name,
        addresses,
        labels,
        isControlPlane: role === "control-plane",
        isOn: state === "running" || state === "paused",
      }));
    },
    async create(name, capacity) {
      await channel.call(ControlService.addNode, { name, capacity }, options);
    },
    async remove(name) {
      await channel.call(ControlService.removeNode, { name }, options);
    },
    async start(name) {
      for await (const _ of channel.replies(ControlService.start, {
        node: name,
        timeoutMs: START_TIMEOUT_MS,
      })) {
      }
    },
    async stop(name) {
      await channel.call(
        ControlService.runAction,
        { action: LifecycleAction.KILL, target: name },
        options,
      );
    },
    close: () => channel.close(),
  };
}
