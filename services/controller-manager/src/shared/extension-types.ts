import {
  type APIService,
  isApiError,
  isConditionTrue,
  type KubeObject,
  type ResourceType,
  type Stored,
} from "@flotilla/api";
import type { PathReader } from "@flotilla/client";

export interface ExtensionTypes {
  /** Each resource once, in the preferred version of its group. */
  types: ResourceType<KubeObject>[];
  /**
   * API versions whose discovery failed, such as "custom.metrics.k8s.io/v1beta1". Their objects are
   * unknown.
   */
  stale: string[];
}

interface ApiResourceList {
  resources?: { name: string; kind: string; namespaced: boolean; verbs: string[] }[];
}

/**
 * Discovers the kinds that support all of `verbs`, from the extension servers that the APIServices
 * name.
 */
export async function discoverExtensionTypes(
  readPath: PathReader,
  services: readonly Stored<APIService>[],
  verbs: readonly string[],
): Promise<ExtensionTypes> {
  const remote = services
    .map((service) => (service.spec?.service ? { ...service, spec: service.spec } : undefined))
    .filter((service) => service !== undefined)
    .sort(
      (a, b) =>
        b.spec.versionPriority - a.spec.versionPriority ||
        (a.metadata.name < b.metadata.name ? -1 : 1),
    );
  const results = await Promise.all(
    remote.map((service) => discoverTypes(readPath, service, verbs)),
  );
  const types = new Map<string, ResourceType<KubeObject>>();
  for (const type of results.flatMap((result) => result ?? [])) {
    const key = `${type.resource}.${type.group}`;
    if (!types.has(key)) types.set(key, type);
  }
  const stale = remote
    .filter((_, index) => !results[index])
    .map(({ spec }) => `${spec?.group}/${spec?.version}`);
  return { types: [...types.values()], stale: stale.sort() };
}

/** Returns the kinds of one extension server, or undefined if it is unavailable. */
async function discoverTypes(
  readPath: PathReader,
  { spec, status }: APIService,
  verbs: readonly string[],
): Promise<ResourceType<KubeObject>[] | undefined> {
  if (!spec || !isConditionTrue(status?.conditions, "Available")) return undefined;
  const { group = "", version = "" } = spec;
  try {
    const { resources = [] } = await readPath<ApiResourceList>(`/apis/${group}/${version}`);
    return resources
      .filter(
        ({ name, verbs: known }) =>
          !name.includes("/") && verbs.every((verb) => known.includes(verb)),
      )
      .map(({ name, kind, namespaced }) => ({
        group,
        version,
        resource: name,
        kind,
        namespaced,
        extension: true,
      }));
  } catch (error) {
    if (isApiError(error)) return undefined;
    throw error;
  }
}
