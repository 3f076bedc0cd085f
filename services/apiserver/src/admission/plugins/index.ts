import type { EtcdStore } from "../../storage/etcd-store.ts";
import type { AdmissionPlugin } from "../plugin.ts";
import { podSecurity } from "../pod-security/pod-security.ts";
import type { PodSecuritySettings } from "../pod-security/settings.ts";
import { mutatingAdmissionPolicies } from "../policies/mutating-admission-policy.ts";
import { validatingAdmissionPolicies } from "../policies/validating-admission-policy.ts";
import { resourceQuota } from "../quota/resource-quota.ts";
import type { WebhookDeps } from "../webhooks/call.ts";
import { mutatingWebhooks } from "../webhooks/mutating.ts";
import { validatingWebhooks } from "../webhooks/validating.ts";
import { alwaysAdmit, alwaysDeny } from "./always.ts";
import { alwaysPullImages } from "./always-pull-images.ts";
import {
  certificateApproval,
  certificateSigning,
  certificateSubjectRestriction,
} from "./certificates.ts";
import { defaultIngressClass } from "./default-ingress-class.ts";
import { defaultStorageClass } from "./default-storage-class.ts";
import { defaultTolerationSeconds } from "./default-toleration-seconds.ts";
import { denyServiceExternalIPs } from "./deny-service-external-ips.ts";
import { extendedResourceToleration } from "./extended-resource-toleration.ts";
import { limitPodHardAntiAffinityTopology } from "./limit-pod-hard-anti-affinity-topology.ts";
import { limitRanger } from "./limit-ranger/limit-ranger.ts";
import { namespaceExists } from "./namespace-exists.ts";
import { namespaceLifecycle } from "./namespace-lifecycle.ts";
import { nodeRestriction } from "./node-restriction/node-restriction.ts";
import { ownerReferencesPermission } from "./owner-references-permission.ts";
import { persistentVolumeClaimResize } from "./persistent-volume-claim-resize.ts";
import { nodeDeclaredFeatureValidator, podResizeValidator } from "./pod-node.ts";
import { podTopologyLabels } from "./pod-topology-labels.ts";
import { priority } from "./priority.ts";
import { rbacEscalation } from "./rbac-escalation.ts";
import { runtimeClass } from "./runtime-class.ts";
import { serviceAccount } from "./service-account.ts";
import { storageObjectInUseProtection } from "./storage-object-in-use-protection.ts";
import { taintNodesByCondition } from "./taint-nodes-by-condition.ts";

export interface AdmissionDeps extends WebhookDeps {
  store: EtcdStore;
  tolerations: { notReadySeconds: number; unreachableSeconds: number };
  /** Plugin settings from the file of --admission-control-config-file. */
  settings: { podSecurity: PodSecuritySettings } | undefined;
}

interface Registered {
  create(deps: AdmissionDeps): AdmissionPlugin;
  /** Whether the plugin runs without --enable-admission-plugins. */
  byDefault: boolean;
}

/**
 * All plugins, in upstream's execution order. To add one, create a file and a test in this
 * directory and register it here. ResourceQuota runs after all others that inspect the object, so
 * that none of them rejects a request that has already been charged.
 */
export const PLUGINS: readonly Registered[] = [
  { create: alwaysAdmit, byDefault: false },
  { create: namespaceLifecycle, byDefault: true },
  { create: namespaceExists, byDefault: false },
  { create: limitPodHardAntiAffinityTopology, byDefault: false },
  { create: limitRanger, byDefault: true },
  { create: serviceAccount, byDefault: true },
  { create: nodeRestriction, byDefault: false },
  { create: taintNodesByCondition, byDefault: true },
  { create: alwaysPullImages, byDefault: false },
  { create: podSecurity, byDefault: true },
  { create: priority, byDefault: true },
  { create: defaultTolerationSeconds, byDefault: true },
  { create: extendedResourceToleration, byDefault: false },
  { create: defaultStorageClass, byDefault: true },
  { create: storageObjectInUseProtection, byDefault: true },
  { create: ownerReferencesPermission, byDefault: false },
  { create: persistentVolumeClaimResize, byDefault: true },
  { create: runtimeClass, byDefault: true },
  { create: certificateApproval, byDefault: true },
  { create: certificateSigning, byDefault: true },
  { create: certificateSubjectRestriction, byDefault: true },
  { create: defaultIngressClass, byDefault: true },
  { create: denyServiceExternalIPs, byDefault: false },
  { create: podTopologyLabels, byDefault: true },
  { create: nodeDeclaredFeatureValidator, byDefault: true },
  { create: podResizeValidator, byDefault: true },
  { create: rbacEscalation, byDefault: true },
  { create: mutatingAdmissionPolicies, byDefault: true },
  { create: mutatingWebhooks, byDefault: true },
  { create: validatingAdmissionPolicies, byDefault: true },
  { create: validatingWebhooks, byDefault: true },
  { create: resourceQuota, byDefault: true },
  { create: alwaysDeny, byDefault: false },
];
