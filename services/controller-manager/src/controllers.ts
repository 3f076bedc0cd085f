import { startAttachDetachController } from "./attach-detach/controller.ts";
import { startCsrApprovingController } from "./certificates/approving-controller.ts";
import { startCsrCleaner } from "./certificates/cleaner.ts";
import { startCsrSigningController } from "./certificates/signing-controller.ts";
import type { ControllerDefinition } from "./context.ts";
import { startCronJobController } from "./cronjob/controller.ts";
import { startDaemonSetController } from "./daemonset/controller.ts";
import { startDeploymentController } from "./deployment/controller.ts";
import { startDeviceTaintEviction } from "./device-taints/controller.ts";
import { startDisruptionController } from "./disruption/controller.ts";
import { startEphemeralVolumeController } from "./ephemeral-volumes/controller.ts";
import { startGarbageCollector } from "./garbage-collector/controller.ts";
import { startAutoscalerController } from "./horizontal-pod-autoscaler/controller.ts";
import { startIngressActivation } from "./ingress-activation/controller.ts";
import { startJobController } from "./job/controller.ts";
import { startLocalVolumeProvisioner } from "./local-volumes/controller.ts";
import { startNamespaceController } from "./namespace/controller.ts";
import { startTaintEvictionController } from "./nodes/eviction-controller.ts";
import { startNodeIpamController } from "./nodes/ipam-controller.ts";
import { startNodeLifecycleController } from "./nodes/lifecycle-controller.ts";
import { startPodGarbageCollector } from "./nodes/pod-gc.ts";
import { startTtlController } from "./nodes/ttl-controller.ts";
import { startPersistentVolumeController } from "./persistent-volumes/controller.ts";
import { startClusterRoleAggregation } from "./rbac/aggregation.ts";
import { startReplicaSetController } from "./replicaset/controller.ts";
import { startReplicationController } from "./replicationcontroller/controller.ts";
import { startResourceClaimController } from "./resource-claims/controller.ts";
import { startResourceQuotaController } from "./resource-quota/controller.ts";
import { startServiceCidrController } from "./service-cidrs/controller.ts";
import { startServiceLoadBalancerController } from "./service-load-balancers/controller.ts";
import { startBootstrapSigner } from "./serviceaccount/bootstrap-signer.ts";
import { startServiceAccountController } from "./serviceaccount/default-account.ts";
import { startLegacyTokenCleaner } from "./serviceaccount/legacy-token-cleaner.ts";
import { startRootCaPublisher } from "./serviceaccount/root-ca.ts";
import { startTokenCleaner } from "./serviceaccount/token-cleaner.ts";
import { startServiceAccountTokenController } from "./serviceaccount/token-controller.ts";
import { startEndpointsController } from "./services/endpoints-controller.ts";
import { startMirroringController } from "./services/mirroring-controller.ts";
import { startEndpointSliceController } from "./services/slice-controller.ts";
import { startStatefulSetController } from "./statefulset/controller.ts";
import {
  startAttributesClassProtection,
  startClaimProtection,
  startVolumeProtection,
} from "./storage-protection/controller.ts";
import { startTtlAfterFinishedController } from "./ttl-after-finished/controller.ts";
import { startPolicyStatusController } from "./validating-admission-policy-status/controller.ts";
import { startVolumeExpander } from "./volume-expansion/controller.ts";

/** All controllers of the manager, with upstream's names. */
export const CONTROLLERS: ControllerDefinition[] = [
  {
    name: "deployment-controller",
    alias: "deployment",
    account: "deployment-controller",
    start: startDeploymentController,
  },
  {
    name: "replicaset-controller",
    alias: "replicaset",
    account: "replicaset-controller",
    start: startReplicaSetController,
  },
  {
    name: "daemonset-controller",
    alias: "daemonset",
    account: "daemon-set-controller",
    start: startDaemonSetController,
  },
  {
    name: "replicationcontroller-controller",
    alias: "replicationcontroller",
    account: "replication-controller",
    start: startReplicationController,
  },
  {
    name: "statefulset-controller",
    alias: "statefulset",
    account: "statefulset-controller",
    start: startStatefulSetController,
  },
  { name: "job-controller", alias: "job", account: "job-controller", start: startJobController },
  {
    name: "cronjob-controller",
    alias: "cronjob",
    account: "cronjob-controller",
    start: startCronJobController,
  },
  {
    name: "ttl-after-finished-controller",
    alias: "ttl-after-finished",
    account: "ttl-after-finished-controller",
    start: startTtlAfterFinishedController,
  },
  {
    name: "horizontal-pod-autoscaler-controller",
    alias: "horizontalpodautoscaling",
    account: "horizontal-pod-autoscaler",
    start: startAutoscalerController,
  },
  {
    name: "disruption-controller",
    alias: "disruption",
    account: "disruption-controller",
    start: startDisruptionController,
  },
  {
    name: "endpoints-controller",
    alias: "endpoint",
    account: "endpoint-controller",
    start: startEndpointsController,
  },
  {
    name: "endpointslice-controller",
    alias: "endpointslice",
    account: "endpointslice-controller",
    start: startEndpointSliceController,
  },
  {
    name: "endpointslice-mirroring-controller",
    alias: "endpointslicemirroring",
    account: "endpointslicemirroring-controller",
    start: startMirroringController,
  },
  {
    name: "service-lb-controller",
    alias: "service",
    account: "service-controller",
    start: startServiceLoadBalancerController,
  },
  {
    name: "service-cidr-controller",
    alias: "service-cidr",
    account: "service-cidrs-controller",
    start: startServiceCidrController,
  },
  {
    name: "namespace-controller",
    alias: "namespace",
    account: "namespace-controller",
    rateFactors: { perSecond: 20, burst: 100 },
    start: startNamespaceController,
  },
  {
    name: "garbage-collector-controller",
    alias: "garbagecollector",
    account: "generic-garbage-collector",
    rateFactors: { perSecond: 2, burst: 1 },
    start: startGarbageCollector,
  },
  {
    name: "resourcequota-controller",
    alias: "resourcequota",
    account: "resourcequota-controller",
    start: startResourceQuotaController,
  },
  {
    name: "serviceaccount-controller",
    alias: "serviceaccount",
    account: "service-account-controller",
    start: startServiceAccountController,
  },
  {
    name: "root-ca-certificate-publisher-controller",
    alias: "root-ca-cert-publisher",
    account: "root-ca-cert-publisher",
    start: startRootCaPublisher,
  },
  {
    name: "serviceaccount-token-controller",
    alias: "serviceaccount-token",
    start: startServiceAccountTokenController,
  },
  {
    name: "certificatesigningrequest-approving-controller",
    alias: "csrapproving",
    account: "certificate-controller",
    start: startCsrApprovingController,
  },
  {
    name: "certificatesigningrequest-signing-controller",
    alias: "csrsigning",
    account: "certificate-controller",
    start: startCsrSigningController,
  },
  {
    name: "certificatesigningrequest-cleaner-controller",
    alias: "csrcleaner",
    account: "certificate-controller",
    start: startCsrCleaner,
  },
  {
    name: "node-ipam-controller",
    alias: "nodeipam",
    account: "node-controller",
    start: startNodeIpamController,
  },
  {
    name: "node-lifecycle-controller",
    alias: "nodelifecycle",
    account: "node-controller",
    start: startNodeLifecycleController,
  },
  {
    name: "taint-eviction-controller",
    alias: "taint-eviction",
    account: "node-controller",
    start: startTaintEvictionController,
  },
  {
    name: "device-taint-eviction-controller",
    alias: "device-taint-eviction",
    account: "device-taint-eviction-controller",
    start: startDeviceTaintEviction,
  },
  {
    name: "pod-garbage-collector-controller",
    alias: "podgc",
    account: "pod-garbage-collector",
    start: startPodGarbageCollector,
  },
  {
    name: "clusterrole-aggregation-controller",
    alias: "clusterrole-aggregation",
    account: "clusterrole-aggregation-controller",
    start: startClusterRoleAggregation,
  },
  {
    name: "bootstrap-signer-controller",
    alias: "bootstrapsigner",
    account: "bootstrap-signer",
    start: startBootstrapSigner,
  },
  {
    name: "token-cleaner-controller",
    alias: "tokencleaner",
    account: "token-cleaner",
    start: startTokenCleaner,
  },
  {
    name: "legacy-serviceaccount-token-cleaner-controller",
    alias: "legacy-service-account-token-cleaner",
    account: "legacy-service-account-token-cleaner",
    start: startLegacyTokenCleaner,
  },
  {
    name: "persistentvolumeclaim-protection-controller",
    alias: "pvc-protection",
    account: "pvc-protection-controller",
    start: startClaimProtection,
  },
  {
    name: "persistentvolume-protection-controller",
    alias: "pv-protection",
    account: "pv-protection-controller",
    start: startVolumeProtection,
  },
  {
    name: "volumeattributesclass-protection-controller",
    alias: "volumeattributesclass-protection",
    account: "volumeattributesclass-protection-controller",
    start: startAttributesClassProtection,
  },
  {
    name: "persistentvolume-binder-controller",
    alias: "persistentvolume-binder",
    account: "persistent-volume-binder",
    start: startPersistentVolumeController,
  },
  {
    name: "persistentvolume-attach-detach-controller",
    alias: "attachdetach",
    account: "attachdetach-controller",
    start: startAttachDetachController,
  },
  {
    name: "ephemeral-volume-controller",
    alias: "ephemeral-volume",
    account: "ephemeral-volume-controller",
    start: startEphemeralVolumeController,
  },
  {
    name: "resourceclaim-controller",
    alias: "resource-claim-controller",
    account: "resource-claim-controller",
    start: startResourceClaimController,
  },
  {
    name: "persistentvolume-expander-controller",
    alias: "persistentvolume-expander",
    account: "expand-controller",
    start: startVolumeExpander,
  },
  {
    name: "local-volume-provisioner-controller",
    alias: "local-volume-provisioner",
    account: "local-volume-provisioner",
    start: startLocalVolumeProvisioner,
  },
  {
    name: "ingress-activation-controller",
    alias: "ingress-activation",
    account: "ingress-activation",
    start: startIngressActivation,
  },
  { name: "ttl-controller", alias: "ttl", account: "ttl-controller", start: startTtlController },
  {
    name: "validatingadmissionpolicy-status-controller",
    alias: "validatingadmissionpolicy-status",
    account: "validatingadmissionpolicy-status-controller",
    start: startPolicyStatusController,
  },
];

/**
 * Returns the controllers that `--controllers` selects: "*" stands for all, "foo" adds one, and
 * "-foo" removes one.
 * @throws Error if a name is unknown
 */
export function selectControllers(
  desired: string[],
  all: ControllerDefinition[] = CONTROLLERS,
): ControllerDefinition[] {
  for (const name of desired) {
    const bare = name.replace(/^-/, "");
    if (bare !== "*" && !all.some((c) => c.name === bare || c.alias === bare)) {
      throw new Error(`"${name}" is not in the list of known controllers`);
    }
  }
  const names = (c: ControllerDefinition, prefix = "") =>
    desired.includes(prefix + c.name) || desired.includes(prefix + c.alias);
  return all.filter((c) => !names(c, "-") && (names(c) || desired.includes("*")));
}
