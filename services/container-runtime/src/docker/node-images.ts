import { mkdirSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { errorMessage, unlessErrorCode } from "@flotilla/base";
import {
  criErrors,
  getRootfsLayers,
  isNodeRootfs,
  SingleFlight,
  type StoredImage,
} from "@flotilla/cri";
import type { AuthConfig, FilesystemUsage, Image } from "@flotilla/cri/messages.ts";
import { canonicalName } from "@flotilla/oci";
import { replaceFile } from "@flotilla/process";
import { readOptionalJson } from "@flotilla/process/optional-json.ts";
import { ClusterImages, requireNamespace, toCriImage } from "../image-source.ts";
import { daemon, ignoreStatuses } from "./api.ts";
import type { DockerContext } from "./context.ts";
import { type LoadedLayer, loadImage } from "./image-loader.ts";
import { createImages, type Images, type PreparedImage } from "./images.ts";

/** The record of an image that this runtime has loaded into the daemon. */
interface Copy {
  /** The daemon's ID of the copy. */
  id: string;
  /** The ID of the cluster's image. */
  sourceId: string;
  /** The names that this runtime has given to the copy, in their canonical form. */
  names: string[];
  layers: LoadedLayer[];
}

const toHex = (id: string): string => id.replace("sha256:", "");

/**
 * The images of a node that has its own Docker daemon. They are of two kinds:
 *
 * - The cluster's images, which all nodes share. They are pulled once, with the cluster's mirrors,
 *   proxies and credentials, and snapshots have them. The daemon gets a copy when a pod needs one.
 * - The node's own images, which a user has built, tagged or pulled there with `docker`. As on any
 *   node, such an image keeps its name until a pod pulls that name.
 *
 * Owns the directory `flotilla` in the daemon's data directory, so that the records of the copies
 * last as long as the copies do.
 */
export class NodeImages implements Images {
  private readonly context: DockerContext;
  private readonly cluster: ClusterImages;
  private readonly engine: Images;
  private readonly recordsDir: string;
  private readonly stagingDir: string;
  /** The copies, by the IDs of the cluster's images. A user may have removed them from the daemon. */
  private readonly copies = new Map<string, Copy>();
  /** The loads in progress, by the same IDs. */
  private readonly loading = new SingleFlight();

  constructor(context: DockerContext) {
    this.context = context;
    this.cluster = new ClusterImages(context, context);
    this.engine = createImages(context);
    this.recordsDir = join(context.dockerRootDir, "flotilla/copies");
    this.stagingDir = join(context.dockerRootDir, "flotilla/staging");

    rmSync(this.stagingDir, { recursive: true, force: true });
    const names = unlessErrorCode(["ENOENT"], () => readdirSync(this.recordsDir)) ?? [];
    for (const name of names.filter((each) => each.endsWith(".json"))) {
      const copy = readOptionalJson<Copy>(join(this.recordsDir, name));
      if (copy) this.copies.set(copy.sourceId, copy);
    }
  }

  async status(name: string): Promise<Image | undefined> {
    const own = await this.findOwn(name);
    if (own) return own;
    const shared = await this.cluster.find(name);
    return shared && toCriImage(shared);
  }

  /** Lists the node's own images. The process handler lists the cluster's. */
  async list(name: string): Promise<Image[]> {
    const copyIds = new Set([...this.copies.values()].map(({ id }) => id));
    return (await this.engine.list(name)).filter(({ id }) => !copyIds.has(id));
  }

  async pull(name: string, auth: AuthConfig | undefined, signal: AbortSignal): Promise<string> {
    const image = await this.cluster.pull(name, auth, signal);
    // The daemon has the original if the image was built on this node, and then pushed.
    const isOriginal = (await this.engine.status(name))?.id === image.id;
    if (!isOriginal) await this.nameCopy(await this.ensureCopy(image), name);
    return image.id;
  }

  async prepare(name: string, namespace: string): Promise<PreparedImage | undefined> {
    const own = await this.findOwn(name);
    if (own) return { id: own.id };
    const image = await this.cluster.find(name);
    if (!image) return undefined;

    requireNamespace(image, namespace);
    const copy = await this.ensureCopy(image);
    if (!(await this.findOwn(image.name))) await this.nameCopy(copy, image.name);
    return { id: copy.id, imageRef: image.repoDigest || image.id };
  }

  /** Removes one of the node's own images. The process handler removes the cluster's. */
  async remove(name: string): Promise<void> {
    if (await this.findOwn(name)) await this.engine.remove(name);
  }

  /**
   * Keeps the cluster from removing the images that this node's pods use, and removes the unused
   * copies of images that the cluster no longer has.
   */
  async setUsed(ids: ReadonlySet<string>): Promise<void> {
    const shared = new Map((await this.cluster.list("")).map((image) => [image.id, image]));
    for (const copy of [...this.copies.values()]) {
      const image = shared.get(copy.sourceId);
      if (ids.has(copy.id)) {
        if (image) this.cluster.use(toHex(copy.sourceId), image, this.context.rootDir);
        continue;
      }
      this.cluster.release(toHex(copy.sourceId));
      if (!image) await this.removeCopy(copy);
    }
  }

  fsInfo(): Promise<FilesystemUsage[]> {
    return this.engine.fsInfo();
  }

  /** Finds an image of the daemon, unless this runtime has given that name to a copy. */
  private async findOwn(name: string): Promise<Image | undefined> {
    const image = await this.engine.status(name);
    const isCopy = [...this.copies.values()].some(
      ({ id, names }) => id === image?.id && names.includes(canonicalName(name)),
    );
    return isCopy ? undefined : image;
  }

  private ensureCopy(image: StoredImage): Promise<Copy> {
    return this.loading.join([image.id], () => this.findOrLoadCopy(image));
  }

  private async findOrLoadCopy(image: StoredImage): Promise<Copy> {
    const known = this.copies.get(image.id);
    if (known && (await this.engine.status(known.id))) return known;

    const what = `failed to load the image "${image.name}" into Docker`;
    const directories = getRootfsLayers(image).toReversed();
    if (isNodeRootfs(directories)) {
      const reason = "it is the node's own file system, which needs runtimeClassName: process";
      throw criErrors.failed(what, reason);
    }
    const loaded = await loadImage(this.context.docker, image, {
      directories,
      loaded: await this.findLoadedLayers(directories),
      staging: join(this.stagingDir, toHex(image.id)),
      nowMs: this.context.clock.now(),
    }).catch((error) => {
      throw criErrors.failed(what, errorMessage(error));
    });

    const copy = { ...loaded, sourceId: image.id, names: [] };
    this.save(copy);
    this.context.log.info("loaded an image into Docker", { image: image.name, id: copy.id });
    return copy;
  }

  /** Returns the longest run of these layers, from the lowest on, that the daemon already has. */
  private async findLoadedLayers(directories: readonly string[]): Promise<LoadedLayer[]> {
    let longest: LoadedLayer[] = [];
    for (const { id, layers } of [...this.copies.values()]) {
      const end = layers.findIndex(({ directory }, index) => directory !== directories[index]);
      const common = end === -1 ? layers : layers.slice(0, end);
      if (common.length > longest.length && (await this.engine.status(id))) longest = common;
    }
    return longest;
  }

  /** Gives a copy a name, so that users find it with `docker images` and `docker run`. */
  private async nameCopy(copy: Copy, name: string): Promise<void> {
    // The record comes first. Otherwise the name would count as a user's after a crash.
    if (!copy.names.includes(canonicalName(name))) {
      copy.names.push(canonicalName(name));
      this.save(copy);
    }
    if (name.includes("@")) return; // Docker only knows the digests of images that it has pulled
    const tagging = this.context.docker.getImage(copy.id).tag({ repo: name });
    await daemon(`failed to tag the image "${name}"`, tagging);
  }

  /** Removes a copy, unless a user has tagged it, built on it, or made a container from it. */
  private async removeCopy(copy: Copy): Promise<void> {
    const tags = (await this.engine.status(copy.id))?.repoTags ?? [];
    const ownTags = tags.filter((tag) => copy.names.includes(canonicalName(tag)));
    for (const reference of tags.length > 0 ? ownTags : [copy.id]) {
      await ignoreStatuses(this.context.docker.getImage(reference).remove(), [404, 409]);
    }
    if (await this.engine.status(copy.id)) return;
    this.copies.delete(copy.sourceId);
    rmSync(this.getRecordFile(copy), { force: true });
  }

  private save(copy: Copy): void {
    mkdirSync(this.recordsDir, { recursive: true }); // a user may have wiped the daemon's data
    replaceFile(this.getRecordFile(copy), JSON.stringify(copy));
    this.copies.set(copy.sourceId, copy);
  }

  private getRecordFile({ sourceId }: Copy): string {
    return join(this.recordsDir, `${toHex(sourceId)}.json`);
  }
}
