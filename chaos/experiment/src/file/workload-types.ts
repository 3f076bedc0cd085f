import type * as z from "zod";
import type { CHECK, WORKLOAD } from "./workload-schema.ts";

/** The fields of a workload that select a built-in client. chaos/clients defines their contents. */
export const BUILT_IN_CLIENTS = [
  "redis",
  "postgres",
  "mysql",
  "rabbitmq",
  "etcd",
  "nats",
  "http",
] as const;
export type BuiltInClient = (typeof BUILT_IN_CLIENTS)[number];

/**
 * Clients in the cluster whose history is checked. It has either a `command` or one built-in
 * client. See docs/guides/workloads.md.
 */
export type ClientWorkloadSpec = z.output<typeof WORKLOAD>;

export type EnvVar = ClientWorkloadSpec["env"][number];

/** A check that runs once, after recovery. It has either a `command` or a `job`. */
export type CheckSpec = z.output<typeof CHECK>;
