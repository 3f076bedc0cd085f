import type { Clock } from "@flotilla/base";
import { allCaptures, zip } from "@flotilla/base";
import { UsageError } from "@flotilla/control/errors.ts";
import { canonicalName } from "@flotilla/oci";
import { run } from "@flotilla/process/command.ts";
import { Channel } from "@flotilla/rpc";
import type { Image, PruneImagesReply } from "@flotilla/rpc/control";
import {
  type Image as CriImage,
  ImageServiceService,
  ImageSpec,
  RuntimeServiceService,
} from "@flotilla/rpc/cri";
import { findBinary, PAUSE } from "../nodes/index.ts";

const CALL_TIMEOUT_MS = 30_000;
const PULL_TIMEOUT_MS = 3_600_000;

/** Implements `flotilla image` for clusters with containerd, where each node has its own images. */
export class ContainerdImages {
  private readonly sockets: readonly string[];
  private readonly deps: { clock: Clock; path: string };

  /** @param sockets the containerd socket of each node */
  constructor(sockets: readonly string[], deps: { clock: Clock; path: string }) {
    this.sockets = sockets;
    this.deps = deps;
  }

  /** Lists images, deduplicated across nodes. */
  async list(): Promise<Image[]> {
    const images = (await this.each((channel) => listImages(channel))).flat();
    return [...new Map(images.flatMap(toMessages).map((image) => [image.name, image])).values()];
  }

  /** Removes an image from all nodes. Returns false if none has it. */
  async remove(name: string): Promise<boolean> {
    const image = ImageSpec.create({ image: name });
    const removed = await this.each(async (channel) => {
      const found = await channel.call(
        ImageServiceService.imageStatus,
        { image, verbose: false },
        { timeoutMs: CALL_TIMEOUT_MS },
      );
      if (found.image) {
        await channel.call(
          ImageServiceService.removeImage,
          { image },
          { timeoutMs: CALL_TIMEOUT_MS },
        );
      }
      return found.image !== undefined;
    });
    return removed.includes(true);
  }

  async pull(name: string): Promise<Image> {
    const image = ImageSpec.create({ image: name });
    await this.each((channel) =>
      channel.call(
        ImageServiceService.pullImage,
        { image, auth: undefined, sandboxConfig: undefined },
        { timeoutMs: PULL_TIMEOUT_MS },
      ),
    );
    return this.named([name]).then(([found]) => found!);
  }

  /** Imports an archive on all nodes. */
  async load(path: string): Promise<Image[]> {
    const ctr = findBinary("ctr", this.deps.path) ?? "ctr";
    const outputs = await Promise.all(
      this.sockets.map((socket) =>
        run([ctr, "--address", socket, "--namespace", "k8s.io", "images", "import", path]),
      ),
    ).catch((error: Error) => {
      throw new UsageError(`${path}: containerd can't load it: ${error.message}`, { cause: error });
    });
    return this.named(
      allCaptures(/^unpacking (\S+) /gm, outputs[0] ?? "", 1).map(([name]) => name),
    );
  }

  /**
   * Writes an image to an archive. Resolves to false if no running node has it.
   * @throws Error if containerd can't export it
   */
  async save(name: string, path: string): Promise<boolean> {
    const ctr = findBinary("ctr", this.deps.path) ?? "ctr";
    const tags = await this.each(async (channel) =>
      (await listImages(channel))
        .flatMap(({ repoTags }) => repoTags)
        .find((tag) => canonicalName(tag) === canonicalName(name)),
    );

    for (const [socket, tag] of zip(this.sockets, tags)) {
      if (!tag) continue;
      await run(
        [ctr, "--address", socket, "--namespace", "k8s.io", "images", "export", path, tag],
        { timeoutMs: PULL_TIMEOUT_MS },
      );
      return true;
    }
    return false;
  }

  /** Removes from each node the images that none of its containers uses. */
  async prune(): Promise<PruneImagesReply> {
    const removed = await this.each(async (channel) => {
      const { containers } = await channel.call(
        RuntimeServiceService.listContainers,
        { filter: undefined },
        { timeoutMs: CALL_TIMEOUT_MS },
      );
      const used = new Set(containers.flatMap(({ image, imageRef }) => [image?.image, imageRef]));
      const unused = (await listImages(channel)).filter(({ id }) => !used.has(id));

      for (const { id } of unused) {
        await channel.call(
          ImageServiceService.removeImage,
          { image: ImageSpec.create({ image: id }) },
          { timeoutMs: CALL_TIMEOUT_MS },
        );
      }
      return unused;
    });

    const names = new Set(
      removed.flat().flatMap((image) => toMessages(image).map(({ name }) => name)),
    );
    return {
      names: [...names],
      freedBytes: removed.flat().reduce((sum, { size }) => sum + Number(size), 0),
    };
  }

  private async named(names: readonly string[]): Promise<Image[]> {
    const requested = new Set(names.map(canonicalName));
    return (await this.list()).filter(({ name }) => requested.has(name));
  }

  private each<T>(work: (channel: Channel) => Promise<T>): Promise<T[]> {
    return Promise.all(
      this.sockets.map(async (socket) => {
        const channel = new Channel(`unix://${socket}`, { clock: this.deps.clock });
        try {
          return await work(channel);
        } finally {
          channel.close();
        }
      }),
    );
  }
}

async function listImages(channel: Channel): Promise<CriImage[]> {
  const { images } = await channel.call(
    ImageServiceService.listImages,
    { filter: undefined },
    { timeoutMs: CALL_TIMEOUT_MS },
  );
  return images.filter(({ repoTags }) => !repoTags.some((tag) => tag.startsWith(PAUSE.repository)));
}

const toMessages = ({ id, repoTags, repoDigests, size }: CriImage): Image[] =>
  (repoTags.length > 0 ? repoTags : [id]).map((tag) => ({
    name: canonicalName(tag),
    rootfs: "",
    entrypoint: [],
    cmd: [],
    env: {},
    workdir: "",
    id,
    digest: repoDigests[0] ?? "",
    sizeBytes: Number(size),
  }));
