/** The parts of an image's name, according to Docker's grammar. */
export interface ImageReference {
  registry: string;
  /** Path of the image in the registry. */
  repository: string;
  tag?: string;
  digest?: string;
}

const DEFAULT_REGISTRY = "docker.io";
const PATTERN =
  /^((?:[a-zA-Z0-9.-]+(?::\d+)?)\/)?([a-z0-9]+(?:(?:[._]|__|-+)[a-z0-9]+)*(?:\/[a-z0-9]+(?:(?:[._]|__|-+)[a-z0-9]+)*)*)(?::([\w][\w.-]{0,127}))?(?:@([a-z0-9]+:[a-f0-9]{32,}))?$/;

/** Parses an image's name. Returns undefined if it isn't valid, such as "UPPER", "a::b" or "". */
export function parseImageReference(image: string): ImageReference | undefined {
  const [, prefix, name, tag, digest] = PATTERN.exec(image) ?? [];
  if (name === undefined) return undefined;
  const host = prefix?.slice(0, -1);
  const isHost = host !== undefined && (/[.:]/.test(host) || host === "localhost");
  if (host !== undefined && !isHost && host !== host.toLowerCase()) return undefined;
  const path = host !== undefined && !isHost ? `${host}/${name}` : name;
  const registry = isHost ? host : DEFAULT_REGISTRY;
  const repository =
    registry === DEFAULT_REGISTRY && !path.includes("/") ? `library/${path}` : path;
  return { registry, repository, tag, digest };
}

/** Adds the tag "latest" to a name that has neither a tag nor a digest. */
export function withDefaultTag(image: string): string {
  const reference = parseImageReference(image);
  return reference && !reference.tag && !reference.digest ? `${image}:latest` : image;
}

/**
 * Returns the pull policy that the API server sets by default: Always for the tag "latest",
 * otherwise IfNotPresent.
 */
export function defaultPullPolicy(image: string): "Always" | "IfNotPresent" {
  const reference = parseImageReference(image);
  const tag = reference?.tag ?? (reference?.digest ? undefined : "latest");
  return tag === "latest" ? "Always" : "IfNotPresent";
}

/** Returns the full name, as in containerd's messages: "docker.io/library/nginx:latest". */
export function fullName({ registry, repository, tag, digest }: ImageReference): string {
  return `${registry}/${repository}${tag || !digest ? `:${tag ?? "latest"}` : ""}${digest ? `@${digest}` : ""}`;
}

/** Returns the repository as Docker shows it, without the prefixes of Docker's own registry. */
export function familiarName({ registry, repository }: ImageReference): string {
  return registry === DEFAULT_REGISTRY
    ? repository.replace(/^library\//, "")
    : `${registry}/${repository}`;
}

/**
 * Returns the same name for all spellings of an image: "docker.io/library/nginx" becomes
 * "nginx:latest". A tag is left out if there is a digest.
 */
export function canonicalName(image: string): string {
  const reference = parseImageReference(image);
  if (!reference) return image;
  const { tag = "latest", digest } = reference;
  return `${familiarName(reference)}${digest ? `@${digest}` : `:${tag}`}`;
}
