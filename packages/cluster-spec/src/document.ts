// Decides which value of an option wins: the flags over the cluster file, and the cluster file over
// the cluster's current settings.

import { applyMergePatch } from "@flotilla/api/patch/merge-patch.ts";
import { pickFields } from "./fields.ts";
import { COMPONENTS, type ComponentName } from "./flags.ts";
import { CLUSTER_FIELDS } from "./gen/fields.ts";
import { getFamilies, rangesText } from "./network.ts";
import type { ClusterDocument } from "./schema.ts";
import { type ClusterSpec, listCreatedAs, RESOLVED_FIELDS, type Settings } from "./spec.ts";

type MergePatch<T> = T extends unknown[]
  ? T
  : T extends object
    ? { [Key in keyof T]?: MergePatch<T[Key]> | null }
    : T;

/** A JSON merge patch (RFC 7386), in which null removes a field. Only a file can list nodes. */
export type ClusterPatch = MergePatch<Omit<ClusterDocument, "nodes">>;

/** What a user asks of `flotilla up`, as `parseDesiredCluster` returns it. */
export interface DesiredCluster {
  file?: ClusterDocument;
  patch: ClusterPatch;
}

/**
 * Applies the file and then the patch to a cluster's current settings.
 * @param current without it, the result has only what the user has asked for
 */
export function mergeDocuments(
  { file, patch }: DesiredCluster,
  current?: ClusterSpec,
): ClusterDocument {
  const base: Record<string, unknown> = current ? toDocument(current) : {};
  for (const { path, resetByFile } of CLUSTER_FIELDS) {
    if (file && resetByFile) delete base[path];
  }

  const withFile = applyMergePatch(base, file ?? {});
  return applyMergePatch(withFile, patch) as ClusterDocument;
}

/** Lists the top-level fields that a spec stores as they are. */
export const listSettings = () =>
  CLUSTER_FIELDS.filter(
    ({ path }) => !path.includes(".") && !RESOLVED_FIELDS.some((name) => name === path),
  );

/**
 * Describes an existing cluster. The document has no workers or hollow nodes, because lists aren't
 * merged: `planChange` matches their items by name.
 */
export function toDocument(spec: ClusterSpec): ClusterDocument {
  const { network } = spec;
  const flags = Object.entries(spec.flags).map(([component, values]) => [
    COMPONENTS[component as ComponentName].field,
    values,
  ]);

  return {
    ...pickFields<Settings>(spec, listSettings()),
    controlPlanes: listCreatedAs(spec, "control-plane").length,
    blank: spec.blank !== undefined,
    upstream: spec.upstream?.release.version,
    cloud: spec.cloud && { zones: spec.cloud.zones },
    registry: spec.registryPort === undefined ? undefined : { port: spec.registryPort },
    flags: Object.fromEntries(flags),
    networking: {
      servicesPort: spec.servicesPort,
      disableDefaultCNI: spec.disableDefaultCNI,
      ipFamily: describeFamilies(spec),
      podSubnet: rangesText(network, "podSubnet"),
      serviceSubnet: rangesText(network, "serviceSubnet"),
    },
  };
}

function describeFamilies({ network }: ClusterSpec): "ipv4" | "ipv6" | "dual" {
  const families = getFamilies(network);
  if (families.length > 1) return "dual";
  return families.includes("IPv6") ? "ipv6" : "ipv4";
}

/** Returns the part of a document that an exported snapshot may have. */
export function pickExported(document: ClusterDocument): ClusterDocument {
  const exportedFields = CLUSTER_FIELDS.filter(({ exported }) => exported);
  return pickFields(document, exportedFields);
}
