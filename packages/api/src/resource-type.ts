import type { KubeObject } from "./types.ts";

/**
 * Names a resource and connects it to its TypeScript type, so that `client.list(Pods, …)` returns
 * Pod objects.
 */
export interface ResourceType<T = KubeObject> {
  readonly group: string; // "" is the core group
  readonly version: string;
  readonly resource: string; // plural
  readonly kind: string;
  readonly namespaced: boolean;
  /**
   * Whether an extension server behind the API server serves this kind (see APIService). It is only
   * available over REST.
   */
  readonly extension?: true;
  /**
   * False if nothing is stored under this name: reviews and metrics are computed per request, and
   * some versions are views of another.
   */
  readonly stored?: false;
  /** Never set. It only carries the type T. */
  readonly _type?: T;
}

export const resourceType = <T = KubeObject>(
  group: string,
  version: string,
  resource: string,
  kind: string,
  { namespaced = true }: { namespaced?: boolean } = {},
): ResourceType<T> => ({ group, version, resource, kind, namespaced });

/** Names a resource under whose name nothing is stored. */
export const virtualType = <T = KubeObject>(
  ...names: Parameters<typeof resourceType>
): ResourceType<T> => ({
  ...resourceType<T>(...names),
  stored: false,
});

/** Returns the name of the kind's schema, such as "core/v1.Pod" or "rbac/v1.Role". */
export const getSchemaName = ({
  group,
  version,
  kind,
}: Pick<ResourceType<unknown>, "group" | "version" | "kind">): string =>
  `${group.split(".")[0] || "core"}/${version}.${kind}`;

/** Returns the group of an apiVersion: "apps" for "apps/v1", and "" for "v1". */
export const getApiGroup = (apiVersion: string): string =>
  apiVersion.slice(0, Math.max(0, apiVersion.indexOf("/")));

/**
 * Returns whether a reference, such as an owner reference, names an object of this type. Kinds of
 * different groups may have the same name. The version doesn't matter, because all versions of a
 * kind show the same objects.
 */
export const isOfType = (
  ref: { apiVersion: string; kind: string },
  type: ResourceType<unknown>,
): boolean => ref.kind === type.kind && getApiGroup(ref.apiVersion) === type.group;

/** Returns the apiVersion, such as "v1" or "apps/v1". */
export function getApiVersion(type: ResourceType<unknown>): string {
  return type.group === "" ? type.version : `${type.group}/${type.version}`;
}
