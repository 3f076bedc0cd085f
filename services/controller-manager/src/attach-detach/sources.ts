import {
  type CSIDriver,
  CSIDrivers,
  type CSINode,
  CSINodes,
  type Node,
  Nodes,
  type PersistentVolume,
  type PersistentVolumeClaim,
  PersistentVolumeClaims,
  PersistentVolumes,
  type Pod,
  Pods,
  type VolumeAttachment,
  VolumeAttachments,
} from "@flotilla/api";
import type { Clock } from "@flotilla/base";
import type { Informer } from "@flotilla/client";
import { ControllerExpectations } from "@flotilla/controller";
import type { Needs } from "../context.ts";
import type { ClusterView, VolumeToAttach } from "./plan.ts";

/** The only key of an index that selects some objects. */
const ANY = "";

/** What the controller reads: everything that decides which volumes are needed on which nodes. */
export class AttachmentSources {
  readonly attachments: Informer<VolumeAttachment>;
  /**
   * The attachments that were created and aren't in the cache yet. The key is the name of their
   * volume.
   */
  readonly expectations: ControllerExpectations;
  private readonly pods: Informer<Pod>;
  private readonly nodes: Informer<Node>;
  private readonly claims: Informer<PersistentVolumeClaim>;
  private readonly volumes: Informer<PersistentVolume>;
  private readonly drivers: Informer<CSIDriver>;
  private readonly csiNodes: Informer<CSINode>;
  private readonly clock: Clock;
  /** Monotonic time since which an attachment has not been needed by any pod. */
  private readonly unneeded = new Map<string, number>();

  constructor({ clock, informers }: Needs<"informers">) {
    this.clock = clock;
    this.attachments = informers.informer(VolumeAttachments);
    this.pods = informers.informer(Pods);
    this.nodes = informers.informer(Nodes, {
      indexers: { attaching: ({ status }) => (status?.volumesAttached?.length ? [ANY] : []) },
    });
    this.claims = informers.informer(PersistentVolumeClaims);
    this.volumes = informers.informer(PersistentVolumes, {
      indexers: { csi: ({ spec }) => (spec?.csi ? [ANY] : []) },
    });
    this.drivers = informers.informer(CSIDrivers);
    this.csiNodes = informers.informer(CSINodes);
    this.expectations = new ControllerExpectations(clock);
    this.attachments.subscribe({
      add: ({ spec }) =>
        this.expectations.creationObserved(spec?.source?.persistentVolumeName ?? ""),
      delete: ({ metadata }) => this.unneeded.delete(metadata.name),
    });
  }

  // biome-ignore lint/suspicious/noExplicitAny: holds values of different kinds; unknown would break the variance
  get informers(): Informer<any>[] {
    return [
      this.pods,
      this.nodes,
      this.claims,
      this.volumes,
      this.drivers,
      this.csiNodes,
      this.attachments,
    ];
  }

  view(): ClusterView {
    return {
      pods: this.pods.lister.list(),
      nodes: this.nodes.lister.list(),
      attachments: this.attachments.lister.list(),
      claim: (namespace, name) => this.claims.lister.get(name, namespace),
      volume: (name) => this.volumes.lister.get(name),
      driver: (name) => this.drivers.lister.get(name),
      isCurrent: (volume) => this.expectations.satisfied(volume),
      hasDriver: (node, driver) =>
        this.csiNodes.lister.get(node)?.spec?.drivers?.some(({ name }) => name === driver) === true,
    };
  }

  /**
   * Returns whether there is anything to attach or detach. Most clusters have no such volumes, and
   * needn't search through all pods.
   */
  isUsed(): boolean {
    const { attachments, nodes, volumes } = this;
    return (
      attachments.lister.size > 0 ||
      nodes.lister.byIndex("attaching", ANY).length > 0 ||
      volumes.lister.byIndex("csi", ANY).length > 0
    );
  }

  /** Remembers which attachments no pod needs. */
  noteUnneeded({ attachments }: ClusterView, needed: ReadonlyMap<string, VolumeToAttach>): void {
    for (const { metadata } of attachments) {
      if (needed.has(metadata.name)) {
        this.unneeded.delete(metadata.name);
      } else if (!this.unneeded.has(metadata.name)) {
        this.unneeded.set(metadata.name, this.clock.monotonic());
      }
    }
  }

  get hasUnneeded(): boolean {
    return this.unneeded.size > 0;
  }

  unneededForMs(name: string): number {
    const nowMs = this.clock.monotonic();
    return nowMs - (this.unneeded.get(name) ?? nowMs);
  }
}
