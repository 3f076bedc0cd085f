import { isDeepStrictEqual } from "node:util";
import { buildNodes, resize } from "./build-nodes.ts";
import { resolveMutableFields } from "./build-spec.ts";
import { getNetworkOptions } from "./choose-network.ts";
import { applyCloudDefaults } from "./cloud.ts";
import { type DesiredCluster, mergeDocuments, toDocument } from "./document.ts";
import { getField, getFlagName } from "./fields.ts";
import { COMPONENT_NAMES, type ComponentName } from "./flags.ts";
import { CLUSTER_FIELDS } from "./gen/fields.ts";
import { planPools } from "./hollow-pools.ts";
import { getResources } from "./resources.ts";
import type { ClusterDocument } from "./schema.ts";
import { type ClusterSpec, listCreatedAs, type NodeSpec, withNode } from "./spec.ts";
import { type ClusterRecord, getRole } from "./status.ts";

export interface Change {
  /**
   * The new spec. It still contains the nodes in `toRemove`, because they are drained and removed
   * one at a time.
   */
  spec: ClusterSpec;
  toRemove: string[];
  /** Components that must be restarted because their flags changed. */
  flagged: ComponentName[];
  refused: string[];
  /** Another release that is requested. Only `flotilla upgrade` changes that. */
  upgradeTo: string | undefined;
}

/**
 * Plans the update of an existing cluster by `flotilla up`. `refused` explains each attempt to
 * change what is immutable. Pure.
 */
export function planChange(cluster: ClusterRecord, desired: DesiredCluster): Change {
  const before = cluster.spec;
  const document = mergeDocuments(desired, before);
  const refused = listImmutableChanges(before, desired);

  // Compose and cluster files keep asking for the version that a cluster had before an upgrade.
  const { sources = [], release } = before.upstream ?? {};
  const isKnown = [...sources, release?.version].includes(document.upstream);
  const upgradeTo = release && !isKnown ? document.upstream : undefined;

  const { nodes, toRemove } = planNodes(before, document, refused);

  const hollow = planPools(
    before.hollowPools ?? [],
    document.hollowNodePools,
    document.hollowNodes,
  );
  refused.push(...hollow.refused);

  const spec: ClusterSpec = {
    ...before,
    ...resolveMutableFields(document, before),
    nodes,
    ...((before.hollowPools || hollow.pools.length > 0) && { hollowPools: hollow.pools }),
  };

  for (const old of before.nodes) {
    const was = getResources(before, old).disk;
    const { disk } = getResources(spec, nodes.find(({ name }) => name === old.name) ?? old);
    if (disk !== was) {
      refused.push(
        `the disk size of ${old.name} is ${was ?? "not set"} and cannot become ${disk ?? "unset"}`,
      );
    }
  }

  const getSettings = ({ flags, tracing }: ClusterSpec, name: ComponentName) => [
    flags[name] ?? {},
    name === "kube-proxy" || name === "relay" ? undefined : tracing,
  ];
  const flagged = COMPONENT_NAMES.filter(
    (name) => !isDeepStrictEqual(getSettings(before, name), getSettings(spec, name)),
  );

  if (before.blank) refused.push(...listKubeadmChanges(cluster, spec, flagged, toRemove));
  return { spec, toRemove, flagged, refused, upgradeTo };
}

/** Describes the requested changes to fields that are fixed when a cluster is created. */
function listImmutableChanges(before: ClusterSpec, desired: DesiredCluster): string[] {
  const current = toDocument(before);
  const requested = mergeDocuments(desired);
  const refused: string[] = [];

  const compare = (name: string, was: unknown, wanted: unknown) => {
    if (wanted === undefined || isDeepStrictEqual(was, wanted)) return;
    refused.push(
      typeof wanted === "object"
        ? `${name} cannot be changed`
        : `${name} is ${was ?? "not set"} and cannot become ${wanted}`,
    );
  };

  for (const { path, unsetValue } of CLUSTER_FIELDS.filter(({ immutable }) => immutable)) {
    const was = getField(current, path) ?? unsetValue;
    const patched = getField(desired.patch, path);
    if (patched === undefined) {
      compare(path, was, getField(requested, path));
    } else {
      compare(getFlagName(path), was, patched);
    }
  }

  // The remaining fields can be written in several ways, so their resolved values are compared.
  if (!before.upstream) compare("--upstream", undefined, requested.upstream);
  const cloud = requested.cloud && applyCloudDefaults(requested.cloud);
  compare("--cloud", before.cloud?.zones.join(","), cloud?.zones.join(","));

  const network = getNetworkOptions(requested);
  for (const field of ["podSubnet", "serviceSubnet"] as const) {
    compare(`networking.${field}`, before.network[field], network[field]);
    if (before.network.ipv6) {
      compare(`networking.${field}`, before.network.ipv6[field], network.ipv6?.[field]);
    }
  }
  return refused;
}

/** Describes the changes that only kubeadm and its user may make to blank nodes. */
function listKubeadmChanges(
  cluster: ClusterRecord,
  after: ClusterSpec,
  flagged: readonly ComponentName[],
  toRemove: readonly string[],
): string[] {
  const before = cluster.spec;
  const hasNewKubeletFlags = ({ name, kubeletFlags }: NodeSpec) =>
    after.nodes.some(
      (node) => node.name === name && !isDeepStrictEqual(node.kubeletFlags, kubeletFlags),
    );
  const settings = [
    ...flagged.filter((name) => name !== "relay").map((name) => `the flags of ${name}`),
    ...before.nodes.filter(hasNewKubeletFlags).map(({ name }) => `the kubelet flags of ${name}`),
    ...(before.failover === after.failover ? [] : ["--failover"]),
  ];
  const members = before.nodes.filter(
    (node) => toRemove.includes(node.name) && getRole(cluster, node) !== "blank",
  );

  return [
    ...settings.map((what) => `${what} cannot be changed, because kubeadm writes the nodes' files`),
    ...members.map(({ name }) => `${name} can only be removed after: kubeadm reset`),
  ];
}

/**
 * Plans the nodes from the document's list of nodes and its number of workers. If it has both, the
 * listed workers count first, as they do when a cluster is created. Existing workers then fill the
 * remaining places before any worker is added.
 */
function planNodes(
  before: ClusterSpec,
  { nodes, workers }: ClusterDocument,
  refused: string[],
): { nodes: NodeSpec[]; toRemove: string[] } {
  if (workers === undefined) {
    return nodes
      ? matchNodes(before, buildNodes(nodes), refused)
      : { nodes: before.nodes, toRemove: [] };
  }
  if (!nodes) return resize(before.nodes, workers);

  const listed = buildNodes(nodes);
  const surplus = resize(listed, workers).toRemove;
  const desired = listed.filter(({ name }) => !surplus.includes(name));
  const matched = matchNodes(before, desired, refused);
  const remainingPlaces = workers - desired.filter(({ role }) => role === "worker").length;
  return {
    nodes: resize(matched.nodes, workers).nodes,
    toRemove: matched.toRemove.slice(remainingPlaces),
  };
}

/**
 * Applies the file's node settings to existing nodes, matched by name. Their addresses don't
 * change.
 */
function matchNodes(
  before: ClusterSpec,
  desired: readonly NodeSpec[],
  refused: string[],
): { nodes: NodeSpec[]; toRemove: string[] } {
  const names = (list: readonly NodeSpec[]) => list.map(({ name }) => name).join(", ");
  const planes = listCreatedAs(before, "control-plane");
  const desiredPlanes = desired.filter(({ role }) => role === "control-plane");
  if (names(planes) !== names(desiredPlanes)) {
    refused.push(
      `nodes: the control planes are ${names(planes)} and cannot become ${names(desiredPlanes)}`,
    );
  }

  const byName = new Map(desired.map((node) => [node.name, node]));
  let nodes = before.nodes.map((old): NodeSpec => {
    const now = byName.get(old.name);
    byName.delete(old.name);
    if (!now) return old;

    // The kubelet sets labels and taints only when it registers its node. Afterwards they are
    // changed through the API.
    if (!isDeepStrictEqual(old.labels ?? {}, now.labels ?? {})) {
      refused.push(
        `nodes: ${old.name} exists; change its labels with: kubectl label node ${old.name} KEY=VALUE`,
      );
    }
    if (!isDeepStrictEqual(old.taints, now.taints)) {
      refused.push(
        `nodes: ${old.name} exists; change its taints with: kubectl taint node ${old.name} KEY=VALUE:EFFECT`,
      );
    }

    return { ...now, address: old.address };
  });

  for (const { address: _, role, ...more } of byName.values()) {
    if (role === "worker") nodes = withNode(nodes, role, more);
  }

  const kept = new Set(desired.map(({ name }) => name));
  return {
    nodes,
    toRemove: listCreatedAs(before, "worker")
      .filter(({ name, cloudManaged }) => !kept.has(name) && !cloudManaged)
      .map(({ name }) => name),
  };
}
