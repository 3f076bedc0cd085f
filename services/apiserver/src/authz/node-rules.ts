import type { PolicyRule } from "./authorizer.ts";
import { READ, rule } from "./policy-rule.ts";

/**
 * The rules of the role system:node: what kubelets need. For most of these kinds, the Node
 * authorizer further limits each kubelet to its own node and the objects that its pods need.
 */
export const NODE_RULES: PolicyRule[] = [
  rule(["create"], "authentication.k8s.io", ["tokenreviews"]),
  rule(["create"], "authorization.k8s.io", ["localsubjectaccessreviews", "subjectaccessreviews"]),
  rule(READ, "", ["services"]),
  rule([...READ, "create", "patch", "update"], "", ["nodes"]),
  rule(["patch", "update"], "", ["nodes/status"]),
  rule(["create", "patch", "update"], ["", "events.k8s.io"], ["events"]),
  rule([...READ, "create", "delete"], "", ["pods"]),
  rule(["patch", "update"], "", ["pods/status"]),
  rule(["create"], "", ["pods/eviction"]),
  rule(READ, "", ["configmaps", "secrets"]),
  rule(["get"], "", ["persistentvolumeclaims", "persistentvolumes"]),
  rule(["get", "patch", "update"], "", ["persistentvolumeclaims/status"]),
  rule(["get"], "", ["endpoints"]),
  rule(["get"], "", ["serviceaccounts"]),
  rule(["create"], "", ["serviceaccounts/token"]),
  rule([...READ, "create"], "certificates.k8s.io", ["certificatesigningrequests"]),
  rule(["get", "create", "update", "patch", "delete"], "coordination.k8s.io", ["leases"]),
  rule(READ, "node.k8s.io", ["runtimeclasses"]),
  rule(["get"], "resource.k8s.io", ["resourceclaims"]),
  rule(["deletecollection"], "resource.k8s.io", ["resourceslices"]),
  rule(READ, "storage.k8s.io", ["csidrivers"]),
  rule(["get", "create", "update", "patch", "delete"], "storage.k8s.io", ["csinodes"]),
  rule(["get"], "storage.k8s.io", ["volumeattachments"]),
];
