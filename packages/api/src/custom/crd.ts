import type { V1CustomResourceDefinition } from "@kubernetes/client-node";
import type { Obj } from "../types.ts";

/** The CustomResourceDefinition object type. */
export type CustomResourceDefinition = Obj<V1CustomResourceDefinition>;
export type CrdVersion = CustomResourceDefinition["spec"]["versions"][number];
