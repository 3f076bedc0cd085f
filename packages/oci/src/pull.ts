import { createHash } from "node:crypto";
import { rm } from "node:fs/promises";
import { assert, type Clock, zip } from "@flotilla/base";
import { hashStream, openArchive } from "./decompress.ts";
import type { Dial } from "./dial.ts";
import type { Credentials } from "./docker-config.ts";
import { download } from "./download.ts";
import { ImageError, TransientError } from "./errors.ts";
import { readText } from "./http.ts";
import { type Unpacked, unpackLayer } from "./layer.ts";
import {
  choosePlatform,
  type Descriptor,
  getPlatform,
  type Manifest,
  parseImageConfig,
  parseManifest,
} from "./manifest.ts";
import {
  canonicalName,
  familiarName,
  fullName,
  type ImageReference,
  parseImageReference,
} from "./reference.ts";
import { dockerCredentials, type Endpoint, getEndpoints, readRegistries } from "./registries.ts";
import { Repository } from "./registry.ts";
import { retrying } from "./retry.ts";
import type { ImageStore, StoredImage } from "./store.ts";

export interface PullDeps {
  clock: Clock;
  dial: Dial;
}

export interface PullConfig {
  /**
   * Path of registries.yaml, which has mirrors, certificates and credentials. "" means that there
   * is none.
   */
  registriesFile: string;
  /** Path of Docker's config.json. "" means that there is none. */
  dockerConfigFile: string;
  /** The CPU architecture, as in `process.arch`. */
  arch: string;
}

export interface PullProgress {
  doneBytes: number;
  totalBytes: number;
}

const MAX_MANIFEST_ATTEMPTS = 3;
/**
 * The number of layers that are downloaded at the same time. Docker's --max-concurrent-downloads
 * has the same default.
 */
const MAX_CONCURRENT_DOWNLOADS = 3;
const MAX_INDEX_DEPTH = 3;
const MAX_CONFIG_BYTES = 8 * 1024 * 1024;

/**
 * Pulls an image from its registry into the store.
 * @throws ImageError with containerd's messages
 */
export async function pullImage(
  store: ImageStore,
  deps: PullDeps,
  config: PullConfig,
  image: string,
  credentials?: Credentials,
  onProgress: (progress: PullProgress) => void = () => {},
): Promise<StoredImage> {
  const reference = parseImageReference(image);
  if (!reference) throw new ImageError("invalid", `invalid reference "${image}"`);
  const release = await store.holdLayers();
  try {
    const registries = readRegistries(config.registriesFile);
    const auth = credentials ?? (await dockerCredentials(config.dockerConfigFile, image));
    const endpoints = getEndpoints(reference.registry, registries, auth);
    const before = store.find(image);
    const complete = before && store.isComplete(before) ? before : undefined;
    const found = await resolve(deps, endpoints, reference, complete?.repoDigest.split("@")[1]);
    if (found === "unchanged") {
      assert(complete, "only an image in the image store can be unchanged");
      return adopt(store, complete, image);
    }

    const repoDigest = `${familiarName(reference)}@${found.digest}`;
    if (complete?.repoDigest === repoDigest) return adopt(store, complete, image);
    return await fetchImage(store, deps, config, { image, repoDigest, ...found }, onProgress);
  } catch (error) {
    if (!(error instanceof ImageError)) throw error;
    throw new ImageError(
      error.kind,
      `failed to pull and unpack image "${fullName(reference)}": ${error.message}`,
      { cause: error },
    );
  } finally {
    release();
  }
}

/** Saves an image that is already complete in the store under the requested name. */
function adopt(store: ImageStore, before: StoredImage, image: string): StoredImage {
  const adopted = { ...before, name: canonicalName(image) };
  store.save(adopted);
  return adopted;
}

interface Found {
  repository: Repository;
  text: string;
  digest: string;
}

/**
 * Fetches the manifest from the mirrors, then from the registry. If all fail, the last error is
 * reported.
 * @param knownDigest the digest of the manifest that the image store has. If the registry still has
 *   that one, nothing is fetched
 */
async function resolve(
  { clock, dial }: PullDeps,
  endpoints: readonly Endpoint[],
  reference: ImageReference,
  knownDigest: string | undefined,
): Promise<Found | "unchanged"> {
  const name = reference.digest ?? reference.tag ?? "latest";
  try {
    return await retrying(clock, MAX_MANIFEST_ATTEMPTS, async () => {
      let failure: unknown;
      for (const endpoint of endpoints) {
        const repository = new Repository(dial, endpoint, reference);
        try {
          if (knownDigest && (await repository.findDigest(name)) === knownDigest) {
            return "unchanged";
          }
          return { repository, ...(await repository.manifest(name)) };
        } catch (error) {
          failure = error;
          // The registry itself has responded. Trying its other endpoints could only hide the
          // reason.
          if (
            !endpoint.mirror &&
            error instanceof ImageError &&
            ["denied", "not-found"].includes(error.kind)
          ) {
            break;
          }
        }
      }

      throw failure;
    });
  } catch (error) {
    if (!(error instanceof ImageError)) throw error;
    const wrapped = `failed to resolve reference "${fullName(reference)}": ${error.message}`;
    throw new ImageError(error.kind, wrapped, { cause: error });
  }
}

async function fetchImage(
  store: ImageStore,
  { clock }: PullDeps,
  config: PullConfig,
  { image, repository, text, repoDigest }: Found & { image: string; repoDigest: string },
  onProgress: (progress: PullProgress) => void,
): Promise<StoredImage> {
  const platform = getPlatform(config.arch);

  const manifest = await fetchPlatformManifest(clock, repository, text, platform);
  const settings = parseImageConfig(await fetchConfigText(clock, repository, manifest.config));
  if (settings.architecture && settings.architecture !== platform.architecture) {
    throw new ImageError(
      "not-found",
      `no match for platform in manifest: not found (the image is for ${settings.os}/${settings.architecture})`,
    );
  }

  const { diffIds } = settings;
  if (diffIds.length !== manifest.layers.length) {
    throw new ImageError(
      "invalid",
      `the manifest has ${manifest.layers.length} layers, the configuration ${diffIds.length}`,
    );
  }

  const requested = zip(manifest.layers, diffIds).map(([layer, diffId]) => ({
    layer,
    diffId,
    doneBytes: 0,
  }));
  const missing = requested.filter(
    ({ diffId }, at) => diffIds.indexOf(diffId) === at && !store.hasLayer(diffId),
  );
  const totalBytes = missing.reduce((sum, { layer }) => sum + layer.size, 0);
  const reportProgress = () =>
    onProgress({ doneBytes: missing.reduce((sum, item) => sum + item.doneBytes, 0), totalBytes });
  reportProgress();

  await inParallel(missing, MAX_CONCURRENT_DOWNLOADS, async (item) => {
    const { layer, diffId } = item;
    await store.ensureLayer(diffId, async (dir) => {
      const file = store.partialFile(layer.digest, diffId);
      const open = (offset: number) => repository.blob(layer.digest, offset);
      await download(clock, open, layer, file, (count) => {
        item.doneBytes += count;
        reportProgress();
      });
      const unpacked = await unpackChecked(file, diffId, dir);
      await rm(file, { force: true });
      return unpacked;
    });

    item.doneBytes = layer.size; // another pull may have downloaded it
    reportProgress();
  });

  const stored = {
    name: canonicalName(image),
    id: manifest.config.digest,
    repoDigest,
    config: settings,
    ...store.buildStack(diffIds),
  };
  store.save(stored);
  return stored;
}

/**
 * Unpacks the blob of a layer, and checks the digest of the uncompressed archive (`diffId`).
 * @throws ImageError
 */
export async function unpackChecked(file: string, diffId: string, dir: string): Promise<Unpacked> {
  const { stream, digest } = hashStream(await openArchive(file));
  let unpacked: Unpacked;
  try {
    unpacked = await unpackLayer(stream, dir);
  } catch (error) {
    if (error instanceof ImageError) throw error;
    throw new ImageError(
      "invalid",
      `failed to extract layer ${diffId}: ${(error as Error).message}`,
      { cause: error },
    );
  }
  const found = digest();
  if (found !== diffId) {
    throw new ImageError(
      "invalid",
      `failed to extract layer: wrong diff id ${found}, expected ${diffId}`,
    );
  }
  return unpacked;
}

/** Follows image indexes, starting with the text `first`, to the manifest for the platform. */
async function fetchPlatformManifest(
  clock: Clock,
  repository: Repository,
  first: string,
  platform: ReturnType<typeof getPlatform>,
): Promise<Manifest> {
  let text = first;
  for (let depth = 0; depth < MAX_INDEX_DEPTH; depth++) {
    const parsed = parseManifest(text);
    if (parsed.kind === "manifest") return parsed.manifest;
    const { digest } = choosePlatform(parsed.manifests, platform);
    text = (await retrying(clock, MAX_MANIFEST_ATTEMPTS, () => repository.manifest(digest))).text;
  }
  throw new ImageError("invalid", "the image's indexes are nested too deeply");
}

function fetchConfigText(
  clock: Clock,
  repository: Repository,
  { digest, size }: Descriptor,
): Promise<string> {
  if (size > MAX_CONFIG_BYTES) {
    throw new ImageError("invalid", `the image configuration has ${size} bytes`);
  }
  return retrying(clock, MAX_MANIFEST_ATTEMPTS, async () => {
    const text = await readText(await repository.blob(digest, 0));
    const found = `sha256:${createHash("sha256").update(text).digest("hex")}`;
    if (found === digest) return text;
    if (Buffer.byteLength(text) < size) {
      throw new TransientError(`failed to copy ${digest}: unexpected EOF`);
    }
    throw new ImageError(
      "invalid",
      `unexpected commit digest ${found}, expected ${digest}: failed precondition`,
    );
  });
}

/**
 * Processes up to `concurrency` items concurrently. After a failure no new item is started, and the
 * error is thrown once the in-flight ones have finished.
 */
async function inParallel<T>(
  items: readonly T[],
  concurrency: number,
  work: (item: T) => Promise<void>,
): Promise<void> {
  const waiting = [...items];
  let failed = false;
  const worker = async () => {
    for (let item = waiting.shift(); item !== undefined && !failed; item = waiting.shift()) {
      await work(item).catch((error) => {
        failed = true;
        throw error;
      });
    }
  };
  const results = await Promise.allSettled(Array.from({ length: concurrency }, worker));
  const failure = results.find((result) => result.status === "rejected");
  if (failure) throw failure.reason;
}
