import { decodeShape, goArchitecture, type NonEmpty, ShapeError } from "@flotilla/base";
import { ImageError } from "./errors.ts";

/** A reference to a blob (OCI image specification, "descriptor"). */
export interface Descriptor {
  mediaType?: string;
  digest: string;
  size: number;
  platform?: { os?: string; architecture?: string; variant?: string };
  urls?: string[];
}

export interface Manifest {
  config: Descriptor;
  /** The lowest layer first. */
  layers: Descriptor[];
}

export interface Platform {
  os: string;
  architecture: string;
}

/**
 * The settings that an image has for its containers (OCI image specification, "image
 * configuration").
 */
export interface ImageConfig {
  entrypoint: string[];
  cmd: string[];
  env: string[];
  workdir: string;
  user: string;
  stopSignal: string;
  /** The directories that are declared as volumes. */
  volumes: string[];
  /** Digests of the unpacked layers, the lowest first. */
  diffIds: string[];
}

const INDEX_TYPES: NonEmpty<string> = [
  "application/vnd.oci.image.index.v1+json",
  "application/vnd.docker.distribution.manifest.list.v2+json",
];
const MANIFEST_TYPES: NonEmpty<string> = [
  "application/vnd.oci.image.manifest.v1+json",
  "application/vnd.docker.distribution.manifest.v2+json",
];
export const ACCEPTED = [...INDEX_TYPES, ...MANIFEST_TYPES].join(", ");

/** The most layers of an image, as in Docker. overlayfs supports no more. */
const MAX_LAYERS = 127;
/** Each volume costs a container a mount. No real image has this many. */
const MAX_VOLUMES = 100;
const DIGEST = /^sha256:[0-9a-f]{64}$/;

const invalid = (why: string) => new ImageError("invalid", why);

/**
 * Parses a manifest, or an index that lists manifests for several platforms.
 * @throws ImageError
 */
export function parseManifest(
  text: string,
): { kind: "manifest"; manifest: Manifest } | { kind: "index"; manifests: Descriptor[] } {
  const json = parseObject(text, "manifest");
  if (json["schemaVersion"] === 1) {
    throw invalid(
      "the registry has this image in Docker's schema 1 only, which is deprecated; push it again",
    );
  }
  // Different clients could see different images in it, one of which was never checked
  // (CVE-2021-41190).
  if (json["manifests"] && (json["layers"] || json["config"])) {
    throw invalid("the manifest is ambiguous: it is both an image and an index");
  }
  if (Array.isArray(json["manifests"])) {
    return { kind: "index", manifests: json["manifests"].map((d) => descriptor(d, "index")) };
  }
  if (!Array.isArray(json["layers"])) throw invalid("the manifest has no layers");
  if (json["layers"].length > MAX_LAYERS) {
    throw invalid(`max depth exceeded: the image has ${json["layers"].length} layers`);
  }
  const layers = json["layers"].map((layer) => descriptor(layer, "manifest"));
  return { kind: "manifest", manifest: { config: descriptor(json["config"], "manifest"), layers } };
}

/**
 * Returns the media type of a manifest or an index. OCI's are allowed to leave it out.
 * @throws ImageError
 */
export function getMediaType(text: string): string {
  const { mediaType, manifests } = parseObject(text, "manifest");
  return typeof mediaType === "string" ? mediaType : manifests ? INDEX_TYPES[0] : MANIFEST_TYPES[0];
}

/**
 * Returns the manifest for a platform. Other entries of an index, such as attestations, have the
 * platform "unknown".
 * @throws ImageError if there is none
 */
export function choosePlatform(
  manifests: readonly Descriptor[],
  { os, architecture }: Platform,
): Descriptor {
  const matching = manifests.filter(
    ({ platform: p }) => p?.os === os && p.architecture === architecture,
  );
  // Of several variants (v8 and v9 of arm64, v2 and v3 of amd64), the lowest one runs on every CPU.
  matching.sort((a, b) => (a.platform?.variant ?? "").localeCompare(b.platform?.variant ?? ""));
  const only =
    manifests.length === 1 && manifests[0]?.platform === undefined ? manifests[0] : undefined;
  const chosen = matching[0] ?? only;
  if (!chosen) {
    throw new ImageError(
      "not-found",
      `no match for platform in manifest: not found (wanted ${os}/${architecture})`,
    );
  }
  return chosen;
}

export function parseImageConfig(text: string): ImageConfig & Platform {
  const json = parseObject(text, "image configuration");
  const config = (json["config"] ?? {}) as Record<string, unknown>;
  const diffIds = (json["rootfs"] as { diff_ids?: unknown } | undefined)?.diff_ids ?? [];
  if (
    !Array.isArray(diffIds) ||
    !diffIds.every((id) => typeof id === "string" && DIGEST.test(id))
  ) {
    throw invalid("the image configuration has no list of its layers' digests");
  }
  return {
    entrypoint: asStrings(config["Entrypoint"]),
    cmd: asStrings(config["Cmd"]),
    env: asStrings(config["Env"]),
    workdir: asString(config["WorkingDir"]),
    user: asString(config["User"]),
    stopSignal: asString(config["StopSignal"]),
    volumes: Object.keys(config["Volumes"] ?? {}).slice(0, MAX_VOLUMES),
    diffIds,
    os: asString(json["os"]),
    architecture: asString(json["architecture"]),
  };
}

/**
 * Returns the OCI platform for Linux on a CPU architecture.
 * @param arch the CPU architecture, as in `process.arch`
 */
export const getPlatform = (arch: string): Platform => ({
  os: "linux",
  architecture: goArchitecture(arch),
});

const asString = (value: unknown): string => (typeof value === "string" ? value : "");
const asStrings = (value: unknown): string[] =>
  Array.isArray(value) ? value.filter((v) => typeof v === "string") : [];

function parseObject(text: string, what: string): Record<string, unknown> {
  try {
    const json = JSON.parse(text);
    if (json !== null && typeof json === "object" && !Array.isArray(json)) return json;
  } catch {
    // the error is thrown below
  }
  throw invalid(`the ${what} is not a JSON object`);
}

function descriptor(value: unknown, where: string): Descriptor {
  const decoded = decodeDescriptor(value ?? {}, where);
  const { digest, size } = decoded;
  if (digest === undefined || !DIGEST.test(digest)) {
    throw invalid(`the ${where} names something by ${digest}, not by a sha256 digest`);
  }
  if (size === undefined || !Number.isSafeInteger(size) || size < 0) {
    throw invalid(`the ${where} gives ${digest} no size`);
  }
  return { ...decoded, digest, size };
}

function decodeDescriptor(value: unknown, where: string): Partial<Descriptor> {
  try {
    return decodeShape(value, {
      mediaType: "string",
      digest: "string",
      platform: { os: "string", architecture: "string", variant: "string" },
      urls: ["string"],
    });
  } catch (error) {
    if (!(error instanceof ShapeError)) throw error;
    const message = `the ${where} has an invalid descriptor: ${error.message}`;
    throw new ImageError("invalid", message, { cause: error });
  }
}
