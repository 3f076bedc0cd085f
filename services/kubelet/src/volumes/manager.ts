import { allOrFirstError } from "@flotilla/base";
import type { ImageSpec } from "@flotilla/rpc/cri";
import type { CsiSource } from "../csi/volumes.ts";
import { formatError, PodRejectionError, SyncError } from "../errors.ts";
import type { Pod, Volume } from "../pods/pod.ts";
import { type ClaimSource, getVolumeGid, type ResolvedVolume, resolveVolume } from "./claims.ts";
import type { FileSources } from "./files.ts";
import { usedVolumes } from "./plan.ts";

/** A volume that containers can mount. */
export interface MountedVolume {
  /** The path on this node, or "" if the volume is an image. */
  path: string;
  readOnly: boolean;
  /** Set if the path is a device file. */
  block?: true;
  /** The image, if the volume is one. The runtime mounts it itself. */
  image?: ImageSpec;
  /** The supplemental group that the PersistentVolume adds to all containers of the pod. */
  group?: number;
}

export const volumeGroups = (volumes: ReadonlyMap<string, MountedVolume>): number[] =>
  [...volumes.values()].map(({ group }) => group).filter((group) => group !== undefined);

/** A claim whose volume is mounted by a pod on this node. */
export interface MountedClaim {
  namespace: string;
  name: string;
  path: string;
}

export interface VolumeSources extends FileSources {
  objects: FileSources["objects"] & ClaimSource & CsiSource;
}

/** Sets up volumes on the host's file system (upstream's volume plugins). */
export interface VolumeMounter {
  /** Creates the pod's directory. */
  addPod(uid: string): Promise<void>;
  /**
   * Creates or updates a volume, and returns its path.
   * @throws Error, PodRejection
   * @param isMounted whether this kubelet has set the volume up before
   */
  setUp(
    pod: Pod,
    volume: ResolvedVolume,
    sources: VolumeSources,
    isMounted: boolean,
  ): Promise<string>;
  /**
   * Unmounts the pod's volumes and removes its directory.
   * @throws Error if a volume is still mounted
   */
  removePod(uid: string): Promise<void>;
  /** Lists the UIDs of all pods that have a directory. */
  pods(): string[];
}

type Warn = (pod: Pod, reason: string, message: string) => void;

/**
 * Creates the volumes of pods, updates their contents, and removes them (upstream:
 * pkg/kubelet/volumemanager, which reconciles a DesiredStateOfWorld with an ActualStateOfWorld).
 */
export class VolumeManager {
  /** The mounted claims by the UID of their pod. */
  private readonly claimed = new Map<string, MountedClaim[]>();
  /** The mounted volumes, by pod UID. */
  private readonly mounted = new Map<string, Map<string, MountedVolume>>();
  private readonly mounter: VolumeMounter;
  private readonly warn: Warn;

  /**
   * Creates a manager that sets up volumes with `mounter`.
   * @param warn records an event about a failure that doesn't stop the pod
   */
  constructor(mounter: VolumeMounter, warn: Warn) {
    this.mounter = mounter;
    this.warn = warn;
  }

  /**
   * Mounts the volumes that a pod uses and returns them by name.
   * @throws SyncError (FailedMount or FailedMapVolume), PodRejection
   */
  async mount(pod: Pod, sources: VolumeSources): Promise<Map<string, MountedVolume>> {
    await this.mounter.addPod(pod.metadata.uid);
    const volumes = usedVolumes(pod);

    const resolved = await this.resolve(pod, volumes, sources);

    const isMounted = ({ volume }: ResolvedVolume) =>
      this.mounted.get(pod.metadata.uid)?.has(volume.name) ?? false;
    const paths = await allOrFirstError(
      resolved.map((one) =>
        this.mounter
          .setUp(pod, one, sources, isMounted(one))
          .catch((error) => this.failed(pod, one, error)),
      ),
    );

    // Block devices are omitted, because a device file doesn't report usage.
    const claims: Partial<MountedClaim>[] = [];
    for (const [i, { persistent, block }] of resolved.entries()) {
      if (!block) claims.push({ ...persistent?.spec?.claimRef, path: paths[i]! });
    }
    this.claimed.set(
      pod.metadata.uid,
      claims.filter((claim): claim is MountedClaim => claim.name !== undefined),
    );

    const mounted = new Map<string, MountedVolume>(
      volumes.map((volume, i) => {
        const one = resolved[i]!;
        const mountedVolume: MountedVolume = { path: paths[i]!, readOnly: one.readOnly };
        const group = getVolumeGid(one.persistent);
        if (group !== undefined) mountedVolume.group = group;
        if (one.block) mountedVolume.block = true;
        return [volume.name, mountedVolume];
      }),
    );
    this.mounted.set(pod.metadata.uid, mounted);
    return mounted;
  }

  /**
   * Returns the path of a volume that only couldn't be updated, as after its ConfigMap was deleted.
   * It keeps its old contents, so that the pod's containers can still be restarted.
   * @throws SyncError or PodRejection if the pod doesn't have the volume yet
   */
  private failed(pod: Pod, { volume, persistent, block }: ResolvedVolume, error: unknown): string {
    if (error instanceof PodRejectionError) throw error;
    const [reason, step] = block
      ? (["FailedMapVolume", "MapVolume.SetUpDevice"] as const)
      : (["FailedMount", "MountVolume.SetUp"] as const);
    const message = `${step} failed for volume "${persistent?.metadata.name ?? volume.name}" : ${formatError(error)}`;
    const before = this.mounted.get(pod.metadata.uid)?.get(volume.name);
    if (!before) throw new SyncError(reason, message);
    this.warn(pod, reason, message);
    return before.path;
  }

  /** Lists all mounted claims. A claim that several pods use occurs several times. */
  claims(): MountedClaim[] {
    return [...this.claimed.values()].flat();
  }

  /**
   * Finds the sources of all volumes. If a claim can't be used yet, the whole pod waits, and the
   * message names all such volumes.
   * @throws SyncError if a volume cannot be resolved
   */
  private async resolve(
    pod: Pod,
    volumes: readonly Volume[],
    sources: VolumeSources,
  ): Promise<ResolvedVolume[]> {
    const results = await Promise.allSettled(
      volumes.map((volume) => resolveVolume(pod, volume, sources.objects)),
    );
    const failed = volumes
      .filter((_, i) => results[i]!.status === "rejected")
      .map(({ name }) => name);
    if (failed.length > 0) {
      const why = results.filter((r) => r.status === "rejected").map((r) => formatError(r.reason));
      const names = `[${failed.join(" ")}]`;
      const message = `Unable to attach or mount volumes: unmounted volumes=${names}, unattached volumes=[], failed to process volumes=${names}`;
      throw new SyncError("FailedMount", `${message}: ${why.join(", ")}`);
    }
    return results.map((r) => (r as PromiseFulfilledResult<ResolvedVolume>).value);
  }

  /**
   * Unmounts the volumes of a pod and removes its directory.
   * @throws Error if a volume is still mounted
   */
  remove(uid: string): Promise<void> {
    this.claimed.delete(uid);
    this.mounted.delete(uid);
    return this.mounter.removePod(uid);
  }

  /** Lists the UIDs of all pods that have a directory on this node. */
  known(): string[] {
    return this.mounter.pods();
  }
}
