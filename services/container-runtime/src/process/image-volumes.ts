import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { criErrors, rootfsLayersOf, type StoredImage } from "@flotilla/cri";
import { locate, resolveIn } from "@flotilla/oci/stack.ts";
import type { Mount } from "@flotilla/rpc/cri";
import type { ProcessContext } from "./context.ts";

/** A read-only overlay mount at `at`. `lower` are the folders of its layers, the topmost first. */
export interface Overlay {
  lower: readonly string[];
  at: string;
}

/**
 * A mount whose source may not exist until the container's file systems are mounted. `shownBy` is the file or folder that will
 * appear there. If `withoutLinks` is set, no part of `hostPath` may be a link when it is mounted.
 */
export type PlannedMount = Mount & { shownBy?: string; withoutLinks?: boolean };

/**
 * Makes sure that the layers of a container's image, and of images that it mounts as volumes, stay as long as the container's
 * folder exists.
 * @returns the folders of the volumes' images, by the image's name in the mount
 * @param namespace the pod's namespace
 * @throws CriError if an image doesn't exist, or isn't meant for pods of this namespace
 */
export async function useImages(
  { images, containerFolder }: Pick<ProcessContext, "images" | "containerFolder">,
  id: string,
  own: StoredImage,
  mounts: readonly Mount[],
  namespace: string,
): Promise<Record<string, readonly string[]>> {
  const use = (useId: string, name: string, image: StoredImage | undefined) => {
    if (!image || !images.use(useId, image, containerFolder.path(id))) throw criErrors.imageNotFound(name);
    const { namespaces } = image;
    if (namespaces && !namespaces.includes(namespace)) {
      const why = `only pods in the namespace ${namespaces.join(", ")} may use it, not those in ${namespace}`;
      throw criErrors.failed(`image "${name}"`, why);
    }
    return rootfsLayersOf(image);
  };
  use(id, own.name, own);
  const trees: Record<string, readonly string[]> = {};
  for (const [i, { image }] of mounts.entries()) {
    if (image) trees[image.image] = use(id + i.toString(16), image.image, await images.find(image.image));
  }
  return trees;
}

/**
 * Turns mounts of images into bind mounts of plain folders (KEP-4639). An image with several layers is first mounted as an
 * overlay below `dir`, and the volume is bound from there.
 * @param trees the folders of each image, by the image's name in the mount
 */
export function planImageVolumes(
  dir: string,
  mounts: readonly PlannedMount[],
  trees: Readonly<Record<string, readonly string[]>>,
): { overlays: Overlay[]; mounts: PlannedMount[] } {
  const overlays: Overlay[] = [];
  const planned = mounts.map((mount): PlannedMount => {
    if (!mount.image) return mount;
    const tree = trees[mount.image.image]!;
    const path = resolveIn(tree, mount.imageSubPath);
    const shownBy = locate(tree, path);
    if (shownBy === undefined) {
      const why = `image ${mount.image.userSpecifiedImage || mount.image.image} has no ${mount.imageSubPath}`;
      throw criErrors.failed(`mount ${mount.containerPath}`, why);
    }
    const bind = { ...mount, readonly: true, shownBy };
    if (tree.length === 1) return { ...bind, hostPath: shownBy };
    const at = join(dir, "images", String(overlays.length));
    mkdirSync(at, { recursive: true });
    overlays.push({ lower: tree, at });
    return { ...bind, hostPath: join(at, path) };
  });
  return { overlays, mounts: planned };
}
