import { cloneJson, jsonEqual, type KubeObject, type Stored } from "@flotilla/api";
import { applyJsonPatch } from "@flotilla/api/patch/json-patch.ts";
import type { Cluster, OverridePolicy, Overriders } from "@flotilla/federation-api";
import { bestPrecision, matchesCluster } from "../placement/select.ts";
import { overrideImage } from "./image.ts";

type Container = { name: string; image?: string; command?: string[]; args?: string[] };

/** Thrown when an override is not allowed, or doesn't fit the object. Retrying doesn't help. */
export class OverrideError extends Error {
  override name = "OverrideError";
}

/** The approximate number of characters that the overrides of one object may process. */
const MAX_COST = 5_000_000;
/** What it costs to visit one container. */
const CONTAINER_COST = 20;

/**
 * Bounds the work of overrides, which can otherwise grow with the product of the policy's size and
 * the object's.
 */
class Budget {
  private left = MAX_COST;

  spend(cost: number): void {
    this.left -= cost;
    if (this.left < 0) {
      throw new OverrideError(
        "the overrides of this object are too expensive; use fewer or smaller rules",
      );
    }
  }
}

const getIdentity = ({ apiVersion, kind, metadata }: Partial<KubeObject>) => [
  apiVersion,
  kind,
  metadata?.name,
  metadata?.namespace,
];

/** Returns the JSON pointer to the pod spec of a Pod or a workload. */
const podPath = ({ kind }: KubeObject): string =>
  kind === "Pod"
    ? "/spec"
    : kind === "CronJob"
      ? "/spec/jobTemplate/spec/template/spec"
      : "/spec/template/spec";

/**
 * Returns the value at a JSON pointer. It follows only own properties, so it never reaches a
 * prototype.
 */
function valueAt(object: unknown, path: string): unknown {
  let value = object;
  for (const part of path.split("/").slice(1)) {
    const key = part.replaceAll("~1", "/").replaceAll("~0", "~");
    if (typeof value !== "object" || value === null || !Object.hasOwn(value, key)) return undefined;
    value = (value as Record<string, unknown>)[key];
  }
  return value;
}

function getContainers(object: KubeObject, field: "containers" | "initContainers"): Container[] {
  const containers = valueAt(object, `${podPath(object)}/${field}`);
  return Array.isArray(containers) ? containers : [];
}

function overrideImages(
  object: KubeObject,
  rules: Overriders["imageOverrider"],
  budget: Budget,
): void {
  for (const { predicate, ...change } of rules ?? []) {
    const override = (image: string) => {
      budget.spend(CONTAINER_COST + image.length + (change.value?.length ?? 0));
      return overrideImage(image, change);
    };
    if (predicate) {
      const image = valueAt(object, predicate.path);
      if (typeof image !== "string") {
        throw new OverrideError(`there is no image at ${predicate.path}`);
      }
      applyJsonPatch(object, [{ op: "replace", path: predicate.path, value: override(image) }]);
      continue;
    }
    for (const container of [
      ...getContainers(object, "initContainers"),
      ...getContainers(object, "containers"),
    ]) {
      container.image = override(container.image ?? "");
    }
  }
}

function overrideList(
  object: KubeObject,
  field: "command" | "args",
  rules: Overriders["argsOverrider"],
  budget: Budget,
): void {
  for (const { containerName, operator, value = [] } of rules ?? []) {
    const values = new Set(value);
    for (const container of getContainers(object, "containers")) {
      budget.spend(CONTAINER_COST);
      if (container.name !== containerName) continue;
      const before = container[field] ?? [];
      budget.spend(before.length + JSON.stringify(value).length);
      container[field] =
        operator === "add" ? [...before, ...value] : before.filter((each) => !values.has(each));
    }
  }
}

function overrideMap(
  object: KubeObject,
  field: "labels" | "annotations",
  rules: Overriders["labelsOverrider"],
): void {
  for (const { operator, value } of rules ?? []) {
    object.metadata[field] ??= {};
    const map = object.metadata[field];
    for (const [key, text] of Object.entries(value)) {
      if (operator === "remove") {
        delete map[key];
      } else if (operator === "add" || Object.hasOwn(map, key)) {
        map[key] = text;
      }
    }
  }
}

/** Modifies the object in place. */
function applyOverriders(object: KubeObject, rules: Overriders, budget: Budget): void {
  overrideImages(object, rules.imageOverrider, budget);
  overrideList(object, "command", rules.commandOverrider, budget);
  overrideList(object, "args", rules.argsOverrider, budget);
  overrideMap(object, "labels", rules.labelsOverrider);
  overrideMap(object, "annotations", rules.annotationsOverrider);
  const operations = (rules.plaintext ?? []).map(({ operator, path, value }) => ({
    op: operator,
    path,
    // Later operations may modify the value, which belongs to the informer's cache.
    ...(operator === "remove" ? {} : { value: cloneJson(value) }),
  }));
  applyJsonPatch(object, operations);
}

/**
 * Applies the override policies for one cluster. Later ones win; the order is cluster-scoped before
 * namespaced, less specific selector first, then name.
 * @throws JsonPatchError if an operation can't be applied, OverrideError if it isn't allowed
 */
export function withOverrides(
  object: KubeObject,
  policies: readonly Stored<OverridePolicy>[],
  cluster: Stored<Cluster>,
): KubeObject {
  const ranked = policies
    .map((policy) => {
      const { resourceSelectors } = policy.spec;
      const { namespace } = policy.metadata;
      const inScope = namespace === undefined || namespace === object.metadata.namespace;
      return {
        policy,
        precision: resourceSelectors?.length
          ? bestPrecision(resourceSelectors, object, namespace)
          : Number(inScope),
      };
    })
    .filter(({ precision }) => precision > 0)
    .sort(
      (a, b) =>
        Number(a.policy.metadata.namespace !== undefined) -
          Number(b.policy.metadata.namespace !== undefined) ||
        a.precision - b.precision ||
        (a.policy.metadata.name < b.policy.metadata.name ? -1 : 1),
    );

  const rules = ranked
    .flatMap(({ policy }) => policy.spec.overrideRules)
    .filter(({ targetCluster }) => matchesCluster(cluster, targetCluster));

  const changed = cloneJson(object);
  const budget = new Budget();
  for (const { overriders } of rules) {
    applyOverriders(changed, overriders, budget);
    // The federation is an administrator of its members. With another identity, a policy could
    // write any object there.
    if (!jsonEqual(getIdentity(changed), getIdentity(object))) {
      throw new OverrideError(
        "an override must not change apiVersion, kind, metadata.name or metadata.namespace",
      );
    }
  }
  return changed;
}
