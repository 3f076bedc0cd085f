import { type Clock, sleep } from "@flotilla/base";
import { fullName, parseImageReference, withDefaultTag } from "@flotilla/oci/reference.ts";
import { Code, RpcError } from "@flotilla/rpc";
import { Image as Pulled, type PullImageRequest } from "@flotilla/rpc/cri";
import type { Image } from "./image.ts";
import { findImage, IMAGES } from "./images/index.ts";

/** The registry's latency and throughput. */
const LATENCY_MS = 300;
const MB_PER_SECOND = 50;

const BYTES_PER_MB = 1_000_000;

/** The images on one node. Missing ones are pulled from a simulated registry. */
export class ImageStore {
  private readonly clock: Clock;
  private readonly pulledImages = new Map<string, Pulled>();
  private readonly preloaded: Image[] = [];

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /** Adds an image that only this node has. */
  preload(name: string, image: Image): void {
    this.preloaded.push(image);
    this.add(name, image);
  }

  find(name: string): Image | undefined {
    return findImage(name, this.preloaded) ?? findImage(name);
  }

  async imageStatus(name: string): Promise<Pulled | undefined> {
    return this.pulledImages.get(withDefaultTag(name));
  }

  async listImages(): Promise<Pulled[]> {
    return [...this.pulledImages.values()];
  }

  async removeImage(id: string): Promise<void> {
    this.pulledImages.delete(withDefaultTag(id));
  }

  /**
   * Simulates pulling an image.
   * @throws RpcError with containerd's message
   */
  async pullImage({ image }: PullImageRequest): Promise<string> {
    const name = image!.image;
    await sleep(this.clock, LATENCY_MS);
    const found = findImage(name);
    if (!found) throw new RpcError(Code.NOT_FOUND, notFound(name));
    await sleep(this.clock, (found.sizeMb / MB_PER_SECOND) * 1000);
    this.add(name, found);
    return name;
  }

  private add(name: string, { sizeMb }: Image): void {
    this.pulledImages.set(
      withDefaultTag(name),
      Pulled.create({ id: name, repoTags: [name], size: sizeMb * BYTES_PER_MB }),
    );
  }
}

function notFound(image: string): string {
  const reference = parseImageReference(image);
  const name = reference ? fullName(reference) : image;
  const names = [...new Set(IMAGES.map(({ names }) => names[0]))].join(", ");
  return `failed to pull and unpack image "${name}": failed to resolve reference "${name}": ${name}: not found. Pods in the playground can only use these images, in their usual versions: ${names}`;
}
