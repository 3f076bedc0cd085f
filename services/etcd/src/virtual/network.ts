import type { Message, NodeId } from "@flotilla/raft";
import type { ConnectionEvents, Router } from "@flotilla/rpc/transport";
import { type Enter, runInline, SimConnection, type Wire } from "./connection.ts";
import type { Simulator } from "./simulator.ts";
import type { SimTransport } from "./transport.ts";

export interface NetworkFaults {
  /** The probabilities that a message is lost or duplicated, from 0 to 1. */
  readonly loss: number;
  readonly duplication: number;
  readonly delayMs: readonly [number, number];
}

export const QUIET: NetworkFaults = { loss: 0, duplication: 0, delayMs: [0.1, 0.5] };

/** A running process, as the network sees it. */
export interface Host {
  /** The address at which the process listens. */
  readonly url: string;
  readonly peers: Pick<Router, "handle">;
  readonly clients: Pick<Router, "handle">;
  /** Receives Raft messages. Returns false if the sender has been removed from the cluster. */
  receive(from: NodeId, messages: readonly Message[]): boolean;
  /** Runs code of the process. If the process is paused, the code runs later. */
  readonly enter: Enter;
}

/** The timeout after which a half-open connection is closed (as in `peer/peer.ts`). */
export const HALF_OPEN_TIMEOUT_MS = 5000;
export const CLOSE_DELAY_MS = [0.2, 2] as const;

/**
 * The network between the nodes. It drops, duplicates, delays and reorders messages, and can be
 * partitioned in one or both directions. If a process exits, its connections are closed. If a node
 * loses power, they stay half-open.
 */
export class SimNetwork {
  faults: NetworkFaults = QUIET;
  readonly simulator: Simulator;
  private readonly hosts = new Map<string, Host>();
  private readonly cuts = new Set<string>();
  private readonly transports = new Set<SimTransport>();
  /** The clients' open connections, by the address that they lead to. */
  private readonly connections = new Map<string, Set<SimConnection>>();

  constructor(simulator: Simulator) {
    this.simulator = simulator;
  }

  host(url: string): Host | undefined {
    return this.hosts.get(url);
  }

  listen(host: Host): void {
    this.hosts.set(host.url, host);
    for (const t of this.transports) t.appeared(host.url);
  }

  /**
   * Removes a process that has exited from the network. With `silently` its node has lost power, so
   * its connections stay half-open until they time out.
   */
  processExited(url: string, silently: boolean): void {
    this.hosts.delete(url);
    const connections = this.connections.get(url) ?? [];
    this.connections.delete(url);
    this.simulator.after(silently ? HALF_OPEN_TIMEOUT_MS : CLOSE_DELAY_MS[0], () => {
      for (const connection of [...connections]) connection.close();
    });
    for (const t of this.transports) t.vanished(url, silently);
  }

  /** Opens a connection for calls. Returns undefined if no process listens at this address. */
  connect(
    from: string,
    url: string,
    what: "clients" | "peers" = "clients",
    caller = runInline,
  ): SimConnection | undefined {
    const host = this.hosts.get(url);
    if (!host) return undefined;
    const open = this.connections.get(url) ?? new Set();
    this.connections.set(url, open);
    const connection: SimConnection = new SimConnection(
      this.wire(from, url, () => connection.close(), caller, host.enter),
      () => this.hosts.get(url)?.[what],
      () => open.delete(connection),
    );
    open.add(connection);
    return connection;
  }

  /**
   * Opens a connection as a real client does: it is established after a short delay, or refused if
   * no process listens there.
   */
  dial(from: string, url: string, events: ConnectionEvents, caller: Enter): SimConnection {
    const connection = this.connect(from, url, "clients", caller);
    if (connection) {
      connection.onClose = events.onShutdown;
      connection.establish(() => events.onReady?.());
      return connection;
    }
    const refused: SimConnection = new SimConnection(
      this.wire(from, url, () => refused.close(), caller),
      () => undefined,
    );
    refused.onClose = events.onShutdown;
    refused.established = false;
    refused.ping(() => refused.close(new Error(`connect ECONNREFUSED ${url}`)));
    return refused;
  }

  attach(transport: SimTransport): void {
    this.transports.add(transport);
  }

  detach(transport: SimTransport): void {
    this.transports.delete(transport);
  }

  /** Drops everything from `from` to `to`. The opposite direction is cut separately. */
  cut(from: string, to: string): void {
    this.cuts.add(`${from}>${to}`);
    // Both ends time out after a while and close their connection.
    this.simulator.after(HALF_OPEN_TIMEOUT_MS, () => {
      if (!this.isCut(from, to)) return;
      for (const t of this.transports) t.silent(from, to);
    });
  }

  /** Breaks the members' connections between these two immediately. They can connect again. */
  reset(one: string, other: string): void {
    for (const t of this.transports) t.silent(one, other);
  }

  /** Heals a partition in one direction. */
  uncut(from: string, to: string): void {
    if (this.cuts.delete(`${from}>${to}`)) for (const t of this.transports) t.healed();
  }

  heal(): void {
    this.cuts.clear();
    for (const t of this.transports) t.healed();
  }

  isCut(from: string, to: string): boolean {
    return this.cuts.has(`${from}>${to}`);
  }

  delayMs(): number {
    return this.simulator.between(...this.faults.delayMs);
  }

  /** Sends a message that may be lost, duplicated or reordered. */
  datagram(from: string, to: string, deliver: () => void): void {
    if (this.isCut(from, to) || this.simulator.chance(this.faults.loss)) return;
    const copies = this.simulator.chance(this.faults.duplication) ? 2 : 1;
    for (let i = 0; i < copies; i++) {
      this.simulator.after(this.delayMs(), () => this.isCut(from, to) || deliver());
    }
  }

  /**
   * Returns a bidirectional connection that delivers in order, like TCP. If it hits a partition,
   * nothing more is delivered in that direction, and after a timeout `onBroken` is called once.
   */
  wire(
    from: string,
    to: string,
    onBroken: () => void,
    caller = runInline,
    callee = runInline,
  ): Wire {
    let broken = false;
    const direction = (a: string, b: string, enter: Enter) => {
      let freeUs = 0;
      let stuck = false;
      return (deliver: () => void) => {
        freeUs = Math.max(freeUs, this.simulator.nowUs + this.delayMs() * 1000);
        this.simulator.after((freeUs - this.simulator.nowUs) / 1000, () => {
          if (broken || stuck) return;
          if (!this.isCut(a, b)) return enter(deliver);
          stuck = true;
          this.simulator.after(HALF_OPEN_TIMEOUT_MS, () => {
            if (!broken) onBroken();
            broken = true;
          });
        });
      };
    };
    return {
      toServer: direction(from, to, callee),
      toClient: direction(to, from, caller),
      caller,
      callee,
    };
  }
}
