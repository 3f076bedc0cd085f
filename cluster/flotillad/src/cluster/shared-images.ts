import { chmodSync, existsSync, readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Logger } from "@flotilla/base";
import type { Layout } from "@flotilla/cluster-spec";
import {
  claimDirectory,
  type DirectoryKind,
  readOwnership,
  removeOwnedDirectory,
} from "@flotilla/process/owned-directory.ts";
import type { Docker } from "@flotilla/supervisor";

/**
 * Label of the images that labs build in the user's Docker engine. The pause image is never pruned,
 * because another user's cluster may be about to start with it.
 */
const LAB_IMAGE_LABEL = "flotilla.lab";

const IMAGE_STORE: DirectoryKind = {
  description: "Flotilla's image store",
  marker: ".flotilla-images",
};

/**
 * Creates the image store for a new cluster, unless another has done so.
 * @throws ForeignDirectoryError
 */
export function claimSharedImages(layout: Layout): void {
  const isNew = readOwnership(layout.imageStore, IMAGE_STORE) === "unused";
  claimDirectory(layout.imageStore, IMAGE_STORE);
  // Layers may have setuid binaries.
  if (isNew) chmodSync(layout.imageStore, 0o700);
}

/**
 * Removes the pulled images, which all clusters of a host share, if this is the last cluster.
 * @param docker the engine that ran the cluster's pods, if there was one
 */
export async function removeSharedImages(
  layout: Layout,
  log: Logger,
  docker?: Docker,
): Promise<void> {
  const home = dirname(layout.state);
  const others = readdirSync(home).filter(
    (name) => join(home, name) !== layout.state && existsSync(join(home, name, "cluster.json")),
  );
  if (others.length > 0) return;
  try {
    if (readOwnership(layout.imageStore, IMAGE_STORE) === "owned") {
      await removeOwnedDirectory(layout.imageStore, IMAGE_STORE);
    }
  } catch (error) {
    log.warn("could not remove the image store", { error });
  }
  await docker
    ?.pruneImages(LAB_IMAGE_LABEL)
    .catch((error) => log.warn("could not remove images from Docker", { error }));
}
