/**
 * The Kubernetes feature gates that Flotilla implements. These features are always enabled, so each
 * gate behaves as if locked to true. All other gates are rejected as unrecognized.
 */
const LOCKED_ON = new Set([
  "APIPriorityAndFairness",
  "AdmissionWebhookMatchConditions",
  "AnonymousAuthConfigurableEndpoints",
  "AuthorizePodWebsocketUpgradeCreatePermission",
  "CRDObservedGenerationTracking",
  "CRDValidationRatcheting",
  "CSIServiceAccountTokenSecrets",
  "ComponentFlagz",
  "ComponentStatusz",
  "ConstrainedImpersonation",
  "ContainerRestartRules",
  "CustomResourceFieldSelectors",
  "CustomResourceValidationExpressions",
  "DRAAdminAccess",
  "DRAConsumableCapacity",
  "DRADeviceBindingConditions",
  "DRADeviceTaints",
  "DRAExtendedResource",
  "DRAPartitionableDevices",
  "DRAPrioritizedList",
  "DRAResourceClaimDeviceStatus",
  "DeploymentReplicaSetTerminatingReplicas",
  "DynamicResourceAllocation",
  "EnvFiles",
  "EphemeralContainers",
  "HPAConfigurableTolerance",
  "HostnameOverride",
  "ImageVolume",
  "InPlacePodLevelResourcesVerticalScaling",
  "InPlacePodVerticalScaling",
  "InPlacePodVerticalScalingInitContainers",
  "JobBackoffLimitPerIndex",
  "JobManagedBy",
  "JobPodFailurePolicy",
  "JobPodReplacementPolicy",
  "JobSuccessPolicy",
  "KubeletCrashLoopBackOffMax",
  "KubeletEnsureSecretPulledImages",
  "KubeletFineGrainedAuthz",
  "KubeletPSI",
  "MatchLabelKeysInPodAffinity",
  "MatchLabelKeysInPodTopologySpread",
  "MatchLabelKeysInPodTopologySpreadSelectorMerge",
  "MinDomainsInPodTopologySpread",
  "MultiCIDRServiceAllocator",
  "MutableCSINodeAllocatableCount",
  "MutablePodResourcesForSuspendedJobs",
  "MutableSchedulingDirectivesForSuspendedJobs",
  "MutatingAdmissionPolicy",
  "NFTablesProxyMode",
  "NodeDeclaredFeatures",
  "NodeInclusionPolicyInPodTopologySpread",
  "NodeLogQuery",
  "OrderedNamespaceDeletion",
  "PDBUnhealthyPodEvictionPolicy",
  "PodLevelResources",
  "PodLifecycleSleepAction",
  "PodLifecycleSleepActionAllowZero",
  "PodObservedGenerationTracking",
  "PodReadyToStartContainersCondition",
  "PodSchedulingReadiness",
  "PodTopologyLabelsAdmission",
  "PreferSameTrafficDistribution",
  "ProcMountType",
  "RecoverVolumeExpansionFailure",
  "RecursiveReadOnlyMounts",
  "RelaxedDNSSearchValidation",
  "RelaxedEnvironmentVariableValidation",
  "RelaxedServiceNameValidation",
  "ResourceHealthStatus",
  "RestartAllContainersOnContainerExits",
  "ServerSideApply",
  "ServiceTrafficDistribution",
  "SidecarContainers",
  "StatefulSetAutoDeletePVC",
  "StatefulSetStartOrdinal",
  "StrictIPCIDRValidation",
  "StructuredAuthenticationConfiguration",
  "SupplementalGroupsPolicy",
  "TopologyAwareHints",
  "UserNamespacesSupport",
  "ValidatingAdmissionPolicy",
  "VolumeAttributesClass",
  "WatchList",
]);

/**
 * Returns upstream's error message if the gate values are invalid, or undefined.
 * @param optional additional gates of a component, which can be disabled
 */
export function featureGateProblem(
  gates: Readonly<Record<string, string>>,
  optional: readonly string[] = [],
): string | undefined {
  for (const [name, value] of Object.entries(gates)) {
    if (!LOCKED_ON.has(name) && !optional.includes(name))
      return `unrecognized feature gate: ${name}`;
    if (!/^(true|false|t|f|1|0)$/i.test(value))
      return `invalid value of ${name}=${value}, use true or false`;
    if (!isOn(value) && !optional.includes(name))
      return `cannot set feature gate ${name} to ${value}, feature is locked to true`;
  }
  return undefined;
}

/**
 * Whether a gate that defaults to true is enabled.
 * @param value the user's setting, if any
 */
export const isOn = (value = "true"): boolean => /^(true|t|1)$/i.test(value);
