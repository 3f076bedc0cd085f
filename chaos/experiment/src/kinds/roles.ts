/** How faults refer to the roles of an experiment. The runner finds out who holds them. */
import type { Pod, Stored } from "@flotilla/api";
import type { JsonSchema } from "@flotilla/api/custom/structural.ts";
import { type FaultContext, NoTargetError, type ResolvedRole } from "./fault-kind.ts";
import { text, withDescription } from "./schema.ts";

/**
 * Marks the fields of a schema that name a role. It is a symbol, so that it isn't part of the CRDs.
 */
const NAMES_ROLE = Symbol("names a role");

/** Returns the schema of a field that names a role in `spec.roles`. */
export const roleName = (description: string): JsonSchema =>
  withDescription(description, { ...text, [NAMES_ROLE]: true });
export const namesRole = (schema: JsonSchema): boolean => NAMES_ROLE in schema;

/** Finds the names of roles in a value that matches the schema. */
export function roleReferences(
  schema: JsonSchema,
  value: unknown,
  path = "",
): { name: string; path: string }[] {
  if (typeof value === "string") return namesRole(schema) ? [{ name: value, path }] : [];
  if (Array.isArray(value)) {
    return value.flatMap((item, i) => roleReferences(schema["items"] ?? {}, item, `${path}[${i}]`));
  }
  if (typeof value !== "object" || value === null || !schema["properties"]) return [];
  return Object.entries(value).flatMap(([field, inner]) =>
    roleReferences(schema["properties"][field] ?? {}, inner, `${path}.${field}`),
  );
}

/** Selects nodes by a role. At most one field is set. */
export interface NodesByRole {
  nodeOf?: string;
  peersOf?: string;
  zoneOf?: string;
}

/** Selects pods by roles. A pod must match every field that is set. */
export interface PodsByRole extends NodesByRole {
  role?: string;
}

export const POD_ROLE_FIELDS: Record<string, JsonSchema> = {
  role: roleName("Selects the pod that holds this role when the fault starts."),
  peersOf: roleName("Selects the candidates for this role that don't hold it."),
  nodeOf: roleName("Selects pods on the node of this role's holder, including the holder."),
  zoneOf: roleName("Selects pods in the zone of this role's holder, including the holder."),
};

export const NODE_ROLE_FIELDS: Record<string, JsonSchema> = {
  nodeOf: roleName("Instead of `address`: the node of this role's holder."),
  peersOf: roleName(
    "Instead of `address`: the nodes of this role's other candidates, except for the holder's node.",
  ),
  zoneOf: roleName("Instead of `address`: the running nodes in the zone of this role's holder."),
};

const ZONE_LABEL = "topology.kubernetes.io/zone";

/**
 * Returns the role with this name, as the running experiment has resolved it.
 * @throws NoTargetError outside an experiment
 */
export function resolvedRole(name: string, { roles }: FaultContext): ResolvedRole {
  const role = roles?.get(name);
  if (!role) {
    throw new NoTargetError(`there is no role "${name}"; roles are defined in experiment files`);
  }
  return role;
}

/** Returns the names of the roles that a selector refers to. */
export const getRoles = ({ role, peersOf, nodeOf, zoneOf }: PodsByRole): string[] =>
  [role, peersOf, nodeOf, zoneOf].filter((name) => name !== undefined);

const nodeNames = (pods: readonly Pod[]): string[] => [
  ...new Set(pods.map(({ spec }) => spec?.nodeName).filter((node) => node !== undefined)),
];

const zoneOfNode = (name: string, { nodes }: FaultContext): string | undefined =>
  nodes.find(({ metadata }) => metadata.name === name)?.metadata.labels?.[ZONE_LABEL];

/**
 * Returns the zones of a role's holders.
 * @throws NoTargetError if a holder's node has none
 */
export function getZones(role: string, context: FaultContext): string[] {
  const zones = nodeNames(resolvedRole(role, context).holders).map((node) => {
    const zone = zoneOfNode(node, context);
    if (zone === undefined) {
      throw new NoTargetError(
        `the holder of the role ${role} runs on ${node}, which has no label ${ZONE_LABEL}`,
      );
    }
    return zone;
  });
  return [...new Set(zones)];
}

export function runningNodesIn(
  zones: readonly string[],
  { nodes, nodeStatuses }: FaultContext,
): string[] {
  const inZones = nodes.filter(({ metadata }) =>
    zones.some((zone) => zone === metadata.labels?.[ZONE_LABEL]),
  );
  const names = new Set(inZones.map(({ metadata }) => metadata.name));
  return nodeStatuses
    .filter(({ name, state }) => state === "running" && names.has(name))
    .map(({ name }) => name);
}

/** Returns the zones that have nodes, in alphabetical order. */
export const allZones = ({ nodes }: FaultContext): string[] =>
  [
    ...new Set(
      nodes
        .map(({ metadata }) => metadata.labels?.[ZONE_LABEL])
        .filter((zone) => zone !== undefined),
    ),
  ].sort();

/**
 * Returns the names of the selected nodes, or undefined if no field is set.
 * @throws NoTargetError
 */
export function nodesByRole(
  { nodeOf, peersOf, zoneOf }: NodesByRole,
  context: FaultContext,
): string[] | undefined {
  if (nodeOf) return nodeNames(resolvedRole(nodeOf, context).holders);
  if (zoneOf) return runningNodesIn(getZones(zoneOf, context), context);
  if (!peersOf) return undefined;
  const { holders, peers } = resolvedRole(peersOf, context);
  const others = nodeNames(peers).filter((node) => !nodeNames(holders).includes(node));
  if (others.length === 0) {
    throw new NoTargetError(`the holder of the role ${peersOf} has no peer on another node`);
  }
  return others;
}

/**
 * Keeps the pods that match.
 * @throws NoTargetError
 */
export function filterByRole(
  pods: readonly Stored<Pod>[],
  selector: PodsByRole,
  context: FaultContext,
): Stored<Pod>[] {
  const { role, peersOf, nodeOf, zoneOf } = selector;
  const among = (others: readonly Pod[]) => (pod: Pod) =>
    others.some(({ metadata }) => metadata.uid === pod.metadata.uid);
  const on = (nodes: readonly string[]) => {
    const names = new Set(nodes);
    return (pod: Pod) => names.has(pod.spec?.nodeName ?? "");
  };
  const tests = [
    ...(role ? [among(resolvedRole(role, context).holders)] : []),
    ...(peersOf ? [among(resolvedRole(peersOf, context).peers)] : []),
    ...(nodeOf ? [on(nodeNames(resolvedRole(nodeOf, context).holders))] : []),
    ...(zoneOf ? [on(runningNodesIn(getZones(zoneOf, context), context))] : []),
  ];
  return pods.filter((pod) => tests.every((matches) => matches(pod)));
}
