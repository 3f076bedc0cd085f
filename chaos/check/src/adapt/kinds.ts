// Tells built-in kinds from custom ones, without a cluster.
import {
  builtinDefinitions,
  type CustomResourceDefinition,
  getApiGroup,
  type KubeObject,
} from "@flotilla/api";

const DEFINITIONS = builtinDefinitions();

export function findBuiltIn({ apiVersion = "", kind = "" }: KubeObject) {
  const version = apiVersion.slice(apiVersion.indexOf("/") + 1);
  return DEFINITIONS.findKind(getApiGroup(apiVersion), version, kind);
}

/** Returns the CustomResourceDefinition of an object's kind, if it is among `objects`. */
export const findDefinition = (
  objects: readonly KubeObject[],
  { apiVersion = "", kind }: KubeObject,
) =>
  (objects as CustomResourceDefinition[]).find(
    (each) =>
      each.kind === "CustomResourceDefinition" &&
      each.spec?.names?.kind === kind &&
      each.spec.group === getApiGroup(apiVersion),
  );
