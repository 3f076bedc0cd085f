import { join, resolve } from "node:path";
import { stringify } from "yaml";
import type { FlagValues } from "../flags.ts";
import type { NodeLayout } from "../layout.ts";
import { NODE_PATHS } from "../node-paths.ts";

const LOG_MEGABYTES = 4;

/**
 * Impersonates the hollow nodes. A policy matches the user who sends a request, so its rule for
 * system:nodes doesn't cover them.
 */
export const HOLLOW_NODES_USER = "flotilla:hollow-nodes";

/**
 * The audit policy for the dashboard: it logs writes by users and their tools, and omits the
 * background traffic of an idle cluster.
 */
export const AUDIT_POLICY = stringify({
  apiVersion: "audit.k8s.io/v1",
  kind: "Policy",
  omitStages: ["RequestReceived", "ResponseStarted"],
  rules: [
    { level: "None", verbs: ["get", "list", "watch"] },
    { level: "None", userGroups: ["system:nodes", "system:serviceaccounts:kube-system"] },
    { level: "None", users: [HOLLOW_NODES_USER] },
    {
      level: "None",
      users: ["system:kube-scheduler", "system:kube-controller-manager", "system:apiserver"],
    },
    {
      level: "None",
      resources: [
        { group: "", resources: ["events"] },
        { group: "events.k8s.io", resources: ["events"] },
        { group: "coordination.k8s.io", resources: ["leases"] },
        { group: "authentication.k8s.io" },
        { group: "authorization.k8s.io" },
      ],
    },
    { level: "Metadata" },
  ],
});

export const auditPolicyFile = (layout: NodeLayout): string =>
  join(layout.kubernetes, "flotilla-audit-policy.yaml");

export const auditLogFile = (layout: NodeLayout): string => join(layout.logs, "flotilla/audit.log");

/**
 * Returns the API server's flags for its audit log. Users who set up their own audit log replace
 * all of them.
 */
export function auditFlags(userFlags: FlagValues | undefined, layout: NodeLayout): string[] {
  if (hasCustomAudit(userFlags)) return [];
  const settings = [
    "log-maxbackup=1",
    `log-maxsize=${LOG_MEGABYTES}`,
    `log-path=${auditLogFile(layout)}`,
    `policy-file=${auditPolicyFile(layout)}`,
  ];
  return [`--default-audit=${settings.join(",")}`];
}

/**
 * Returns the host's path of an API server's audit log, including a user-configured one, or
 * undefined if there is none.
 */
export function getAuditLog(
  userFlags: FlagValues | undefined,
  layout: NodeLayout,
): string | undefined {
  const path = hasCustomAudit(userFlags) ? userFlags?.["audit-log-path"] : auditLogFile(NODE_PATHS);
  return !path || path === "-" ? undefined : join(layout.root, resolve("/", path));
}

const hasCustomAudit = (userFlags: FlagValues | undefined): boolean =>
  Object.keys(userFlags ?? {}).some((name) => name.startsWith("audit-"));
