import { createHash } from "node:crypto";
import { existsSync, mkdirSync } from "node:fs";
import { dirname } from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { Clock } from "@flotilla/base";
import { isWithin } from "@flotilla/base";
import type { Layout } from "@flotilla/cluster-spec";
import { addImage, createUnpackDir, findImage, listImages } from "@flotilla/cri/images.ts";
import { ImageStore } from "@flotilla/oci";
import type { KeyLine } from "@flotilla/rpc/etcd/key-lines";
import type { Docker } from "@flotilla/supervisor";
import { decodeObject, getItems, listContainers, podSpecsIn } from "./objects.ts";
import { runAsOwner } from "./owner.ts";
import type { SnapshotImages, SnapshotPaths } from "./store.ts";

export interface ImageDeps {
  clock: Clock;
  layout: Layout;
  /** The Docker client. Undefined unless the host's Docker engine runs the cluster's pods. */
  docker: Pick<Docker, "imageId"> | undefined;
}

/** Returns the images of all pods and pod templates. */
export function imageNames(keys: readonly KeyLine[]): string[] {
  const names = keys
    .flatMap((line) => podSpecsIn(decodeObject(line)))
    .flatMap((spec) => [
      ...listContainers(spec).map(({ image }) => image),
      ...getItems(spec.volumes).map(({ image }) => image?.reference),
    ]);
  return [...new Set(names)].filter(
    (name): name is string => typeof name === "string" && name !== "",
  );
}

/**
 * Copies a directory tree as hard links. Nothing writes to an image's files, so copies can share
 * them.
 */
async function linkTree(source: string, target: string): Promise<void> {
  mkdirSync(dirname(target), { recursive: true });
  await runAsOwner(["cp", "--archive", "--link", "--no-target-directory", source, target]);
}

/** Saves all registered images, and the pulled ones with these names. */
export async function saveImages(
  { clock, layout, docker }: ImageDeps,
  names: readonly string[],
  paths: SnapshotPaths,
): Promise<SnapshotImages> {
  const images: SnapshotImages = { registered: [], pulled: [], docker: {} };
  // The cluster's own components are limited to a namespace. flotillad registers them at each
  // start.
  for (const [index, image] of (await listImages(layout.images))
    .filter(({ namespaces }) => !namespaces)
    .entries()) {
    const isCopied = isWithin(image.rootfs, layout.images);
    if (isCopied) await linkTree(image.rootfs, paths.image(index));
    images.registered.push({ image, isCopied });
  }
  const store = new ImageStore(layout.imageStore, clock);
  for (const name of names) {
    const id = await docker?.imageId(name);
    if (id) images.docker[name] = id;
    const pulled = (await findImage(layout.images, name)) ? undefined : store.find(name);
    if (!pulled || images.pulled.some((other) => other.name === pulled.name)) continue;
    const user = createHash("sha256").update(`${paths.directory} ${pulled.name}`).digest("hex");
    if (store.use(user, pulled, paths.directory)) images.pulled.push(pulled);
  }
  return images;
}

/** Returns the name of a saved image that `restoreImages` would have to restore, or warn about. */
export async function findChangedImage(
  { clock, layout, docker }: ImageDeps,
  { registered, pulled, docker: dockerIds }: SnapshotImages,
): Promise<string | undefined> {
  for (const [name, id] of Object.entries(dockerIds)) {
    if ((await docker?.imageId(name)) !== id) return name;
  }

  const current = await listImages(layout.images);
  const store = new ImageStore(layout.imageStore, clock);

  const added = registered.find(
    ({ image }) => !current.some((each) => isDeepStrictEqual(each, image)),
  );
  return added?.image.name ?? pulled.find(({ name, id }) => store.find(name)?.id !== id)?.name;
}

/**
 * Restores the saved images under their names. No container may be running. Idempotent. Resolves to
 * messages for the user.
 */
export async function restoreImages(
  { clock, layout, docker }: ImageDeps,
  images: SnapshotImages,
  paths: SnapshotPaths,
): Promise<string[]> {
  const messages: string[] = [];
  for (const [index, { image, isCopied }] of images.registered.entries()) {
    if (isCopied && (await findImage(layout.images, image.name))?.rootfs !== image.rootfs) {
      const rootfs = await createUnpackDir(layout.images, image.name);
      await linkTree(paths.image(index), rootfs);
      await addImage(layout.images, { ...image, rootfs });
    } else if (existsSync(image.rootfs)) {
      await addImage(layout.images, image);
    } else {
      messages.push(
        `Warning: the image ${image.name} is missing, because its directory ${image.rootfs} was deleted`,
      );
    }
  }

  const store = new ImageStore(layout.imageStore, clock);
  for (const image of images.pulled) {
    const current = store.find(image.name);
    if (current?.id === image.id) continue;

    if (!store.isComplete(image)) {
      messages.push(
        `Warning: the layers of the image ${image.name} were deleted from ${store.dir}`,
      );
    } else {
      store.save(image);
    }
    if (current) {
      messages.push(
        `The image ${image.name} had changed. All clusters in ${dirname(layout.state)} now have the saved one`,
      );
    }
  }

  for (const [name, id] of Object.entries(images.docker)) {
    if ((await docker?.imageId(name)) === id) continue;
    messages.push(
      `Warning: ${name} has changed in Docker, whose images aren't in snapshots. To undo that: docker tag ${id} ${name}`,
    );
  }
  return messages;
}
