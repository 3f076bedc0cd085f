import type { Secret } from "@flotilla/api";
import { type Clock, formatDuration, type Logger, Mutex } from "@flotilla/base";
import { defaultPullPolicy, parseImageReference, withDefaultTag } from "@flotilla/oci/reference.ts";
import * as cri from "@flotilla/rpc/cri";
import { KeyedBackoff } from "../actions/backoff.ts";
import type { Runtime } from "../cri/runtime.ts";
import { formatError, getRuntimeMessage, StartError } from "../errors.ts";
import type { Pod } from "../pods/pod.ts";
import { pullCredentials } from "./credentials.ts";
import { pullFailure, whyInvalid } from "./failures.ts";
import type { PullRecords } from "./pull-records.ts";
import { SharedPulls } from "./shared-pulls.ts";

export type EmitEvent = (type: "Normal" | "Warning", reason: string, message: string) => void;

export interface ImageRequest {
  pod: Pod;
  /** The name as it is in the pod's spec. */
  image: string;
  pullPolicy: string | undefined;
  secrets: readonly Secret[];
  sandbox: cri.PodSandboxConfig;
  runtimeHandler: string;
  emit: EmitEvent;
  signal: AbortSignal;
}

interface Pulled {
  /** The credentials that were accepted. */
  auth: cri.AuthConfig | undefined;
  /** When the pull left the queue, on the monotonic clock. */
  startedMs: number;
}

/** Returns an image's full name without tag and digest. */
function getRepository(image: string): string {
  const { registry = "", repository = image } = parseImageReference(image) ?? {};
  return registry ? `${registry}/${repository}` : repository;
}

/**
 * Ensures that the image of a container or volume is present, according to its pull policy. A
 * failed pull is retried with backoff.
 */
export class ImageManager {
  private readonly deps: {
    clock: Clock;
    log: Logger;
    runtime: Pick<Runtime, "imageStatus" | "listImages" | "pullImage">;
  };
  private readonly records: PullRecords;
  private readonly backoff = new KeyedBackoff();
  private readonly failures = new Map<string, string>();
  private readonly failed = new Map<string, number>();
  private readonly pulls = new SharedPulls<Pulled>();
  /** The queue that serializes pulls. Undefined if images are pulled in parallel. */
  private readonly queue: Mutex | undefined;

  constructor(deps: ImageManager["deps"], records: PullRecords, { serial = false } = {}) {
    this.queue = serial ? new Mutex() : undefined;
    this.deps = deps;
    this.records = records;
  }

  /**
   * Returns the image as the runtime describes it, and pulls it if necessary.
   * @throws StartError
   */
  async ensure(request: ImageRequest): Promise<cri.Image> {
    const name = request.image;
    if (!parseImageReference(name) && !/^(sha256:)?[a-f0-9]{12,64}$/.test(name)) {
      const message = `Failed to apply default image tag "${name}": couldn't parse image name "${name}": ${whyInvalid(name)}`;
      request.emit("Warning", "InspectFailed", message);
      throw new StartError("InvalidImageName", message);
    }

    const image = withDefaultTag(name);
    const present = await this.inspect(image, request);
    const policy = request.pullPolicy ?? defaultPullPolicy(name);
    const credentials = pullCredentials(image, request.secrets);
    const isUsable =
      present !== undefined && this.records.mayUse(present.id, getRepository(image), credentials);

    if (policy === "Never" && !isUsable) {
      const message = `Container image "${name}" is not present with pull policy of Never`;
      request.emit("Warning", "ErrImageNeverPull", message);
      throw new StartError("ErrImageNeverPull", message);
    }

    if (isUsable && policy !== "Always") {
      request.emit(
        "Normal",
        "Pulled",
        `Container image "${name}" already present on machine and can be accessed by the pod`,
      );
      return present;
    }
    return this.pull(image, request);
  }

  private async inspect(image: string, request: ImageRequest): Promise<cri.Image | undefined> {
    const name = request.image;
    try {
      return await this.deps.runtime.imageStatus(image, request.runtimeHandler);
    } catch (error) {
      const message = `Failed to inspect image "${name}": ${formatError(error)}`;
      request.emit("Warning", "InspectFailed", message);
      throw new StartError("ImageInspectError", message, { cause: error });
    }
  }

  private async pull(image: string, request: ImageRequest): Promise<cri.Image> {
    const { clock } = this.deps;
    // events contain the image as written in the pod spec, without an added tag
    const name = request.image;
    const key = `${request.pod.metadata.uid}_${image}`;
    if (this.backoff.remainingMs(key, this.failedAt(key), clock.now()) > 0) {
      const message = `Back-off pulling image "${name}"${this.failures.has(key) ? `: ${this.failures.get(key)}` : ""}`;
      request.emit("Normal", "BackOff", `Back-off pulling image "${name}"`);
      throw new StartError("ImagePullBackOff", message);
    }

    request.emit("Normal", "Pulling", `Pulling image "${name}"`);
    const beganMs = clock.monotonic();
    let pulled: Pulled;
    try {
      pulled = await this.pullOnce(image, request);
    } catch (error) {
      if (request.signal.aborted) throw error;
      this.backoff.next(key, clock.now());
      this.failed.set(key, clock.now());
      const runtimeMessage = getRuntimeMessage(error);
      const { reason, message } = pullFailure(image, runtimeMessage);
      this.failures.set(key, `${reason}: ${message}`);
      request.emit("Warning", "Failed", `Failed to pull image "${name}": ${runtimeMessage}`);
      throw new StartError(reason, message, { cause: error });
    }

    this.backoff.forget(key);
    this.failures.delete(key);
    this.failed.delete(key);

    const since = (atMs: number) => formatDuration(Math.round(clock.monotonic() - atMs));
    const [took, total] = [since(Math.max(beganMs, pulled.startedMs)), since(beganMs)];
    const found = (await this.inspect(image, request)) ?? cri.Image.create({ id: image });
    const present = await this.deps.runtime.listImages().then(
      (images) => new Set([found.id, ...images.map(({ id }) => id)]),
      (error) => void this.deps.log.warn("could not list images", { error: formatError(error) }),
    );
    this.records.pulled(found.id, getRepository(image), pulled.auth, present);

    request.emit(
      "Normal",
      "Pulled",
      `Successfully pulled image "${name}" in ${took} (${total} including waiting). Image size: ${found.size} bytes.`,
    );
    return found;
  }

  private failedAt(key: string): number {
    return this.failed.get(key) ?? Number.NEGATIVE_INFINITY;
  }

  /** Returns the time until the pod's next pull may be tried, in milliseconds. */
  remainingMs(uid: string): number {
    let least = Number.POSITIVE_INFINITY;
    for (const [key, atMs] of this.failed) {
      if (!key.startsWith(`${uid}_`)) continue;
      const leftMs = this.backoff.remainingMs(key, atMs, this.deps.clock.now());
      if (leftMs > 0) least = Math.min(least, leftMs);
    }
    return least;
  }

  forget(uid: string): void {
    this.backoff.forget(`${uid}_`);
    for (const key of this.failed.keys()) if (key.startsWith(`${uid}_`)) this.failed.delete(key);
    for (const key of this.failures.keys()) {
      if (key.startsWith(`${uid}_`)) this.failures.delete(key);
    }
  }

  /** Pulls an image. Pods with the same credentials share one pull. */
  private pullOnce(image: string, request: ImageRequest): Promise<Pulled> {
    const credentials = pullCredentials(image, request.secrets);
    const key = `${image} ${JSON.stringify(credentials)}`;
    return this.pulls.join(key, request.signal, (signal) => {
      const pull = async () => {
        signal.throwIfAborted();
        const startedMs = this.deps.clock.monotonic();
        return { auth: await this.tryCredentials(image, credentials, request, signal), startedMs };
      };
      return this.queue ? this.queue.runExclusive(pull) : pull();
    });
  }

  private async tryCredentials(
    image: string,
    credentials: cri.AuthConfig[],
    request: ImageRequest,
    signal: AbortSignal,
  ): Promise<cri.AuthConfig | undefined> {
    let failure: unknown;
    for (const auth of credentials.length ? credentials : [undefined]) {
      try {
        const spec = cri.ImageSpec.create({
          image,
          userSpecifiedImage: request.image,
          runtimeHandler: request.runtimeHandler,
        });
        await this.deps.runtime.pullImage(
          { image: spec, auth, sandboxConfig: request.sandbox },
          signal,
        );
        return auth;
      } catch (error) {
        signal.throwIfAborted();
        failure = error;
      }
    }
    throw failure;
  }
}
