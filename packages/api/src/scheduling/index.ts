// The scheduler's plugin interface, and the plugins that the cluster autoscaler runs too. They only read API objects.
export * from "./claims.ts";
export * from "./node-info.ts";
export * from "./plugin.ts";
export * from "./plugins/inter-pod-affinity.ts";
export * from "./plugins/node-affinity.ts";
export * from "./plugins/node-ports.ts";
export * from "./plugins/node-unschedulable.ts";
export * from "./plugins/node-volume-limits.ts";
export * from "./plugins/pod-topology-spread.ts";
export * from "./plugins/taint-toleration.ts";
export * from "./plugins/volume-binding.ts";
export * from "./plugins/volume-restrictions.ts";
export * from "./plugins/volume-zone.ts";
export * from "./reservation.ts";
export * from "./resource-filter.ts";
export * from "./resources.ts";
export * from "./volume-catalog.ts";
