import { errorMessage, type IpFamily, type Logger } from "@flotilla/base";
import type { Listening, Rule } from "@flotilla/forwarding";

/** Number of the routing table for external addresses, and priority of the rules that lead to it. */
export const TABLE = "9600";
/** An address of each family, for commands that aren't about a certain one. */
const ANY: Record<IpFamily, string> = { IPv4: "0.0.0.0", IPv6: "::" };

export interface Routing {
  log: Logger;
  /** Runs commands of `ip` in the machine's own namespace, for the family of `address`. */
  outside(address: string, ...lines: string[]): Promise<void>;
  /** The same in the service namespace. */
  inside(address: string, ...lines: string[]): Promise<void>;
  /** Lists the routing rules of the machine's own namespace, as `ip rule` prints them. */
  rules(family: IpFamily): Promise<string>;
}

interface Held {
  sockets: number;
  /** The last change that was begun. */
  last: Promise<unknown>;
}

/**
 * Leads connections to external addresses (externalIPs, or those of load balancers) into the service namespace while their socket is
 * open. Only the port of the Service is affected, since the address may belong to another machine. Invariants:
 * 1. Changes of an address run one after another. A slow removal would otherwise undo what was added again meanwhile.
 * 2. `held` has only addresses with an open socket or a change that is being made.
 */
export class ExternalAddresses {
  private readonly routing: Routing;
  private readonly held = new Map<string, Held>();

  constructor(routing: Routing) {
    this.routing = routing;
  }

  get size(): number {
    return this.held.size;
  }

  /** Removes the rules of a kube-proxy that was killed. Its Services may be gone, and nobody else knows the rules. */
  async removeLeftovers(): Promise<void> {
    for (const family of ["IPv4", "IPv6"] as const) {
      // A kernel without IPv6 has no rules for it.
      const text = await this.routing.rules(family).catch((error) => {
        this.routing.log.debug("could not list the routing rules", { family, error: errorMessage(error) });
        return "";
      });
      // Other programs may use the same priority, but they don't look up our table.
      const rules = text.split("\n").filter((line) => line.startsWith(`${TABLE}:`) && line.trimEnd().endsWith(` lookup ${TABLE}`));
      if (rules.length > 0) await this.routing.outside(ANY[family], ...rules.map(() => `rule delete priority ${TABLE} lookup ${TABLE}`));
    }
  }

  /** Opens a socket with `listen`, and lets connections from this machine and its pods reach it until it is closed. */
  open(protocol: Rule["protocol"], address: string, port: number, listen: () => Promise<Listening>): Promise<Listening> {
    const { outside, inside, log } = this.routing;
    const rule = `priority ${TABLE} to ${address} ipproto ${protocol.toLowerCase()} dport ${port} lookup ${TABLE}`;
    return this.inTurn(address, async (held) => {
      if (held.sockets === 0) await inside(address, `route replace local ${address} dev lo`);
      held.sockets += 1;
      let socket: Listening | undefined;
      try {
        socket = await listen();
        await outside(address, `rule add ${rule}`).catch((error: Error) => {
          if (!error.message.includes("File exists")) throw error; // the same rule is there, so it does its work
        });
      } catch (error) {
        socket?.close();
        await this.leave(address, held);
        throw error;
      }
      const open = socket;
      const withdraw = async (now: Held) => {
        await outside(address, `rule delete ${rule}`).finally(() => this.leave(address, now));
      };
      return {
        changed: () => open.changed(),
        close: () => {
          open.close();
          this.inTurn(address, withdraw).catch((error: Error) =>
            log.warn("could not withdraw an external address", { address, error: error.message }),
          );
        },
      };
    });
  }

  private async leave(address: string, held: Held): Promise<void> {
    held.sockets -= 1;
    if (held.sockets === 0) await this.routing.inside(address, `route delete local ${address} dev lo`);
  }

  private inTurn<T>(address: string, change: (held: Held) => Promise<T>): Promise<T> {
    const held = this.held.get(address) ?? { sockets: 0, last: Promise.resolve() };
    this.held.set(address, held);
    const done = held.last.then(() => change(held));
    const settled: Promise<void> = done
      .catch(() => {}) // the caller gets the error from `done`
      .then(() => {
        if (held.last === settled && held.sockets === 0) this.held.delete(address);
      });
    held.last = settled;
    return done;
  }
}
