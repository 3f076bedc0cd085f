export * from "./multi-cluster-services.ts";
export * from "./types.ts";
