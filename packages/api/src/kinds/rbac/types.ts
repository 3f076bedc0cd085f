import type * as k8s from "@kubernetes/client-node";
import { resourceType } from "../../resource-type.ts";
import type { Namespaced, Obj } from "../../types.ts";

export type ClusterRoleBinding = Obj<k8s.V1ClusterRoleBinding>;
export const ClusterRoleBindings = resourceType<ClusterRoleBinding>(
  "rbac.authorization.k8s.io",
  "v1",
  "clusterrolebindings",
  "ClusterRoleBinding",
  { namespaced: false },
);

export type ClusterRole = Obj<k8s.V1ClusterRole>;
export const ClusterRoles = resourceType<ClusterRole>(
  "rbac.authorization.k8s.io",
  "v1",
  "clusterroles",
  "ClusterRole",
  { namespaced: false },
);

export type RoleBinding = Namespaced<Obj<k8s.V1RoleBinding>>;
export const RoleBindings = resourceType<RoleBinding>(
  "rbac.authorization.k8s.io",
  "v1",
  "rolebindings",
  "RoleBinding",
);

export type Role = Namespaced<Obj<k8s.V1Role>>;
export const Roles = resourceType<Role>("rbac.authorization.k8s.io", "v1", "roles", "Role");
