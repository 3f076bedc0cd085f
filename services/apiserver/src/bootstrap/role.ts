import type { PolicyRule } from "../authz/authorizer.ts";

/** A role that every cluster has. */
export interface BootstrapRole {
  name: string;
  /** Namespace of a Role. Undefined for a ClusterRole. */
  namespace?: string;
  labels?: Record<string, string>;
  rules: PolicyRule[];
  /**
   * Makes this an aggregated role. It gets the rules of all ClusterRoles that have the labels of
   * one of these sets.
   */
  aggregate?: Record<string, string>[];
}

export interface BootstrapBinding {
  name: string;
  namespace?: string;
  role: string;
  /** Whether `role` is a Role in the same namespace instead of a ClusterRole. */
  localRole?: boolean;
  subjects: { kind: "User" | "Group" | "ServiceAccount"; name: string; namespace?: string }[];
}
