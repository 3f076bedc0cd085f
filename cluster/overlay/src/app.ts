import type { Node } from "@flotilla/api";
import { type Clock, errorMessage, type Logger, type Timer } from "@flotilla/base";
import type { Informer } from "@flotilla/client";
import type { Link } from "./link.ts";
import { buildPeers, diffPeers, getPeer, hasFlotillaKubelet, type Peer } from "./peers.ts";

/** Delay before a failed sync is retried. */
const RETRY_MS = 5_000;

export interface OverlayDeps {
  clock: Clock;
  log: Logger;
  nodes: Informer<Node>;
  /** Runs a batch of `ip` commands. If one fails, the others still run and the promise rejects. */
  ip(...lines: string[]): Promise<void>;
  /** Creates the overlay interface. */
  createLink(local: Peer): Promise<Link>;
  /**
   * Configures the CNI to allocate pod IPs from this CIDR. Flotilla's kubelet may do that itself.
   */
  writeCniConfig(pods: string, isFlotillaKubelet: boolean): void;
  /** Returns the MTU of the host's underlay interface. */
  getMtu(host: string | undefined): number;
}

/**
 * Routes pod traffic between hosts through an overlay interface.
 *
 * Owns the interface, its routes and its neighbor table. Syncs are serialized, and events that
 * arrive during one are coalesced into the next.
 */
export class Overlay {
  private readonly deps: OverlayDeps;
  private readonly config: { device: string; nodeName: string };
  private link: Link | undefined;
  /** This host's own endpoint, which is set once `link` is completely configured. */
  private local: Peer | undefined;
  private peers: readonly Peer[] = [];
  private retry: Timer | undefined;
  private running = false;
  private dirty = false;

  constructor(deps: OverlayDeps, config: Overlay["config"]) {
    this.deps = deps;
    this.config = config;
    const sync = () => void this.sync();
    deps.nodes.subscribe({ add: sync, update: sync, delete: sync });
  }

  close(): void {
    this.retry?.cancel();
    this.link?.close();
  }

  /** Reconciles the interface and its routes with the nodes. */
  async sync(): Promise<void> {
    this.dirty = true;
    if (this.running) return;
    this.running = true;
    while (this.dirty) {
      this.dirty = false;
      await this.reconcile().catch((error) => {
        this.deps.log.error("could not sync the overlay network", {
          error: (error as Error).message,
        });
        this.retry?.cancel();
        this.retry = this.deps.clock.setTimeout(() => void this.sync(), RETRY_MS);
      });
    }
    this.running = false;
  }

  private async reconcile(): Promise<void> {
    const { nodes } = this.deps;
    const self = nodes.lister.get(this.config.nodeName);
    const local = self && getPeer(self);
    // The controller manager assigns the pod CIDR shortly after the node registers.
    if (!local) return;

    if (!this.link || local.pods !== this.local?.pods || local.host !== this.local.host) {
      this.deps.writeCniConfig(local.pods, hasFlotillaKubelet(self));
      await this.open(local);
    }

    const after = buildPeers(nodes.lister.list(), this.config.nodeName);
    const { removed, added } = diffPeers(this.peers, after);
    if (removed.length + added.length === 0) return;

    const { device } = this.config;
    await this.link!.change(removed, added);
    const withdrawn = removed.filter(({ pods }) => !after.some((peer) => peer.pods === pods));
    await this.remove(
      ...withdrawn.flatMap(({ pods, gateway }) => [
        `route delete ${pods} dev ${device}`,
        `neighbor delete ${gateway} dev ${device}`,
      ]),
    );
    await this.deps.ip(
      ...added.flatMap(({ pods, gateway, mac }) => [
        `neighbor replace ${gateway} lladdr ${mac} dev ${device} nud permanent`,
        `route replace ${pods} via ${gateway} dev ${device} onlink`,
      ]),
    );

    this.peers = after;
    const names = (peers: readonly Peer[]) => peers.map(({ host, gateway }) => host ?? gateway);
    this.deps.log.info("peers changed", { added: names(added), removed: names(removed) });
  }

  /** Runs delete commands, ignoring errors because the target may already be gone. */
  private async remove(...lines: string[]): Promise<void> {
    if (lines.length === 0) return;
    await this.deps
      .ip(...lines)
      .catch((error) =>
        this.deps.log.debug("nothing was removed", { lines, error: errorMessage(error) }),
      );
  }

  private async open(local: Peer): Promise<void> {
    const { device } = this.config;
    this.link?.close();
    this.link = undefined;
    this.local = undefined;
    this.peers = [];
    await this.remove(`link delete ${device}`);

    const link = await this.deps.createLink(local);
    // If a step below fails, the retry closes this link, and with it the UDP port that the next one
    // needs.
    this.link = link;
    const mtu = this.deps.getMtu(local.host) - link.overheadBytes;
    await this.deps.ip(
      `link set ${device} address ${local.mac} mtu ${mtu}`,
      `link set ${device} up`,
      `address replace ${local.gateway}/32 dev ${device}`,
    );

    this.local = local;
    this.deps.log.info("serving", {
      device,
      pods: local.pods,
      host: local.host,
      implementation: link.kind,
      mtu,
    });
  }
}
