/**
 * The members of upstream's internal types, whose names and order some messages show. Each line has
 * a type and its members. `*` marks a pointer, which is null while it is unset. `=` is followed by
 * the member's name in version v1, if it isn't the same in lower case. The metadata of templates is
 * a part of the type itself.
 */
export const LAYOUTS = `
apiextensions.CustomResourceColumnDefinition Name Type Format Description Priority JSONPath
apiextensions.CustomResourceDefinitionVersion Name Served Storage Deprecated DeprecationWarning* Schema* Subresources* AdditionalPrinterColumns SelectableFields
apiextensions.CustomResourceSubresourceScale SpecReplicasPath StatusReplicasPath LabelSelectorPath*
apiextensions.CustomResourceSubresourceStatus 
apiextensions.CustomResourceSubresources Status* Scale*
apiextensions.CustomResourceValidation OpenAPIV3Schema*
apiextensions.ExternalDocumentation Description URL
apiextensions.JSONSchemaProps ID Schema=$schema Ref*=$ref Description Type Nullable Format Title Default* Maximum* ExclusiveMaximum Minimum* ExclusiveMinimum MaxLength* MinLength* Pattern MaxItems* MinItems* UniqueItems MultipleOf* Enum MaxProperties* MinProperties* Required Items* AllOf OneOf AnyOf Not* Properties AdditionalProperties* PatternProperties Dependencies* AdditionalItems* Definitions* ExternalDocs* Example* XPreserveUnknownFields*=x-kubernetes-preserve-unknown-fields XEmbeddedResource=x-kubernetes-embedded-resource XIntOrString=x-kubernetes-int-or-string XListMapKeys=x-kubernetes-list-map-keys XListType*=x-kubernetes-list-type XMapType*=x-kubernetes-map-type XValidations=x-kubernetes-validations
apiextensions.SelectableField JSONPath
apiextensions.ValidationRule Rule Message MessageExpression Reason* FieldPath OptionalOldSelf*
apps.DaemonSetUpdateStrategy Type RollingUpdate*
apps.DeploymentStrategy Type RollingUpdate*
apps.RollingUpdateDaemonSet MaxUnavailable MaxSurge
apps.RollingUpdateDeployment MaxUnavailable MaxSurge
apps.RollingUpdateStatefulSetStrategy Partition MaxUnavailable*
apps.StatefulSetUpdateStrategy Type RollingUpdate*
authorization.NonResourceAttributes Path Verb
batch.PodFailurePolicy Rules
batch.PodFailurePolicyOnExitCodesRequirement ContainerName* Operator Values
batch.PodFailurePolicyOnPodConditionsPattern Type Status
batch.PodFailurePolicyRule Action OnExitCodes* OnPodConditions
batch.SuccessPolicy Rules
batch.SuccessPolicyRule SucceededIndexes* SucceededCount*
core.AWSElasticBlockStoreVolumeSource VolumeID FSType Partition ReadOnly
core.Affinity NodeAffinity* PodAffinity* PodAntiAffinity*
core.AppArmorProfile Type LocalhostProfile*
core.AzureDiskVolumeSource DiskName DataDiskURI=diskURI CachingMode* FSType* ReadOnly* Kind*
core.AzureFilePersistentVolumeSource SecretName ShareName ReadOnly SecretNamespace*
core.AzureFileVolumeSource SecretName ShareName ReadOnly
core.CSIPersistentVolumeSource Driver VolumeHandle ReadOnly FSType VolumeAttributes ControllerPublishSecretRef* NodeStageSecretRef* NodePublishSecretRef* ControllerExpandSecretRef* NodeExpandSecretRef*
core.CSIVolumeSource Driver ReadOnly* FSType* VolumeAttributes NodePublishSecretRef*
core.Capabilities Add Drop
core.CephFSPersistentVolumeSource Monitors Path User SecretFile SecretRef* ReadOnly
core.CephFSVolumeSource Monitors Path User SecretFile SecretRef* ReadOnly
core.CinderPersistentVolumeSource VolumeID FSType ReadOnly SecretRef*
core.CinderVolumeSource VolumeID FSType ReadOnly SecretRef*
core.ClusterTrustBundleProjection Name* SignerName* LabelSelector* Optional* Path
core.ConfigMapEnvSource Name Optional*
core.ConfigMapKeySelector Name Key Optional*
core.ConfigMapProjection Name Items Optional*
core.ConfigMapVolumeSource Name Items DefaultMode* Optional*
core.Container Name Image Command Args WorkingDir Ports EnvFrom Env Resources ResizePolicy RestartPolicy* RestartPolicyRules VolumeMounts VolumeDevices LivenessProbe* ReadinessProbe* StartupProbe* Lifecycle* TerminationMessagePath TerminationMessagePolicy ImagePullPolicy SecurityContext* Stdin StdinOnce TTY
core.ContainerPort Name HostPort ContainerPort Protocol HostIP
core.ContainerResizePolicy ResourceName RestartPolicy
core.ContainerRestartRule Action ExitCodes*
core.ContainerRestartRuleOnExitCodes Operator Values
core.DownwardAPIProjection Items
core.DownwardAPIVolumeFile Path FieldRef* ResourceFieldRef* Mode*
core.DownwardAPIVolumeSource Items DefaultMode*
core.EmptyDirVolumeSource Medium SizeLimit*
core.EnvFromSource Prefix ConfigMapRef* SecretRef*
core.EnvVar Name Value ValueFrom*
core.EnvVarSource FieldRef* ResourceFieldRef* ConfigMapKeyRef* SecretKeyRef* FileKeyRef*
core.EphemeralContainer Name Image Command Args WorkingDir Ports EnvFrom Env Resources ResizePolicy RestartPolicy* RestartPolicyRules VolumeMounts VolumeDevices LivenessProbe* ReadinessProbe* StartupProbe* Lifecycle* TerminationMessagePath TerminationMessagePolicy ImagePullPolicy SecurityContext* Stdin StdinOnce TTY TargetContainerName
core.EphemeralVolumeSource VolumeClaimTemplate*
core.EventSource Component Host
core.ExecAction Command
core.FCVolumeSource TargetWWNs Lun* FSType ReadOnly WWIDs
core.FileKeySelector VolumeName Path Key Optional*
core.FlexPersistentVolumeSource Driver FSType SecretRef* ReadOnly Options
core.FlexVolumeSource Driver FSType SecretRef* ReadOnly Options
core.FlockerVolumeSource DatasetName DatasetUUID
core.GCEPersistentDiskVolumeSource PDName FSType Partition ReadOnly
core.GRPCAction Port Service*
core.GitRepoVolumeSource Repository Revision Directory
core.GlusterfsPersistentVolumeSource EndpointsName=endpoints Path ReadOnly EndpointsNamespace*
core.GlusterfsVolumeSource EndpointsName=endpoints Path ReadOnly
core.HTTPGetAction Path Port Host Scheme HTTPHeaders
core.HTTPHeader Name Value
core.HostAlias IP Hostnames
core.HostIP IP
core.HostPathVolumeSource Path Type*
core.ISCSIPersistentVolumeSource TargetPortal IQN Lun ISCSIInterface FSType ReadOnly Portals DiscoveryCHAPAuth=chapAuthDiscovery SessionCHAPAuth=chapAuthSession SecretRef* InitiatorName*
core.ISCSIVolumeSource TargetPortal IQN Lun ISCSIInterface FSType ReadOnly Portals DiscoveryCHAPAuth=chapAuthDiscovery SessionCHAPAuth=chapAuthSession SecretRef* InitiatorName*
core.ImageVolumeSource Reference PullPolicy
core.KeyToPath Key Path Mode*
core.Lifecycle PostStart* PreStop* StopSignal*
core.LifecycleHandler Exec* HTTPGet* TCPSocket* Sleep*
core.LocalObjectReference Name
core.LocalVolumeSource Path FSType*
core.NFSVolumeSource Server Path ReadOnly
core.NodeAddress Type Address
core.NodeAffinity RequiredDuringSchedulingIgnoredDuringExecution* PreferredDuringSchedulingIgnoredDuringExecution
core.NodeSelector NodeSelectorTerms
core.NodeSelectorRequirement Key Operator Values
core.NodeSelectorTerm MatchExpressions MatchFields
core.ObjectFieldSelector APIVersion FieldPath
core.ObjectReference Kind Namespace Name UID APIVersion ResourceVersion FieldPath
core.PersistentVolumeClaimSpec AccessModes Selector* Resources VolumeName StorageClassName* VolumeMode* DataSource* DataSourceRef* VolumeAttributesClassName*
core.PersistentVolumeClaimTemplate ...ObjectMeta Spec
core.PersistentVolumeClaimVolumeSource ClaimName ReadOnly
core.PersistentVolumeSource GCEPersistentDisk* AWSElasticBlockStore* HostPath* Glusterfs* NFS* RBD* Quobyte* ISCSI* FlexVolume* Cinder* CephFS* FC* Flocker* AzureFile* VsphereVolume* AzureDisk* PhotonPersistentDisk* PortworxVolume* ScaleIO* Local* StorageOS* CSI*
core.PersistentVolumeSpec Capacity GCEPersistentDisk* AWSElasticBlockStore* HostPath* Glusterfs* NFS* RBD* Quobyte* ISCSI* FlexVolume* Cinder* CephFS* FC* Flocker* AzureFile* VsphereVolume* AzureDisk* PhotonPersistentDisk* PortworxVolume* ScaleIO* Local* StorageOS* CSI* AccessModes ClaimRef* PersistentVolumeReclaimPolicy StorageClassName MountOptions VolumeMode* NodeAffinity* VolumeAttributesClassName*
core.PhotonPersistentDiskVolumeSource PdID FSType
core.PodAffinity RequiredDuringSchedulingIgnoredDuringExecution PreferredDuringSchedulingIgnoredDuringExecution
core.PodAffinityTerm LabelSelector* Namespaces TopologyKey NamespaceSelector* MatchLabelKeys MismatchLabelKeys
core.PodAntiAffinity RequiredDuringSchedulingIgnoredDuringExecution PreferredDuringSchedulingIgnoredDuringExecution
core.PodCertificateProjection SignerName KeyType MaxExpirationSeconds* CredentialBundlePath KeyPath CertificateChainPath UserAnnotations
core.PodDNSConfig Nameservers Searches Options
core.PodDNSConfigOption Name Value*
core.PodIP IP
core.PodOS Name
core.PodReadinessGate ConditionType
core.PodResourceClaim Name ResourceClaimName* ResourceClaimTemplateName*
core.PodSchedulingGate Name
core.PodSchedulingGroup PodGroupName*
core.PodSecurityContext SELinuxOptions* WindowsOptions* RunAsUser* RunAsGroup* RunAsNonRoot* SupplementalGroups SupplementalGroupsPolicy* FSGroup* FSGroupChangePolicy* Sysctls SeccompProfile* AppArmorProfile* SELinuxChangePolicy*
core.PodSpec Volumes InitContainers Containers EphemeralContainers RestartPolicy TerminationGracePeriodSeconds* ActiveDeadlineSeconds* DNSPolicy NodeSelector ServiceAccountName AutomountServiceAccountToken* NodeName SecurityContext* ImagePullSecrets Hostname Subdomain SetHostnameAsFQDN* Affinity* SchedulerName Tolerations HostAliases PriorityClassName Priority* PreemptionPolicy* DNSConfig* ReadinessGates RuntimeClassName* Overhead EnableServiceLinks* TopologySpreadConstraints OS* SchedulingGates ResourceClaims Resources* HostnameOverride* SchedulingGroup*
core.PodTemplateSpec ...ObjectMeta Spec
core.PortworxVolumeSource VolumeID FSType ReadOnly
core.PreferredSchedulingTerm Weight Preference
core.Probe Exec* HTTPGet* TCPSocket* GRPC* InitialDelaySeconds TimeoutSeconds PeriodSeconds SuccessThreshold FailureThreshold TerminationGracePeriodSeconds*
core.ProjectedVolumeSource Sources DefaultMode*
core.QuobyteVolumeSource Registry Volume ReadOnly User Group Tenant
core.RBDPersistentVolumeSource CephMonitors=monitors RBDImage=image FSType RBDPool=pool RadosUser=user Keyring SecretRef* ReadOnly
core.RBDVolumeSource CephMonitors=monitors RBDImage=image FSType RBDPool=pool RadosUser=user Keyring SecretRef* ReadOnly
core.ResourceClaim Name Request
core.ResourceFieldSelector ContainerName Resource Divisor
core.ResourceRequirements Limits Requests Claims
core.SELinuxOptions User Role Type Level
core.ScaleIOPersistentVolumeSource Gateway System SecretRef* SSLEnabled ProtectionDomain StoragePool StorageMode VolumeName FSType ReadOnly
core.ScaleIOVolumeSource Gateway System SecretRef* SSLEnabled ProtectionDomain StoragePool StorageMode VolumeName FSType ReadOnly
core.ScopeSelector MatchExpressions
core.ScopedResourceSelectorRequirement ScopeName Operator Values
core.SeccompProfile Type LocalhostProfile*
core.SecretEnvSource Name Optional*
core.SecretKeySelector Name Key Optional*
core.SecretProjection Name Items Optional*
core.SecretReference Name Namespace
core.SecretVolumeSource SecretName Items DefaultMode* Optional*
core.SecurityContext Capabilities* Privileged* SELinuxOptions* WindowsOptions* RunAsUser* RunAsGroup* RunAsNonRoot* ReadOnlyRootFilesystem* AllowPrivilegeEscalation* ProcMount* SeccompProfile* AppArmorProfile*
core.ServiceAccountTokenProjection Audience ExpirationSeconds Path
core.ServicePort Name Protocol AppProtocol* Port TargetPort NodePort
core.SleepAction Seconds
core.StorageOSPersistentVolumeSource VolumeName VolumeNamespace FSType ReadOnly SecretRef*
core.StorageOSVolumeSource VolumeName VolumeNamespace FSType ReadOnly SecretRef*
core.Sysctl Name Value
core.TCPSocketAction Port Host
core.Taint Key Value Effect TimeAdded*
core.Toleration Key Operator Value Effect TolerationSeconds*
core.TopologySpreadConstraint MaxSkew TopologyKey WhenUnsatisfiable LabelSelector* MinDomains* NodeAffinityPolicy* NodeTaintsPolicy* MatchLabelKeys
core.TypedLocalObjectReference APIGroup* Kind Name
core.TypedObjectReference APIGroup* Kind Name Namespace*
core.Volume Name HostPath* EmptyDir* GCEPersistentDisk* AWSElasticBlockStore* GitRepo* Secret* NFS* ISCSI* Glusterfs* PersistentVolumeClaim* RBD* Quobyte* FlexVolume* Cinder* CephFS* Flocker* DownwardAPI* FC* AzureFile* ConfigMap* VsphereVolume* AzureDisk* PhotonPersistentDisk* Projected* PortworxVolume* ScaleIO* StorageOS* CSI* Ephemeral* Image*
core.VolumeDevice Name DevicePath
core.VolumeMount Name ReadOnly RecursiveReadOnly* MountPath SubPath MountPropagation* SubPathExpr
core.VolumeNodeAffinity Required*
core.VolumeProjection Secret* DownwardAPI* ConfigMap* ServiceAccountToken* ClusterTrustBundle* PodCertificate*
core.VolumeResourceRequirements Limits Requests
core.VsphereVirtualDiskVolumeSource VolumePath FSType StoragePolicyName StoragePolicyID
core.WeightedPodAffinityTerm Weight PodAffinityTerm
core.WindowsSecurityContextOptions GMSACredentialSpecName* GMSACredentialSpec* RunAsUserName* HostProcess*
flowcontrol.FlowDistinguisherMethod Type
policy.PodDisruptionBudgetSpec MinAvailable* Selector* MaxUnavailable* UnhealthyPodEvictionPolicy*
rbac.RoleRef APIGroup Kind Name
resource.AllocatedDeviceStatus Driver Pool Device ShareID* Conditions Data* NetworkData*
resource.AllocationResult Devices NodeSelector* AllocationTimestamp*
resource.CELDeviceSelector Expression
resource.CapacityRequestPolicy Default* ValidValues ValidRange*
resource.CapacityRequestPolicyRange Min* Max* Step*
resource.CapacityRequirements Requests
resource.Counter Value
resource.CounterSet Name Counters
resource.Device Name Attributes Capacity ConsumesCounters NodeName* NodeSelector* AllNodes* Taints BindsToNode* BindingConditions BindingFailureConditions AllowMultipleAllocations* NodeAllocatableResourceMappings
resource.DeviceAllocationConfiguration Source Requests Opaque*
resource.DeviceAllocationResult Results Config
resource.DeviceAttribute IntValue*=int BoolValue*=bool StringValue*=string VersionValue*=version IntValues=ints BoolValues=bools StringValues=strings VersionValues=versions
resource.DeviceCapacity Value RequestPolicy*
resource.DeviceClaim Requests Constraints Config
resource.DeviceClaimConfiguration Requests Opaque*
resource.DeviceConstraint Requests MatchAttribute* DistinctAttribute*
resource.DeviceCounterConsumption CounterSet Counters
resource.DeviceRequest Name Exactly* FirstAvailable
resource.DeviceRequestAllocationResult Request Driver Pool Device AdminAccess* Tolerations BindingConditions BindingFailureConditions ShareID* ConsumedCapacity
resource.DeviceSelector CEL*
resource.DeviceSubRequest Name DeviceClassName Selectors AllocationMode Count Tolerations Capacity*
resource.DeviceTaint Key Value Effect TimeAdded*
resource.DeviceToleration Key Operator Value Effect TolerationSeconds*
resource.ExactDeviceRequest DeviceClassName Selectors AllocationMode Count AdminAccess* Tolerations Capacity*
resource.NetworkDeviceData InterfaceName IPs HardwareAddress
resource.NodeAllocatableResourceMapping CapacityKey* AllocationMultiplier*
resource.OpaqueDeviceConfiguration Driver Parameters
resource.ResourceClaimSpec Devices
resource.ResourceClaimTemplateSpec ...ObjectMeta Spec
resource.ResourcePool Name Generation ResourceSliceCount
resource.ResourceSliceSpec Driver Pool NodeName* NodeSelector* AllNodes* Devices PerDeviceNodeSelection* SharedCounters
storage.CSINodeDriver Name NodeID TopologyKeys Allocatable*
storage.VolumeAttachmentSource PersistentVolumeName* InlineVolumeSpec*
storage.VolumeAttachmentSpec Attacher Source NodeName
storage.VolumeNodeResources Count*
`;
