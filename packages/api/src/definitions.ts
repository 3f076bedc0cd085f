import { assert } from "@flotilla/base";
import type { Definitions, ResourceDefinition } from "./definition.ts";
import { BUILTIN_RESOURCES } from "./kinds/index.ts";
import { withVersions } from "./kinds/two-versions.ts";
import { compareVersions } from "./versions.ts";

export function createDefinitions(definitions: readonly ResourceDefinition[]): Definitions {
  const byResource = new Map<string, ResourceDefinition>();
  const byKind = new Map<string, ResourceDefinition>();
  let ordered: ResourceDefinition[] = [];
  let revision = 0;

  function add(def: ResourceDefinition): void {
    assert(
      !byResource.has(key(def.group, def.version, def.resource)),
      `${def.resource} of ${def.group}/${def.version} is defined twice`,
    );
    byResource.set(key(def.group, def.version, def.resource), def);
    if (def.storage !== undefined || !byKind.has(key(def.group, def.version, def.kind))) {
      byKind.set(key(def.group, def.version, def.kind), def);
    }
    ordered.push(def);
    revision++;
  }

  function remove(group: string, version: string, resource: string): void {
    const def = byResource.get(key(group, version, resource));
    if (!def) return;
    byResource.delete(key(group, version, resource));
    byKind.delete(key(group, version, def.kind));
    ordered = ordered.filter((other) => other !== def);
    revision++;
  }

  for (const def of definitions) add(def);
  return {
    find: (group, version, resource) => byResource.get(key(group, version, resource)),
    get(group, version, resource) {
      const found = byResource.get(key(group, version, resource));
      assert(found, `the resource ${resource} of ${group}/${version} isn't registered`);
      return found;
    },
    findKind: (group, version, kind) => byKind.get(key(group, version, kind)),
    all: () => ordered,
    groups: () => listGroups(ordered),
    add,
    remove,
    get revision() {
      return revision;
    },
  };
}

const key = (group: string, version: string, name: string): string => `${group}/${version}/${name}`;

/**
 * Returns the groups with their versions. The newest stable version comes first and is the
 * preferred one.
 */
function listGroups(
  definitions: readonly ResourceDefinition[],
): { group: string; versions: string[] }[] {
  const groups = new Map<string, string[]>();
  for (const { group, version } of definitions) {
    const versions = groups.get(group) ?? [];
    if (!versions.includes(version)) versions.push(version);
    groups.set(group, versions);
  }
  return [...groups]
    .map(([group, versions]) => ({ group, versions: versions.sort(compareVersions) }))
    .sort((a, b) => (a.group === "" ? -1 : b.group === "" ? 1 : 0));
}

/**
 * Returns the definitions of all built-in kinds.
 * @param adapt may change definitions. The API server adds checks of its own to some kinds.
 * @param optional the entries of `OPTIONAL_RESOURCES` to serve as well
 */
export function builtinDefinitions(
  adapt: (def: ResourceDefinition) => ResourceDefinition = (def) => def,
  optional: readonly ResourceDefinition[] = [],
): Definitions {
  // Field managers may have used an optional version, so the default one must know it too.
  const withOptional = (def: ResourceDefinition) => {
    const versions = optional.find(
      ({ group, resource }) => group === def.group && resource === def.resource,
    )?.versions;
    return versions ? { ...def, versions } : def;
  };
  return createDefinitions(
    [...BUILTIN_RESOURCES.map(withVersions).map(withOptional), ...optional].map(adapt),
  );
}
