import { apiError } from "@flotilla/api";

/** The negotiated response format. */
export interface Format {
  media: "json" | "protobuf" | "yaml";
  as: "object" | "table" | "metadata" | "metadata-list";
  /** The version of Table and PartialObjectMetadata in the group meta.k8s.io. */
  version: "v1" | "v1beta1";
}

const JSON_OBJECT: Format = { media: "json", as: "object", version: "v1" };
const MEDIA = new Map<string, Format["media"]>([
  ["application/json", "json"],
  ["application/*", "json"],
  ["*/*", "json"],
  ["application/yaml", "yaml"],
  ["application/vnd.kubernetes.protobuf", "protobuf"],
]);
const TRANSFORMS = new Map<string | undefined, Format["as"]>([
  ["Table", "table"],
  ["PartialObjectMetadata", "metadata"],
  ["PartialObjectMetadataList", "metadata-list"],
]);

/**
 * Returns the supported format that the Accept header prefers.
 * @param protobuf whether the object can be sent as protobuf. Custom resources can't
 * @param transforms whether the object can be sent as a Table or PartialObjectMetadata. Reviews
 *   can't, since they are never stored
 * @throws ApiError NotAcceptable
 */
export function negotiate(
  accept: string | undefined,
  { protobuf, transforms = true }: { protobuf: boolean; transforms?: boolean },
): Format {
  if (!accept || accept === "application/json" || accept === "*/*") return JSON_OBJECT;
  for (const entry of byPreference(accept)) {
    const format = parseFormat(entry);
    if (
      format &&
      (protobuf || format.media !== "protobuf") &&
      (transforms || format.as === "object")
    ) {
      return format;
    }
  }
  const known = `application/json, application/yaml${protobuf ? ", application/vnd.kubernetes.protobuf" : ""}`;
  throw apiError("NotAcceptable", `only the following media types are accepted: ${known}`);
}

/**
 * Returns the entries of an Accept header by their weights (q). Of those with the same weight,
 * wildcards come last.
 */
function byPreference(accept: string): string[] {
  const entries = accept.split(",");
  // Go's clients send no weights, and a wildcard only at the end.
  if (!accept.includes("q=") && !accept.includes("*,")) return entries;
  const getWeight = (entry: string) => Number(/;\s*q=([^;]*)/.exec(entry)?.[1] ?? 1) || 0;
  return entries
    .map((entry) => ({ entry, weight: getWeight(entry), wildcards: entry.split("*").length }))
    .sort((a, b) => b.weight - a.weight || a.wildcards - b.wildcards)
    .map(({ entry }) => entry);
}

function parseFormat(entry: string): Format | undefined {
  const [type = "", ...rest] = entry.split(";").map((part) => part.trim());
  const media = MEDIA.get(type.toLowerCase());
  if (!media) return undefined;
  const parameters = new Map(rest.map((part) => part.split("=", 2) as [string, string]));
  const transform = parameters.get("as");
  if (transform === undefined && !parameters.has("g") && !parameters.has("v")) {
    return { media, as: "object", version: "v1" };
  }
  const as = TRANSFORMS.get(transform);
  const version = parameters.get("v");
  // Upstream doesn't support Tables as protobuf either.
  if (as === "table" && media === "protobuf") return undefined;
  if (!as || parameters.get("g") !== "meta.k8s.io" || (version !== "v1" && version !== "v1beta1")) {
    return undefined;
  }
  return { media, as, version };
}
