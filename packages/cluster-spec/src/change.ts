import { isDeepStrictEqual } from "node:util";
import type { TracingSettings } from "@flotilla/tracing/settings.ts";
import type { ClusterFile } from "./cluster-file.ts";
import type { Failover } from "./failover.ts";
import { COMPONENT_NAMES, type ComponentFlags, type ComponentName } from "./flags.ts";
import { planPools } from "./hollow-pools.ts";
import { changeHostPorts, type HostPortsRequest } from "./host-ports.ts";
import { getFamilies } from "./network.ts";
import { changeResources, getResources } from "./resources.ts";
import type { GrpcTransport, Isolation, NodeResources } from "./spec.ts";
import {
  type CloudSpec,
  type ClusterSpec,
  getRole,
  listCreatedAs,
  type NodeSpec,
  type Runtime,
  withNode,
} from "./spec.ts";

/**
 * The settings requested by `flotilla up`. A field is undefined if neither the command line nor the
 * cluster file sets it.
 */
export interface ChangeRequest extends HostPortsRequest {
  file?: ClusterFile;
  controlPlanes?: number;
  workers?: number;
  /** The size of the default pool of hollow nodes. */
  hollowNodes?: number;
  runtime?: Runtime;
  failover?: Failover;
  apiPort?: number;
  servicesPort?: number;
  /** A version of Kubernetes, or the absolute path of a directory with upstream's binaries. */
  upstream?: string;
  grpcTransport?: GrpcTransport;
  tracing?: TracingSettings | "off";
  cloud?: CloudSpec;
  federation?: true;
  blank?: true;
  isolation?: Isolation;
  nodeResources?: NodeResources;
  /** Forbids downloading missing binaries. */
  noInstall?: boolean;
  /** Whether the user trusts the file with access to the host. */
  allowHostAccess?: boolean;
  flags: readonly FlagChange[];
}

export interface FlagChange {
  component: ComponentName;
  name: string;
  /** Undefined removes the user's value and restores the cluster's default, if any. */
  value: string | undefined;
}

export interface Change {
  /** Still contains the nodes in `toRemove`, because they are drained and removed one at a time. */
  spec: ClusterSpec;
  toRemove: string[];
  /** Components that must be restarted because their flags changed. */
  flagged: ComponentName[];
  refused: string[];
  /** Another release that is requested. Only `flotilla upgrade` changes that. */
  upgradeTo: string | undefined;
}

export function changeFlags(flags: ComponentFlags, changes: readonly FlagChange[]): ComponentFlags {
  const result: ComponentFlags = { ...flags };
  for (const { component, name, value } of changes) {
    const { [name]: _, ...others } = result[component] ?? {};
    result[component] = value === undefined ? others : { ...others, [name]: value };
  }
  return result;
}

/**
 * Plans the update of an existing cluster by `flotilla up`. Workers, hollow nodes, CPU, memory,
 * flags, tracing and failover may change. Everything else is immutable, and `refused` explains each
 * attempt to change it. Pure.
 */
export function planChange(before: ClusterSpec, request: ChangeRequest): Change {
  const { file } = request;
  const refused: string[] = [];

  const immutable = (what: string, was: unknown, want: unknown) => {
    if (want !== undefined && was !== want) {
      refused.push(`${what} is ${was} and cannot become ${want}`);
    }
  };

  const controlPlanes = listCreatedAs(before, "control-plane").length;
  immutable("--control-planes", controlPlanes, request.controlPlanes);
  immutable("--blank", before.blank !== undefined, request.blank);
  immutable(
    "networking.disableDefaultCNI",
    before.disableDefaultCNI ?? false,
    file?.disableDefaultCNI,
  );
  immutable("--runtime", before.runtime, request.runtime);
  immutable("runtime", before.runtime, file?.runtime);
  // Compose and cluster files keep asking for the version that a cluster had before an upgrade.
  const { sources = [], release } = before.upstream ?? {};
  const isKnown = [...sources, release?.version].includes(request.upstream);
  const upgradeTo = release && !isKnown ? request.upstream : undefined;
  if (!release) immutable("--upstream", "not set", request.upstream);
  immutable("--grpc-transport", before.grpcTransport ?? "builtin", request.grpcTransport);
  if (file?.controlPlane && !isDeepStrictEqual(file.controlPlane, before.controlPlane ?? {})) {
    refused.push("certSANs and extraVolumes cannot be changed");
  }

  if (request.isolation && !isDeepStrictEqual(request.isolation, before.isolation)) {
    refused.push("a cluster's isolation and --allow-egress cannot be changed");
  }

  if (before.federation && request.workers) {
    refused.push("--workers: a federation runs no pods itself, so it has no workers");
  }
  if (request.federation && !before.federation) {
    refused.push("the cluster runs pods and cannot become a federation");
  }

  const zones = (cloud: CloudSpec | undefined) => cloud?.zones.join(",") ?? "not set";
  immutable("--cloud", zones(before.cloud), request.cloud && zones(request.cloud));

  const families = getFamilies(before.network);
  immutable(
    "networking.ipFamily",
    families.length > 1 ? "dual" : families[0]!.toLowerCase(),
    file?.network.ipFamily,
  );
  for (const field of ["podSubnet", "serviceSubnet"] as const) {
    immutable(`networking.${field}`, before.network[field], file?.network[field]);
    if (before.network.ipv6) {
      immutable(`networking.${field}`, before.network.ipv6[field], file?.network.ipv6?.[field]);
    }
  }

  const named = file?.nodes
    ? matchNodes(before, file.nodes, refused)
    : { nodes: before.nodes, toRemove: [] };
  const isResized = request.workers !== undefined && !before.federation;
  const { nodes, toRemove } = isResized ? resize(before.nodes, request.workers!) : named;

  const hollow = planPools(before.hollowPools ?? [], file?.hollowPools, request.hollowNodes);
  refused.push(...hollow.refused);

  const spec: ClusterSpec = {
    ...changeHostPorts(before, request),
    nodes,
    ...((before.hollowPools || hollow.pools.length > 0) && { hollowPools: hollow.pools }),
    failover: request.failover ?? file?.failover ?? before.failover,
    servicesPort: request.servicesPort ?? before.servicesPort,
    flags: changeFlags(file?.flags ?? before.flags, request.flags),
    ...changeResources(before.nodeResources, request.nodeResources),
  };
  if (request.tracing === "off") {
    delete spec.tracing;
  } else if (request.tracing) {
    spec.tracing = request.tracing;
  }

  for (const old of before.nodes) {
    const was = getResources(before, old).disk;
    const { disk } = getResources(spec, nodes.find(({ name }) => name === old.name) ?? old);
    if (disk !== was) {
      refused.push(
        `the disk size of ${old.name} is ${was ?? "not set"} and cannot become ${disk ?? "unset"}`,
      );
    }
  }

  const settingsOf = ({ flags, tracing }: ClusterSpec, name: ComponentName) => [
    flags[name] ?? {},
    name === "kube-proxy" || name === "relay" ? undefined : tracing,
  ];
  const flagged = COMPONENT_NAMES.filter(
    (name) => !isDeepStrictEqual(settingsOf(before, name), settingsOf(spec, name)),
  );

  if (before.blank) refused.push(...listKubeadmChanges(before, spec, flagged, toRemove));
  return { spec, toRemove, flagged, refused, upgradeTo };
}

/** Describes the changes that only kubeadm and its user may make to blank nodes. */
function listKubeadmChanges(
  before: ClusterSpec,
  after: ClusterSpec,
  flagged: readonly ComponentName[],
  toRemove: readonly string[],
): string[] {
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
    (node) => toRemove.includes(node.name) && getRole(before, node) !== "blank",
  );

  return [
    ...settings.map((what) => `${what} cannot be changed, because kubeadm writes the nodes' files`),
    ...members.map(({ name }) => `${name} can only be removed after: kubeadm reset`),
  ];
}

/** Adds workers until there are `workers`, or marks the last ones for removal if there are more. */
export function resize(
  nodes: readonly NodeSpec[],
  workers: number,
): { nodes: NodeSpec[]; toRemove: string[] } {
  const existing = nodes.filter(({ role, cloudManaged }) => role === "worker" && !cloudManaged);
  let grown = [...nodes];
  for (let count = existing.length; count < workers; count++) grown = withNode(grown, "worker");
  return { nodes: grown, toRemove: existing.slice(workers).map(({ name }) => name) };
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

    return { ...now, address: old.address, ...(old.membership && { membership: old.membership }) };
  });

  for (const { address: _, role, ...more } of byName.values()) {
    if (role === "worker") nodes = withNode(nodes, role, more);
  }

  const kept = new Set(desired.map(({ name }) => name));
  return {
    nodes,
    toRemove: listCreatedAs(before, "worker").flatMap(({ name, cloudManaged }) =>
      kept.has(name) || cloudManaged ? [] : [name],
    ),
  };
}
