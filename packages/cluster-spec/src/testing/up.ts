import { buildSpec } from "../build-spec.ts";
import { parseDesiredCluster } from "../cluster-file.ts";
import { type DesiredCluster, mergeDocuments } from "../document.ts";
import { createPatchFromFlags } from "../flag-patch.ts";
import type { ClusterFlags } from "../gen/fields.ts";
import type { ClusterSpec } from "../spec.ts";

const HEADER = "kind: Cluster\napiVersion: flotilla.dev/v1alpha1\n";

/** Returns what flotillad makes of these flags, and of a cluster file with these fields. */
export const parseUp = (flags: ClusterFlags, fields?: string): DesiredCluster =>
  parseDesiredCluster({
    file: fields === undefined ? undefined : { text: HEADER + fields, dir: "/" },
    patch: JSON.stringify(createPatchFromFlags(flags)),
  });

/** Returns the spec of a new cluster with these flags and fields. */
export const createSpec = (flags: ClusterFlags, fields?: string): ClusterSpec =>
  buildSpec(mergeDocuments(parseUp(flags, fields)));
