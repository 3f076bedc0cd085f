import { type Clock, sleep } from "@flotilla/base";
import { fullName, parseImageReference, withDefaultTag } from "@flotilla/oci/reference.ts";
import { Code, RpcError } from "@flotilla/rpc";
import { Image as Pulled, type PullImageRequest } from "@flotilla/rpc/cri";
import { IMAGES, imageOf } from "./images/index.ts";

/** The registry's latency and throughput. */
const LATENCY_MS = 300;
const MB_PER_S = 50;

const BYTES_PER_MB = 1_000_000;

/** The images on one node. Missing ones are pulled from a simulated registry. */
export class ImageStore {
  private readonly clock: Clock;
  private readonly pulledImages = new Map<string, Pulled>();

  constructor(clock: Clock) {
    this.clock = clock;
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

  /** @throws RpcError with containerd's message */
  async pullImage({ image }: PullImageRequest): Promise<string> {
    const name = image!.image;
    await sleep(this.clock, LATENCY_MS);
    const found = imageOf(name);
    if (!found) throw new RpcError(Code.NOT_FOUND, notFound(name));
    await sleep(this.clock, (found.size_mb / MB_PER_S) * 1000);
    const pulled = Pulled.create({ id: name, repoTags: [name], size: found.size_mb * BYTES_PER_MB });
    this.pulledImages.set(withDefaultTag(name), pulled);
    return name;
  }
}

function notFound(image: string): string {
  const name = fullName(parseImageReference(image)!);
  const names = IMAGES.flatMap(({ names }) => names.slice(0, 1)).join(", ");
  return `failed to pull and unpack image "${name}": failed to resolve reference "${name}": ${name}: not found. Pods in the playground can only use these images, in their usual versions: ${names}`;
}
