export default `
StorageClass: A class of storage for dynamic provisioning.
  provisioner: Provisioner of the volumes.
  parameters: Settings for the provisioner.
  reclaimPolicy: Reclaim policy of provisioned volumes: Delete or Retain. Default: Delete.
  mountOptions: Options for mounting, such as ro or soft.
  allowVolumeExpansion: Whether PVCs can be expanded.
  volumeBindingMode: Immediate, or WaitForFirstConsumer to bind when a pod is scheduled. Default: Immediate.
  allowedTopologies: Topologies where volumes can be provisioned.
VolumeAttachment: A request to attach a volume to a node.
VolumeAttachmentSpec: The volume, node and attacher.
  attacher: CSI driver that attaches it.
  source: The volume.
  nodeName: The node.
VolumeAttachmentSource: The volume. Set exactly one field.
  persistentVolumeName: Name of a PersistentVolume.
  inlineVolumeSpec: Spec of an inline volume, which has no PersistentVolume.
VolumeAttachmentStatus: Observed state.
  attached: Whether it is attached.
  attachmentMetadata: What the driver needs for mounting.
  attachError: Last attach error.
  detachError: Last detach error.
VolumeError: A volume operation error.
  time: When it occurred.
  errorCode: The gRPC code of the error.
CSIDriver: Capabilities and requirements of a CSI driver.
CSIDriverSpec: Capabilities and requirements of a CSI driver.
  attachRequired: Whether volumes must be attached before they are mounted. Default: true.
  podInfoOnMount: Whether pod information is passed on mount. Default: false.
  volumeLifecycleModes: Persistent, Ephemeral or both. Default: Persistent.
  storageCapacity: Whether the scheduler considers the driver's reported capacity. Default: false.
  fsGroupPolicy: Whether fsGroup changes file ownership: ReadWriteOnceWithFSType, File or None.
  tokenRequests: Tokens of the pod's service account that the driver gets.
  requiresRepublish: Whether NodePublishVolume is called periodically to refresh content. Default: false.
  seLinuxMount: Whether volumes can be mounted with an SELinux label. Default: false.
  nodeAllocatableUpdatePeriodSeconds: Seconds between updates of a node's volume limit; at least 10. If unset, it is read only once.
  serviceAccountTokenInSecrets: Whether service account tokens are passed to the driver as secrets. Requires tokenRequests. Default: false.
  preventPodSchedulingIfMissing: Whether pods with volumes of the driver are kept off nodes that do not have it.
TokenRequest: A token that a driver gets.
  audience: Token audience.
CSINode: CSI drivers of a node.
CSINodeSpec: CSI drivers of a node.
  drivers: The drivers.
CSINodeDriver: A CSI driver of a node.
  nodeID: The driver's node ID.
  topologyKeys: Topology label keys.
  allocatable: The node's volume limit.
VolumeNodeResources: A node's volume limit.
  count: Maximum number of volumes.
CSIStorageCapacity: Available capacity of a StorageClass in a topology segment.
  nodeTopology: Nodes that can reach it.
  storageClassName: The class.
  capacity: Available capacity.
  maximumVolumeSize: Maximum volume size.
VolumeAttributesClass: Mutable volume attributes, such as IOPS.
  driverName: The CSI driver. Immutable.
  parameters: Driver-specific attributes. Immutable.
`;
