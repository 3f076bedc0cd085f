import type * as k8s from "@kubernetes/client-node";
import { resourceType } from "../../resource-type.ts";
import type { Namespaced, Obj } from "../../types.ts";

export type DeviceClass = Obj<k8s.V1DeviceClass>;
export const DeviceClasses = resourceType<DeviceClass>(
  "resource.k8s.io",
  "v1",
  "deviceclasses",
  "DeviceClass",
  { namespaced: false },
);

export type ResourceClaim = Namespaced<Obj<k8s.ResourceV1ResourceClaim>>;
export const ResourceClaims = resourceType<ResourceClaim>(
  "resource.k8s.io",
  "v1",
  "resourceclaims",
  "ResourceClaim",
);

export type ResourceClaimTemplate = Namespaced<Obj<k8s.V1ResourceClaimTemplate>>;
export const ResourceClaimTemplates = resourceType<ResourceClaimTemplate>(
  "resource.k8s.io",
  "v1",
  "resourceclaimtemplates",
  "ResourceClaimTemplate",
);

export type ResourceSlice = Obj<k8s.V1ResourceSlice>;
export const ResourceSlices = resourceType<ResourceSlice>(
  "resource.k8s.io",
  "v1",
  "resourceslices",
  "ResourceSlice",
  { namespaced: false },
);
