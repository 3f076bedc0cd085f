import type { Job } from "@flotilla/api";
import type { Guarantees } from "@flotilla/checkers";

/** The fields of a workload that select a built-in client. chaos/clients defines their contents. */
export const BUILT_IN_CLIENTS = ["redis", "postgres", "etcd", "nats", "http"] as const;
export type BuiltInClient = (typeof BUILT_IN_CLIENTS)[number];

/**
 * Clients in the cluster whose history is checked. It has either a `command` or one built-in
 * client. See docs/guides/workloads.md.
 */
export interface WorkloadSpec
  extends Guarantees,
    Partial<Record<BuiltInClient, Record<string, unknown>>> {
  name: string;
  cas?: boolean;
  namespace: string;
  clients: number;
  perSecond: number;
  timeout: string;
  replicas?: { read: boolean; labelSelector?: string; port?: number };
  nodes?: string[];
  labels?: Record<string, string>;
  env: EnvVar[];
  command?: string[];
  image?: string;
  /** Paths relative to the experiment file. */
  files?: string[];
}

export interface EnvVar {
  name: string;
  value?: string;
  valueFrom?: { secretKeyRef: { name: string; key: string } };
}

/** Runs once, after recovery. It has either a `command` or a `job`. */
export interface CheckSpec {
  name: string;
  timeout: string;
  command?: string[];
  job?: { namespace: string; spec: NonNullable<Job["spec"]> };
}
