export * from "./client.ts";
export * from "./provider-id.ts";
export * from "./types.ts";
