/**
 * The keys of API objects in etcd, which are upstream's. A storage resource is the plural of a
 * built-in kind, such as "nodes", or a custom kind's group and plural: "example.com/widgets".
 */

/** The prefix of all keys that API servers use in etcd. */
export const ETCD_PREFIX = "/registry/";

/** The resources that aren't stored under their own name. */
const SPECIAL_PATHS = new Map([
  ["apiservices", "apiregistration.k8s.io/apiservices"],
  ["customresourcedefinitions", "apiextensions.k8s.io/customresourcedefinitions"],
  ["endpoints", "services/endpoints"],
  ["ingresses", "ingress"],
  ["nodes", "minions"],
  ["replicationcontrollers", "controllers"],
  ["services", "services/specs"],
]);
const SPECIAL_RESOURCES = new Map([...SPECIAL_PATHS].map(([resource, path]) => [path, resource]));

/**
 * Returns "/registry/pods/default/", or "/registry/pods/" for all namespaces. An object's key is
 * this prefix and its name.
 */
export function resourcePrefix(storageResource: string, namespace = ""): string {
  const path = SPECIAL_PATHS.get(storageResource) ?? storageResource;
  return namespace === "" ? `${ETCD_PREFIX}${path}/` : `${ETCD_PREFIX}${path}/${namespace}/`;
}

/**
 * Returns the storage resource of a key, such as "nodes" for "/registry/minions/a". It is empty for
 * a key such as "/registry/nodes/a", which holds no Node.
 */
export function resourceOfKey(key: string): string {
  const [first = "", second = ""] = key.slice(ETCD_PREFIX.length).split("/", 2);
  const path = first === "services" || first.includes(".") ? `${first}/${second}` : first;
  return SPECIAL_RESOURCES.get(path) ?? (SPECIAL_PATHS.has(path) ? "" : path);
}
