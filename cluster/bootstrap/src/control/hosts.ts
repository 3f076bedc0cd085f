import { isPodReady, type Node, Nodes, Pods } from "@flotilla/api";
import type { ApiClient, ClientConfig } from "@flotilla/client";
import { UsageError } from "@flotilla/control/errors.ts";
import { type HostProcess, startInPod, startLocal } from "./remote-process.ts";

/** Selects pods that share the host's network and PID namespaces. */
const HELPERS = { namespace: "kube-system", labelSelector: "k8s-app=pod-network" };

/** Runs commands on any host of the cluster. It needs no agent or open port beyond what every node already has. */
export class Hosts {
  private readonly api: ApiClient;
  private readonly access: ClientConfig;
  /** The name of this host. */
  readonly self: string;

  constructor(api: ApiClient, access: ClientConfig, self: string) {
    this.api = api;
    this.access = access;
    this.self = self;
  }

  async nodes(): Promise<Node[]> {
    return (await this.api.list(Nodes)).items;
  }

  /**
   * Starts a process on a host as root.
   * @throws UsageError if the host is unreachable
   */
  async start(host: string, command: readonly string[]): Promise<HostProcess> {
    if (host === this.self) return startLocal(command);
    const { items } = await this.api.list(Pods, { ...HELPERS, fieldSelector: `spec.nodeName=${host}` });
    const pod = items.find(isPodReady);
    if (!pod) throw new UsageError(`${host} can't be reached: no pod of the DaemonSet pod-network is ready there`);
    return startInPod(this.access, pod.metadata.name, command);
  }

  /**
   * Runs a command on a host to completion and resolves to its stdout.
   * @throws Error with its stderr
   */
  async run(host: string, command: readonly string[]): Promise<string> {
    const child = await this.start(host, command);
    child.closeStdin();
    const problem = await child.exited;
    if (problem !== undefined) throw new Error(`${host}: ${problem}`);
    return child.output();
  }
}

/** Wraps a command so that it runs in the host's mount namespace, even from a container. */
export const inHostMountNamespace = (command: readonly string[]): string[] => ["nsenter", "--target=1", "--mount", "--", ...command];

/** Returns the node's InternalIP, or "". */
export const addressOf = ({ status }: Node): string => status?.addresses?.find(({ type }) => type === "InternalIP")?.address ?? "";

/** Whether the host is behind NAT. Its node IP is then the first address of its pod CIDR (`flotilla join --behind-nat`). */
export const isBehindNat = (node: Node): boolean => node.spec?.podCIDRs?.some((range) => range.startsWith(`${addressOf(node)}/`)) === true;
