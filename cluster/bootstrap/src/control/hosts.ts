import { Readable } from "node:stream";
import { type Node, Nodes } from "@flotilla/api";
import { type Clock, joinHostPort } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import { type AgentNode, callAgent, requireNode } from "@flotilla/control/nodes.ts";
import { TunnelSockets } from "@flotilla/control/tunnel-sockets.ts";
import { execOnNode } from "@flotilla/node-agent/exec-client.ts";
import { Channel, type UnaryMethod } from "@flotilla/rpc";
import { AGENT_PORT, AGENT_SOCKET, agentTunnel } from "../agent-port.ts";

/** A host of the cluster, reached through its agent. */
export class HostNode implements AgentNode {
  readonly container = "responsive";
  readonly name: string;
  readonly address: string;
  readonly peerAddress: string;
  /** A local socket that leads to the agent. */
  readonly socket: string;
  readonly channel: Channel;

  constructor(node: Node, socket: string, clock: Clock) {
    this.name = node.metadata.name ?? "";
    this.address = getInternalIp(node);
    // Behind NAT, this host's packets can't be told apart from the packets of other hosts there.
    this.peerAddress = isBehindNat(node) ? "" : this.address;
    this.socket = socket;
    this.channel = new Channel(`unix://${socket}`, { clock });
  }

  call<Q, R>(method: UnaryMethod<Q, R>, request: Q, timeoutMs?: number): Promise<R> {
    const unreachable = `the agent of ${this.name} can't be reached at ${joinHostPort(this.address, AGENT_PORT)}. The host is down, its firewall blocks that port, or it has joined with kubeadm`;
    return callAgent(this.channel, method, request, { timeoutMs, unreachable });
  }
}

/** The hosts of the cluster. They are known from the API, and controlled without it. */
export class Hosts {
  /** The name of this host. */
  readonly self: string;
  private readonly api: ApiClient;
  private readonly clock: Clock;
  private readonly tunnels: TunnelSockets;
  private known = new Map<string, HostNode>();

  /** @param dir for the sockets that lead to other hosts */
  constructor(api: ApiClient, clock: Clock, self: string, dir: string) {
    this.api = api;
    this.clock = clock;
    this.self = self;
    this.tunnels = new TunnelSockets(dir, (address) => agentTunnel(address));
  }

  /** Lists the Node objects, and updates `all`. */
  async nodes(): Promise<Node[]> {
    const { items } = await this.api.list(Nodes);
    const reachable = items.filter((node) => getInternalIp(node) !== "");
    const found = await Promise.all(
      reachable.map(async (node) => ({ node, socket: await this.getSocket(node) })),
    );
    const before = this.known;
    const hosts = found.map(({ node, socket }) => {
      const known = before.get(node.metadata.name ?? "");
      return known?.address === getInternalIp(node)
        ? known
        : new HostNode(node, socket, this.clock);
    });
    this.known = new Map(hosts.map((host) => [host.name, host]));
    for (const host of before.values()) if (!hosts.includes(host)) host.channel.close();
    return items;
  }

  /** Returns the hosts of the last list. */
  all(): HostNode[] {
    return [...this.known.values()];
  }

  /**
   * Returns the host with this name. The API is only asked about a host that isn't known yet.
   * @throws UsageError if there is no such host
   */
  async find(name: string): Promise<HostNode> {
    if (!this.known.has(name)) await this.nodes();
    return requireNode(this.all(), name);
  }

  /**
   * Runs a command on a host and resolves to its stdout.
   * @throws Error with its stderr
   */
  async run(name: string, command: string[]): Promise<string> {
    const stdout: Buffer[] = [];
    const stderr: Buffer[] = [];
    const streams = {
      stdin: Readable.from([]),
      stdout: (data: Buffer) => stdout.push(data),
      stderr: (data: Buffer) => stderr.push(data),
    };
    const code = await execOnNode(
      (await this.find(name)).channel,
      { command, env: {}, terminal: undefined },
      streams,
    ).exitCode;
    if (code !== 0) {
      throw new Error(
        `${name}: ${command[0]} exited with ${code}: ${Buffer.concat(stderr).toString().trim()}`,
      );
    }
    return Buffer.concat(stdout).toString();
  }

  close(): void {
    for (const host of this.all()) host.channel.close();
    this.tunnels.close();
  }

  private async getSocket(node: Node): Promise<string> {
    return node.metadata.name === this.self
      ? AGENT_SOCKET
      : this.tunnels.open(joinHostPort(getInternalIp(node), AGENT_PORT));
  }
}

/** Returns the node's InternalIP, or "". */
export const getInternalIp = ({ status }: Node): string =>
  status?.addresses?.find(({ type }) => type === "InternalIP")?.address ?? "";

/**
 * Returns whether the host is behind NAT. Its node IP is then the first address of its pod CIDR
 * (`flotilla join --behind-nat`).
 */
const isBehindNat = (node: Node): boolean =>
  node.spec?.podCIDRs?.some((range) => range.startsWith(`${getInternalIp(node)}/`)) === true;
