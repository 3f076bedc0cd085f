import { statfs } from "node:fs/promises";
import { join } from "node:path";
import { type Clock, type Logger, undefinedIfMissing } from "@flotilla/base";
import {
  CriError,
  criErrors,
  findImage,
  listImages,
  nanos,
  removeImage,
  type StoredImage,
} from "@flotilla/cri";
import { IMAGE_USES } from "@flotilla/cri/images.ts";
import {
  type Credentials,
  canonicalName,
  connectStoreWriter,
  createStoreWriter,
  dialDirectly,
  ImageError,
  type ImageGCPolicy,
  ImageStore,
  type Proxies,
  type StoredImage as PulledImage,
  type StoreWriter,
} from "@flotilla/oci";
import { Code } from "@flotilla/rpc";
import type { AuthConfig, FilesystemUsage, Image } from "@flotilla/rpc/cri";

export interface PullSettings {
  /** The directory of the image store, shared by all runtimes on the host. */
  storeDir: string;
  registriesFile: string;
  dockerConfigFile: string;
  /**
   * The unix socket of a process that pulls and removes images, if this one can only read them. It
   * has its own credentials, mirrors and garbage collection.
   */
  writerSocket: string;
  proxies: Proxies;
  collection: ImageGCPolicy;
}

/**
 * The images that all nodes of a cluster share. Manually registered images take precedence over
 * pulled ones.
 */
export class ClusterImages {
  private readonly deps: { clock: Clock; log: Logger };
  private readonly imageDir: string;
  private readonly isReadOnly: boolean;
  private readonly store: ImageStore;
  private readonly writer: StoreWriter;

  constructor(
    deps: { clock: Clock; log: Logger },
    { rootDir, imageDir, pulls }: { rootDir: string; imageDir: string; pulls: PullSettings },
  ) {
    this.deps = deps;
    this.imageDir = imageDir;
    this.isReadOnly = pulls.writerSocket !== "";

    const usesDir = this.isReadOnly ? join(rootDir, IMAGE_USES) : undefined;
    this.store = new ImageStore(pulls.storeDir, deps.clock, usesDir);
    this.writer = this.isReadOnly
      ? connectStoreWriter(pulls.writerSocket)
      : createStoreWriter(
          this.store,
          { ...deps, dial: dialDirectly(pulls.proxies) },
          { ...pulls, arch: process.arch },
        );
  }

  async find(reference: string): Promise<StoredImage | undefined> {
    const registered = await findImage(this.imageDir, reference);
    if (registered) return registered;
    const pulled = this.store.find(reference);
    return pulled && this.store.isComplete(pulled) ? this.fromStore(pulled) : undefined;
  }

  async list(name: string): Promise<StoredImage[]> {
    const images = [
      ...(await listImages(this.imageDir)),
      ...this.store.list().map((image) => this.fromStore(image)),
    ];
    return images.filter(
      (image) => !name || image.name === canonicalName(name) || image.id === name,
    );
  }

  /**
   * Pulls an image, unless it was registered manually.
   * @throws CriError with containerd's messages
   */
  async pull(
    image: string,
    auth: AuthConfig | undefined,
    signal: AbortSignal,
  ): Promise<StoredImage> {
    const registered = await findImage(this.imageDir, image);
    if (registered) return registered;

    try {
      const pulled = await this.writer.pull(image, toCredentials(auth), signal);
      this.deps.log.info("pulled image", {
        image: pulled.name,
        digest: pulled.repoDigest,
        bytes: pulled.sizeBytes,
      });
      return this.fromStore(pulled);
    } catch (error) {
      if (!(error instanceof ImageError)) {
        throw criErrors.failed(
          `failed to pull and unpack image "${image}"`,
          (error as Error).message,
        );
      }
      throw new CriError(
        error.kind === "not-found" ? Code.NOT_FOUND : Code.UNKNOWN,
        error.message,
        {},
        { cause: error },
      );
    }
  }

  async remove(reference: string): Promise<void> {
    if (!this.isReadOnly && (await removeImage(this.imageDir, reference))) return;
    await this.writer.remove(reference);
  }

  /**
   * Records that a container needs the image, so that it isn't removed. Returns false if it was
   * removed in the meantime.
   */
  use(containerId: string, image: StoredImage, stateDir: string): boolean {
    const pulled = image.layers && this.store.find(image.name);
    return image.layers
      ? pulled !== undefined && this.store.use(containerId, pulled, stateDir)
      : true;
  }

  release(containerId: string): void {
    this.store.release(containerId);
  }

  async usage(): Promise<FilesystemUsage[]> {
    const fs = await statfs(this.imageDir).catch(undefinedIfMissing);
    const used = (await this.list("")).reduce((sum, image) => sum + image.sizeBytes, 0);
    return [
      {
        timestamp: nanos(this.deps.clock.now()),
        fsId: { mountpoint: this.imageDir },
        usedBytes: { value: used },
        inodesUsed: { value: fs ? fs.files - fs.ffree : 0 },
      },
    ];
  }

  close(): void {
    this.writer.close();
  }

  private fromStore(image: PulledImage): StoredImage {
    const { entrypoint, cmd, env, workdir, user, stopSignal, volumes } = image.config;
    const { name, id, repoDigest, sizeBytes } = image;
    return {
      name,
      id,
      repoDigest,
      sizeBytes,
      rootfs: "",
      layers: this.store.listLayerDirs(image),
      entrypoint,
      cmd,
      env,
      workdir,
      user,
      stopSignal,
      volumes,
    };
  }
}

/**
 * Checks that the pods of a namespace may use an image.
 * @throws CriError if the image is restricted to other namespaces
 */
export function requireNamespace({ name, namespaces }: StoredImage, namespace: string): void {
  if (!namespaces || namespaces.includes(namespace)) return;
  const why = `only pods in the namespace ${namespaces.join(", ")} may use it, not those in ${namespace}`;
  throw criErrors.failed(`image "${name}"`, why);
}

function toCredentials(auth: AuthConfig | undefined): Credentials | undefined {
  if (!auth) return undefined;
  const [user = "", ...password] = auth.auth
    ? Buffer.from(auth.auth, "base64").toString("utf8").split(":")
    : [];
  return {
    username: auth.username || user,
    password: auth.password || password.join(":"),
    identityToken: auth.identityToken,
    registryToken: auth.registryToken,
  };
}

export function toCriImage(image: StoredImage): Image {
  const [user = ""] = image.user.split(":");
  const isNumber = /^\d*$/.test(user);
  return {
    id: image.id,
    repoTags: image.name.includes("@") ? [] : [image.name],
    repoDigests: image.repoDigest ? [image.repoDigest] : [],
    // An image on the node's root has no files of its own, but upstream's client rejects a size of
    // 0.
    size: Math.max(1, image.sizeBytes),
    uid: isNumber ? { value: Number(user) } : undefined,
    username: isNumber ? "" : user,
    spec: undefined,
    pinned: image.layers === undefined, // a manually registered image can't be pulled again
  };
}

/** Lists each image once, with all its names. */
export function toCriImages(images: readonly StoredImage[]): Image[] {
  const byId = new Map<string, Image>();
  for (const image of images.map(toCriImage)) {
    const before = byId.get(image.id);
    const all = (key: "repoTags" | "repoDigests") => [
      ...new Set([...(before?.[key] ?? []), ...image[key]]),
    ];
    byId.set(image.id, { ...image, repoTags: all("repoTags"), repoDigests: all("repoDigests") });
  }
  return [...byId.values()];
}
