import { existsSync, readdirSync } from "node:fs";
import { chmod, chown, lstat, mkdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { type Pod, PROVISIONED_BY, storageCapacity } from "@flotilla/api";
import { type Clock, type Random, randomInt, undefinedIfMissing, unlessErrorCode } from "@flotilla/base";
import { mountsIn, mountsThatPropagate } from "@flotilla/process/mount-table.ts";
import type { ImageSpec } from "@flotilla/rpc/cri";
import type { VolumeExpansion } from "../csi/expansion.ts";
import { useOf } from "../csi/requests.ts";
import type { CsiSource, CsiVolumes } from "../csi/volumes.ts";
import { messageOf, PodRejection, SyncError } from "../errors.ts";
import type { Exec } from "../exec.ts";
import type { Volume } from "../pods/pod.ts";
import { writeAtomically } from "./atomic-writer.ts";
import { type ClaimSource, groupOf, type ResolvedVolume, resolveVolume } from "./claims.ts";
import { type FileSources, volumeFiles } from "./files.ts";
import { blockDevice, onHost, prepareHostPath } from "./host-path.ts";
import { type MountTmpfs, moveToMemory, tmpfsMounter } from "./in-memory.ts";
import { expandLocal, mountLocal } from "./local.ts";
import { memoryDir_bytes } from "./memory-size.ts";
import { isMountPoint } from "./mount-table.ts";
import { mountNfs } from "./nfs.ts";
import { setOwnership } from "./ownership.ts";
import { nestedMountPaths, planVolume, podDirectory, usedVolumes, type VolumePlan } from "./plan.ts";

/** A volume that containers can mount. */
export interface MountedVolume {
  /** The path on this machine, or "" if the volume is an image. */
  path: string;
  readOnly: boolean;
  /** Set if the path is a device file. */
  block?: true;
  /** The image, if the volume is one. The runtime mounts it itself. */
  image?: ImageSpec;
  /** The group that the PersistentVolume gives to all containers of the pod. */
  group?: number;
}

export const volumeGroups = (volumes: ReadonlyMap<string, MountedVolume>): number[] =>
  [...volumes.values()].flatMap(({ group }) => group ?? []);

/** A claim whose volume is mounted by a pod on this machine. */
export interface MountedClaim {
  namespace: string;
  name: string;
  path: string;
}

export interface VolumeSources extends FileSources {
  objects: FileSources["objects"] & ClaimSource & CsiSource;
}

interface VolumePorts {
  clock: Clock;
  random: Random;
  exec: Exec;
  csi?: CsiVolumes;
  localExpansion?: VolumeExpansion;
  /** Whether the pod's secret, downwardAPI and projected volumes get a tmpfs. */
  keepsSecretsInMemory?(pod: Pod): boolean;
  /** Records an event about a failure that doesn't stop the pod. */
  warn(pod: Pod, reason: string, message: string): void;
}

/** Creates the volumes of pods, updates their contents, and removes them. */
export class VolumeManager {
  /** Volumes whose files already have the pod's fsGroup, as "uid/name". */
  private readonly owned = new Set<string>();
  /** The mounted claims by the uid of their pod. */
  private readonly claimed = new Map<string, MountedClaim[]>();
  /** The volumes that pods have got, by their uid. */
  private readonly mounted = new Map<string, Map<string, MountedVolume>>();
  private readonly ports: VolumePorts;
  private readonly mountTmpfs: MountTmpfs;
  private readonly root: string;
  private readonly hostPathMounts: Record<string, string>;

  constructor(ports: VolumePorts, root: string, hostPathMounts: Record<string, string> = {}) {
    this.ports = ports;
    this.mountTmpfs = tmpfsMounter(ports.exec);
    this.root = root;
    this.hostPathMounts = hostPathMounts;
  }

  /** Mounts the volumes that a pod uses and returns them by name. @throws SyncError (FailedMount or FailedMapVolume), PodRejection */
  async mount(pod: Pod, sources: VolumeSources): Promise<Map<string, MountedVolume>> {
    await mkdir(podDirectory(this.root, pod.metadata.uid!), { recursive: true, mode: 0o750 });
    const volumes = usedVolumes(pod);
    const resolved = await this.resolve(pod, volumes, sources);
    const paths = await Promise.all(
      resolved.map((one) =>
        this.setUp(pod, planVolume(this.root, pod, one.volume), one, sources).catch((error) => this.failed(pod, one, error)),
      ),
    );
    // Block devices are left out, because a device file doesn't show how full the device is.
    const claims = resolved.flatMap(({ persistent, block }, i) => (block ? [] : [{ ...persistent?.spec?.claimRef, path: paths[i]! }]));
    this.claimed.set(
      pod.metadata.uid!,
      claims.filter((claim): claim is MountedClaim => claim.name !== undefined),
    );
    const mounted = new Map<string, MountedVolume>(
      volumes.map((volume, i) => {
        const { readOnly, block, persistent } = resolved[i]!;
        const group = groupOf(persistent);
        return [volume.name, { path: paths[i]!, readOnly, ...(block ? { block } : {}), ...(group === undefined ? {} : { group }) }];
      }),
    );
    this.mounted.set(pod.metadata.uid!, mounted);
    return mounted;
  }

  /**
   * Returns the path of a volume that only couldn't be updated, as after its ConfigMap was deleted. It keeps its old contents, so that
   * the pod's containers can still be restarted. @throws SyncError or PodRejection if the pod doesn't have the volume yet
   */
  private failed(pod: Pod, { volume, persistent, block }: ResolvedVolume, error: unknown): string {
    if (error instanceof PodRejection) throw error;
    const [reason, step] = block
      ? (["FailedMapVolume", "MapVolume.SetUpDevice"] as const)
      : (["FailedMount", "MountVolume.SetUp"] as const);
    const message = `${step} failed for volume "${persistent?.metadata.name ?? volume.name}" : ${messageOf(error)}`;
    const before = this.mounted.get(pod.metadata.uid!)?.get(volume.name);
    if (!before) throw new SyncError(reason, message);
    this.ports.warn(pod, reason, message);
    return before.path;
  }

  /** Lists all mounted claims. A claim that several pods use occurs several times. */
  claims(): MountedClaim[] {
    return [...this.claimed.values()].flat();
  }

  /**
   * Finds the sources of all volumes. If a claim can't be used yet, the whole pod waits, and the message names all such volumes.
   * @throws SyncError
   */
  private async resolve(pod: Pod, volumes: readonly Volume[], sources: VolumeSources): Promise<ResolvedVolume[]> {
    const results = await Promise.allSettled(volumes.map((volume) => resolveVolume(pod, volume, sources.objects)));
    const failed = volumes.filter((_, i) => results[i]!.status === "rejected").map(({ name }) => name);
    if (failed.length > 0) {
      const why = results.flatMap((r) => (r.status === "rejected" ? [messageOf(r.reason)] : []));
      const names = `[${failed.join(" ")}]`;
      const message = `Unable to attach or mount volumes: unmounted volumes=${names}, unattached volumes=[], failed to process volumes=${names}`;
      throw new SyncError("FailedMount", `${message}: ${why.join(", ")}`);
    }
    return results.map((r) => (r as PromiseFulfilledResult<ResolvedVolume>).value);
  }

  private async setUp(pod: Pod, plan: VolumePlan, resolved: ResolvedVolume, sources: VolumeSources): Promise<string> {
    const { volume, persistent, readOnly, block } = resolved;
    const fsGroup = pod.spec?.securityContext?.fsGroup;
    const mountOptions = persistent?.spec?.mountOptions ?? [];
    switch (plan.kind) {
      case "emptyDir":
        // "memory" or "HugePages" would otherwise be a folder on the disk, and nobody would notice.
        if (volume.emptyDir?.medium && !plan.memory) throw new Error(`unknown storage medium ${JSON.stringify(volume.emptyDir.medium)}`);
        // A tmpfs can only be missing after a restart. If this machine allows none, it isn't tried again at each sync.
        if (plan.memory && this.mounted.get(pod.metadata.uid!)?.has(volume.name) && existsSync(plan.path)) return plan.path;
        await this.emptyDir(plan, fsGroup, plan.memory ? memoryDir_bytes(pod, plan.sizeLimit, sources.allocatable) : 0);
        return plan.path;
      case "hostPath": {
        const path = onHost(this.hostPathMounts, plan.path);
        if (block) return blockDevice(path);
        await prepareHostPath(path, plan.type, persistent?.metadata.annotations?.[PROVISIONED_BY] !== undefined);
        return path;
      }
      case "local":
        return this.local(pod, plan, resolved);
      case "nfs": {
        if (block) throw new Error("a share has no block device: volumeMode Block cannot be had");
        await mountNfs(this.ports.exec, { server: plan.server, path: plan.share, readOnly, mountOptions }, plan.path);
        return plan.path;
      }
      case "files":
        await this.files(pod, plan, sources);
        return plan.path;
      case "csi": {
        if (!this.ports.csi) throw new Error("no API server to ask for storage drivers");
        const { path, takesGroup } = await this.ports.csi.mount(pod, useOf(pod, volume, persistent, readOnly, block), sources);
        if (takesGroup) await this.own(pod, volume.name, path);
        return path;
      }
      case "image":
        return "";
      case "unsupported":
        throw new Error(`no volume plugin matched: this node cannot mount volumes of the type ${plan.plugin}`);
    }
  }

  private async local(pod: Pod, plan: Extract<VolumePlan, { kind: "local" }>, resolved: ResolvedVolume): Promise<string> {
    const { exec, localExpansion } = this.ports;
    const { volume, claim, readOnly, block } = resolved;
    const persistent = resolved.persistent!;
    const mountOptions = persistent.spec?.mountOptions ?? [];
    const local = { path: onHost(this.hostPathMounts, plan.source), fsType: plan.fsType, readOnly, mountOptions };
    const path = await (block ? blockDevice(local.path) : mountLocal(exec, local, plan.path));
    // A pod that only reads mustn't take the files away from the group that writes them.
    if (!block && !readOnly) await this.own(pod, volume.name, path);
    const { name = "", uid = "" } = persistent.metadata;
    const use = { name, driver: "local", handle: uid, size: storageCapacity(persistent), readOnly };
    const mounted = this.mounted.get(pod.metadata.uid!)?.has(volume.name) ?? false;
    // If the pod gets the device itself, its content is the pod's business. Only the claim's status is changed then.
    const expand = async () => block || expandLocal(exec, local, path);
    await localExpansion?.expand({ expands: async () => true, expand, isFinal: () => true }, { pod, use, claim, mounted });
    return path;
  }

  private async files(pod: Pod, { path, volume }: Extract<VolumePlan, { kind: "files" }>, sources: VolumeSources): Promise<void> {
    const files = await volumeFiles(pod, volume, sources);
    if (!volume.configMap && this.ports.keepsSecretsInMemory?.(pod)) {
      await moveToMemory(this.mountTmpfs, path, () => memoryDir_bytes(pod, undefined, sources.allocatable));
    }
    // These are upstream's permissions. Containers can't write there all the same, because they get a read-only mount.
    const mode = volume.configMap ? 0o777 : 0o1777;
    await writeAtomically(path, files, version(this.ports), pod.spec?.securityContext?.fsGroup, mode);
    // A runtime can't create the mount points of other volumes in that read-only mount.
    for (const nested of nestedMountPaths(pod, volume.name)) {
      if (!existsSync(join(path, nested))) await mkdir(join(path, nested), { recursive: true, mode: 0o755 });
    }
  }

  private async own(pod: Pod, volume: string, path: string): Promise<void> {
    const { fsGroup, fsGroupChangePolicy } = pod.spec?.securityContext ?? {};
    const key = `${pod.metadata.uid}/${volume}`;
    if (fsGroup === undefined || this.owned.has(key)) return;
    await setOwnership(path, fsGroup, fsGroupChangePolicy);
    this.owned.add(key);
  }

  private async emptyDir(plan: Extract<VolumePlan, { kind: "emptyDir" }>, fsGroup: number | undefined, size_bytes: number): Promise<void> {
    const exists = await lstat(plan.path).catch(undefinedIfMissing);
    // After a reboot, only the folder is left on which the tmpfs was mounted.
    if (exists && (!plan.memory || (await isMountPoint(plan.path)))) return;
    await mkdir(plan.path, { recursive: true });
    if (plan.memory && !(await this.mountTmpfs(plan.path, size_bytes)) && exists) return;
    // A tmpfs begins with the sticky bit, as /tmp has it: users can't delete each other's files. Upstream leaves it there.
    await chmod(plan.path, 0o777 + (plan.memory ? 0o1000 : 0) + (fsGroup === undefined ? 0 : 0o2000));
    if (fsGroup !== undefined) await chown(plan.path, 0, fsGroup);
  }

  /** Unmounts the volumes of a pod and removes its folder. @throws Error if a volume is still mounted */
  async remove(uid: string): Promise<void> {
    const directory = podDirectory(this.root, uid);
    this.claimed.delete(uid);
    this.mounted.delete(uid);
    for (const key of this.owned) if (key.startsWith(`${uid}/`)) this.owned.delete(key);
    await this.ports.csi?.unmount(uid);
    const mounts = mountsIn(directory);
    for (const path of mountsThatPropagate(mounts)) await this.ports.exec("mount", ["--make-rslave", path]);
    // A failure only matters if the mount is still there. It may have gone with the one above it.
    const failures: string[] = [];
    for (const path of mounts.toReversed()) {
      await this.ports.exec("umount", ["-l", path]).catch((error) => failures.push(messageOf(error)));
    }
    // If a network volume were still mounted, its files would be deleted together with the folder.
    const left = mountsIn(directory);
    if (left.length > 0) throw new Error([`still mounted: ${left.join(", ")}`, ...failures].join("; "));
    await rm(directory, { recursive: true, force: true });
  }

  /**
   * Lists the uids of all pods that have a folder on this machine. This happens every two seconds, so it is read synchronously, which
   * wakes up no thread of Node's pool.
   */
  known(): string[] {
    const folder = join(this.root, "pods");
    return unlessErrorCode(["ENOENT"], () => readdirSync(folder)) ?? [];
  }
}

/** Returns a folder name that no earlier write has used. */
const version = (ports: { clock: Clock; random: Random }): string =>
  `${new Date(ports.clock.now()).toISOString().slice(0, 19).replace(/[-:T]/g, "_")}.${randomInt(ports.random, 1e9)}`;
