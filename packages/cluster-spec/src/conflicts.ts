// The options that can't be combined. docs/reference/cluster-file.md gets its table from here.

import { DEFAULT_POOL } from "@flotilla/api/hollow.ts";
import { type DesiredCluster, mergeDocuments } from "./document.ts";
import { COMPONENTS } from "./flags.ts";
import type { ClusterDocument } from "./schema.ts";
import { type ClusterSpec, SpecError } from "./spec.ts";

interface Circumstances {
  /** The cluster's spec, unless it is being created. */
  current?: ClusterSpec;
  /** Whether the cluster is being created from an exported snapshot. */
  isClone?: boolean;
  /** Whether the nodes are the containers of a Compose project. */
  isCompose?: boolean;
}

type Subject = ClusterDocument & Circumstances & { hasFile: boolean };

/**
 * Maps the name of each option, as it appears in messages, to a function whose result is truthy if
 * the cluster uses that option.
 */
const OPTIONS = {
  "--blank": ({ blank }) => blank,
  "--blank with --upstream": ({ blank, upstream }) => blank && upstream,
  "--cloud": ({ cloud }) => cloud,
  "--config": ({ hasFile }) => hasFile,
  "--control-planes": ({ controlPlanes, current }) => controlPlanes && !current,
  "--failover fast": ({ failover }) => failover === "fast",
  "--federation": ({ federation }) => federation,
  "--from": ({ isClone }) => isClone,
  "--grpc-transport": ({ grpcTransport }) => grpcTransport,
  "--proxy-mode userspace": ({ flags }) => flags?.["kubeProxy"]?.["proxy-mode"] === "userspace",
  "--runtime containerd": ({ runtime }) => runtime === "containerd",
  "--runtime docker": ({ runtime }) => runtime === "docker",
  "--tracing": ({ tracing }) => tracing,
  "--upstream": ({ upstream }) => upstream,
  "Docker Compose": ({ isCompose }) => isCompose,
  IPv6: ({ networking }) => (networking?.ipFamily ?? "ipv4") !== "ipv4",
  "certSANs or extraVolumes": ({ controlPlane }) => controlPlane,
  "component flags or a proxy mode": hasComponentFlags,
  disableDefaultCNI: ({ networking }) => networking?.disableDefaultCNI,
  "hollow nodes": hasHollowNodes,
  "node labels or taints": ({ nodes }) => nodes?.some(({ labels, taints }) => labels ?? taints),
  "node resources": ({ nodeResources, nodes }) =>
    hasEntries(nodeResources) || nodes?.some(({ resources }) => resources),
  "nodes in a cluster file": ({ nodes }) => nodes,
  workers: ({ workers, nodes }) => workers || nodes?.some(({ role }) => role === "worker"),
} satisfies Record<string, (subject: Subject) => unknown>;

interface Conflict {
  option: keyof typeof OPTIONS;
  excludes: (keyof typeof OPTIONS)[];
  reason: string;
}

export const CONFLICTS: readonly Conflict[] = [
  {
    option: "--from",
    excludes: [
      "--blank",
      "--cloud",
      "--config",
      "--federation",
      "--runtime containerd",
      "--runtime docker",
      "--upstream",
    ],
    reason:
      "The snapshot describes the cluster, which has Flotilla's components and the process runtime",
  },
  {
    option: "Docker Compose",
    excludes: ["--cloud", "hollow nodes"],
    reason:
      "Only Compose can create nodes there. Use `docker run` instead (see docs/guides/docker.md)",
  },
  {
    option: "Docker Compose",
    excludes: ["node resources"],
    reason: "The nodes are containers. Size them with mem_limit and cpus in docker-compose.yml",
  },
  {
    option: "--control-planes",
    excludes: ["nodes in a cluster file"],
    reason: "The file sets the number of control plane nodes",
  },
  {
    option: "--federation",
    excludes: ["workers", "hollow nodes"],
    reason: "A federation runs no pods itself",
  },
  {
    option: "--cloud",
    excludes: ["hollow nodes"],
    reason: "The cloud deletes nodes that have no instances",
  },
  {
    option: "IPv6",
    excludes: ["hollow nodes"],
    reason: "Hollow nodes need networking.ipFamily: ipv4",
  },
  {
    option: "--upstream",
    excludes: [
      "--cloud",
      "--federation",
      "--grpc-transport",
      "--proxy-mode userspace",
      "--tracing",
      "hollow nodes",
    ],
    reason: "Only Flotilla's own components support that",
  },
  {
    option: "--blank",
    excludes: [
      "--cloud",
      "--federation",
      "--tracing",
      "IPv6",
      "hollow nodes",
      "node labels or taints",
    ],
    reason: "On blank nodes, kubeadm creates the cluster, and it doesn't set that up",
  },
  {
    option: "--blank with --upstream",
    excludes: ["--failover fast", "certSANs or extraVolumes", "component flags or a proxy mode"],
    reason: "The components get their settings from kubeadm's configuration file",
  },
  {
    option: "--blank with --upstream",
    excludes: ["--runtime containerd", "--runtime docker"],
    reason: "Only the process runtime has the components' images",
  },
  {
    option: "disableDefaultCNI",
    excludes: ["--cloud", "--federation"],
    reason: "The cloud and the federation need the default pod network",
  },
];

/**
 * Checks that a cluster's options can be combined.
 * @throws SpecError that names the first two options that can't be combined
 */
export function checkConflicts(desired: DesiredCluster, circumstances: Circumstances): void {
  const subject = {
    ...mergeDocuments(desired, circumstances.current),
    ...circumstances,
    hasFile: desired.file !== undefined,
  };

  for (const { option, excludes, reason } of CONFLICTS) {
    if (!OPTIONS[option](subject)) continue;

    const other = excludes.find((name) => OPTIONS[name](subject));
    if (other) throw new SpecError(`${other} can't be combined with ${option}. ${reason}`);
  }
}

const hasEntries = (values: object = {}): boolean => Object.keys(values).length > 0;

/**
 * Returns whether a document sets flags of any component. The load balancer's flags don't count,
 * because it runs outside of the nodes.
 */
function hasComponentFlags({ flags = {}, nodes = [] }: ClusterDocument): boolean {
  const { [COMPONENTS.relay.field]: _, ...components } = flags;
  return (
    Object.values(components).some(hasEntries) || nodes.some(({ kubeletFlags }) => kubeletFlags)
  );
}

function hasHollowNodes({ hollowNodes, hollowNodePools = [] }: ClusterDocument): boolean {
  const counts = new Map(hollowNodePools.map(({ name, count }) => [name, count]));
  if (hollowNodes !== undefined) counts.set(DEFAULT_POOL, hollowNodes);
  return [...counts.values()].some((count) => count > 0);
}
