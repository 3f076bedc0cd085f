import { type Clock, type Random, randomInt } from "@flotilla/base";
import type { Message, NodeId } from "@flotilla/raft";
import type { PeerTransport } from "../peer/transport.ts";
import type { Direction, Faults, LinkFault } from "./state.ts";

export interface NetworkFaultDeps {
  readonly clock: Clock;
  readonly random: Random;
  /** Returns a member's name, because faults name the members that they apply to. */
  readonly findName: (id: NodeId) => string | undefined;
}

/** Limits the delayed messages. Further ones are lost, as in a router with a full queue. */
const MAX_DELAYED = 10_000;

/**
 * Applies network faults to Raft's messages in both directions. Connections stay open: a cut link
 * only drops everything, as a network that loses packets does. A delayed message may be overtaken,
 * and all others keep their order.
 */
export class NetworkFaults {
  private readonly faults: Faults;
  private readonly deps: NetworkFaultDeps;
  private delayed = 0;

  constructor(faults: Faults, deps: NetworkFaultDeps) {
    this.faults = faults;
    this.deps = deps;
  }

  /** Returns whether the link to this member is cut in this direction. */
  isCut(direction: "in" | "out", peer: NodeId): boolean {
    return this.matching(direction, peer).some((f) => f.cut);
  }

  /**
   * Calls `deliver` immediately with the messages that get through on time, and later again for
   * each delayed one.
   */
  pass(
    direction: "in" | "out",
    peer: NodeId,
    messages: readonly Message[],
    deliver: (messages: readonly Message[]) => void,
  ): void {
    const links = this.matching(direction, peer);
    if (links.length === 0) return deliver(messages);
    const onTime = messages.filter((m) => {
      const delivery = this.decide(links);
      if (delivery.copyMs !== undefined) this.delay([m], delivery.copyMs, deliver);
      if (delivery.kind === "late") this.delay([m], delivery.delayMs, deliver);
      return delivery.kind === "on-time";
    });
    if (onTime.length > 0) deliver(onTime);
  }

  private matching(direction: "in" | "out", peer: NodeId): readonly LinkFault[] {
    const { network } = this.faults.current;
    if (network.length === 0) return network;
    const names = ["", peer.toString(16), this.deps.findName(peer)];
    return network.filter((f) => includes(f.direction, direction) && names.includes(f.peer));
  }

  private decide(links: readonly LinkFault[]): Delivery {
    let delayMs: number | undefined;
    let copyMs: number | undefined;
    for (const f of links) {
      if (f.cut) return this.lost("cut");
      if (this.triggers(f.dropPermille)) return this.lost("dropped");
      if (this.triggers(f.duplicatePermille)) copyMs = this.randomDelay(f.delayMs, "duplicated");
      if (this.triggers(f.delayPermille)) {
        delayMs = (delayMs ?? 0) + this.randomDelay(f.delayMs, "delayed");
      }
    }
    return delayMs === undefined ? { kind: "on-time", copyMs } : { kind: "late", delayMs, copyMs };
  }

  private lost(kind: "cut" | "dropped"): Delivery {
    this.faults.count(kind);
    return { kind: "lost", copyMs: undefined };
  }

  private triggers(permille: number): boolean {
    return permille > 0 && this.deps.random.next() * 1000 < permille;
  }

  private randomDelay(delayMs: number, kind: "duplicated" | "delayed"): number {
    this.faults.count(kind);
    return randomInt(this.deps.random, delayMs + 1);
  }

  private delay(
    messages: readonly Message[],
    delayMs: number,
    deliver: (messages: readonly Message[]) => void,
  ): void {
    if (this.delayed >= MAX_DELAYED) return;
    this.delayed++;
    this.deps.clock.setTimeout(() => {
      this.delayed--;
      deliver(messages);
    }, delayMs);
  }
}

type Delivery =
  | { kind: "on-time"; copyMs: number | undefined }
  | { kind: "late"; delayMs: number; copyMs: number | undefined }
  | { kind: "lost"; copyMs: undefined };

const includes = (fault: Direction, direction: "in" | "out") =>
  fault === "both" || fault === direction;

/**
 * Wraps a transport so that faults apply to its outgoing messages. It doesn't report lost messages
 * as unreachable, since a real sender couldn't notice the loss either.
 */
export function faultyTransport(inner: PeerTransport, network: NetworkFaults): PeerTransport {
  return {
    get events() {
      return inner.events;
    },
    set events(events) {
      inner.events = events;
    },
    sync: (members) => inner.sync(members),
    isUp: (id) => inner.isUp(id),
    connection: (id) =>
      network.isCut("out", id) || network.isCut("in", id) ? undefined : inner.connection(id),
    send(messages) {
      const unreachable: NodeId[] = [];
      for (const [to, list] of Map.groupBy(messages, (m) => m.to)) {
        network.pass("out", to, list, (now) => void unreachable.push(...inner.send(now)));
      }
      return unreachable;
    },
    markActive: (id, urls) => inner.markActive(id, urls),
    close: () => inner.close(),
  };
}
