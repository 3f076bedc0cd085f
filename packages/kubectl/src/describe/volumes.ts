import { compareQuantity, type PersistentVolume, parseQuantity, type Volume } from "@flotilla/api";
import { goText } from "../print/go-text.ts";
import { type Description, formatPairs, truncate } from "./description.ts";

const MAX_ATTRIBUTE_LENGTH = 140;
type Row = readonly [title: string, value: unknown];

/** The description and fields of each volume source. Unset fields are shown as Go's zero values. */
// biome-ignore lint/suspicious/noExplicitAny: JSON whose shape is known only at run time
const SOURCES: Record<string, (source: any) => readonly [type: string, ...rows: Row[]]> = {
  hostPath: ({ path, type }) => [
    "HostPath (bare host directory volume)",
    ["Path", path],
    ["HostPathType", type ?? "<none>"],
  ],
  emptyDir: ({ medium = "", sizeLimit }) => [
    "EmptyDir (a temporary directory that shares a pod's lifetime)",
    ["Medium", medium],
    [
      "SizeLimit",
      sizeLimit && compareQuantity(parseQuantity(sizeLimit), parseQuantity("0")) > 0
        ? sizeLimit
        : "<unset>",
    ],
  ],
  secret: ({ secretName, optional = false }) => [
    "Secret (a volume populated by a Secret)",
    ["SecretName", secretName],
    ["Optional", optional],
  ],
  configMap: ({ name, optional = false }) => [
    "ConfigMap (a volume populated by a ConfigMap)",
    ["Name", name],
    ["Optional", optional],
  ],
  nfs: ({ server, path, readOnly = false }) => [
    "NFS (an NFS mount that lasts the lifetime of a pod)",
    ["Server", server],
    ["Path", path],
    ["ReadOnly", readOnly],
  ],
  persistentVolumeClaim: ({ claimName, readOnly = false }) => [
    "PersistentVolumeClaim (a reference to a PersistentVolumeClaim in the same namespace)",
    ["ClaimName", claimName],
    ["ReadOnly", readOnly],
  ],
  image: ({ reference = "", pullPolicy = "" }) => [
    "Image (a container image or OCI artifact)",
    ["Reference", reference],
    ["PullPolicy", pullPolicy],
  ],
  local: ({ path }) => [
    "LocalVolume (a persistent volume backed by local storage on a node)",
    ["Path", path],
  ],
  csi: ({ driver, fsType = "", volumeHandle, readOnly = false }) => [
    "CSI (a Container Storage Interface (CSI) volume source)",
    ["Driver", driver],
    ["FSType", fsType],
    ...(volumeHandle === undefined ? [] : [["VolumeHandle", volumeHandle] as const]),
    ["ReadOnly", readOnly],
  ],
};

/**
 * Writes the Volumes section, with the name and source of each volume.
 * @param indent "  " inside of a pod template
 */
export function describeVolumes(
  out: Description,
  volumes: readonly Volume[] = [],
  indent = "",
): void {
  if (volumes.length === 0) return out.line(0, `${indent}Volumes:`, "<none>");
  out.line(0, `${indent}Volumes:`);
  for (const { name, ...sources } of volumes) {
    out.line(1, `${indent && " "}${name}:`);
    describeSource(out, sources);
  }
}

export function describeSource(
  out: Description,
  sources: Omit<Volume, "name"> | NonNullable<PersistentVolume["spec"]>,
): void {
  const [kind, source] =
    Object.entries(sources).find(([name]) => name === "projected" || SOURCES[name]) ?? [];
  if (kind === "projected") return describeProjectedVolume(out, source);
  const buildRows = kind && SOURCES[kind];
  if (!buildRows) return out.line(1, "<unknown>");
  const [type, ...rows] = buildRows(source);
  out.line(2, "Type:", type);
  for (const [title, value] of rows) out.line(2, `${title}:`, goText(value));
  if (kind !== "csi") return;
  const attributes = formatPairs(
    (source as { volumeAttributes?: Record<string, string> }).volumeAttributes,
  );
  const [first = "<none>", ...more] = attributes.map((pair) =>
    truncate(pair, MAX_ATTRIBUTE_LENGTH),
  );
  out.line(2, "VolumeAttributes:", first);
  for (const pair of more) out.line(4, "", pair);
}

function describeProjectedVolume(
  out: Description,
  { sources }: NonNullable<Volume["projected"]>,
): void {
  out.line(2, "Type:", "Projected (a volume that contains injected data from multiple sources)");
  for (const { secret, downwardAPI, configMap, serviceAccountToken } of sources ?? []) {
    const named = secret ?? configMap;
    if (named) {
      out.line(2, secret ? "SecretName:" : "ConfigMapName:", named.name);
      out.line(2, "Optional:", named.optional ?? false);
    } else if (downwardAPI) {
      out.line(2, "DownwardAPI:", true);
    } else if (serviceAccountToken) {
      out.line(2, "TokenExpirationSeconds:", serviceAccountToken.expirationSeconds);
    }
  }
}
