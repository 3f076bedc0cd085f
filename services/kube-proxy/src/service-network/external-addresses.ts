import { errorMessage, type IpFamily, type Logger } from "@flotilla/base";
import type { Listening, Rule } from "@flotilla/forwarding";

/** ID of the routing table for external addresses, and priority of the rules that look it up. */
export const TABLE = "9600";
/** An address of each family, for commands that aren't about a certain one. */
const ANY: Record<IpFamily, string> = { IPv4: "0.0.0.0", IPv6: "::" };

export interface Routing {
  log: Logger;
  /** Runs `ip` commands in the node's root namespace, for the IP family of `address`. */
  outside(address: string, ...lines: string[]): Promise<void>;
  /** Runs `ip` commands in the service namespace, for the family of `address`. */
  inside(address: string, ...lines: string[]): Promise<void>;
  /** Lists the routing rules of the node's root namespace, as `ip rule` prints them. */
  rules(family: IpFamily): Promise<string>;
}

interface AddressState {
  sockets: number;
  /** The most recently queued change. */
  last: Promise<unknown>;
}

/**
 * Routes connections to external addresses (externalIPs and load balancer IPs) into the service
 * namespace while their socket is open. Only the Service's port is affected, since the address may
 * belong to another host. Invariants:
 * 1. Changes to an address are serialized. A slow removal would otherwise undo a later addition.
 * 2. `states` only contains addresses with an open socket or a pending change.
 */
export class ExternalAddresses {
  private readonly routing: Routing;
  private readonly states = new Map<string, AddressState>();

  constructor(routing: Routing) {
    this.routing = routing;
  }

  get size(): number {
    return this.states.size;
  }

  /**
   * Removes the rules left by a killed kube-proxy. Its Services may have been deleted, and nothing
   * else would clean them up.
   */
  async removeLeftovers(): Promise<void> {
    for (const family of ["IPv4", "IPv6"] as const) {
      // A kernel without IPv6 has no rules for it.
      const text = await this.routing.rules(family).catch((error) => {
        this.routing.log.debug("could not list the routing rules", {
          family,
          error: errorMessage(error),
        });
        return "";
      });
      // Other software may use the same priority, but it doesn't look up our table.
      const rules = text
        .split("\n")
        .filter(
          (line) => line.startsWith(`${TABLE}:`) && line.trimEnd().endsWith(` lookup ${TABLE}`),
        );
      if (rules.length > 0) {
        await this.routing.outside(
          ANY[family],
          ...rules.map(() => `rule delete priority ${TABLE} lookup ${TABLE}`),
        );
      }
    }
  }

  /**
   * Opens a socket with `listen`, and routes connections from this node and its pods to it until it
   * is closed.
   */
  open(
    protocol: Rule["protocol"],
    address: string,
    port: number,
    listen: () => Promise<Listening>,
  ): Promise<Listening> {
    const { outside, inside, log } = this.routing;
    const rule = `priority ${TABLE} to ${address} ipproto ${protocol.toLowerCase()} dport ${port} lookup ${TABLE}`;

    return this.serialized(address, async (state) => {
      if (state.sockets === 0) await inside(address, `route replace local ${address} dev lo`);
      state.sockets += 1;
      let socket: Listening | undefined;
      try {
        socket = await listen();
        await outside(address, `rule add ${rule}`).catch((error: Error) => {
          // An identical rule already exists.
          if (!error.message.includes("File exists")) throw error;
        });
      } catch (error) {
        socket?.close();
        await this.release(address, state);
        throw error;
      }

      const open = socket;
      const withdraw = async (current: AddressState) => {
        await outside(address, `rule delete ${rule}`).finally(() => this.release(address, current));
      };
      return {
        changed: () => open.changed(),
        close: () => {
          open.close();
          this.serialized(address, withdraw).catch((error: Error) =>
            log.warn("could not withdraw an external address", { address, error: error.message }),
          );
        },
      };
    });
  }

  private async release(address: string, state: AddressState): Promise<void> {
    state.sockets -= 1;
    if (state.sockets === 0) {
      await this.routing.inside(address, `route delete local ${address} dev lo`);
    }
  }

  private serialized<T>(address: string, change: (state: AddressState) => Promise<T>): Promise<T> {
    const state = this.states.get(address) ?? { sockets: 0, last: Promise.resolve() };
    this.states.set(address, state);
    const done = state.last.then(() => change(state));
    const settled: Promise<void> = done
      .catch(() => {}) // the caller gets the error from `done`
      .then(() => {
        if (state.last === settled && state.sockets === 0) this.states.delete(address);
      });
    state.last = settled;
    return done;
  }
}
