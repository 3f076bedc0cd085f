import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { criErrors, getRootfsLayers, type StoredImage } from "@flotilla/cri";
import { locate, resolveIn } from "@flotilla/oci/stack.ts";
import type { Mount } from "@flotilla/rpc/cri";
import { requireNamespace } from "../image-source.ts";
import type { ProcessContext } from "./context.ts";

/** A read-only overlay mount at `at`. `lower` lists its layer directories, topmost first. */
export interface Overlay {
  lower: readonly string[];
  at: string;
}

/**
 * A mount whose source may not exist until the container's file systems are mounted. `backingPath`
 * is the file or directory that will appear there. If `noSymlinks` is set, `hostPath` must be free
 * of symlinks when it is mounted.
 */
export type PlannedMount = Mount & { backingPath?: string; noSymlinks?: boolean };

/**
 * Pins the layers of a container's image and image volumes as long as the container's directory
 * exists.
 * @returns the layer directories of the volume images, by the image name in the mount
 * @param namespace the pod's namespace
 * @throws CriError if an image doesn't exist, or is restricted to other namespaces
 */
export async function useImages(
  { images, containerStore }: Pick<ProcessContext, "images" | "containerStore">,
  id: string,
  rootImage: StoredImage,
  mounts: readonly Mount[],
  namespace: string,
): Promise<Record<string, readonly string[]>> {
  const use = (useId: string, name: string, image: StoredImage | undefined) => {
    if (!image || !images.use(useId, image, containerStore.path(id))) {
      throw criErrors.imageNotFound(name);
    }
    requireNamespace(image, namespace);
    return getRootfsLayers(image);
  };
  use(id, rootImage.name, rootImage);
  const trees: Record<string, readonly string[]> = {};
  for (const [i, { image }] of mounts.entries()) {
    if (image) {
      trees[image.image] = use(id + i.toString(16), image.image, await images.find(image.image));
    }
  }
  return trees;
}

/**
 * Turns image volumes into bind mounts of plain directories (KEP-4639). An image with several
 * layers is first mounted as an overlay under `dir`, and the volume is bound from there.
 * @param trees the layer directories of each image, by the image name in the mount
 */
export function planImageVolumes(
  dir: string,
  mounts: readonly PlannedMount[],
  trees: Readonly<Record<string, readonly string[]>>,
): { overlays: Overlay[]; mounts: PlannedMount[] } {
  const overlays: Overlay[] = [];
  const planned = mounts.map((mount): PlannedMount => {
    if (!mount.image) return mount;
    const tree = trees[mount.image.image];
    if (!tree) throw criErrors.imageNotFound(mount.image.image);
    const path = resolveIn(tree, mount.imageSubPath);
    const backingPath = locate(tree, path);
    if (backingPath === undefined) {
      const why = `image ${mount.image.userSpecifiedImage || mount.image.image} has no ${mount.imageSubPath}`;
      throw criErrors.failed(`mount ${mount.containerPath}`, why);
    }
    const bind = { ...mount, readonly: true, backingPath };
    if (tree.length === 1) return { ...bind, hostPath: backingPath };
    const at = join(dir, "images", String(overlays.length));
    mkdirSync(at, { recursive: true });
    overlays.push({ lower: tree, at });
    return { ...bind, hostPath: join(at, path) };
  });
  return { overlays, mounts: planned };
}
