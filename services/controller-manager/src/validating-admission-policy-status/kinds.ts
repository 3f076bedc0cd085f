import {
  buildStructural,
  type CustomResourceDefinition,
  getSchemaName,
  type JsonSchema,
  type ResourceType,
} from "@flotilla/api";
import * as handles from "@flotilla/api/kinds/types.ts";
import {
  builtinType,
  type Kinds,
  type KnownKind,
  toCelType,
  withMetadata,
} from "@flotilla/kube-cel";

const BUILTIN = Object.values(handles) as ResourceType[];

/**
 * Finds the kinds whose schemas are known: the built-in ones and the kinds of the given
 * definitions.
 */
export function getKinds(definitions: () => readonly CustomResourceDefinition[]): Kinds {
  return {
    byResource: (group, version, resource) =>
      [
        builtinKind((type) => type.resource === resource, group, version) ??
          find(({ names }) => names.plural === resource, group, version),
      ].filter(isKnown),
    byKind: (group, version, kind) =>
      builtinKind((type) => type.kind === kind, group, version) ??
      find(({ names }) => names.kind === kind, group, version),
  };

  function find(
    matches: (spec: CustomResourceDefinition["spec"]) => boolean,
    group: string,
    version: string,
  ): KnownKind | undefined {
    const found = definitions().find(({ spec }) => spec.group === group && matches(spec));
    return found && customKind(found, version);
  }
}

const isKnown = (kind: KnownKind | undefined): kind is KnownKind => kind !== undefined;

function builtinKind(
  matches: (type: ResourceType) => boolean,
  group: string,
  version: string,
): KnownKind | undefined {
  const found = BUILTIN.find(
    (each) => each.group === group && each.version === version && matches(each),
  );
  const type = found && builtinType(getSchemaName(found));
  return type && { group, version, kind: found.kind, type };
}

function customKind({ spec }: CustomResourceDefinition, version: string): KnownKind | undefined {
  const schema = spec.versions.find(({ name, served }) => served && name === version)?.schema
    ?.openAPIV3Schema as JsonSchema | undefined;
  const type = schema && toCelType(buildStructural(schema), true);
  return type && { group: spec.group, version, kind: spec.names.kind, type: withMetadata(type) };
}
