import { existsSync, rmSync, statSync } from "node:fs";
import type { Clock } from "@flotilla/base";
import type { Layout } from "@flotilla/cluster-spec";
import { UsageError } from "@flotilla/control/errors.ts";
import {
  addImage,
  createUnpackDir,
  listImages,
  type ProcessImage,
  removeImage,
} from "@flotilla/cri/images.ts";
import { ImageStore, loadArchive, type PullProgress, prune, type StoredImage } from "@flotilla/oci";
import { run } from "@flotilla/process/command.ts";
import type { AddImageRequest, Image, PruneImagesReply } from "@flotilla/rpc/control";
import { pullForCluster, type RegistryAccess } from "../config/index.ts";
import type { Driver } from "../nodes/index.ts";
import type { ContainerdImages } from "./containerd-images.ts";

interface ImagesDeps {
  clock: Clock;
  registries: RegistryAccess;
  driver: Pick<Driver, "capabilities">;
}

/**
 * Implements `flotilla image`: manages the images registered with this cluster, and pulled images.
 * Pulled images are shared by all clusters with the process runtime, or live in each node's
 * containerd.
 */
export class Images {
  private readonly layout: Layout;
  private readonly deps: ImagesDeps;
  private readonly store: ImageStore;
  private readonly containerd: ContainerdImages | undefined;

  constructor(layout: Layout, deps: ImagesDeps, containerd: ContainerdImages | undefined) {
    this.containerd = containerd;
    this.layout = layout;
    this.deps = deps;
    this.store = new ImageStore(layout.imageStore, deps.clock);
  }

  /**
   * Registers a directory or the contents of a tar archive as an image.
   * @throws UsageError
   */
  async add({ image, path }: AddImageRequest): Promise<Image> {
    const dir = this.layout.images;
    if (!image?.name) throw new UsageError("give the image a name, such as web:1");
    if (!path.startsWith("/") || !existsSync(path)) {
      throw new UsageError(`--path ${path}: there is no such directory or archive`);
    }
    const stored = await addImage(dir, {
      name: image.name,
      rootfs: statSync(path).isDirectory()
        ? await this.share(image.name, path)
        : await unpack(dir, image.name, path),
      entrypoint: image.entrypoint,
      cmd: image.cmd,
      env: Object.entries(image.env).map(([key, value]) => `${key}=${value}`),
      workdir: image.workdir,
    });
    return toMessage(stored);
  }

  /** Returns a copy of a directory, because nodes don't see the host's files. "/" is their own. */
  private async share(name: string, path: string): Promise<string> {
    if (path === "/") return path;
    const copy = await createUnpackDir(this.layout.images, name);
    await run([
      "cp",
      "--archive",
      "--reflink=auto",
      "--no-target-directory",
      `${path}/`,
      copy,
    ]).catch((error) => {
      rmSync(copy, { recursive: true, force: true });
      throw error;
    });
    return copy;
  }

  async list(): Promise<Image[]> {
    const pulled = this.containerd
      ? await this.containerd.list()
      : this.store.list().map(fromStore);
    return [...(await listImages(this.layout.images)).map(toMessage), ...pulled];
  }

  /**
   * Removes an image by name.
   * @throws UsageError if there is no such image
   */
  async remove(name: string): Promise<void> {
    if (await removeImage(this.layout.images, name)) return;
    if (!(await (this.containerd?.remove(name) ?? this.store.removeNamed(name)))) {
      throw new UsageError(`there is no image "${name}"; \`flotilla image ls\` lists them`);
    }
  }

  async pull(name: string, onProgress: (progress: PullProgress) => void): Promise<Image> {
    if (this.containerd) return this.containerd.pull(name);
    return fromStore(await pullForCluster(this.layout, this.deps, name, onProgress));
  }

  async load(path: string): Promise<Image[]> {
    if (!path.startsWith("/") || !existsSync(path)) {
      throw new UsageError(`${path}: there is no such file`);
    }
    if (this.containerd) return this.containerd.load(path);
    return (await loadArchive(this.store, path, process.arch)).map(fromStore);
  }

  async prune(): Promise<PruneImagesReply> {
    if (this.containerd) return this.containerd.prune();
    const { names, freedBytes } = await prune(this.store);
    return { names, freedBytes };
  }
}

async function unpack(dir: string, name: string, archive: string): Promise<string> {
  const target = await createUnpackDir(dir, name);
  await run(["tar", "-xf", archive, "-C", target]).catch((error) => {
    rmSync(target, { recursive: true, force: true });
    throw new UsageError(
      `--path ${archive}: not an archive that tar can read (${(error as Error).message})`,
      { cause: error },
    );
  });
  return target;
}

const fromStore = ({ config, repoDigest, ...image }: StoredImage): Image => ({
  ...toMessage({ ...image, ...config, rootfs: "" }),
  digest: repoDigest,
});

function toMessage(image: ProcessImage & { id: string; sizeBytes: number }): Image {
  const env = Object.fromEntries(
    image.env.map((pair) => [pair.slice(0, pair.indexOf("=")), pair.slice(pair.indexOf("=") + 1)]),
  );
  const { name, rootfs, entrypoint, cmd, workdir, id, sizeBytes } = image;
  return { name, rootfs, entrypoint, cmd, env, workdir, id, digest: "", sizeBytes };
}
