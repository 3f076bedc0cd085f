// An exported snapshot is a tar archive, compressed with Zstandard:
//
//   export.json          describes the cluster (../export-file.ts)
//   etcd.jsonl           etcd's keys
//   images/INDEX/…       the root file system of each image
//   nodes/NAME/…         each node's volumes, and the files that users have added or edited
//   manifest.jsonl       the checksums of all of the above (manifest.ts)
//
// A directory comes before its entries.

export const DESCRIPTION = "export.json";
export const KEYS = "etcd.jsonl";
export const MANIFEST = "manifest.jsonl";
/** Describes a snapshot in a cluster's state directory. An archive doesn't have it. */
export const SUMMARY = "snapshot.json";
export const MAX_PATH_BYTES = 3072;

/**
 * Returns whether an extended attribute belongs to the file. Others belong to the host, such as
 * SELinux labels and overlayfs' redirects.
 */
export const isPortableXattr = (name: string): boolean =>
  /^(user\.(?!overlay\.)[^\0]+|security\.capability|system\.posix_acl_(access|default))$/.test(
    name,
  );

const CLAIM_VOLUMES = "var/lib/volumes/*";
export const EMPTY_DIR_VOLUMES = "var/lib/kubelet/pods/*/volumes/kubernetes.io~empty-dir/*";

/** The directories that only containers access. */
const CONTENT_ROOTS = ["images/*", `nodes/*/${CLAIM_VOLUMES}`, `nodes/*/${EMPTY_DIR_VOLUMES}`].map(
  (pattern) => pattern.split("/"),
);

/**
 * The part of an archive that a path is in:
 * - "content": inside a volume or an image. Its symlinks are resolved in containers, so they may
 *   point anywhere
 * - "root": the directory of a volume or an image
 * - "parent": a directory above those
 * - "node-file": anything else on a node. Processes that run outside of containers read it
 */
export type Zone = "content" | "root" | "parent" | "node-file" | "unknown";

export function getZone(path: string): Zone {
  const names = path.split("/");
  const root = CONTENT_ROOTS.find((pattern) =>
    pattern.every((name, at) => at >= names.length || name === "*" || name === names[at]),
  );
  if (!root) return names[0] === "nodes" ? "node-file" : "unknown";
  if (names.length === root.length) return "root";
  return names.length > root.length ? "content" : "parent";
}
