import type { Peer } from "./peers.ts";

/** The overlay interface, through which this host's pods reach pods on other hosts. */
export interface Link {
  /** A description of the implementation, for logs. */
  readonly kind: string;
  /** Encapsulation overhead per packet. */
  readonly overheadBytes: number;
  /** Updates the set of peers. Packets for unknown hosts are dropped. */
  change(removed: readonly Peer[], added: readonly Peer[]): Promise<void>;
  close(): void;
}

/**
 * Returns whether a host is directly reachable. Only the encrypted link supports hosts behind NAT.
 */
export const hasAddress = (peer: Peer): peer is Peer & { host: string } => peer.host !== undefined;

export interface LinkConfig {
  /** The interface name. */
  name: string;
  local: Peer;
  /** The UDP port of the tunnel. */
  port: number;
}
