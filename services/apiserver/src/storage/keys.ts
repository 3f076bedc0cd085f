import type { ResourceDefinition } from "@flotilla/api";
import type { WatchCache } from "./watch-cache.ts";

/**
 * The prefix of all keys that API servers use in etcd. Only this file defines the format of keys.
 */
export const ETCD_PREFIX = "/registry/";

/**
 * Returns the resource segment of a kind's etcd keys, such as "pods". For custom resources it
 * includes the group: "example.com.widgets".
 */
export function storageName(def: ResourceDefinition): string {
  const { group, resource } = def.storage!;
  return def.custom ? `${group}.${resource}` : resource;
}

export const getCache = (
  { store }: { store: { cache(resource: string): WatchCache } },
  def: ResourceDefinition,
): WatchCache => store.cache(storageName(def));

/**
 * Returns "/registry/pods/default/", or "/registry/pods/" for all namespaces. An object's key is
 * this prefix and its name.
 */
export const resourcePrefix = (storageResource: string, namespace = ""): string =>
  namespace === ""
    ? `${ETCD_PREFIX}${storageResource}/`
    : `${ETCD_PREFIX}${storageResource}/${namespace}/`;

/** Returns the resource segment of a key, such as "pods" for "/registry/pods/default/a". */
export function resourceOfKey(key: string): string {
  const end = key.indexOf("/", ETCD_PREFIX.length);
  return end < 0 ? key.slice(ETCD_PREFIX.length) : key.slice(ETCD_PREFIX.length, end);
}

export const keyPrefix = (def: ResourceDefinition, namespace: string): string =>
  resourcePrefix(storageName(def), def.namespaced ? namespace : "");

export const getStorageKey = (def: ResourceDefinition, namespace: string, name: string): string =>
  keyPrefix(def, namespace) + name;

/** Resources whose etcd prefix differs in upstream. */
const UPSTREAM_PREFIXES: Readonly<Record<string, string>> = {
  apiservices: "apiregistration.k8s.io/apiservices",
  customresourcedefinitions: "apiextensions.k8s.io/customresourcedefinitions",
  endpoints: "services/endpoints",
  ingresses: "ingress",
  nodes: "minions",
  replicationcontrollers: "controllers",
  services: "services/specs",
};

/** Returns the key that upstream's errors name. They omit the prefix of all keys in dry runs. */
export function upstreamKey(def: ResourceDefinition, key: string, dryRun: boolean): string {
  const { group, resource } = def.storage!;
  const storageResource = def.custom
    ? `${group}/${resource}`
    : (UPSTREAM_PREFIXES[resource] ?? resource);
  return (
    (dryRun ? "/" : ETCD_PREFIX) +
    storageResource +
    key.slice(ETCD_PREFIX.length + storageName(def).length)
  );
}
