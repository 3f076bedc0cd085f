import type { Peer } from "./peers.ts";

/** The network card by which this host's pods reach those of other hosts. */
export interface Link {
  /** For people: what carries the packets. */
  readonly kind: string;
  /** What it adds to each packet. */
  readonly overhead_bytes: number;
  /** Changes which hosts there are. Packets for others are dropped. */
  change(gone: readonly Peer[], fresh: readonly Peer[]): Promise<void>;
  close(): void;
}

/** Whether others can call this host. Only the encrypted link finds those that are behind a router with NAT. */
export const hasAddress = (peer: Peer): peer is Peer & { host: string } => peer.host !== undefined;

export interface LinkConfig {
  /** Name of the network card. */
  name: string;
  own: Peer;
  /** The UDP port at which hosts exchange packets. */
  port: number;
}
