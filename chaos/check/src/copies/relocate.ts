// Rewrites manifests, so that a copy neither collides with the original nor calls it. Pure.
import {
  type CronJob,
  getApiGroup,
  getSchemaName,
  type Ingress,
  isObject,
  type KubeObject,
  resourceType,
  type Secret,
  type Service,
} from "@flotilla/api";
import type { AnyRoute } from "@flotilla/api/gateway-api.ts";
import { applyStrategicPatch } from "@flotilla/api/patch/strategic.ts";
import { findStruct } from "@flotilla/api/schema/schema.ts";
import { listRules, type Placement, placeHost, placeNamespace } from "../model/application.ts";
import type { Patch } from "../model/patch.ts";

/** Fields that name something other than a host. */
const NOT_ADDRESSES = ["name", "key", "path", "subPath", "mountPath", "image", "secretName"];
const NAMESPACE_FIELDS = ["namespace", "namespaces", "kubernetes.io/metadata.name"];
const DATA_FIELDS = ["data", "stringData"];

/** Returns the namespaces that the objects are in. */
export const listNamespaces = (objects: readonly KubeObject[]): string[] => [
  ...new Set(
    objects
      .map(({ metadata }) => metadata.namespace)
      .filter((namespace) => namespace !== undefined),
  ),
];

export const describeObject = ({ kind, metadata }: KubeObject): string =>
  `${kind} ${metadata.name}`;

/** Returns a function that leads the addresses of Services in a text to the copy. */
function createRewriter(objects: readonly KubeObject[], placement: Placement) {
  const services = objects
    .filter(({ kind }) => kind === "Service")
    .map(({ metadata }) => `${metadata.name}.${metadata.namespace}`);
  const namespaces = [...placement.namespaces.keys()].map(RegExp.escape);
  // It finds "db.shop" in "db-0.db.shop.svc:5432" and "db.shop:5432", but not in "db.shop.test".
  const pattern = new RegExp(
    String.raw`(?<![\w-])([\w-]*)\.(${namespaces.join("|") || "(?!)"})(?:(\.svc)(?![\w-])|(?![\w-]|\.\w))`,
    "g",
  );

  return (text: string) =>
    text.replace(pattern, (old, name: string, namespace: string, suffix = "") => {
      const service = `${name}.${namespace}`;
      // With the suffix, it may also be a Service that an operator creates.
      const isOwn = suffix ? service !== "kubernetes.default" : services.includes(service);
      return isOwn ? `${name}.${placeNamespace(placement, namespace)}${suffix}` : old;
    });
}

/** Returns the objects of a copy, without Namespaces. */
export function relocate(objects: readonly KubeObject[], placement: Placement): KubeObject[] {
  const rewrite = createRewriter(objects, placement);

  /**
   * Rewrites a value recursively.
   * @param isData whether the value's keys are the user's, and so say nothing about its contents
   */
  function visit(value: unknown, field: string, { isData }: { isData: boolean }): unknown {
    if (Array.isArray(value)) return value.map((item) => visit(item, field, { isData }));
    if (isObject(value)) {
      const hasData = isData || DATA_FIELDS.includes(field);
      const entries = Object.entries(value).map(([key, each]) => [
        key,
        visit(each, key, { isData: hasData }),
      ]);
      return Object.fromEntries(entries);
    }

    if (typeof value !== "string" || (!isData && NOT_ADDRESSES.includes(field))) return value;
    const isNamespace = !isData && NAMESPACE_FIELDS.includes(field);
    return isNamespace ? placeNamespace(placement, value) : rewrite(value);
  }

  return objects
    .filter(({ kind }) => kind !== "Namespace")
    .map((original) => {
      const object = visit(original, "", { isData: false }) as KubeObject;
      if (object.kind === "Service") releaseAddresses(object as Service);
      if (object.kind === "Ingress") prefixHosts(object as Ingress, placement);
      if (object.kind === "Secret") rewriteSecret(object as Secret, rewrite);
      if (object.kind === "CronJob") suspend(object as CronJob);
      if (object.kind?.endsWith("Route")) detachFromOtherGateways(object, placement);
      return object;
    });
}

function suspend({ spec }: CronJob): void {
  if (isObject(spec)) spec.suspend = true;
}

function releaseAddresses({ spec }: Service): void {
  if (!spec) return;
  if (spec.clusterIP !== "None") delete spec.clusterIP;
  delete spec.clusterIPs;
  delete spec.externalIPs;
  delete spec.loadBalancerIP;
  delete spec.healthCheckNodePort;
  for (const port of spec.ports ?? []) delete port.nodePort;
}

function prefixHosts({ spec }: Ingress, placement: Placement): void {
  if (!spec || !placement.hostPrefix) return;
  // It would get the requests that no Ingress of the cluster matches.
  spec.rules = listRules(spec);
  delete spec.defaultBackend;

  for (const rule of spec.rules) rule.host = placeHost(placement, rule.host);
  for (const tls of spec.tls ?? []) {
    tls.hosts = tls.hosts?.map((host) => placeHost(placement, host) ?? host);
  }
}

/** Detaches a route from Gateways outside its copy, where it would compete with the original's. */
function detachFromOtherGateways({ spec }: Partial<AnyRoute>, { namespaces }: Placement): void {
  const own = [undefined, ...namespaces.values()];
  // The fields of a custom resource haven't been checked yet.
  if (Array.isArray(spec?.parentRefs)) {
    spec.parentRefs = spec.parentRefs.filter((parent) => own.includes(parent?.namespace));
  }
}

/** Rewrites a Secret's values. Latin-1 maps each byte to one character, so binary data survives. */
function rewriteSecret({ data }: Secret, rewrite: (text: string) => string): void {
  for (const [key, value] of Object.entries(data ?? {})) {
    const text = Buffer.from(value ?? "", "base64").toString("latin1");
    if (data && rewrite(text) !== text) {
      data[key] = Buffer.from(rewrite(text), "latin1").toString("base64");
    }
  }
}

export const isSameObject = (a: KubeObject, b: KubeObject): boolean =>
  a.kind === b.kind &&
  a.metadata.name === b.metadata.name &&
  a.metadata.namespace === b.metadata.namespace;

/**
 * Returns whether the manifests can take a patch. They can't if an operator creates the patched
 * object.
 */
export const canApply = (objects: readonly KubeObject[], { type, object }: Patch): boolean =>
  objects.some((each) => isSameObject(each, object)) === (type === "strategic");

/** Returns the schema of an object, or undefined if it is a custom resource. */
export function findSchema({ apiVersion = "", kind = "" }: KubeObject) {
  const version = apiVersion.slice(apiVersion.indexOf("/") + 1);
  return findStruct(getSchemaName(resourceType(getApiGroup(apiVersion), version, "", kind)));
}

export function applyPatch(objects: readonly KubeObject[], patch: Patch): readonly KubeObject[] {
  if (patch.type === "new") return [...objects, patch.object];

  const { apiVersion, kind, ...change } = patch.object;
  const schema = findSchema(patch.object);
  // It works on objects of any kind.
  const apply = (object: KubeObject) =>
    applyStrategicPatch(schema, object as never, change as never) as never;
  return objects.map((object) => (isSameObject(object, patch.object) ? apply(object) : object));
}

/** Applies those of some patches that a version of the manifests can take. */
export const applyPatches = (
  objects: readonly KubeObject[],
  patches: readonly Patch[],
): readonly KubeObject[] =>
  patches.reduce((all, patch) => (canApply(all, patch) ? applyPatch(all, patch) : all), objects);
