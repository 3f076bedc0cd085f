import type * as k8s from "@kubernetes/client-node";
import { resourceType } from "../../resource-type.ts";
import type { Obj } from "../../types.ts";

export type APIService = Obj<k8s.V1APIService>;
export const APIServices = resourceType<APIService>(
  "apiregistration.k8s.io",
  "v1",
  "apiservices",
  "APIService",
  { namespaced: false },
);
