/**
 * Merges this server's discovery and OpenAPI documents with the documents of the extension servers.
 * All functions are pure.
 */
import { compareVersions, isObject } from "@flotilla/api";

/** A group and version that an extension server serves, with its last discovery response. */
export interface RemoteVersion {
  group: string;
  version: string;
  available: boolean;
  /** Items of the APIResourceList. Undefined until the first successful discovery request. */
  resources: LegacyResource[] | undefined;
}

export interface LegacyResource {
  name: string;
  singularName?: string;
  namespaced: boolean;
  group?: string;
  version?: string;
  kind: string;
  verbs: string[];
  shortNames?: string[];
  categories?: string[];
}

/**
 * Returns the resources of an extension server's APIResourceList. They become part of /apis, which
 * no client could decode if a field had the wrong type.
 * @throws Error if the list is malformed
 */
export function parseResourceList(list: Record<string, unknown>): LegacyResource[] {
  const isText = (value: unknown) => typeof value === "string";
  const isTextList = (value: unknown) => Array.isArray(value) && value.every(isText);
  const isResource = (resource: unknown) =>
    isObject(resource) &&
    isText(resource["name"]) &&
    ["singularName", "group", "version", "kind"].every((field) => isText(resource[field] ?? "")) &&
    ["verbs", "shortNames", "categories"].every((field) => isTextList(resource[field] ?? []));

  const resources = list["resources"] ?? [];
  if (!Array.isArray(resources) || !resources.every(isResource)) {
    throw new Error("the response is not a valid APIResourceList");
  }
  return resources;
}

export interface Priorities {
  group(group: string): number;
  version(group: string, version: string): number;
}

// biome-ignore lint/suspicious/noExplicitAny: JSON whose shape is known only at run time
type Json = Record<string, any>;

/**
 * Merges the lists of groups. They are sorted by priority and then by name, as in kube-aggregator.
 */
export function mergeGroupList(
  local: Json,
  remotes: readonly RemoteVersion[],
  priorities: Priorities,
): Json {
  const names = new Map<string, string[]>(
    (local["groups"] as Json[]).map(({ name, versions }) => [
      name,
      versions.map((v: Json) => v["version"]),
    ]),
  );
  for (const { group, version } of remotes) {
    const versions = names.get(group) ?? [];
    if (!versions.includes(version)) names.set(group, [...versions, version]);
  }
  return {
    ...local,
    groups: sortedGroups(names, priorities).map(([group, versions]) =>
      groupDocument(group, versions, priorities),
    ),
  };
}

/** Returns the document of one group, or undefined if no server serves the group. */
export function mergeGroup(
  local: Json | undefined,
  group: string,
  remotes: readonly RemoteVersion[],
  priorities: Priorities,
): Json | undefined {
  const versions = new Set<string>(local ? local["versions"].map((v: Json) => v["version"]) : []);
  for (const remote of remotes) if (remote.group === group) versions.add(remote.version);
  if (versions.size === 0) return undefined;
  return { kind: "APIGroup", apiVersion: "v1", ...groupDocument(group, [...versions], priorities) };
}

function groupDocument(group: string, versions: readonly string[], priorities: Priorities): Json {
  const named = sortedVersions(group, versions, priorities).map((version) => ({
    groupVersion: `${group}/${version}`,
    version,
  }));
  return { name: group, versions: named, preferredVersion: named[0] };
}

function sortedGroups<T>(groups: ReadonlyMap<string, T>, priorities: Priorities): [string, T][] {
  return [...groups].sort(
    ([a], [b]) => priorities.group(b) - priorities.group(a) || (a < b ? -1 : 1),
  );
}

function sortedVersions(
  group: string,
  versions: readonly string[],
  priorities: Priorities,
): string[] {
  return [...versions].sort(
    (a, b) => priorities.version(group, b) - priorities.version(group, a) || compareVersions(a, b),
  );
}

/**
 * Merges the aggregated discovery lists (APIGroupDiscoveryList). An unresponsive server is listed
 * with its last known resources, marked as Stale.
 */
export function mergeAggregated(
  local: Json,
  remotes: readonly RemoteVersion[],
  priorities: Priorities,
): Json {
  const groups = new Map<string, Json>(
    (local["items"] as Json[]).map((item) => [
      item["metadata"].name,
      { ...item, versions: [...item["versions"]] },
    ]),
  );

  for (const { group, version, available, resources } of remotes) {
    const item = groups.get(group) ?? { metadata: { name: group }, versions: [] };
    groups.set(group, item);
    item["versions"] = item["versions"].filter((each: Json) => each["version"] !== version);
    const freshness = available && resources ? "Current" : "Stale";
    item["versions"].push({
      version,
      freshness,
      resources: aggregatedResources(group, version, resources ?? []),
    });
  }

  const items = sortedGroups(groups, priorities).map(([group, item]) => {
    const order = sortedVersions(
      group,
      item["versions"].map((v: Json) => v["version"]),
      priorities,
    );
    return {
      ...item,
      versions: order.map((version) =>
        item["versions"].find((v: Json) => v["version"] === version),
      ),
    };
  });

  return { ...local, items };
}

function aggregatedResources(
  group: string,
  version: string,
  resources: readonly LegacyResource[],
): Json[] {
  const getKind = (resource: LegacyResource) => ({
    group: resource.group ?? group,
    version: resource.version ?? version,
    kind: resource.kind,
  });

  return resources
    .filter(({ name }) => !name.includes("/"))
    .map((resource) => {
      const subresources = resources
        .filter(({ name }) => name.startsWith(`${resource.name}/`))
        .map((sub) => ({
          subresource: sub.name.slice(resource.name.length + 1),
          responseKind: getKind(sub),
          verbs: sub.verbs,
        }));

      return {
        resource: resource.name,
        responseKind: getKind(resource),
        scope: resource.namespaced ? "Namespaced" : "Cluster",
        singularResource: resource.singularName ?? "",
        verbs: resource.verbs,
        ...(resource.shortNames?.length ? { shortNames: resource.shortNames } : {}),
        ...(resource.categories?.length ? { categories: resource.categories } : {}),
        ...(subresources.length > 0 ? { subresources } : {}),
      };
    });
}

/**
 * Adds the extension servers' groups to the index of OpenAPI v3. Clients fetch their documents
 * through this server.
 */
export function mergeOpenApiIndex(
  local: Json,
  remotes: readonly { group: string; version: string; hash: string }[],
): Json {
  const paths: Json = { ...local["paths"] };
  for (const { group, version, hash } of remotes) {
    const path = `apis/${group}/${version}`;
    paths[path] = { serverRelativeURL: `/openapi/v3/${path}?hash=${hash}` };
  }
  return { ...local, paths };
}
