import type { FieldErrors } from "../../field-error.ts";
import type { KubeObject } from "../../types.ts";
import type { CustomResourceDefinition } from "../crd.ts";
import type { JsonSchema } from "../structural.ts";

/** Dependencies with no validation rules and no conversion webhook. */
export const deps = {
  rules: () => undefined,
  converter: () => async (objects: readonly KubeObject[]) => objects,
};

export const texts = (errors: FieldErrors): string[] =>
  errors.list.map(({ field, message }) => `${field}: ${message}`);

/** Returns the CustomResourceDefinition things.example.com, whose only version has this schema. */
export const createCrd = (openAPIV3Schema: JsonSchema): CustomResourceDefinition =>
  ({
    metadata: { name: "things.example.com" },
    spec: {
      group: "example.com",
      scope: "Namespaced",
      names: { plural: "things", kind: "Thing" },
      versions: [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema } }],
    },
  }) as unknown as CustomResourceDefinition;
