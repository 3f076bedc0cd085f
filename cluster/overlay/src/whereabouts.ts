import type { Peer } from "./peers.ts";
import { digitsOf } from "./vxlan.ts";

/** How often hosts greet each other. Routers with NAT forget a connection after 30 seconds of silence or more. */
export const GREETING_MS = 10_000;
/** A host that has missed three greetings may be gone, or can't be reached from here. */
const SILENCE_MS = 3.5 * GREETING_MS;

/** Where datagrams for a host are sent. */
export interface Place {
  address: string;
  port: number;
}

interface KnownHost {
  /** Its own address. Undefined if a router with NAT hides it. */
  address: string | undefined;
  /** Where its last datagram came from, or its own address as long as there was none. */
  place: Place | undefined;
  heard_ms: number;
}

/**
 * Knows where to send datagrams for each host. Hosts are named by the addresses of their cards (`digitsOf`).
 *
 * A host behind a router with NAT is hidden: others can only answer to where its datagrams come from. Two hidden hosts can't reach each other
 * directly, so a host that both reach forwards what they send:
 *
 *   [hidden] ── NAT ──▶ [forwarder] ◀── NAT ── [hidden]
 *
 * A hidden host also uses a forwarder for hosts that don't answer it, such as those in the private network of a cloud. The cipher drops a
 * datagram that comes a second time, so none can go round in circles.
 */
export class Whereabouts {
  private readonly hosts = new Map<string, KnownHost>();
  private readonly isHidden: boolean;
  private readonly port: number;

  /** @param port the UDP port at which all hosts exchange packets */
  constructor(own: Peer, port: number) {
    this.isHidden = own.host === undefined;
    this.port = port;
  }

  change(gone: readonly Peer[], fresh: readonly Peer[]): void {
    for (const { mac } of gone) this.hosts.delete(digitsOf(mac));
    for (const { mac, host: address } of fresh) {
      const place = address === undefined ? undefined : { address, port: this.port };
      this.hosts.set(digitsOf(mac), { address, place, heard_ms: Number.NEGATIVE_INFINITY });
    }
  }

  /** Notes where a datagram came from. Returns whether its sender is elsewhere than before, or doesn't belong to the cluster. */
  heard(sender: string, { address, port }: Place, now_ms: number): "stranger" | "known" | "moved" {
    const host = this.hosts.get(sender);
    if (!host) return "stranger";
    // Between two hidden hosts, it came from the forwarder, which may be another one next time.
    if (this.isHidden && host.address === undefined) return "known";
    const isKnown = host.place?.address === address && host.place.port === port;
    Object.assign(host, { place: { address, port }, heard_ms: now_ms });
    return isKnown ? "known" : "moved";
  }

  /** Returns where to send datagrams for a host. Undefined if nobody knows a way yet. */
  placeOf(target: string, now_ms: number): Place | undefined {
    const host = this.hosts.get(target);
    if (!host || !this.isHidden || this.answers(host, now_ms)) return host?.place;
    return this.forwarder(now_ms) ?? host.place;
  }

  /** Returns where to greet each host, so that it learns where this one is, and routers with NAT remember the connection. */
  greetings(now_ms: number): { target: string; place: Place }[] {
    return [...this.hosts].flatMap(([target, { address }]) => {
      const own = this.isHidden && address !== undefined ? { address, port: this.port } : undefined;
      const place = this.placeOf(target, now_ms);
      const places = [own, place?.address === own?.address ? undefined : place];
      return places.flatMap((place) => (place ? [{ target, place }] : []));
    });
  }

  private answers({ address, heard_ms }: KnownHost, now_ms: number): boolean {
    return address !== undefined && now_ms - heard_ms < SILENCE_MS;
  }

  /** The oldest host of those that answer, which is usually a control plane. */
  private forwarder(now_ms: number): Place | undefined {
    return [...this.hosts.values()].find((host) => this.answers(host, now_ms))?.place;
  }
}
