export * from "./client-aliases/aliases.ts";
export * from "./client-aliases/client-aliases.ts";
export * from "./counts.ts";
export * from "./listeners.ts";
export type * from "./load-balancer.ts";
export * from "./rule.ts";
export * from "./rule-channel.ts";
export * from "./sockets.ts";
export type * from "./types.ts";
