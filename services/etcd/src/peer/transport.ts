import type { Message, NodeId } from "@flotilla/raft";
import type { Connection } from "@flotilla/rpc/transport";
import type { Member } from "../members.ts";

export interface PeersEvents {
  up(id: NodeId): void;
  /**
   * The connection has ended or could not be made. `refused` is true if nothing listens there, which means that the process has
   * ended.
   */
  down(id: NodeId, refused: boolean): void;
  /** Called when the member `by` says that this one has been removed. This member's own log may not have told it yet. */
  expelled(by: NodeId): void;
}

/**
 * Sends messages to the other members. `Peers` does so over HTTP/2, `faults/network.ts` adds faults to any transport, and a
 * simulation has its own.
 */
export interface PeerTransport {
  events: PeersEvents;
  /** Keeps connections to these members and closes all others. */
  sync(members: Iterable<Member>): void;
  isUp(id: NodeId): boolean;
  /** Returns the connection for other calls, such as snapshots and leases, or undefined if there is none. */
  connection(id: NodeId): Connection | undefined;
  /** Sends each member its messages. Returns the members that could not be reached, whose messages are dropped. */
  send(messages: readonly Message[]): NodeId[];
  /** Called when a member has connected to this one. The member can be reached at `peerURLs`. */
  heardFrom(id: NodeId, peerURLs: readonly string[]): void;
  close(): void;
}
