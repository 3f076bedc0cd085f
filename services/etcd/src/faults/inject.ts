import type { Clock, Logger, Random } from "@flotilla/base";
import type { Message, NodeId } from "@flotilla/raft";
import type { Router } from "@flotilla/rpc/transport";
import type { PeerTransport } from "../peer/transport.ts";
import type { Disk } from "../storage/disk.ts";
import { skewedClock } from "./clock.ts";
import { faultyDisk } from "./disk.ts";
import { faultyTransport, NetworkFaults } from "./network.ts";
import { serveFaults } from "./service.ts";
import { Faults } from "./state.ts";

export interface MemberIoDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly disk: Disk;
}

type Step = (messages: readonly Message[]) => void;

/** The dependencies of a member, either unchanged or wrapped for fault injection. */
export interface Injection {
  readonly clock: Clock;
  readonly disk: Disk;
  /**
   * Wraps the sending side. `findName` maps a member's id to its name, because faults name the
   * members that they apply to.
   */
  transport(inner: PeerTransport, findName: (id: NodeId) => string | undefined): PeerTransport;
  /** Passes received messages on to `step`, unless a fault drops or delays them. */
  receive(from: NodeId, messages: readonly Message[], step: Step): void;
  /** Returns whether calls from this member get through. */
  acceptsFrom(from: NodeId): boolean;
  serve(router: Router): void;
}

export const noFaults = ({ clock, disk }: MemberIoDeps): Injection => ({
  clock,
  disk,
  transport: (inner) => inner,
  receive: (_from, messages, step) => step(messages),
  acceptsFrom: () => true,
  serve() {},
});

/** Injects the faults that are set in `faults`. Clients set them by the service `Faults`. */
export function withFaults(deps: MemberIoDeps, faults = new Faults()): Injection {
  let network: NetworkFaults | undefined;
  return {
    clock: skewedClock(deps.clock, faults),
    disk: faultyDisk(deps.disk, faults, deps),
    transport(inner, findName) {
      network = new NetworkFaults(faults, { ...deps, findName });
      return faultyTransport(inner, network);
    },
    receive: (from, messages, step) =>
      network ? network.pass("in", from, messages, step) : step(messages),
    acceptsFrom: (from) => !network?.isCut("in", from),
    serve: (router) => serveFaults(router, faults, deps.log),
  };
}
