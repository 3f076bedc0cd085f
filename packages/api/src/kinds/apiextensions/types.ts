import type { CustomResourceDefinition } from "../../custom/crd.ts";
import { resourceType } from "../../resource-type.ts";

export type { CustomResourceDefinition };
export const CustomResourceDefinitions = resourceType<CustomResourceDefinition>(
  "apiextensions.k8s.io",
  "v1",
  "customresourcedefinitions",
  "CustomResourceDefinition",
  { namespaced: false },
);
