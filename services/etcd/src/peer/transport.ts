import type { Message, NodeId } from "@flotilla/raft";
import type { Connection } from "@flotilla/rpc/transport";
import type { Member } from "../members.ts";

export interface PeersEvents {
  up(id: NodeId): void;
  /**
   * Called when the connection to a peer was lost or could not be established. `refused` means
   * ECONNREFUSED: the peer's process has exited.
   */
  down(id: NodeId, cause: { refused: boolean }): void;
  /**
   * Called when the member `by` reports that this one has been removed. The local log may not show
   * it yet.
   */
  removed(by: NodeId): void;
}

/**
 * Sends messages to the other members. `Peers` does so over HTTP/2, `faults/network.ts` adds faults
 * to any transport, and a simulation has its own.
 */
export interface PeerTransport {
  events: PeersEvents;
  /** Keeps connections to these members and closes all others. */
  sync(members: Iterable<Member>): void;
  isUp(id: NodeId): boolean;
  /**
   * Returns the connection for other calls, such as snapshots and leases, or undefined if there is
   * none.
   */
  connection(id: NodeId): Connection | undefined;
  /**
   * Sends each member its messages. Returns the members that could not be reached, whose messages
   * are dropped.
   */
  send(messages: readonly Message[]): NodeId[];
  /** Called when a member has connected to this one. The member can be reached at `peerURLs`. */
  markActive(id: NodeId, peerURLs: readonly string[]): void;
  close(): void;
}
