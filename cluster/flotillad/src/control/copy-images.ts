// A temporary cluster has its own images, so that its pulls and loads change nothing for the user.
// It starts with copies of the user's images, from whichever runtime has them.

import { mkdirSync, rmSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Clock } from "@flotilla/base";
import { isWithin } from "@flotilla/base";
import { clusterLayout, type Install, type Layout } from "@flotilla/cluster-spec";
import type { Steps } from "@flotilla/control";
import { UsageError } from "@flotilla/control/errors.ts";
import {
  addImage,
  createUnpackDir,
  findImage,
  listImages,
  removeImage,
} from "@flotilla/cri/images.ts";
import { ImageStore, loadArchive, type StoredImage } from "@flotilla/oci";
import { acceptsConnections } from "@flotilla/process/unix-socket.ts";
import type { CopyImagesRequest } from "@flotilla/rpc/control";
import type { Docker } from "@flotilla/supervisor";
import { claimSharedImages } from "../cluster/index.ts";
import { readState } from "../config/index.ts";
import { containerdPaths, DOCKER_PATHS } from "../nodes/index.ts";
import { runAsOwner } from "../snapshots/index.ts";
import { ContainerdImages } from "./containerd-images.ts";

interface CopyDeps {
  clock: Clock;
  install: Pick<Install, "path">;
  connectDocker: (endpoint: string) => Pick<Docker, "ping" | "imageId" | "saveImage">;
}

/** Writes an image to an archive. Resolves to false if the runtime has no image of that name. */
type SaveImage = (name: string, archive: string) => Promise<boolean>;

/**
 * Implements the RPC CopyImages. An image that the source lacks is skipped, so the nodes pull it.
 * @throws UsageError if the cluster isn't temporary, and ImageError if an archive is invalid
 */
export async function copyImages(
  layout: Layout,
  deps: CopyDeps,
  { sourceStateDir, dockerEndpoint, names, archives }: CopyImagesRequest,
  steps: Steps,
): Promise<void> {
  if (!layout.isTemporary) throw new UsageError("only a temporary cluster can copy images");
  const source = clusterLayout(sourceStateDir);
  const store = new ImageStore(layout.imageStore, deps.clock);
  claimSharedImages(layout);

  await copyAddedImages(source, layout);
  await copyStoredImages(new ImageStore(source.imageStore, deps.clock), store, names);

  const loadedIds = new Set<string>();
  for (const archive of archives) {
    const images = await steps.step("load", `Loading ${archive}`, () =>
      loadArchive(store, archive, process.arch),
    );
    for (const { id, name } of images) {
      loadedIds.add(id);
      await removeImage(layout.images, name);
    }
  }

  const save = await connectRuntimes(source, dockerEndpoint, deps);
  const archive = join(layout.state, "image.tar");
  for (const name of new Set(names)) {
    if (loadedIds.has(store.find(name)?.id ?? "") || (await findImage(layout.images, name))) {
      continue;
    }
    if (!(await save(name, archive))) continue;
    await steps.step("copy", `Copying the image ${name}`, () =>
      loadArchive(store, archive, process.arch, name),
    );
    rmSync(archive);
  }
}

/**
 * Copies the images of `flotilla image add`. Those that are limited to namespaces are components.
 */
async function copyAddedImages(source: Layout, target: Layout): Promise<void> {
  for (const image of await listImages(source.images)) {
    if (image.namespaces) continue;
    let { rootfs } = image;
    if (isWithin(rootfs, source.images)) {
      rootfs = await createUnpackDir(target.images, image.name);
      await linkOrCopy(image.rootfs, rootfs);
    }
    await addImage(target.images, { ...image, rootfs });
  }
}

/** Copies the images with these names, and all that came from an archive and so can't be pulled. */
async function copyStoredImages(
  source: ImageStore,
  target: ImageStore,
  names: readonly string[],
): Promise<void> {
  const images: StoredImage[] = [
    ...source.list().filter(({ repoDigest }) => repoDigest === ""),
    ...names.map((name) => source.find(name)).filter((image) => image !== undefined),
  ];
  for (const image of images) await target.copyFrom(source, image, linkOrCopy);
}

/**
 * Copies an image's files, as hard links if possible. Nodes mount images read-only, so a copy on
 * the same file system can share their files.
 */
async function linkOrCopy(source: string, target: string): Promise<void> {
  mkdirSync(dirname(target), { recursive: true });
  const canLink = statSync(source).dev === statSync(dirname(target)).dev;
  const mode = canLink ? "--link" : "--reflink=auto";
  await runAsOwner(["cp", "--archive", mode, "--no-target-directory", source, target]);
}

/**
 * Looks for an image in the source's runtime, and then in the host's Docker, where the user builds
 * images whichever runtime their cluster has.
 */
async function connectRuntimes(
  source: Layout,
  hostDockerEndpoint: string,
  { clock, install, connectDocker }: CopyDeps,
): Promise<SaveImage> {
  const spec = readState(source.clusterFile)?.spec;

  const sockets: string[] = [];
  for (const { name } of spec?.runtime === "containerd" ? spec.nodes : []) {
    const { socket } = containerdPaths(source.node(name));
    if (await acceptsConnections(socket)) sockets.push(socket);
  }
  const containerd = new ContainerdImages(sockets, { clock, path: install.path });

  const endpoints = spec?.dockerInNodes
    ? spec.nodes.map(({ name }) => `unix://${source.node(name).root}${DOCKER_PATHS.socket}`)
    : [(spec?.runtime === "docker" && spec.dockerEndpoint) || hostDockerEndpoint];
  const engines: ReturnType<typeof connectDocker>[] = [];
  for (const endpoint of endpoints.filter((each) => each.startsWith("unix://"))) {
    const docker = connectDocker(endpoint);
    if (await docker.ping()) engines.push(docker);
  }

  const store = new ImageStore(source.imageStore, clock);
  // The process runtime runs the images of the image store, and the nodes' engines copies of them.
  const runsStoredImages = spec?.runtime === "process" || spec?.dockerInNodes;
  return async (name, archive) => {
    if (runsStoredImages && store.find(name)) return false;
    if (sockets.length > 0 && (await containerd.save(name, archive))) return true;
    for (const docker of engines) {
      // By name, Docker would save all tags of a name that has none.
      const id = await docker.imageId(name);
      if (!id) continue;
      await docker.saveImage(id, archive);
      return true;
    }
    return false;
  };
}
