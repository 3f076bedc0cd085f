import type { Clock } from "@flotilla/base";
import {
  droppedPackets,
  type Effect,
  getTableName,
  type InjectedFault,
  lossEffect,
} from "@flotilla/control";
import { run } from "@flotilla/process/command.ts";
import type { LossFault } from "@flotilla/rpc/node";
import type { Link } from "../sandbox/sandbox.ts";
import { peerMatches } from "./network-interfaces.ts";

/** The network namespace of a node or of the gateway. */
export interface HostNetwork {
  /** The command prefix that runs a process in the network namespace. */
  enter: readonly string[];
  /** Returns the interface to the node network, or undefined while there is none. */
  link(): Promise<Link | undefined>;
  /**
   * The TCP port of the node agent. It is only set in a multi-host cluster, where a host has no
   * single link to the others.
   */
  agentPort?: number | undefined;
}

/** Returns an `nft` batch that deletes a fault's table, and also succeeds if there is none. */
const deleteTable = (id: string): string =>
  `table inet ${getTableName(id)}\ndelete table inet ${getTableName(id)}\n`;

/**
 * Translates a fault into an `nft` batch. The chain runs before connection tracking, and every rule
 * counts the packets that it drops.
 */
export function lossRules(
  id: string,
  { senders, lossPermille }: LossFault,
  link: Link | undefined,
  agentPort?: number,
): string {
  // `meta random` has 32 bits. Unlike `numgen`, it is part of every kernel that has nftables.
  const threshold = Math.round((lossPermille / 1000) * 2 ** 32);
  const sampling = lossPermille < 1000 ? ` meta random < ${threshold}` : "";
  // With br_netfilter, the gateway's hooks also see the frames that its bridge forwards between
  // nodes.
  const received = link ? `iifname "${link.device}" ether daddr ${link.macAddress}` : "";
  const matches = senders.flatMap((flow) => peerMatches(flow, "saddr", agentPort));
  const rules = matches.map(
    (match) => `    ${`${received} ${match}`.trim()}${sampling} counter drop\n`,
  );
  const chain = `  chain incoming {\n    type filter hook prerouting priority -400; policy accept;\n${rules.join("")}  }\n`;
  return `${deleteTable(id)}table inet ${getTableName(id)} {\n${chain}}\n`;
}

/**
 * Drops packets with nftables, so it needs no running process. The receiver drops them: a sender's
 * TCP would learn of the drop, and behave as if its own queue were full.
 */
export class PacketLoss implements InjectedFault {
  private readonly id: string;
  private readonly fault: LossFault;
  private readonly network: HostNetwork;
  private readonly clock: Clock;
  private rules: string | undefined;
  sinceMs: number | undefined;

  constructor(id: string, fault: LossFault, network: HostNetwork, clock: Clock) {
    this.id = id;
    this.fault = fault;
    this.network = network;
    this.clock = clock;
  }

  async apply(): Promise<void> {
    const link = await this.network.link();
    const { agentPort } = this.network;
    const rules = (link || agentPort) && lossRules(this.id, this.fault, link, agentPort);
    if (!rules || rules === this.rules) return;
    await this.nft(["-f", "-"], rules);
    this.rules = rules;
    this.sinceMs ??= this.clock.now();
  }

  async effect(): Promise<Effect> {
    const hits = this.rules
      ? droppedPackets(await this.nft(["-j", "list", "table", "inet", getTableName(this.id)]))
      : 0;
    return lossEffect(hits);
  }

  async heal(): Promise<void> {
    await this.nft(["-f", "-"], deleteTable(this.id));
    this.rules = undefined;
  }

  private nft(args: readonly string[], stdin = ""): Promise<string> {
    return run([...this.network.enter, "nft", ...args], { stdin });
  }
}
