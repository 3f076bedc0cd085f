import { createWriteStream, existsSync, mkdirSync, readdirSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { Mutex } from "@flotilla/base";
import { criErrors } from "@flotilla/cri";
import type { Mount } from "@flotilla/cri/messages.ts";
import { copyStack, ImageStore, loadArchive, locate, resolveIn } from "@flotilla/oci";
import { run } from "@flotilla/process/command.ts";
import { daemon } from "./api.ts";
import type { DockerContext } from "./context.ts";
import type { Images } from "./images.ts";

/**
 * Mounts images as volumes (KEP-4639). Docker doesn't support this, and only the daemon can read
 * its layers, so an image's files are copied to a directory once and bind-mounted. The copy is
 * removed when no container mounts it.
 */
export function createImageVolumes(context: DockerContext, images: Images) {
  const root = join(context.rootDir, "docker-images");
  const getDir = (id: string) => join(root, id.replace("sha256:", ""));

  /** Prevents the removal of a copy while a container that needs it is being created. */
  const mutex = new Mutex();

  const copyOut = async (id: string): Promise<string> => {
    const directory = getDir(id);
    if (existsSync(directory)) return directory;
    const tempDir = `${directory}.new`;
    const files = join(tempDir, "files");
    mkdirSync(files, { recursive: true });
    try {
      const saved = await daemon("failed to read the image", context.docker.getImage(id).get());
      await pipeline(saved, createWriteStream(join(tempDir, "image.tar")));
      const store = new ImageStore(join(tempDir, "store"), context.clock);
      const [image] = await loadArchive(store, join(tempDir, "image.tar"), process.arch, "volume");
      if (!image) throw criErrors.imageNotFound(id);
      await copyStack(store.listLayerDirs(image), files);
      // After a power failure, the directory must not exist with empty files.
      await run(["sync", "--file-system", files]);
      renameSync(files, directory);
      return directory;
    } finally {
      rmSync(tempDir, { recursive: true, force: true });
    }
  };

  return {
    /**
     * Creates a container whose image mounts are replaced by bind mounts.
     * @param make creates the container; `images` are the ids of the mounted images
     * @throws CriError if an image or a path in it doesn't exist
     */
    async make<T>(
      mounts: readonly Mount[],
      namespace: string,
      make: (mounts: Mount[], images: string[]) => Promise<T>,
    ): Promise<T> {
      if (!mounts.some(({ image }) => image)) return make([...mounts], []);
      return mutex.runExclusive(async () => {
        const ids: string[] = [];
        const resolved: Mount[] = [];
        for (const mount of mounts) {
          if (!mount.image) {
            resolved.push(mount);
            continue;
          }
          const id = (await images.prepare(mount.image.image, namespace))?.id;
          if (!id) throw criErrors.imageNotFound(mount.image.image);
          const directory = await copyOut(id);
          const hostPath = locate([directory], resolveIn([directory], mount.imageSubPath));
          if (!hostPath) {
            throw criErrors.failed(
              `mount ${mount.containerPath}`,
              `the image has no ${mount.imageSubPath}`,
            );
          }
          ids.push(id);
          resolved.push({ ...mount, hostPath, readonly: true });
        }
        return make(resolved, ids);
      });
    },

    /**
     * Removes the copies of images that no container mounts.
     * @param used returns the ids of the images that are still mounted
     */
    collect(used: () => Promise<ReadonlySet<string>>): Promise<void> {
      return mutex.runExclusive(async () => {
        const kept = new Set([...(await used())].map(getDir));
        for (const name of existsSync(root) ? readdirSync(root) : []) {
          if (!kept.has(join(root, name))) {
            rmSync(join(root, name), { recursive: true, force: true });
          }
        }
      });
    },
  };
}

export type ImageVolumes = ReturnType<typeof createImageVolumes>;
