import type { PolicyRule } from "../authz/authorizer.ts";
import { READ, rule } from "../authz/policy-rule.ts";
import type { BootstrapRole } from "./role.ts";

const EVENTS = rule(["create", "patch", "update"], ["", "events.k8s.io"], ["events"]);
const APPS = ["apps", "extensions"];
const CERTIFICATES = "certificates.k8s.io";
const DEVICES = "resource.k8s.io";
const NETWORKING = "networking.k8s.io";
const STORAGE = "storage.k8s.io";

const CHANGE = ["patch", "update"];
/** The verbs that most controllers have on the objects they own. */
const MANAGE = [...READ, "create", "delete", ...CHANGE];
const SLICES = [...READ, "create", "delete", "update"];
const POD_CONTROL = rule(["create", "delete", "list", "patch", "watch"], "", ["pods"]);

const role = (name: string, ...rules: PolicyRule[]): BootstrapRole => ({
  name: `system:controller:${name}`,
  rules,
});
const named = (one: PolicyRule, ...resourceNames: string[]): PolicyRule => ({
  ...one,
  resourceNames,
});

/**
 * Returns the rules for a controller that reads objects of one kind, and writes their status and
 * finalizers.
 */
const workload = (
  groups: string | string[],
  resource: string,
  verbs: string[] = [...READ, "update"],
): PolicyRule[] => [
  rule(verbs, groups, [resource]),
  rule(["update"], groups, [`${resource}/status`]),
  rule(["update"], groups, [`${resource}/finalizers`]),
];

/**
 * The role of each controller's service account, as in upstream's policy for 1.36 with the default
 * feature gates. Some of these controllers are not part of our controller manager, but upstream's
 * can run with this API server, too.
 */
const PER_CONTROLLER_ROLES: BootstrapRole[] = [
  role(
    "attachdetach-controller",
    rule(["list", "watch"], "", ["persistentvolumes", "persistentvolumeclaims"]),
    rule(READ, "", ["nodes"]),
    rule(CHANGE, "", ["nodes/status"]),
    rule(["list", "watch"], "", ["pods"]),
    EVENTS,
    rule([...READ, "create", "delete"], STORAGE, ["volumeattachments"]),
    rule(READ, STORAGE, ["csidrivers"]),
    rule(READ, STORAGE, ["csinodes"]),
  ),
  role(
    "certificate-controller",
    rule([...READ, "delete"], CERTIFICATES, ["certificatesigningrequests"]),
    rule(["update"], CERTIFICATES, [
      "certificatesigningrequests/approval",
      "certificatesigningrequests/status",
    ]),
    named(
      rule(["approve"], CERTIFICATES, ["signers"]),
      "kubernetes.io/kube-apiserver-client-kubelet",
    ),
    named(
      rule(["sign"], CERTIFICATES, ["signers"]),
      ...[
        "kube-apiserver-client",
        "kube-apiserver-client-kubelet",
        "kubelet-serving",
        "legacy-unknown",
      ].map((s) => `kubernetes.io/${s}`),
    ),
    rule(["create"], "authorization.k8s.io", ["subjectaccessreviews"]),
    EVENTS,
  ),
  role(
    "clusterrole-aggregation-controller",
    rule([...READ, "escalate", ...CHANGE], "rbac.authorization.k8s.io", ["clusterroles"]),
  ),
  role(
    "cronjob-controller",
    rule([...READ, "update"], "batch", ["cronjobs"]),
    rule(MANAGE, "batch", ["jobs"]),
    rule(["update"], "batch", ["cronjobs/status"]),
    rule(["update"], "batch", ["cronjobs/finalizers"]),
    rule(["delete", "list", "watch"], "", ["pods"]),
    EVENTS,
  ),
  role(
    "daemon-set-controller",
    ...workload(APPS, "daemonsets", READ),
    rule(["list", "watch"], "", ["nodes"]),
    POD_CONTROL,
    rule(["create"], "", ["pods/binding"]),
    rule(MANAGE, "apps", ["controllerrevisions"]),
    EVENTS,
  ),
  role(
    "deployment-controller",
    ...workload(APPS, "deployments"),
    rule(MANAGE, APPS, ["replicasets"]),
    rule([...READ, "update"], "", ["pods"]),
    EVENTS,
  ),
  role(
    "device-taint-eviction-controller",
    rule([...READ, "delete"], "", ["pods"]),
    rule(CHANGE, "", ["pods/status"]),
    rule(READ, DEVICES, ["resourceclaims"]),
    rule(READ, DEVICES, ["resourceslices"]),
    rule(READ, DEVICES, ["deviceclasses"]),
    EVENTS,
  ),
  role(
    "disruption-controller",
    rule(READ, APPS, ["deployments"]),
    rule(READ, APPS, ["replicasets"]),
    rule(READ, "", ["replicationcontrollers"]),
    rule(READ, "policy", ["poddisruptionbudgets"]),
    rule(READ, "apps", ["statefulsets"]),
    rule(["update"], "policy", ["poddisruptionbudgets/status"]),
    rule(CHANGE, "", ["pods/status"]),
    rule(["get"], "*", ["*/scale"]),
    EVENTS,
  ),
  role(
    "endpoint-controller",
    rule(READ, "", ["pods", "services"]),
    rule(SLICES, "", ["endpoints"]),
    rule(["create"], "", ["endpoints/restricted"]),
    EVENTS,
  ),
  role(
    "endpointslice-controller",
    rule(READ, "", ["nodes", "pods", "services"]),
    rule(["update"], "", ["services/finalizers"]),
    rule(SLICES, "discovery.k8s.io", ["endpointslices"]),
    EVENTS,
  ),
  role(
    "endpointslicemirroring-controller",
    rule(READ, "", ["endpoints", "services"]),
    rule(["update"], "", ["services/finalizers"]),
    rule(["update"], "", ["endpoints/finalizers"]),
    rule(SLICES, "discovery.k8s.io", ["endpointslices"]),
    EVENTS,
  ),
  role(
    "ephemeral-volume-controller",
    rule(READ, "", ["pods"]),
    rule(["update"], "", ["pods/finalizers"]),
    rule([...READ, "create"], "", ["persistentvolumeclaims"]),
    EVENTS,
  ),
  role(
    "expand-controller",
    rule([...READ, ...CHANGE], "", ["persistentvolumes"]),
    rule(CHANGE, "", ["persistentvolumeclaims/status"]),
    rule(READ, "", ["persistentvolumeclaims"]),
    EVENTS,
  ),
  role("generic-garbage-collector", rule([...READ, "delete", ...CHANGE], "*", ["*"]), EVENTS),
  role(
    "horizontal-pod-autoscaler",
    rule(READ, "autoscaling", ["horizontalpodautoscalers"]),
    rule(["update"], "autoscaling", ["horizontalpodautoscalers/status"]),
    rule(["get", "update"], "*", ["*/scale"]),
    rule(["list", "watch"], "", ["pods"]),
    rule(["list", "watch"], "metrics.k8s.io", ["pods"]),
    rule(READ, "custom.metrics.k8s.io", ["*"]),
    rule(READ, "external.metrics.k8s.io", ["*"]),
    EVENTS,
  ),
  role("job-controller", ...workload("batch", "jobs", [...READ, ...CHANGE]), POD_CONTROL, EVENTS),
  role(
    "legacy-service-account-token-cleaner",
    named(
      rule(["get"], "", ["configmaps"]),
      "kube-apiserver-legacy-service-account-token-tracking",
    ),
    rule(["delete", "patch"], "", ["secrets"]),
  ),
  role(
    "namespace-controller",
    rule([...READ, "delete"], "", ["namespaces"]),
    rule(["update"], "", ["namespaces/finalize", "namespaces/status"]),
    rule([...READ, "delete", "deletecollection"], "*", ["*"]),
  ),
  role(
    "node-controller",
    rule([...READ, "delete", ...CHANGE], "", ["nodes"]),
    rule(CHANGE, "", ["nodes/status"]),
    rule(CHANGE, "", ["pods/status"]),
    rule([...READ, "delete"], "", ["pods"]),
    rule(READ, "coordination.k8s.io", ["leases"]),
    EVENTS,
  ),
  role(
    "persistent-volume-binder",
    rule(SLICES, "", ["persistentvolumes"]),
    rule(["update"], "", ["persistentvolumes/status"]),
    rule([...READ, "update"], "", ["persistentvolumeclaims"]),
    rule(["update"], "", ["persistentvolumeclaims/status"]),
    rule([...READ, "create", "delete"], "", ["pods"]),
    rule(READ, STORAGE, ["storageclasses"]),
    rule(["list", "watch"], "", ["nodes"]),
    EVENTS,
    rule(["watch"], "", ["events"]),
  ),
  role(
    "pod-garbage-collector",
    rule(["delete", "list", "watch"], "", ["pods"]),
    rule(READ, "", ["nodes"]),
    rule(["patch"], "", ["pods/status"]),
  ),
  role("pv-protection-controller", rule([...READ, "update"], "", ["persistentvolumes"]), EVENTS),
  role(
    "pvc-protection-controller",
    rule([...READ, "update"], "", ["persistentvolumeclaims"]),
    rule(["update"], "", ["persistentvolumeclaims/status"]),
    rule(READ, "", ["pods"]),
    EVENTS,
  ),
  role("replicaset-controller", ...workload(APPS, "replicasets"), POD_CONTROL, EVENTS),
  role("replication-controller", ...workload("", "replicationcontrollers"), POD_CONTROL, EVENTS),
  role(
    "resource-claim-controller",
    rule(READ, "", ["pods"]),
    rule(["update"], "", ["pods/finalizers"]),
    rule([...READ, "create", "delete"], DEVICES, ["resourceclaims"]),
    rule(CHANGE, DEVICES, ["resourceclaims", "resourceclaims/status"]),
    rule(CHANGE, "", ["pods/status"]),
    EVENTS,
    rule(CHANGE, DEVICES, ["resourceclaims/binding"]),
  ),
  role(
    "resourcequota-controller",
    rule(["list", "watch"], "*", ["*"]),
    rule(["update"], "", ["resourcequotas/status"]),
    EVENTS,
  ),
  role("root-ca-cert-publisher", rule(["create", "update"], "", ["configmaps"]), EVENTS),
  role(
    "route-controller",
    rule(["list", "watch"], "", ["nodes"]),
    rule(["patch"], "", ["nodes/status"]),
    EVENTS,
  ),
  role(
    "selinux-warning-controller",
    EVENTS,
    rule(READ, "", ["persistentvolumes"]),
    rule(READ, "", ["persistentvolumeclaims"]),
    rule(READ, "", ["pods"]),
    rule(READ, STORAGE, ["csidrivers"]),
  ),
  role("service-account-controller", rule(["create"], "", ["serviceaccounts"]), EVENTS),
  role(
    "service-cidrs-controller",
    rule([...READ, ...CHANGE], NETWORKING, ["servicecidrs"]),
    rule(CHANGE, NETWORKING, ["servicecidrs/finalizers"]),
    rule(CHANGE, NETWORKING, ["servicecidrs/status"]),
    rule(READ, NETWORKING, ["ipaddresses"]),
    EVENTS,
  ),
  role(
    "service-controller",
    rule(READ, "", ["services"]),
    rule(CHANGE, "", ["services/status"]),
    rule(["list", "watch"], "", ["nodes"]),
    EVENTS,
  ),
  role(
    "statefulset-controller",
    rule(["list", "watch"], "", ["pods"]),
    ...workload("apps", "statefulsets", READ),
    rule(["create", "delete", "get", ...CHANGE], "", ["pods"]),
    rule(MANAGE, "apps", ["controllerrevisions"]),
    rule([...READ, "create"], "", ["persistentvolumeclaims"]),
    rule(["delete", "update"], "", ["persistentvolumeclaims"]),
    rule(["update"], "", ["pods/finalizers"]),
    EVENTS,
  ),
  role("ttl-after-finished-controller", rule([...READ, "delete"], "batch", ["jobs"]), EVENTS),
  role("ttl-controller", rule(["list", "watch", ...CHANGE], "", ["nodes"]), EVENTS),
  role(
    "validatingadmissionpolicy-status-controller",
    rule(READ, "admissionregistration.k8s.io", ["validatingadmissionpolicies"]),
    rule(["get", ...CHANGE], "admissionregistration.k8s.io", [
      "validatingadmissionpolicies/status",
    ]),
    EVENTS,
  ),
  role(
    "volumeattributesclass-protection-controller",
    rule(READ, "", ["persistentvolumeclaims"]),
    rule(READ, "", ["persistentvolumes"]),
    rule([...READ, "update"], STORAGE, ["volumeattributesclasses"]),
    EVENTS,
  ),
];

/**
 * Role of the controller manager itself. It elects a leader, reads all objects for the shared
 * informers, and gets the tokens with which the controllers act as their own service accounts
 * (`--use-service-account-credentials`).
 */
const MANAGER: BootstrapRole = {
  name: "system:kube-controller-manager",
  rules: [
    EVENTS,
    rule(["create"], "coordination.k8s.io", ["leases"]),
    named(rule(["get", "update"], "coordination.k8s.io", ["leases"]), "kube-controller-manager"),
    rule(["create"], "", ["secrets", "serviceaccounts"]),
    rule(["delete"], "", ["secrets"]),
    rule(["get"], "", ["configmaps", "namespaces", "secrets", "serviceaccounts"]),
    rule(["update"], "", ["secrets", "serviceaccounts"]),
    rule(["create"], "authentication.k8s.io", ["tokenreviews"]),
    rule(["create"], "authorization.k8s.io", ["subjectaccessreviews"]),
    rule(["list", "watch"], "*", ["*"]),
    rule(["create"], "", ["serviceaccounts/token"]),
  ],
};

export const CONTROLLER_ROLES: BootstrapRole[] = [...PER_CONTROLLER_ROLES, MANAGER];
