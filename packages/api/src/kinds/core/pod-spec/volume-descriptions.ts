export default `
Volume: Storage that the containers of a pod may mount: a name and one source.
  name: Name of the volume, unique in the pod.
  hostPath: A file or directory of the node.
  emptyDir: An empty directory that lives as long as the pod.
  gcePersistentDisk: Deprecated: a GCE persistent disk.
  awsElasticBlockStore: Deprecated: an AWS EBS volume.
  gitRepo: Deprecated: a copy of a git repository.
  secret: A Secret's keys as files.
  nfs: An NFS export.
  iscsi: A disk of an iSCSI target.
  glusterfs: Deprecated: a Glusterfs volume.
  persistentVolumeClaim: The volume that a claim in the same namespace is bound to.
  rbd: Deprecated: a Rados block device.
  flexVolume: Deprecated: a volume of an exec-based plugin.
  cinder: Deprecated: a volume of OpenStack Cinder.
  cephfs: Deprecated: a CephFS directory.
  flocker: Deprecated: a Flocker volume.
  downwardAPI: Fields of the pod as files.
  fc: A Fibre Channel disk.
  azureFile: Deprecated: an Azure file share.
  configMap: A ConfigMap's keys as files.
  vsphereVolume: Deprecated: a vSphere disk.
  quobyte: Deprecated: a Quobyte volume.
  azureDisk: Deprecated: an Azure data disk.
  photonPersistentDisk: Deprecated: a disk of Photon Controller.
  projected: Several sources in one directory.
  portworxVolume: Deprecated: a Portworx volume.
  scaleIO: Deprecated: a ScaleIO volume.
  storageos: Deprecated: a StorageOS volume.
  csi: An inline ephemeral CSI volume.
  ephemeral: A volume backed by a PVC that is created and deleted with the pod.
  image: The content of a container image.
VolumeMount: A volume mount in a container.
  name: Name of the volume.
  recursiveReadOnly: Whether submounts are read-only too: Disabled, IfPossible or Enabled.
  mountPath: Path in the container.
  subPath: Path in the volume to mount instead of its root.
  mountPropagation: Mount propagation: None, HostToContainer or Bidirectional.
  subPathExpr: Like subPath, but expands $(NAME) environment variables.
VolumeMountStatus: A mount of a container.
  mountPath: Path in the container.
  recursiveReadOnly: Whether submounts are read-only too.
  volumeStatus: Status of the mounted volume.
VolumeStatus: Status of a mounted volume.
  image: The image of an image volume.
ImageVolumeStatus: The image behind a volume.
  imageRef: The image with its digest.
VolumeDevice: A raw block volume in a container.
  name: Name of the claim's volume in the pod.
  devicePath: Path of the device in the container.
KeyToPath: Maps a key to a file.
  key: The key.
  path: Relative path of the file.
  mode: Permissions of the file.
HostPathVolumeSource: A file or directory of the node.
  path: Path on the node.
  type: Required path type: Directory, DirectoryOrCreate, File, FileOrCreate, Socket, CharDevice, BlockDevice. Default: no check.
EmptyDirVolumeSource: An empty directory.
  medium: "" for the node's disk, Memory for tmpfs.
  sizeLimit: Maximum size.
SecretVolumeSource: A Secret's keys as files.
  secretName: Name of the Secret.
  items: Keys to project, with their paths. Default: all keys.
  defaultMode: Permissions of the files. Default: 0644.
ConfigMapVolumeSource: A ConfigMap's keys as files.
  name: Name of the ConfigMap.
  items: Keys to project, with their paths. Default: all keys.
  defaultMode: Permissions of the files. Default: 0644.
SecretProjection = SecretVolumeSource: A Secret in a projected volume.
ConfigMapProjection = ConfigMapVolumeSource: A ConfigMap in a projected volume.
DownwardAPIVolumeSource: Fields of the pod as files.
  items: The files.
  defaultMode: Permissions of the files. Default: 0644.
DownwardAPIProjection = DownwardAPIVolumeSource: Pod fields in a projected volume.
DownwardAPIVolumeFile: A file with a field of the pod.
  path: Relative path of the file.
  fieldRef: The field.
  resourceFieldRef: The request or limit.
  mode: Permissions of the file.
ProjectedVolumeSource: Several sources in one directory.
  sources: The sources.
  defaultMode: Permissions of the files. Default: 0644.
VolumeProjection: One source of a projected volume.
  secret: Keys of a Secret.
  downwardAPI: Fields of the pod.
  configMap: Keys of a ConfigMap.
  serviceAccountToken: A token of the pod's service account.
  clusterTrustBundle: Certificates of a ClusterTrustBundle.
  podCertificate: A private key and a certificate for the pod.
ServiceAccountTokenProjection: A token that is renewed while the pod runs.
  audience: Token audience. Default: the API server.
  expirationSeconds: How long a token is valid; at least 600. Default: 3600.
  path: Relative path of the file.
ClusterTrustBundleProjection: Certificates as a file.
  name: Name of one bundle.
  signerName: All bundles of this signer.
  path: Relative path of the file.
PodCertificateProjection: A private key and a certificate for the pod, renewed while it runs.
  signerName: Signer that issues the certificate.
  keyType: Type of the private key, such as ED25519 or ECDSAP256.
  maxExpirationSeconds: Maximum certificate lifetime in seconds.
  credentialBundlePath: Relative path of one file with the key and the certificates.
  keyPath: Relative path of the key's file.
  certificateChainPath: Relative path of the certificates' file.
  userAnnotations: Annotations passed to the signer.
ImageVolumeSource: The content of an image.
  reference: The image.
  pullPolicy: When it is pulled: Always, Never or IfNotPresent.
EphemeralVolumeSource: A PVC created with the pod.
  volumeClaimTemplate: Template for the PVC.
PersistentVolumeClaimTemplate: Template for a PVC.
  spec: The claim's spec.
PersistentVolumeClaimVolumeSource: The volume of a claim.
  claimName: Name of the claim.
GitRepoVolumeSource: A copy of a git repository.
  repository: URL of the repository.
  revision: Commit to check out.
  directory: Directory to clone into.
NFSVolumeSource: An NFS export.
  server: Hostname or address of the server.
  path: Path that the server exports.
LocalVolumeSource: A disk or directory of one node.
  path: Path on the node.
CSIVolumeSource: An inline ephemeral CSI volume.
  driver: Name of the driver.
  volumeAttributes: Settings for the driver.
  nodePublishSecretRef: Secret for NodePublishVolume.
CSIPersistentVolumeSource: A volume of a CSI driver.
  driver: Name of the driver.
  volumeHandle: The driver's volume ID.
  volumeAttributes: Settings for the driver.
  controllerPublishSecretRef: Secret for ControllerPublishVolume.
  nodeStageSecretRef: Secret for NodeStageVolume.
  nodePublishSecretRef: Secret for NodePublishVolume.
  controllerExpandSecretRef: Secret for ControllerExpandVolume.
  nodeExpandSecretRef: Secret for NodeExpandVolume.
AWSElasticBlockStoreVolumeSource: An AWS EBS volume.
GCEPersistentDiskVolumeSource: A GCE persistent disk.
  pdName: Name of the disk.
AzureDiskVolumeSource: An Azure data disk.
  kind: Shared, Dedicated or Managed.
  diskName: Name of the disk.
  diskURI: URI of the disk.
  cachingMode: None, ReadOnly or ReadWrite.
AzureFileVolumeSource: An Azure file share.
  secretName: Secret with the account's name and key.
  shareName: Name of the share.
AzureFilePersistentVolumeSource = AzureFileVolumeSource: An Azure file share.
  secretNamespace: Namespace of the Secret.
CephFSVolumeSource: A CephFS directory.
  monitors: Addresses of the monitors.
  path: Directory to mount.
  user: Ceph user.
  secretFile: File with the user's key.
CephFSPersistentVolumeSource = CephFSVolumeSource: A CephFS directory.
CinderVolumeSource: A volume of OpenStack Cinder.
CinderPersistentVolumeSource = CinderVolumeSource: A volume of OpenStack Cinder.
FCVolumeSource: A Fibre Channel disk.
  targetWWNs: World wide names of the target.
  lun: Logical unit number.
  wwids: WWIDs, instead of targetWWNs and lun.
FlexVolumeSource: A volume of an exec-based plugin.
  driver: Name of the plugin.
  options: Settings for the plugin.
FlexPersistentVolumeSource = FlexVolumeSource: A volume of an exec-based plugin.
FlockerVolumeSource: A Flocker volume.
  datasetName: Name of the dataset.
  datasetUUID: UUID of the dataset.
GlusterfsVolumeSource: A Glusterfs volume.
  endpoints: Name of the Endpoints with the servers.
  path: Path of the volume.
GlusterfsPersistentVolumeSource = GlusterfsVolumeSource: A Glusterfs volume.
  endpointsNamespace: Namespace of the Endpoints.
ISCSIVolumeSource: A disk of an iSCSI target.
  targetPortal: Address of the target.
  iqn: Qualified name of the target.
  lun: Logical unit number.
  iscsiInterface: Interface of the initiator. Default: default.
  portals: Additional addresses of the target.
  chapAuthDiscovery: Use CHAP for discovery.
  chapAuthSession: Use CHAP for the session.
  initiatorName: Name of the initiator.
ISCSIPersistentVolumeSource = ISCSIVolumeSource: A disk of an iSCSI target.
PhotonPersistentDiskVolumeSource: A disk of Photon Controller.
  pdID: Identifier of the disk.
PortworxVolumeSource: A Portworx volume.
QuobyteVolumeSource: A Quobyte volume.
  registry: Addresses of the registries.
  volume: Name of the volume.
  user: User to mount as.
  group: Group to mount as.
  tenant: Owner of the volume at Quobyte.
RBDVolumeSource: A Rados block device.
  monitors: Addresses of the monitors.
  image: Name of the image.
  pool: Name of the pool. Default: rbd.
  user: RADOS user. Default: admin.
  keyring: File with the user's key.
RBDPersistentVolumeSource = RBDVolumeSource: A Rados block device.
ScaleIOVolumeSource: A ScaleIO volume.
  gateway: Address of the gateway.
  system: Name of the system.
  sslEnabled: Whether to use TLS.
  protectionDomain: Name of the protection domain.
  storagePool: Name of the storage pool.
  storageMode: ThickProvisioned or ThinProvisioned.
ScaleIOPersistentVolumeSource = ScaleIOVolumeSource: A ScaleIO volume.
StorageOSVolumeSource: A StorageOS volume.
  volumeNamespace: Scope of the volume within StorageOS.
StorageOSPersistentVolumeSource = StorageOSVolumeSource: A StorageOS volume.
VsphereVirtualDiskVolumeSource: A vSphere disk.
  volumePath: Path of the disk.
  storagePolicyName: Name of the storage policy.
  storagePolicyID: Identifier of the storage policy.
PersistentVolume: Cluster storage, created by an administrator or a provisioner.
PersistentVolumeSpec: Source, capacity and access modes of a volume.
  capacity: Storage capacity.
  gcePersistentDisk: Deprecated: a GCE persistent disk.
  awsElasticBlockStore: Deprecated: an AWS EBS volume.
  hostPath: A directory on the node; for single-node testing.
  glusterfs: Deprecated: a Glusterfs volume.
  nfs: An NFS export.
  rbd: Deprecated: a Rados block device.
  iscsi: A disk of an iSCSI target.
  cinder: Deprecated: a volume of OpenStack Cinder.
  cephfs: Deprecated: a CephFS directory.
  fc: A Fibre Channel disk.
  flocker: Deprecated: a Flocker volume.
  flexVolume: Deprecated: a volume of an exec-based plugin.
  azureFile: Deprecated: an Azure file share.
  vsphereVolume: Deprecated: a vSphere disk.
  quobyte: Deprecated: a Quobyte volume.
  azureDisk: Deprecated: an Azure data disk.
  photonPersistentDisk: Deprecated: a disk of Photon Controller.
  portworxVolume: Deprecated: a Portworx volume.
  scaleIO: Deprecated: a ScaleIO volume.
  local: A disk or directory of one node.
  storageos: Deprecated: a StorageOS volume.
  csi: A volume of a CSI driver.
  accessModes: How it can be mounted: ReadWriteOnce, ReadOnlyMany, ReadWriteMany, ReadWriteOncePod.
  claimRef: The claim that it is bound to or reserved for.
  persistentVolumeReclaimPolicy: Action once its claim is deleted: Retain, Delete or Recycle (deprecated). Default: Retain.
  storageClassName: Its StorageClass; empty for none.
  mountOptions: Options for mounting, such as ro or soft.
  volumeMode: Filesystem or Block. Default: Filesystem.
  nodeAffinity: Nodes that can reach it.
  volumeAttributesClassName: Name of its VolumeAttributesClass.
PersistentVolumeStatus: Observed state of a volume.
  phase: Pending, Available, Bound, Released or Failed.
  lastPhaseTransitionTime: When the phase last changed.
VolumeNodeAffinity: Nodes that can reach a volume.
  required: Node selector that must match.
PersistentVolumeClaim: A user's request for storage, to be bound to a volume.
PersistentVolumeClaimSpec: Requirements for the volume.
  accessModes: Required access modes.
  selector: Labels that the volume must have.
  resources: Requested storage.
  volumeName: The volume that it is bound to.
  storageClassName: StorageClass name; empty for no class, unset for the default class.
  volumeMode: Filesystem or Block. Default: Filesystem.
  dataSource: Snapshot or PVC to populate the volume from.
  dataSourceRef: Like dataSource, for any kind.
  volumeAttributesClassName: Requested VolumeAttributesClass.
PersistentVolumeClaimStatus: Observed state of a claim.
  phase: Pending, Bound or Lost.
  accessModes: Access modes of the bound volume.
  capacity: Capacity of the bound volume.
  allocatedResources: Allocated storage, including a pending expansion.
  allocatedResourceStatuses: Status of a resize.
  currentVolumeAttributesClassName: The class in effect.
  modifyVolumeStatus: Status of a VolumeAttributesClass change.
PersistentVolumeClaimCondition: A PVC condition, such as Resizing.
VolumeResourceRequirements: Storage requests and limits.
  limits: Maximum size.
  requests: Minimum size.
ModifyVolumeStatus: Status of a VolumeAttributesClass change.
  targetVolumeAttributesClassName: The class being applied.
  status: Pending, InProgress or Infeasible.
TypedLocalObjectReference: An object in the same namespace.
TypedObjectReference: Reference to an object, possibly in another namespace.
`;
