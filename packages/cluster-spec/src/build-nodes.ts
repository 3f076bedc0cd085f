import { resolve } from "node:path";
import { formatFlagValues } from "./flags.ts";
import type { NodeDoc, TaintDoc } from "./schema.ts";
import { type NodeSpec, type PortMapping, withNode } from "./spec.ts";

/**
 * Gives the nodes of a parsed cluster file their names and addresses. Control plane nodes come
 * first.
 */
export function buildNodes(nodes: readonly NodeDoc[]): NodeSpec[] {
  const names = nodes.map(({ name }) => name).filter((name) => name !== undefined);
  const ordered = [
    ...nodes.filter(({ role }) => role === "control-plane"),
    ...nodes.filter(({ role }) => role === "worker"),
  ];

  const specs: NodeSpec[] = [];
  for (const node of ordered) {
    // Generated names must differ from all names in the file, including the names of later nodes.
    const others = names
      .filter((name) => name !== node.name)
      .map((name) => ({ name, role: node.role, address: "" }));
    specs.push(withNode([...others, ...specs], node.role, convertSettings(node)).at(-1)!);
  }
  return specs;
}

function convertSettings(node: NodeDoc): Partial<NodeSpec> {
  const { name, labels, taints, extraMounts, extraPortMappings, resources, kubeletFlags } = node;

  const mounts = extraMounts?.map(
    ({ hostPath, containerPath }) => [resolve(containerPath), hostPath] as const,
  );
  const readOnlyMounts = (extraMounts ?? [])
    .filter(({ readOnly }) => readOnly)
    .map(({ containerPath }) => resolve(containerPath));

  const ports = extraPortMappings?.map(
    ({ hostPort, containerPort, listenAddress = "127.0.0.1", protocol }): PortMapping => ({
      hostPort,
      listenAddress,
      targetPort: containerPort,
      ...(protocol === "UDP" && { protocol }),
    }),
  );

  return {
    ...(name && { name }),
    ...(labels && { labels }),
    ...(taints && { taints: taints.map(formatTaint) }),
    ...(mounts && { mounts: Object.fromEntries(mounts) }),
    ...(readOnlyMounts.length > 0 && { readOnlyMounts }),
    ...(ports && { ports }),
    ...(resources && { resources: formatQuantities(resources) }),
    ...(kubeletFlags && { kubeletFlags: formatFlagValues(kubeletFlags) }),
  };
}

export const formatTaint = ({ key, value, effect }: TaintDoc): string =>
  `${key}${value ? `=${value}` : ""}:${effect}`;

/** Converts quantities to strings. In YAML, they may be numbers. */
export function formatQuantities(amounts: Record<string, unknown>): Record<string, string> {
  const format = (value: unknown) => (typeof value === "string" ? value : JSON.stringify(value));
  return Object.fromEntries(Object.entries(amounts).map(([name, value]) => [name, format(value)]));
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
