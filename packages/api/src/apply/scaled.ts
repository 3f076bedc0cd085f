/**
 * Field management for the scale subresource. A write through it changes a Scale, so managers are
 * tracked on the Scale. These functions transfer ownership of replicas from the parent object to
 * its Scale and back.
 */
import { groupVersion } from "../decode.ts";
import type { ResourceDefinition } from "../definition.ts";
import type { KubeObject } from "../types.ts";
import { difference, type FieldSet, hasPath, isEmptySet } from "./field-set.ts";
import { isSame, listManagers, type ManagerEntry, writeManagers } from "./managers.ts";

const SCALE_VERSION = "autoscaling/v1";
const IN_SCALE = ["spec", "replicas"];

const elements = (path: readonly string[]): string[] => path.map((name) => `f:${name}`);
const toFieldSet = (path: readonly string[]): FieldSet =>
  elements(path).reduceRight<FieldSet>((below, element) => ({ [element]: below }), {});

/** Returns the replicas path in the manager's version, if the manager owns it. */
function ownedPath(
  { scale, versions }: ResourceDefinition,
  { apiVersion, fieldsV1 }: ManagerEntry,
): readonly string[] | undefined {
  const path = versions ? versions.find(apiVersion)?.scalePath : scale?.path;
  return path && hasPath(fieldsV1, elements(path)) ? path : undefined;
}

/** Returns the Scale of the object, with the field managers that own the number of replicas. */
export function scaleWithManagers(def: ResourceDefinition, object: KubeObject): KubeObject {
  const scale = def.scale!.get(object);
  const owners = listManagers(object).filter((entry) => ownedPath(def, entry));
  const entries = owners.map((owner) => ({
    ...owner,
    apiVersion: SCALE_VERSION,
    fieldsV1: toFieldSet(IN_SCALE),
  }));
  writeManagers(scale, entries);
  return scale;
}

/**
 * Copies replicas and their managers from an updated Scale to the object. An Update manager that
 * owns replicas gets a separate entry without a timestamp, even if the value is unchanged. This
 * matches upstream, and tools compare the entries.
 */
export function writeScale(def: ResourceDefinition, object: KubeObject, changed: KubeObject): void {
  const { path } = def.scale!;
  const owners = listManagers(changed).filter(({ fieldsV1 }) =>
    hasPath(fieldsV1, elements(IN_SCALE)),
  );

  const kept: ManagerEntry[] = [];
  for (const entry of listManagers(object)) {
    if (def.versions && !def.versions.find(entry.apiVersion)) continue;
    const owned = ownedPath(def, entry);
    if (!owned) {
      kept.push(entry);
      continue;
    }

    const at = owners.findIndex((owner) => isSame(owner, entry));
    if (at >= 0) {
      owners.splice(at, 1);
      kept.push(entry);
      continue;
    }
    const fieldsV1 = difference(entry.fieldsV1, toFieldSet(owned));
    if (!isEmptySet(fieldsV1)) kept.push({ ...entry, fieldsV1 });
  }

  const apiVersion = groupVersion(def.group, def.version);
  const moved = owners.map(({ time: _, ...owner }) => ({
    ...owner,
    apiVersion,
    fieldsV1: toFieldSet(path),
  }));
  writeManagers(object, [...kept, ...moved]);
  def.scale!.set(object, changed);
}
