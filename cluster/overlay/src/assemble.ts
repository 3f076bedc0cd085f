import type { Node } from "@flotilla/api";
import { type Clock, errorMessage, type Logger, type Timer } from "@flotilla/base";
import type { Informer } from "@flotilla/client";
import type { Link } from "./link.ts";
import { changesOf, hasOwnKubelet, type Peer, peerOf, peersOf } from "./peers.ts";

/** A change that has failed is tried again after this time. */
const RETRY_MS = 5_000;

export interface OverlayPorts {
  clock: Clock;
  log: Logger;
  nodes: Informer<Node>;
  /** Runs commands of `ip`. If one of them fails, the others still run, and the promise rejects. */
  ip(...lines: string[]): Promise<void>;
  /** Creates the network card. */
  createLink(own: Peer): Promise<Link>;
  /** Tells the container runtime to give pods addresses of this range. Flotilla's kubelet may do that itself. */
  writeCniConfig(pods: string, isOwnKubelet: boolean): void;
  /** The largest packet that the host's own network takes. */
  mtuOf(host: string | undefined): number;
}

/**
 * Leads packets between the pods of different hosts through a network card of their own.
 *
 * Owns the card, the routes through it, and its table of neighbours. Only one change runs at a time. Changes that come meanwhile are made
 * together after it.
 */
export class Overlay {
  private readonly ports: OverlayPorts;
  private readonly config: { card: string; nodeName: string };
  private link: Link | undefined;
  /** Set once `link` is completely configured. */
  private own: Peer | undefined;
  private peers: readonly Peer[] = [];
  private retry: Timer | undefined;
  private running = false;
  private again = false;

  constructor(ports: OverlayPorts, config: Overlay["config"]) {
    this.ports = ports;
    this.config = config;
    const look = () => void this.look();
    ports.nodes.subscribe({ add: look, update: look, delete: look });
  }

  close(): void {
    this.retry?.cancel();
    this.link?.close();
  }

  /** Compares the nodes with what is set up, and changes what differs. */
  async look(): Promise<void> {
    this.again = true;
    if (this.running) return;
    this.running = true;
    while (this.again) {
      this.again = false;
      await this.follow().catch((error) => {
        this.ports.log.error("could not change the overlay network", { error: (error as Error).message });
        this.retry?.cancel();
        this.retry = this.ports.clock.setTimeout(() => void this.look(), RETRY_MS);
      });
    }
    this.running = false;
  }

  private async follow(): Promise<void> {
    const { nodes } = this.ports;
    const self = nodes.lister.get(this.config.nodeName);
    const own = self && peerOf(self);
    // The controller manager gives each node its range soon after the node has appeared.
    if (!own) return;
    if (!this.link || own.pods !== this.own?.pods || own.host !== this.own.host) {
      this.ports.writeCniConfig(own.pods, hasOwnKubelet(self));
      await this.open(own);
    }
    const after = peersOf(nodes.lister.list(), this.config.nodeName);
    const { gone, fresh } = changesOf(this.peers, after);
    if (gone.length + fresh.length === 0) return;
    const { card } = this.config;
    await this.link!.change(gone, fresh);
    const removed = gone.filter(({ pods }) => !after.some((peer) => peer.pods === pods));
    await this.remove(
      ...removed.flatMap(({ pods, gateway }) => [`route delete ${pods} dev ${card}`, `neighbor delete ${gateway} dev ${card}`]),
    );
    await this.ports.ip(
      ...fresh.flatMap(({ pods, gateway, mac }) => [
        `neighbor replace ${gateway} lladdr ${mac} dev ${card} nud permanent`,
        `route replace ${pods} via ${gateway} dev ${card} onlink`,
      ]),
    );
    this.peers = after;
    const names = (peers: readonly Peer[]) => peers.map(({ host, gateway }) => host ?? gateway);
    this.ports.log.info("hosts have changed", { fresh: names(fresh), gone: names(gone) });
  }

  /** Runs commands that fail if what they remove is gone already. */
  private async remove(...lines: string[]): Promise<void> {
    if (lines.length === 0) return;
    await this.ports.ip(...lines).catch((error) => this.ports.log.debug("nothing was removed", { lines, error: errorMessage(error) }));
  }

  private async open(own: Peer): Promise<void> {
    const { card } = this.config;
    this.link?.close();
    this.link = undefined;
    this.own = undefined;
    this.peers = [];
    await this.remove(`link delete ${card}`);
    const link = await this.ports.createLink(own);
    // If a step below fails, the retry closes this link, and with it the UDP port that the next one needs.
    this.link = link;
    const mtu = this.ports.mtuOf(own.host) - link.overhead_bytes;
    await this.ports.ip(
      `link set ${card} address ${own.mac} mtu ${mtu}`,
      `link set ${card} up`,
      `address replace ${own.gateway}/32 dev ${card}`,
    );
    this.own = own;
    this.ports.log.info("serving", { card, pods: own.pods, host: own.host, by: link.kind, mtu });
  }
}
