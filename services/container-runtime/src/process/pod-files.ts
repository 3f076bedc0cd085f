import { chmodSync, chownSync, mkdirSync, statSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import type { Step } from "@flotilla/linux/launcher/program.ts";
import type { planImageVolumes } from "./image-volumes.ts";
import { type IdRange, mountForPod } from "./user-namespace.ts";

const NO_OWN_FILES =
  "show the pod's files to the users of its own user namespace, which needs file systems with ID-mapped mounts, such as ext4, xfs and btrfs";

/**
 * The files of a container whose pod has its own users. The layers of its image and its volumes are mounted a second time below
 * `<dir>/own`, where the pod's users own what the machine's users with the same numbers own otherwise. The container's root and its
 * volumes are then made from there.
 */
export class PodFiles {
  private readonly dir: string;
  private readonly mounts = new Map<string, { target: string; withMounts: boolean; withoutLinks: boolean }>();

  constructor(dir: string) {
    this.dir = dir;
  }

  /** Returns where a folder or file will be. */
  show(source: string, { withMounts = false, withoutLinks = false } = {}): string {
    const known = this.mounts.get(source);
    if (known) return known.target;
    const target = `${this.dir}/own/${this.mounts.size}`;
    // Without a source, the mount fails later with a message that names it.
    if (statSync(source, { throwIfNoEntry: false })?.isDirectory() === false) {
      mkdirSync(dirname(target), { recursive: true });
      writeFileSync(target, "");
    } else mkdirSync(target, { recursive: true });
    this.mounts.set(source, { target, withMounts, withoutLinks });
    return target;
  }

  /** Returns the steps that make the mounts. The pod's user namespace must be open. */
  steps(): Step[] {
    return [...this.mounts].flatMap(([source, { target, withMounts, withoutLinks }]) =>
      mountForPod(source, target, withMounts, withoutLinks).map((step) => ({ ...step, what: NO_OWN_FILES })),
    );
  }
}

type Volumes = ReturnType<typeof planImageVolumes>;

/** Lets the volumes belong to the users of the pod, if it has its own. Images that are mounted as volumes belong to them, too. */
export function withPodOwners(volumes: Volumes, files: PodFiles | undefined): Volumes {
  if (!files) return volumes;
  const assembled = (path: string) => volumes.overlays.some(({ at }) => path === at || path.startsWith(`${at}/`));
  return {
    overlays: volumes.overlays.map((overlay) => ({ ...overlay, lower: overlay.lower.map((layer) => files.show(layer)) })),
    mounts: volumes.mounts.map((mount) => {
      const isOwn = mount.uidMappings.length > 0 || mount.image !== undefined;
      if (!isOwn || assembled(mount.hostPath)) return mount;
      const withMounts = mount.image === undefined;
      const hostPath = files.show(mount.hostPath, { withMounts, withoutLinks: mount.withoutLinks ?? false });
      return { ...mount, shownBy: mount.shownBy ?? mount.hostPath, hostPath, withoutLinks: false };
    }),
  };
}

/** Gives a folder to the pod's user 0. */
export function giveToPod(folder: string, { first }: IdRange): void {
  chownSync(folder, first, first);
  chmodSync(folder, 0o755);
}
