/**
 * Builds the discovery documents from the resource definitions: aggregated discovery (KEP-3352) and
 * the legacy lists.
 */
import type { Definitions, ResourceDefinition, SubresourceDefinition, Verb } from "./definition.ts";

const byName =
  <T>(name: (item: T) => string) =>
  (a: T, b: T) =>
    name(a) < name(b) ? -1 : 1;

/** Returns an APIGroupDiscoveryList, which has all groups with their resources in one document. */
export function aggregatedDiscovery(definitions: Definitions, root: "api" | "apis"): object {
  // /api serves the core group, whose name is empty, and /apis serves all others.
  const isUnderRoot = (group: string) => (root === "api" ? group === "" : group !== "");
  const groups = definitions.groups().filter(({ group }) => isUnderRoot(group));
  return {
    kind: "APIGroupDiscoveryList",
    apiVersion: "apidiscovery.k8s.io/v2",
    metadata: {},
    items: groups.map(({ group, versions }) => ({
      metadata: group === "" ? {} : { name: group },
      versions: versions.map((v) => ({
        version: v,
        freshness: "Current",
        resources: listDefinitions(definitions, group, v).map(aggregatedResource),
      })),
    })),
  };
}

function aggregatedResource(def: ResourceDefinition): object {
  const subresources = def.subresources.map((sub) => ({
    subresource: sub.name,
    responseKind: getSubresourceKind(def, sub),
    verbs: sorted(sub.verbs),
  }));
  return {
    resource: def.resource,
    responseKind: { group: def.group, version: def.version, kind: def.kind },
    scope: def.namespaced ? "Namespaced" : "Cluster",
    singularResource: def.singular,
    verbs: sorted(def.advertisedVerbs ?? def.verbs),
    ...(def.shortNames.length > 0 ? { shortNames: def.shortNames } : {}),
    ...(def.categories.length > 0 ? { categories: def.categories } : {}),
    ...(subresources.length > 0 ? { subresources } : {}),
  };
}

/** Returns the document of /api. */
export function legacyVersions(definitions: Definitions, serverAddress: string): object {
  const core = definitions.groups().find(({ group }) => group === "");
  return {
    kind: "APIVersions",
    versions: core?.versions ?? [],
    serverAddressByClientCIDRs: [{ clientCIDR: "0.0.0.0/0", serverAddress }],
  };
}

/** Returns the document of /apis. */
export function legacyGroupList(definitions: Definitions): object {
  const groups = definitions.groups().filter(({ group }) => group !== "");
  return { kind: "APIGroupList", apiVersion: "v1", groups: groups.map(groupDocument) };
}

/** Returns the document of /apis/GROUP, or undefined if there is no such group. */
export function legacyGroup(definitions: Definitions, group: string): object | undefined {
  const found = definitions.groups().find((each) => each.group === group && group !== "");
  return found && { kind: "APIGroup", apiVersion: "v1", ...groupDocument(found) };
}

function groupDocument({ group, versions }: { group: string; versions: readonly string[] }) {
  const named = versions.map((version) => ({ groupVersion: `${group}/${version}`, version }));
  return { name: group, versions: named, preferredVersion: named[0] };
}

/**
 * Returns the document for /api/v1 or /apis/GROUP/VERSION.
 * @param hash computes the storageVersionHash from the stored group, version and kind. If it
 *   changes, clients must rewrite their objects.
 */
export function legacyResourceList(
  definitions: Definitions,
  group: string,
  version: string,
  hash?: (storedAs: string) => string,
): object | undefined {
  const found = listDefinitions(definitions, group, version);
  if (found.length === 0) return undefined;
  const groupVersion = group === "" ? version : `${group}/${version}`;
  const resources = found.flatMap((def) => [
    legacyResource(def, hash),
    ...def.subresources.map((sub) => legacySubresource(def, sub)),
  ]);
  return { kind: "APIResourceList", apiVersion: "v1", groupVersion, resources };
}

function legacyResource(def: ResourceDefinition, hash?: (storedAs: string) => string): object {
  const { group, version = def.version } = def.storage ?? {};
  return {
    name: def.resource,
    singularName: def.singular,
    namespaced: def.namespaced,
    kind: def.kind,
    verbs: sorted(def.advertisedVerbs ?? def.verbs),
    ...(def.shortNames.length > 0 ? { shortNames: def.shortNames } : {}),
    ...(def.categories.length > 0 ? { categories: def.categories } : {}),
    ...(hash && group !== undefined
      ? { storageVersionHash: hash(`${group}/${version}/${def.kind}`) }
      : {}),
  };
}

/**
 * Returns a subresource's entry in a legacy resource list. Group and version appear only if the
 * body's kind is in another group. `kubectl drain` looks for policy/v1 on pods/eviction.
 */
function legacySubresource(def: ResourceDefinition, sub: SubresourceDefinition): object {
  return {
    name: `${def.resource}/${sub.name}`,
    singularName: "",
    namespaced: def.namespaced,
    ...(sub.group !== undefined ? { group: sub.group, version: sub.version } : {}),
    kind: sub.kind,
    verbs: sorted(sub.verbs),
  };
}

function listDefinitions(
  definitions: Definitions,
  group: string,
  version: string,
): ResourceDefinition[] {
  return definitions
    .all()
    .filter((def) => def.group === group && def.version === version)
    .sort(byName((def) => def.resource));
}

const sorted = (verbs: readonly Verb[]): Verb[] => [...verbs].sort();

function getSubresourceKind(def: ResourceDefinition, sub: SubresourceDefinition): object {
  return { group: sub.group ?? def.group, version: sub.version ?? def.version, kind: sub.kind };
}
