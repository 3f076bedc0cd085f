import { chmodSync, chownSync, mkdirSync, statSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import type { Step } from "@flotilla/linux/launcher/program.ts";
import type { planImageVolumes } from "./image-volumes.ts";
import { type IdRange, idMappedMount } from "./user-namespace.ts";

const ID_MAP_STEP = "create an ID-mapped mount for the pod's user namespace, which needs a file system such as ext4, xfs or btrfs";

/**
 * The ID-mapped mounts of a container whose pod has a user namespace. Its image layers and volumes are mounted a second time under
 * `<dir>/own`, with ownership shifted to the pod's ID range. The container's rootfs and volumes are then mounted from there.
 */
export class IdMappedMounts {
  private readonly dir: string;
  private readonly mounts = new Map<string, { target: string; recursive: boolean; noSymlinks: boolean }>();

  constructor(dir: string) {
    this.dir = dir;
  }

  /** Registers a file or directory, and returns the path of its ID-mapped mount. */
  show(source: string, { recursive = false, noSymlinks = false } = {}): string {
    const known = this.mounts.get(source);
    if (known) return known.target;
    const target = `${this.dir}/own/${this.mounts.size}`;
    // Without a source, the mount fails later with a message that names it.
    if (statSync(source, { throwIfNoEntry: false })?.isDirectory() === false) {
      mkdirSync(dirname(target), { recursive: true });
      writeFileSync(target, "");
    } else mkdirSync(target, { recursive: true });
    this.mounts.set(source, { target, recursive, noSymlinks });
    return target;
  }

  /** Returns the steps that make the mounts. The pod's user namespace must be open. */
  steps(): Step[] {
    return [...this.mounts].flatMap(([source, { target, recursive, noSymlinks }]) =>
      idMappedMount(source, target, recursive, noSymlinks).map((step) => ({ ...step, what: ID_MAP_STEP })),
    );
  }
}

type Volumes = ReturnType<typeof planImageVolumes>;

/** Switches volumes, including image volumes, to ID-mapped mounts if the pod has a user namespace. */
export function withIdMapping(volumes: Volumes, files: IdMappedMounts | undefined): Volumes {
  if (!files) return volumes;
  const assembled = (path: string) => volumes.overlays.some(({ at }) => path === at || path.startsWith(`${at}/`));
  return {
    overlays: volumes.overlays.map((overlay) => ({ ...overlay, lower: overlay.lower.map((layer) => files.show(layer)) })),
    mounts: volumes.mounts.map((mount) => {
      const needsMapping = mount.uidMappings.length > 0 || mount.image !== undefined;
      if (!needsMapping || assembled(mount.hostPath)) return mount;
      const recursive = mount.image === undefined;
      const hostPath = files.show(mount.hostPath, { recursive, noSymlinks: mount.noSymlinks ?? false });
      return { ...mount, backingPath: mount.backingPath ?? mount.hostPath, hostPath, noSymlinks: false };
    }),
  };
}

/** Makes the pod's root user the owner of a directory. */
export function chownToPod(directory: string, { first }: IdRange): void {
  chownSync(directory, first, first);
  chmodSync(directory, 0o755);
}
