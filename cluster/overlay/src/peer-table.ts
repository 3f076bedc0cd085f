import type { Peer } from "./peers.ts";
import { macToHex } from "./vxlan.ts";

/** Keepalive interval. NAT mappings expire after 30 seconds or more of inactivity. */
export const KEEPALIVE_INTERVAL_MS = 10_000;
/** A host that has missed three keepalives is considered unreachable. */
const PEER_TIMEOUT_MS = 3.5 * KEEPALIVE_INTERVAL_MS;

/** The UDP address to which a host's datagrams are sent. */
export interface Endpoint {
  address: string;
  port: number;
}

interface PeerEntry {
  /** The peer's advertised address, or undefined if it is behind NAT. */
  address: string | undefined;
  /** The source of the peer's last datagram, or its advertised address until one arrives. */
  endpoint: Endpoint | undefined;
  lastSeenMs: number;
}

/**
 * Tracks each peer's UDP endpoint. Peers are keyed by the MAC address of their overlay interface
 * (`macToHex`).
 *
 * A host behind NAT can only be reached at the source of its datagrams. Two such hosts can't reach
 * each other directly, so a host that both can reach forwards their traffic:
 *
 *   [host] ── NAT ──▶ [forwarder] ◀── NAT ── [host]
 *
 * A host behind NAT also uses a forwarder for peers that don't respond, such as those in a cloud's
 * private network. The cipher drops replays, which prevents forwarding loops.
 */
export class PeerTable {
  private readonly hosts = new Map<string, PeerEntry>();
  private readonly isBehindNat: boolean;
  private readonly port: number;

  /** @param port the UDP port of the tunnel */
  constructor(local: Peer, port: number) {
    this.isBehindNat = local.host === undefined;
    this.port = port;
  }

  change(removed: readonly Peer[], added: readonly Peer[]): void {
    for (const { mac } of removed) this.hosts.delete(macToHex(mac));
    for (const { mac, host: address } of added) {
      const endpoint = address === undefined ? undefined : { address, port: this.port };
      this.hosts.set(macToHex(mac), { address, endpoint, lastSeenMs: Number.NEGATIVE_INFINITY });
    }
  }

  /**
   * Records a datagram's source. Returns whether the sender's endpoint changed, or whether it isn't
   * a peer.
   */
  observe(
    sender: string,
    { address, port }: Endpoint,
    nowMs: number,
  ): "unknown" | "known" | "moved" {
    const host = this.hosts.get(sender);
    if (!host) return "unknown";
    // Between two hosts behind NAT, the source is the forwarder, which may change.
    if (this.isBehindNat && host.address === undefined) return "known";
    const isKnown = host.endpoint?.address === address && host.endpoint.port === port;
    host.endpoint = { address, port };
    host.lastSeenMs = nowMs;
    return isKnown ? "known" : "moved";
  }

  /** Returns where to send a peer's datagrams, or undefined if there is no path yet. */
  findEndpoint(target: string, nowMs: number): Endpoint | undefined {
    const host = this.hosts.get(target);
    if (!host || !this.isBehindNat || this.isReachable(host, nowMs)) return host?.endpoint;
    return this.forwarder(nowMs) ?? host.endpoint;
  }

  /**
   * Returns the keepalives to send. They announce this host's endpoint to each peer and keep NAT
   * mappings open.
   */
  keepalives(nowMs: number): { target: string; endpoint: Endpoint }[] {
    return [...this.hosts].flatMap(([target, { address }]) => {
      const local =
        this.isBehindNat && address !== undefined ? { address, port: this.port } : undefined;
      const endpoint = this.findEndpoint(target, nowMs);
      const endpoints = [local, endpoint?.address === local?.address ? undefined : endpoint];
      return endpoints
        .filter((endpoint) => endpoint !== undefined)
        .map((endpoint) => ({ target, endpoint }));
    });
  }

  private isReachable({ address, lastSeenMs }: PeerEntry, nowMs: number): boolean {
    return address !== undefined && nowMs - lastSeenMs < PEER_TIMEOUT_MS;
  }

  /** Picks the oldest reachable peer, which is usually a control plane node. */
  private forwarder(nowMs: number): Endpoint | undefined {
    return [...this.hosts.values()].find((host) => this.isReachable(host, nowMs))?.endpoint;
  }
}
