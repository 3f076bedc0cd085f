/**
 * All kinds for clients: the types of their objects, and the handles that name the kinds in
 * requests.
 */
export * from "./admissionregistration/types.ts";
export * from "./apiextensions/types.ts";
export * from "./apiregistration/types.ts";
export * from "./apps/types.ts";
export * from "./authentication/types.ts";
export * from "./authorization/types.ts";
export * from "./autoscaling/types.ts";
export * from "./batch/types.ts";
export * from "./certificates/types.ts";
export * from "./coordination/types.ts";
export * from "./core/types.ts";
export * from "./discovery/types.ts";
export * from "./events/types.ts";
export * from "./flowcontrol/types.ts";
export * from "./metrics/types.ts";
export * from "./networking/types.ts";
export * from "./node/types.ts";
export * from "./policy/types.ts";
export * from "./rbac/types.ts";
export * from "./resource/types.ts";
export * from "./scheduling/types.ts";
export * from "./storage/types.ts";
