import { type Service, Services } from "@flotilla/api";
import { type Clock, errorMessage, type Logger, Mutex, type Random } from "@flotilla/base";
import { type ApiClient, createInformerFactory } from "@flotilla/client";
import {
  type EgressRule,
  getFamilies,
  getHostAddress,
  HOST_NAME,
  type Isolation,
  type Network,
  parseEgressRule,
} from "@flotilla/cluster-spec";
import { CommandError, run } from "@flotilla/process/command.ts";
import type { BlockedDestination, ListBlockedEgressReply } from "@flotilla/rpc/control";
import type { Driver } from "../../nodes/index.ts";
import type { Resolver } from "../host-dns.ts";
import type { Uplink } from "../uplink.ts";
import { AddressNames } from "./address-names.ts";
import { resolveIsolated } from "./dns-policy.ts";
import {
  allowAddresses,
  installFilter,
  LIST_FILTER,
  parseBlocked,
  type ResolvedAddress,
} from "./filter.ts";

const PROTOCOLS: Record<number, string> = {
  1: "ICMP",
  6: "TCP",
  17: "UDP",
  58: "ICMP",
  132: "SCTP",
};

export interface IsolatorDeps {
  clock: Clock;
  random: Random;
  log: Logger;
  driver: Pick<Driver, "enterGateway">;
  /**
   * The cluster's link to the outside. Undefined if the nodes are on a network that isn't
   * Flotilla's.
   */
  uplink: Uplink | undefined;
}

/**
 * Keeps the nodes and pods of an isolated cluster from reaching anything outside of it.
 *
 * Owns the packet filter in the gateway's namespace, and the file with the names of addresses.
 * Invariants:
 * 1. The cluster has an uplink only if a destination is allowed. Otherwise, no interface leads out.
 * 2. The filter is installed before the uplink opens, and lasts as long as the namespace. It needs
 *    no running process.
 * 3. An address of an allowed name passes the filter before any client learns it.
 */
export class Isolator {
  private readonly network: Network;
  private readonly rules: EgressRule[];
  private readonly names: AddressNames;
  private readonly deps: IsolatorDeps;
  /** The `ResolvedAddress`es that are known to be in the filter, whose capacity bounds them. */
  private readonly allowed = new Set<string>();
  private readonly mutex = new Mutex();
  private services: { client: ApiClient; list(): readonly Service[]; stop(): void } | undefined;

  constructor(isolation: Isolation, network: Network, namesFile: string, deps: IsolatorDeps) {
    this.network = network;
    this.rules = isolation.allowedEgress.map((text) => parseEgressRule(text));
    this.names = new AddressNames(namesFile);
    this.deps = deps;
  }

  /**
   * Installs the filter, and opens the uplink if it is needed. Idempotent.
   * @returns messages for the user
   * @throws Error if either fails. The nodes must not start then
   */
  async open(): Promise<string[]> {
    const { driver, uplink } = this.deps;
    if (!uplink) throw new Error("a cluster whose nodes are containers can't be isolated");

    this.allowed.clear(); // after a stop, the namespace is a new one
    const stdin = installFilter(this.network, this.rules);
    await run([...driver.enterGateway(), "sh", "-eu"], { stdin }).catch((cause) => {
      throw new Error(`could not isolate the cluster: ${describeFailure(cause)}`, { cause });
    });
    if (this.rules.length === 0) return [];

    return uplink.open(this.network, { isIsolated: true }).catch((cause) => {
      throw new Error(`--allow-egress can't take effect: ${describeFailure(cause)}`, { cause });
    });
  }

  /** Responds to a DNS query. Only those for allowed names are passed to `forward`. */
  resolve(query: Buffer, forward: Resolver): Promise<Buffer> {
    const policy = {
      rules: this.rules,
      family: getFamilies(this.network)[0]!,
      names: this.names,
      listServices: () => this.services?.list() ?? [],
      allow: (addresses: readonly ResolvedAddress[]) => this.allow(addresses),
      forward,
    };
    return resolveIsolated(policy, query);
  }

  private async allow(addresses: readonly ResolvedAddress[]): Promise<void> {
    // Concurrent queries share one process, however many a pod sends.
    await this.mutex.runExclusive(async () => {
      const missing = addresses.filter((each) => !this.allowed.has(JSON.stringify(each)));
      if (missing.length === 0) return;

      await run([...this.deps.driver.enterGateway(), "nft", "-f", "-"], {
        stdin: allowAddresses(missing),
      });
      for (const each of missing) this.allowed.add(JSON.stringify(each));
    });
  }

  /** Follows the names of the Services. Does nothing if it is already doing so with this client. */
  watchServices(client: ApiClient): void {
    if (this.services?.client === client) return;
    this.release();

    const { clock, random, log } = this.deps;
    const stopped = new AbortController();
    const informers = createInformerFactory({ client, clock, random, log });
    const { lister } = informers.informer(Services);
    informers.start(stopped.signal);
    this.services = { client, list: () => lister.list(), stop: () => stopped.abort() };
  }

  /** Returns the destinations that were blocked since the cluster last started. */
  async listBlocked(): Promise<ListBlockedEgressReply> {
    const listing = await run([...this.deps.driver.enterGateway(), ...LIST_FILTER]);
    const { packets, isFull } = parseBlocked(listing);

    // A name can have several addresses.
    const unique = new Map<string, BlockedDestination>();
    for (const { address, port, protocol } of packets) {
      const destination = {
        host: this.findName(address) ?? address,
        port,
        protocol: PROTOCOLS[protocol] ?? String(protocol),
      };
      unique.set(JSON.stringify(destination), destination);
    }

    const destinations = [...unique.values()].sort(
      (a, b) =>
        a.host.localeCompare(b.host) || a.port - b.port || a.protocol.localeCompare(b.protocol),
    );
    return { destinations, truncated: isFull };
  }

  private findName(address: string): string | undefined {
    const isHost = getFamilies(this.network).some(
      (family) => getHostAddress(this.network, family) === address,
    );
    return isHost ? HOST_NAME : this.names.find(address);
  }

  /** Stops watching. The cluster stays isolated. */
  release(): void {
    this.services?.stop();
    this.services = undefined;
  }
}

const describeFailure = (error: unknown): string =>
  (error instanceof CommandError && error.printed) || errorMessage(error);
