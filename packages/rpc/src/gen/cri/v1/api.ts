// Written by tools/gen-rpc.mjs from proto/cri/v1/api.proto. DO NOT EDIT.
import { serverStream, unary } from "../../../method.ts";
import { MessageCodec } from "../../../protobuf/message.ts";

export const ContainerEventType = { CONTAINER_CREATED_EVENT: 0, CONTAINER_STARTED_EVENT: 1, CONTAINER_STOPPED_EVENT: 2, CONTAINER_DELETED_EVENT: 3 } as const;
export type ContainerEventType = (typeof ContainerEventType)[keyof typeof ContainerEventType];

export const ContainerState = { CONTAINER_CREATED: 0, CONTAINER_RUNNING: 1, CONTAINER_EXITED: 2, CONTAINER_UNKNOWN: 3 } as const;
export type ContainerState = (typeof ContainerState)[keyof typeof ContainerState];

export const MountPropagation = { PROPAGATION_PRIVATE: 0, PROPAGATION_HOST_TO_CONTAINER: 1, PROPAGATION_BIDIRECTIONAL: 2 } as const;
export type MountPropagation = (typeof MountPropagation)[keyof typeof MountPropagation];

export const NamespaceMode = { POD: 0, CONTAINER: 1, NODE: 2, TARGET: 3 } as const;
export type NamespaceMode = (typeof NamespaceMode)[keyof typeof NamespaceMode];

export const PodSandboxState = { SANDBOX_READY: 0, SANDBOX_NOTREADY: 1 } as const;
export type PodSandboxState = (typeof PodSandboxState)[keyof typeof PodSandboxState];

export const Protocol = { TCP: 0, UDP: 1, SCTP: 2 } as const;
export type Protocol = (typeof Protocol)[keyof typeof Protocol];

export const SupplementalGroupsPolicy = { Merge: 0, Strict: 1 } as const;
export type SupplementalGroupsPolicy = (typeof SupplementalGroupsPolicy)[keyof typeof SupplementalGroupsPolicy];

export const SecurityProfile_ProfileType = { RuntimeDefault: 0, Unconfined: 1, Localhost: 2 } as const;
export type SecurityProfile_ProfileType = (typeof SecurityProfile_ProfileType)[keyof typeof SecurityProfile_ProfileType];

export interface AttachRequest {
  containerId: string;
  stdin: boolean;
  tty: boolean;
  stdout: boolean;
  stderr: boolean;
}
export const AttachRequest: MessageCodec<AttachRequest> = /* @__PURE__ */ new MessageCodec("containerId:1 string, stdin:2 bool, tty:3 bool, stdout:4 bool, stderr:5 bool");

export interface AttachResponse {
  url: string;
}
export const AttachResponse: MessageCodec<AttachResponse> = /* @__PURE__ */ new MessageCodec("url:1 string");

export interface AuthConfig {
  username: string;
  password: string;
  auth: string;
  serverAddress: string;
  identityToken: string;
  registryToken: string;
}
export const AuthConfig: MessageCodec<AuthConfig> = /* @__PURE__ */ new MessageCodec("username:1 string, password:2 string, auth:3 string, serverAddress:4 string, identityToken:5 string, registryToken:6 string");

export interface Capability {
  addCapabilities: string[];
  dropCapabilities: string[];
}
export const Capability: MessageCodec<Capability> = /* @__PURE__ */ new MessageCodec("addCapabilities:1 [string], dropCapabilities:2 [string]");

export interface Container {
  id: string;
  podSandboxId: string;
  metadata: ContainerMetadata | undefined;
  image: ImageSpec | undefined;
  imageRef: string;
  state: ContainerState;
  createdAt: string;
  labels: { [key: string]: string };
  annotations: { [key: string]: string };
}
export const Container: MessageCodec<Container> = /* @__PURE__ */ new MessageCodec("id:1 string, podSandboxId:2 string, metadata:3 ContainerMetadata, image:4 ImageSpec, imageRef:5 string, state:6 int, createdAt:7 id, labels:8 {string}, annotations:9 {string}", () => ({ ContainerMetadata, ImageSpec }));

export interface ContainerAttributes {
  id: string;
  metadata: ContainerMetadata | undefined;
  labels: { [key: string]: string };
  annotations: { [key: string]: string };
}
export const ContainerAttributes: MessageCodec<ContainerAttributes> = /* @__PURE__ */ new MessageCodec("id:1 string, metadata:2 ContainerMetadata, labels:3 {string}, annotations:4 {string}", () => ({ ContainerMetadata }));

export interface ContainerConfig {
  metadata: ContainerMetadata | undefined;
  image: ImageSpec | undefined;
  command: string[];
  args: string[];
  workingDir: string;
  envs: KeyValue[];
  mounts: Mount[];
  devices: Device[];
  labels: { [key: string]: string };
  annotations: { [key: string]: string };
  logPath: string;
  stdin: boolean;
  stdinOnce: boolean;
  tty: boolean;
  linux: LinuxContainerConfig | undefined;
  windows: WindowsContainerConfig | undefined;
  CDIDevices: CDIDevice[];
}
export const ContainerConfig: MessageCodec<ContainerConfig> = /* @__PURE__ */ new MessageCodec("metadata:1 ContainerMetadata, image:2 ImageSpec, command:3 [string], args:4 [string], workingDir:5 string, envs:6 [KeyValue], mounts:7 [Mount], devices:8 [Device], labels:9 {string}, annotations:10 {string}, logPath:11 string, stdin:12 bool, stdinOnce:13 bool, tty:14 bool, linux:15 LinuxContainerConfig, windows:16 WindowsContainerConfig, CDIDevices:17 [CDIDevice]", () => ({ ContainerMetadata, ImageSpec, KeyValue, Mount, Device, LinuxContainerConfig, WindowsContainerConfig, CDIDevice }));

export interface CDIDevice {
  name: string;
}
export const CDIDevice: MessageCodec<CDIDevice> = /* @__PURE__ */ new MessageCodec("name:1 string");

export interface ContainerEventResponse {
  containerId: string;
  containerEventType: ContainerEventType;
  createdAt: string;
  podSandboxStatus: PodSandboxStatus | undefined;
  containersStatuses: ContainerStatus[];
}
export const ContainerEventResponse: MessageCodec<ContainerEventResponse> = /* @__PURE__ */ new MessageCodec("containerId:1 string, containerEventType:2 int, createdAt:3 id, podSandboxStatus:4 PodSandboxStatus, containersStatuses:5 [ContainerStatus]", () => ({ PodSandboxStatus, ContainerStatus }));

export interface ContainerFilter {
  id: string;
  state: ContainerStateValue | undefined;
  podSandboxId: string;
  labelSelector: { [key: string]: string };
}
export const ContainerFilter: MessageCodec<ContainerFilter> = /* @__PURE__ */ new MessageCodec("id:1 string, state:2 ContainerStateValue, podSandboxId:3 string, labelSelector:4 {string}", () => ({ ContainerStateValue }));

export interface ContainerMetadata {
  name: string;
  attempt: number;
}
export const ContainerMetadata: MessageCodec<ContainerMetadata> = /* @__PURE__ */ new MessageCodec("name:1 string, attempt:2 int");

export interface ContainerStateValue {
  state: ContainerState;
}
export const ContainerStateValue: MessageCodec<ContainerStateValue> = /* @__PURE__ */ new MessageCodec("state:1 int");

export interface ContainerStats {
  attributes: ContainerAttributes | undefined;
  cpu: CpuUsage | undefined;
  memory: MemoryUsage | undefined;
  writableLayer: FilesystemUsage | undefined;
}
export const ContainerStats: MessageCodec<ContainerStats> = /* @__PURE__ */ new MessageCodec("attributes:1 ContainerAttributes, cpu:2 CpuUsage, memory:3 MemoryUsage, writableLayer:4 FilesystemUsage", () => ({ ContainerAttributes, CpuUsage, MemoryUsage, FilesystemUsage }));

export interface ContainerStatsFilter {
  id: string;
  podSandboxId: string;
  labelSelector: { [key: string]: string };
}
export const ContainerStatsFilter: MessageCodec<ContainerStatsFilter> = /* @__PURE__ */ new MessageCodec("id:1 string, podSandboxId:2 string, labelSelector:3 {string}");

export interface ContainerStatsRequest {
  containerId: string;
}
export const ContainerStatsRequest: MessageCodec<ContainerStatsRequest> = /* @__PURE__ */ new MessageCodec("containerId:1 string");

export interface ContainerStatsResponse {
  stats: ContainerStats | undefined;
}
export const ContainerStatsResponse: MessageCodec<ContainerStatsResponse> = /* @__PURE__ */ new MessageCodec("stats:1 ContainerStats", () => ({ ContainerStats }));

export interface ContainerStatus {
  id: string;
  metadata: ContainerMetadata | undefined;
  state: ContainerState;
  createdAt: string;
  startedAt: string;
  finishedAt: string;
  exitCode: number;
  image: ImageSpec | undefined;
  imageRef: string;
  reason: string;
  message: string;
  labels: { [key: string]: string };
  annotations: { [key: string]: string };
  mounts: Mount[];
  logPath: string;
  user: ContainerUser | undefined;
}
export const ContainerStatus: MessageCodec<ContainerStatus> = /* @__PURE__ */ new MessageCodec("id:1 string, metadata:2 ContainerMetadata, state:3 int, createdAt:4 id, startedAt:5 id, finishedAt:6 id, exitCode:7 int, image:8 ImageSpec, imageRef:9 string, reason:10 string, message:11 string, labels:12 {string}, annotations:13 {string}, mounts:14 [Mount], logPath:15 string, user:18 ContainerUser", () => ({ ContainerMetadata, ImageSpec, Mount, ContainerUser }));

export interface ContainerUser {
  linux: LinuxContainerUser | undefined;
}
export const ContainerUser: MessageCodec<ContainerUser> = /* @__PURE__ */ new MessageCodec("linux:1 LinuxContainerUser", () => ({ LinuxContainerUser }));

export interface ContainerStatusRequest {
  containerId: string;
  verbose: boolean;
}
export const ContainerStatusRequest: MessageCodec<ContainerStatusRequest> = /* @__PURE__ */ new MessageCodec("containerId:1 string, verbose:2 bool");

export interface ContainerStatusResponse {
  status: ContainerStatus | undefined;
  info: { [key: string]: string };
}
export const ContainerStatusResponse: MessageCodec<ContainerStatusResponse> = /* @__PURE__ */ new MessageCodec("status:1 ContainerStatus, info:2 {string}", () => ({ ContainerStatus }));

export interface CpuUsage {
  timestamp: string;
  usageCoreNanoSeconds: UInt64Value | undefined;
}
export const CpuUsage: MessageCodec<CpuUsage> = /* @__PURE__ */ new MessageCodec("timestamp:1 id, usageCoreNanoSeconds:2 UInt64Value", () => ({ UInt64Value }));

export interface CreateContainerRequest {
  podSandboxId: string;
  config: ContainerConfig | undefined;
  sandboxConfig: PodSandboxConfig | undefined;
}
export const CreateContainerRequest: MessageCodec<CreateContainerRequest> = /* @__PURE__ */ new MessageCodec("podSandboxId:1 string, config:2 ContainerConfig, sandboxConfig:3 PodSandboxConfig", () => ({ ContainerConfig, PodSandboxConfig }));

export interface CreateContainerResponse {
  containerId: string;
}
export const CreateContainerResponse: MessageCodec<CreateContainerResponse> = /* @__PURE__ */ new MessageCodec("containerId:1 string");

export interface DNSConfig {
  servers: string[];
  searches: string[];
  options: string[];
}
export const DNSConfig: MessageCodec<DNSConfig> = /* @__PURE__ */ new MessageCodec("servers:1 [string], searches:2 [string], options:3 [string]");

export interface Device {
  containerPath: string;
  hostPath: string;
  permissions: string;
}
export const Device: MessageCodec<Device> = /* @__PURE__ */ new MessageCodec("containerPath:1 string, hostPath:2 string, permissions:3 string");

export interface ExecRequest {
  containerId: string;
  cmd: string[];
  tty: boolean;
  stdin: boolean;
  stdout: boolean;
  stderr: boolean;
}
export const ExecRequest: MessageCodec<ExecRequest> = /* @__PURE__ */ new MessageCodec("containerId:1 string, cmd:2 [string], tty:3 bool, stdin:4 bool, stdout:5 bool, stderr:6 bool");

export interface ExecResponse {
  url: string;
}
export const ExecResponse: MessageCodec<ExecResponse> = /* @__PURE__ */ new MessageCodec("url:1 string");

export interface ExecSyncRequest {
  containerId: string;
  cmd: string[];
  timeout: number;
}
export const ExecSyncRequest: MessageCodec<ExecSyncRequest> = /* @__PURE__ */ new MessageCodec("containerId:1 string, cmd:2 [string], timeout:3 int");

export interface ExecSyncResponse {
  stdout: Buffer;
  stderr: Buffer;
  exitCode: number;
}
export const ExecSyncResponse: MessageCodec<ExecSyncResponse> = /* @__PURE__ */ new MessageCodec("stdout:1 bytes, stderr:2 bytes, exitCode:3 int");

export interface FilesystemIdentifier {
  mountpoint: string;
}
export const FilesystemIdentifier: MessageCodec<FilesystemIdentifier> = /* @__PURE__ */ new MessageCodec("mountpoint:1 string");

export interface FilesystemUsage {
  timestamp: string;
  fsId: FilesystemIdentifier | undefined;
  usedBytes: UInt64Value | undefined;
  inodesUsed: UInt64Value | undefined;
}
export const FilesystemUsage: MessageCodec<FilesystemUsage> = /* @__PURE__ */ new MessageCodec("timestamp:1 id, fsId:2 FilesystemIdentifier, usedBytes:3 UInt64Value, inodesUsed:4 UInt64Value", () => ({ FilesystemIdentifier, UInt64Value }));

export interface HugepageLimit {
  pageSize: string;
  limit: number;
}
export const HugepageLimit: MessageCodec<HugepageLimit> = /* @__PURE__ */ new MessageCodec("pageSize:1 string, limit:2 uint64");

export interface IDMapping {
  hostId: number;
  containerId: number;
  length: number;
}
export const IDMapping: MessageCodec<IDMapping> = /* @__PURE__ */ new MessageCodec("hostId:1 int, containerId:2 int, length:3 int");

export interface Image {
  id: string;
  repoTags: string[];
  repoDigests: string[];
  size: number;
  uid: Int64Value | undefined;
  username: string;
  spec: ImageSpec | undefined;
  pinned: boolean;
}
export const Image: MessageCodec<Image> = /* @__PURE__ */ new MessageCodec("id:1 string, repoTags:2 [string], repoDigests:3 [string], size:4 uint64, uid:5 Int64Value, username:6 string, spec:7 ImageSpec, pinned:8 bool", () => ({ Int64Value, ImageSpec }));

export interface ImageFilter {
  image: ImageSpec | undefined;
}
export const ImageFilter: MessageCodec<ImageFilter> = /* @__PURE__ */ new MessageCodec("image:1 ImageSpec", () => ({ ImageSpec }));

export interface GetEventsRequest {}
export const GetEventsRequest: MessageCodec<GetEventsRequest> = /* @__PURE__ */ new MessageCodec("");

export interface ImageFsInfoRequest {}
export const ImageFsInfoRequest: MessageCodec<ImageFsInfoRequest> = /* @__PURE__ */ new MessageCodec("");

export interface ImageFsInfoResponse {
  imageFilesystems: FilesystemUsage[];
}
export const ImageFsInfoResponse: MessageCodec<ImageFsInfoResponse> = /* @__PURE__ */ new MessageCodec("imageFilesystems:1 [FilesystemUsage]", () => ({ FilesystemUsage }));

export interface ImageSpec {
  image: string;
  annotations: { [key: string]: string };
  userSpecifiedImage: string;
  runtimeHandler: string;
}
export const ImageSpec: MessageCodec<ImageSpec> = /* @__PURE__ */ new MessageCodec("image:1 string, annotations:2 {string}, userSpecifiedImage:18 string, runtimeHandler:19 string");

export interface ImageStatusRequest {
  image: ImageSpec | undefined;
  verbose: boolean;
}
export const ImageStatusRequest: MessageCodec<ImageStatusRequest> = /* @__PURE__ */ new MessageCodec("image:1 ImageSpec, verbose:2 bool", () => ({ ImageSpec }));

export interface ImageStatusResponse {
  image: Image | undefined;
  info: { [key: string]: string };
}
export const ImageStatusResponse: MessageCodec<ImageStatusResponse> = /* @__PURE__ */ new MessageCodec("image:1 Image, info:2 {string}", () => ({ Image }));

export interface Int64Value {
  value: number;
}
export const Int64Value: MessageCodec<Int64Value> = /* @__PURE__ */ new MessageCodec("value:1 int");

export interface KeyValue {
  key: string;
  value: string;
}
export const KeyValue: MessageCodec<KeyValue> = /* @__PURE__ */ new MessageCodec("key:1 string, value:2 string");

export interface LinuxContainerConfig {
  resources: LinuxContainerResources | undefined;
  securityContext: LinuxContainerSecurityContext | undefined;
}
export const LinuxContainerConfig: MessageCodec<LinuxContainerConfig> = /* @__PURE__ */ new MessageCodec("resources:1 LinuxContainerResources, securityContext:2 LinuxContainerSecurityContext", () => ({ LinuxContainerResources, LinuxContainerSecurityContext }));

export interface LinuxContainerResources {
  cpuPeriod: number;
  cpuQuota: number;
  cpuShares: number;
  memoryLimitInBytes: number;
  oomScoreAdj: number;
  cpusetCpus: string;
  cpusetMems: string;
  hugepageLimits: HugepageLimit[];
}
export const LinuxContainerResources: MessageCodec<LinuxContainerResources> = /* @__PURE__ */ new MessageCodec("cpuPeriod:1 int, cpuQuota:2 int, cpuShares:3 int, memoryLimitInBytes:4 int, oomScoreAdj:5 int, cpusetCpus:6 string, cpusetMems:7 string, hugepageLimits:8 [HugepageLimit]", () => ({ HugepageLimit }));

export interface LinuxContainerSecurityContext {
  capabilities: Capability | undefined;
  privileged: boolean;
  namespaceOptions: NamespaceOption | undefined;
  selinuxOptions: SELinuxOption | undefined;
  runAsUser: Int64Value | undefined;
  runAsGroup: Int64Value | undefined;
  runAsUsername: string;
  readonlyRootfs: boolean;
  supplementalGroups: number[];
  noNewPrivs: boolean;
  maskedPaths: string[];
  readonlyPaths: string[];
  seccomp: SecurityProfile | undefined;
  apparmor: SecurityProfile | undefined;
  apparmorProfile: string;
  seccompProfilePath: string;
  supplementalGroupsPolicy: SupplementalGroupsPolicy;
}
export const LinuxContainerSecurityContext: MessageCodec<LinuxContainerSecurityContext> = /* @__PURE__ */ new MessageCodec("capabilities:1 Capability, privileged:2 bool, namespaceOptions:3 NamespaceOption, selinuxOptions:4 SELinuxOption, runAsUser:5 Int64Value, runAsUsername:6 string, readonlyRootfs:7 bool, supplementalGroups:8 [int], apparmorProfile:9 string, seccompProfilePath:10 string, noNewPrivs:11 bool, runAsGroup:12 Int64Value, maskedPaths:13 [string], readonlyPaths:14 [string], seccomp:15 SecurityProfile, apparmor:16 SecurityProfile, supplementalGroupsPolicy:17 int", () => ({ Capability, NamespaceOption, SELinuxOption, Int64Value, SecurityProfile }));

export interface LinuxContainerUser {
  uid: number;
  gid: number;
  supplementalGroups: number[];
}
export const LinuxContainerUser: MessageCodec<LinuxContainerUser> = /* @__PURE__ */ new MessageCodec("uid:1 int, gid:2 int, supplementalGroups:3 [int]");

export interface LinuxPodSandboxConfig {
  cgroupParent: string;
  securityContext: LinuxSandboxSecurityContext | undefined;
  sysctls: { [key: string]: string };
  resources: LinuxContainerResources | undefined;
}
export const LinuxPodSandboxConfig: MessageCodec<LinuxPodSandboxConfig> = /* @__PURE__ */ new MessageCodec("cgroupParent:1 string, securityContext:2 LinuxSandboxSecurityContext, sysctls:3 {string}, resources:5 LinuxContainerResources", () => ({ LinuxSandboxSecurityContext, LinuxContainerResources }));

export interface LinuxPodSandboxStatus {
  namespaces: Namespace | undefined;
}
export const LinuxPodSandboxStatus: MessageCodec<LinuxPodSandboxStatus> = /* @__PURE__ */ new MessageCodec("namespaces:1 Namespace", () => ({ Namespace }));

export interface LinuxSandboxSecurityContext {
  namespaceOptions: NamespaceOption | undefined;
  selinuxOptions: SELinuxOption | undefined;
  runAsUser: Int64Value | undefined;
  runAsGroup: Int64Value | undefined;
  readonlyRootfs: boolean;
  supplementalGroups: number[];
  privileged: boolean;
  seccomp: SecurityProfile | undefined;
  apparmor: SecurityProfile | undefined;
  seccompProfilePath: string;
}
export const LinuxSandboxSecurityContext: MessageCodec<LinuxSandboxSecurityContext> = /* @__PURE__ */ new MessageCodec("namespaceOptions:1 NamespaceOption, selinuxOptions:2 SELinuxOption, runAsUser:3 Int64Value, readonlyRootfs:4 bool, supplementalGroups:5 [int], privileged:6 bool, seccompProfilePath:7 string, runAsGroup:8 Int64Value, seccomp:9 SecurityProfile, apparmor:10 SecurityProfile", () => ({ NamespaceOption, SELinuxOption, Int64Value, SecurityProfile }));

export interface ListContainerStatsRequest {
  filter: ContainerStatsFilter | undefined;
}
export const ListContainerStatsRequest: MessageCodec<ListContainerStatsRequest> = /* @__PURE__ */ new MessageCodec("filter:1 ContainerStatsFilter", () => ({ ContainerStatsFilter }));

export interface ListContainerStatsResponse {
  stats: ContainerStats[];
}
export const ListContainerStatsResponse: MessageCodec<ListContainerStatsResponse> = /* @__PURE__ */ new MessageCodec("stats:1 [ContainerStats]", () => ({ ContainerStats }));

export interface ListContainersRequest {
  filter: ContainerFilter | undefined;
}
export const ListContainersRequest: MessageCodec<ListContainersRequest> = /* @__PURE__ */ new MessageCodec("filter:1 ContainerFilter", () => ({ ContainerFilter }));

export interface ListContainersResponse {
  containers: Container[];
}
export const ListContainersResponse: MessageCodec<ListContainersResponse> = /* @__PURE__ */ new MessageCodec("containers:1 [Container]", () => ({ Container }));

export interface ListImagesRequest {
  filter: ImageFilter | undefined;
}
export const ListImagesRequest: MessageCodec<ListImagesRequest> = /* @__PURE__ */ new MessageCodec("filter:1 ImageFilter", () => ({ ImageFilter }));

export interface ListImagesResponse {
  images: Image[];
}
export const ListImagesResponse: MessageCodec<ListImagesResponse> = /* @__PURE__ */ new MessageCodec("images:1 [Image]", () => ({ Image }));

export interface ListPodSandboxRequest {
  filter: PodSandboxFilter | undefined;
}
export const ListPodSandboxRequest: MessageCodec<ListPodSandboxRequest> = /* @__PURE__ */ new MessageCodec("filter:1 PodSandboxFilter", () => ({ PodSandboxFilter }));

export interface ListPodSandboxResponse {
  items: PodSandbox[];
}
export const ListPodSandboxResponse: MessageCodec<ListPodSandboxResponse> = /* @__PURE__ */ new MessageCodec("items:1 [PodSandbox]", () => ({ PodSandbox }));

export interface MemoryUsage {
  timestamp: string;
  workingSetBytes: UInt64Value | undefined;
}
export const MemoryUsage: MessageCodec<MemoryUsage> = /* @__PURE__ */ new MessageCodec("timestamp:1 id, workingSetBytes:2 UInt64Value", () => ({ UInt64Value }));

export interface Mount {
  containerPath: string;
  hostPath: string;
  readonly: boolean;
  selinuxRelabel: boolean;
  propagation: MountPropagation;
  uidMappings: IDMapping[];
  gidMappings: IDMapping[];
  recursiveReadOnly: boolean;
  image: ImageSpec | undefined;
  imageSubPath: string;
}
export const Mount: MessageCodec<Mount> = /* @__PURE__ */ new MessageCodec("containerPath:1 string, hostPath:2 string, readonly:3 bool, selinuxRelabel:4 bool, propagation:5 int, uidMappings:6 [IDMapping], gidMappings:7 [IDMapping], recursiveReadOnly:8 bool, image:9 ImageSpec, imageSubPath:10 string", () => ({ IDMapping, ImageSpec }));

export interface Namespace {
  options: NamespaceOption | undefined;
}
export const Namespace: MessageCodec<Namespace> = /* @__PURE__ */ new MessageCodec("options:2 NamespaceOption", () => ({ NamespaceOption }));

export interface NamespaceOption {
  network: NamespaceMode;
  pid: NamespaceMode;
  ipc: NamespaceMode;
  targetId: string;
  usernsOptions: UserNamespace | undefined;
}
export const NamespaceOption: MessageCodec<NamespaceOption> = /* @__PURE__ */ new MessageCodec("network:1 int, pid:2 int, ipc:3 int, targetId:4 string, usernsOptions:5 UserNamespace", () => ({ UserNamespace }));

export interface NetworkConfig {
  podCidr: string;
}
export const NetworkConfig: MessageCodec<NetworkConfig> = /* @__PURE__ */ new MessageCodec("podCidr:1 string");

export interface PodIP {
  ip: string;
}
export const PodIP: MessageCodec<PodIP> = /* @__PURE__ */ new MessageCodec("ip:1 string");

export interface PodSandbox {
  id: string;
  metadata: PodSandboxMetadata | undefined;
  state: PodSandboxState;
  createdAt: string;
  labels: { [key: string]: string };
  annotations: { [key: string]: string };
  runtimeHandler: string;
}
export const PodSandbox: MessageCodec<PodSandbox> = /* @__PURE__ */ new MessageCodec("id:1 string, metadata:2 PodSandboxMetadata, state:3 int, createdAt:4 id, labels:5 {string}, annotations:6 {string}, runtimeHandler:7 string", () => ({ PodSandboxMetadata }));

export interface PodSandboxConfig {
  metadata: PodSandboxMetadata | undefined;
  hostname: string;
  logDirectory: string;
  dnsConfig: DNSConfig | undefined;
  portMappings: PortMapping[];
  labels: { [key: string]: string };
  annotations: { [key: string]: string };
  linux: LinuxPodSandboxConfig | undefined;
}
export const PodSandboxConfig: MessageCodec<PodSandboxConfig> = /* @__PURE__ */ new MessageCodec("metadata:1 PodSandboxMetadata, hostname:2 string, logDirectory:3 string, dnsConfig:4 DNSConfig, portMappings:5 [PortMapping], labels:6 {string}, annotations:7 {string}, linux:8 LinuxPodSandboxConfig", () => ({ PodSandboxMetadata, DNSConfig, PortMapping, LinuxPodSandboxConfig }));

export interface PodSandboxFilter {
  id: string;
  state: PodSandboxStateValue | undefined;
  labelSelector: { [key: string]: string };
}
export const PodSandboxFilter: MessageCodec<PodSandboxFilter> = /* @__PURE__ */ new MessageCodec("id:1 string, state:2 PodSandboxStateValue, labelSelector:3 {string}", () => ({ PodSandboxStateValue }));

export interface PodSandboxMetadata {
  name: string;
  uid: string;
  namespace: string;
  attempt: number;
}
export const PodSandboxMetadata: MessageCodec<PodSandboxMetadata> = /* @__PURE__ */ new MessageCodec("name:1 string, uid:2 string, namespace:3 string, attempt:4 int");

export interface PodSandboxNetworkStatus {
  ip: string;
  additionalIps: PodIP[];
}
export const PodSandboxNetworkStatus: MessageCodec<PodSandboxNetworkStatus> = /* @__PURE__ */ new MessageCodec("ip:1 string, additionalIps:2 [PodIP]", () => ({ PodIP }));

export interface PodSandboxStateValue {
  state: PodSandboxState;
}
export const PodSandboxStateValue: MessageCodec<PodSandboxStateValue> = /* @__PURE__ */ new MessageCodec("state:1 int");

export interface PodSandboxStatus {
  id: string;
  metadata: PodSandboxMetadata | undefined;
  state: PodSandboxState;
  createdAt: string;
  network: PodSandboxNetworkStatus | undefined;
  linux: LinuxPodSandboxStatus | undefined;
  labels: { [key: string]: string };
  annotations: { [key: string]: string };
  runtimeHandler: string;
}
export const PodSandboxStatus: MessageCodec<PodSandboxStatus> = /* @__PURE__ */ new MessageCodec("id:1 string, metadata:2 PodSandboxMetadata, state:3 int, createdAt:4 id, network:5 PodSandboxNetworkStatus, linux:6 LinuxPodSandboxStatus, labels:7 {string}, annotations:8 {string}, runtimeHandler:9 string", () => ({ PodSandboxMetadata, PodSandboxNetworkStatus, LinuxPodSandboxStatus }));

export interface PodSandboxStatusRequest {
  podSandboxId: string;
  verbose: boolean;
}
export const PodSandboxStatusRequest: MessageCodec<PodSandboxStatusRequest> = /* @__PURE__ */ new MessageCodec("podSandboxId:1 string, verbose:2 bool");

export interface PodSandboxStatusResponse {
  status: PodSandboxStatus | undefined;
  info: { [key: string]: string };
}
export const PodSandboxStatusResponse: MessageCodec<PodSandboxStatusResponse> = /* @__PURE__ */ new MessageCodec("status:1 PodSandboxStatus, info:2 {string}", () => ({ PodSandboxStatus }));

export interface PortForwardRequest {
  podSandboxId: string;
  port: number[];
}
export const PortForwardRequest: MessageCodec<PortForwardRequest> = /* @__PURE__ */ new MessageCodec("podSandboxId:1 string, port:2 [int]");

export interface PortForwardResponse {
  url: string;
}
export const PortForwardResponse: MessageCodec<PortForwardResponse> = /* @__PURE__ */ new MessageCodec("url:1 string");

export interface PortMapping {
  protocol: Protocol;
  containerPort: number;
  hostPort: number;
  hostIp: string;
}
export const PortMapping: MessageCodec<PortMapping> = /* @__PURE__ */ new MessageCodec("protocol:1 int, containerPort:2 int, hostPort:3 int, hostIp:4 string");

export interface PullImageRequest {
  image: ImageSpec | undefined;
  auth: AuthConfig | undefined;
  sandboxConfig: PodSandboxConfig | undefined;
}
export const PullImageRequest: MessageCodec<PullImageRequest> = /* @__PURE__ */ new MessageCodec("image:1 ImageSpec, auth:2 AuthConfig, sandboxConfig:3 PodSandboxConfig", () => ({ ImageSpec, AuthConfig, PodSandboxConfig }));

export interface PullImageResponse {
  imageRef: string;
}
export const PullImageResponse: MessageCodec<PullImageResponse> = /* @__PURE__ */ new MessageCodec("imageRef:1 string");

export interface RemoveContainerRequest {
  containerId: string;
}
export const RemoveContainerRequest: MessageCodec<RemoveContainerRequest> = /* @__PURE__ */ new MessageCodec("containerId:1 string");

export interface RemoveContainerResponse {}
export const RemoveContainerResponse: MessageCodec<RemoveContainerResponse> = /* @__PURE__ */ new MessageCodec("");

export interface RemoveImageRequest {
  image: ImageSpec | undefined;
}
export const RemoveImageRequest: MessageCodec<RemoveImageRequest> = /* @__PURE__ */ new MessageCodec("image:1 ImageSpec", () => ({ ImageSpec }));

export interface RemoveImageResponse {}
export const RemoveImageResponse: MessageCodec<RemoveImageResponse> = /* @__PURE__ */ new MessageCodec("");

export interface RemovePodSandboxRequest {
  podSandboxId: string;
}
export const RemovePodSandboxRequest: MessageCodec<RemovePodSandboxRequest> = /* @__PURE__ */ new MessageCodec("podSandboxId:1 string");

export interface RemovePodSandboxResponse {}
export const RemovePodSandboxResponse: MessageCodec<RemovePodSandboxResponse> = /* @__PURE__ */ new MessageCodec("");

export interface ReopenContainerLogRequest {
  containerId: string;
}
export const ReopenContainerLogRequest: MessageCodec<ReopenContainerLogRequest> = /* @__PURE__ */ new MessageCodec("containerId:1 string");

export interface ReopenContainerLogResponse {}
export const ReopenContainerLogResponse: MessageCodec<ReopenContainerLogResponse> = /* @__PURE__ */ new MessageCodec("");

export interface RunPodSandboxRequest {
  config: PodSandboxConfig | undefined;
  runtimeHandler: string;
}
export const RunPodSandboxRequest: MessageCodec<RunPodSandboxRequest> = /* @__PURE__ */ new MessageCodec("config:1 PodSandboxConfig, runtimeHandler:2 string", () => ({ PodSandboxConfig }));

export interface RunPodSandboxResponse {
  podSandboxId: string;
}
export const RunPodSandboxResponse: MessageCodec<RunPodSandboxResponse> = /* @__PURE__ */ new MessageCodec("podSandboxId:1 string");

export interface RuntimeCondition {
  type: string;
  status: boolean;
  reason: string;
  message: string;
}
export const RuntimeCondition: MessageCodec<RuntimeCondition> = /* @__PURE__ */ new MessageCodec("type:1 string, status:2 bool, reason:3 string, message:4 string");

export interface RuntimeConfig {
  networkConfig: NetworkConfig | undefined;
}
export const RuntimeConfig: MessageCodec<RuntimeConfig> = /* @__PURE__ */ new MessageCodec("networkConfig:1 NetworkConfig", () => ({ NetworkConfig }));

export interface RuntimeFeatures {
  supplementalGroupsPolicy: boolean;
}
export const RuntimeFeatures: MessageCodec<RuntimeFeatures> = /* @__PURE__ */ new MessageCodec("supplementalGroupsPolicy:1 bool");

export interface RuntimeHandler {
  name: string;
  features: RuntimeHandlerFeatures | undefined;
}
export const RuntimeHandler: MessageCodec<RuntimeHandler> = /* @__PURE__ */ new MessageCodec("name:1 string, features:2 RuntimeHandlerFeatures", () => ({ RuntimeHandlerFeatures }));

export interface RuntimeHandlerFeatures {
  recursiveReadOnlyMounts: boolean;
  userNamespaces: boolean;
}
export const RuntimeHandlerFeatures: MessageCodec<RuntimeHandlerFeatures> = /* @__PURE__ */ new MessageCodec("recursiveReadOnlyMounts:1 bool, userNamespaces:2 bool");

export interface RuntimeStatus {
  conditions: RuntimeCondition[];
}
export const RuntimeStatus: MessageCodec<RuntimeStatus> = /* @__PURE__ */ new MessageCodec("conditions:1 [RuntimeCondition]", () => ({ RuntimeCondition }));

export interface SELinuxOption {
  user: string;
  role: string;
  type: string;
  level: string;
}
export const SELinuxOption: MessageCodec<SELinuxOption> = /* @__PURE__ */ new MessageCodec("user:1 string, role:2 string, type:3 string, level:4 string");

export interface SecurityProfile {
  profileType: SecurityProfile_ProfileType;
  localhostRef: string;
}
export const SecurityProfile: MessageCodec<SecurityProfile> = /* @__PURE__ */ new MessageCodec("profileType:1 int, localhostRef:2 string");

export interface StartContainerRequest {
  containerId: string;
}
export const StartContainerRequest: MessageCodec<StartContainerRequest> = /* @__PURE__ */ new MessageCodec("containerId:1 string");

export interface StartContainerResponse {}
export const StartContainerResponse: MessageCodec<StartContainerResponse> = /* @__PURE__ */ new MessageCodec("");

export interface StatusRequest {
  verbose: boolean;
}
export const StatusRequest: MessageCodec<StatusRequest> = /* @__PURE__ */ new MessageCodec("verbose:1 bool");

export interface StatusResponse {
  status: RuntimeStatus | undefined;
  info: { [key: string]: string };
  runtimeHandlers: RuntimeHandler[];
  features: RuntimeFeatures | undefined;
}
export const StatusResponse: MessageCodec<StatusResponse> = /* @__PURE__ */ new MessageCodec("status:1 RuntimeStatus, info:2 {string}, runtimeHandlers:3 [RuntimeHandler], features:4 RuntimeFeatures", () => ({ RuntimeStatus, RuntimeHandler, RuntimeFeatures }));

export interface StopContainerRequest {
  containerId: string;
  timeout: number;
}
export const StopContainerRequest: MessageCodec<StopContainerRequest> = /* @__PURE__ */ new MessageCodec("containerId:1 string, timeout:2 int");

export interface StopContainerResponse {}
export const StopContainerResponse: MessageCodec<StopContainerResponse> = /* @__PURE__ */ new MessageCodec("");

export interface StopPodSandboxRequest {
  podSandboxId: string;
}
export const StopPodSandboxRequest: MessageCodec<StopPodSandboxRequest> = /* @__PURE__ */ new MessageCodec("podSandboxId:1 string");

export interface StopPodSandboxResponse {}
export const StopPodSandboxResponse: MessageCodec<StopPodSandboxResponse> = /* @__PURE__ */ new MessageCodec("");

export interface UInt64Value {
  value: number;
}
export const UInt64Value: MessageCodec<UInt64Value> = /* @__PURE__ */ new MessageCodec("value:1 uint64");

export interface UpdateContainerResourcesRequest {
  containerId: string;
  linux: LinuxContainerResources | undefined;
  windows: WindowsContainerResources | undefined;
  annotations: { [key: string]: string };
}
export const UpdateContainerResourcesRequest: MessageCodec<UpdateContainerResourcesRequest> = /* @__PURE__ */ new MessageCodec("containerId:1 string, linux:2 LinuxContainerResources, windows:3 WindowsContainerResources, annotations:4 {string}", () => ({ LinuxContainerResources, WindowsContainerResources }));

export interface UpdateContainerResourcesResponse {}
export const UpdateContainerResourcesResponse: MessageCodec<UpdateContainerResourcesResponse> = /* @__PURE__ */ new MessageCodec("");

export interface UpdatePodSandboxResourcesRequest {
  podSandboxId: string;
  resources: LinuxContainerResources | undefined;
}
export const UpdatePodSandboxResourcesRequest: MessageCodec<UpdatePodSandboxResourcesRequest> = /* @__PURE__ */ new MessageCodec("podSandboxId:1 string, resources:3 LinuxContainerResources", () => ({ LinuxContainerResources }));

export interface UpdatePodSandboxResourcesResponse {}
export const UpdatePodSandboxResourcesResponse: MessageCodec<UpdatePodSandboxResourcesResponse> = /* @__PURE__ */ new MessageCodec("");

export interface UpdateRuntimeConfigRequest {
  runtimeConfig: RuntimeConfig | undefined;
}
export const UpdateRuntimeConfigRequest: MessageCodec<UpdateRuntimeConfigRequest> = /* @__PURE__ */ new MessageCodec("runtimeConfig:1 RuntimeConfig", () => ({ RuntimeConfig }));

export interface UpdateRuntimeConfigResponse {}
export const UpdateRuntimeConfigResponse: MessageCodec<UpdateRuntimeConfigResponse> = /* @__PURE__ */ new MessageCodec("");

export interface UserNamespace {
  mode: NamespaceMode;
  uids: IDMapping[];
  gids: IDMapping[];
}
export const UserNamespace: MessageCodec<UserNamespace> = /* @__PURE__ */ new MessageCodec("mode:1 int, uids:2 [IDMapping], gids:3 [IDMapping]", () => ({ IDMapping }));

export interface VersionRequest {
  version: string;
}
export const VersionRequest: MessageCodec<VersionRequest> = /* @__PURE__ */ new MessageCodec("version:1 string");

export interface VersionResponse {
  version: string;
  runtimeName: string;
  runtimeVersion: string;
  runtimeApiVersion: string;
}
export const VersionResponse: MessageCodec<VersionResponse> = /* @__PURE__ */ new MessageCodec("version:1 string, runtimeName:2 string, runtimeVersion:3 string, runtimeApiVersion:4 string");

export interface WindowsContainerConfig {
  resources: WindowsContainerResources | undefined;
  securityContext: WindowsContainerSecurityContext | undefined;
}
export const WindowsContainerConfig: MessageCodec<WindowsContainerConfig> = /* @__PURE__ */ new MessageCodec("resources:1 WindowsContainerResources, securityContext:2 WindowsContainerSecurityContext", () => ({ WindowsContainerResources, WindowsContainerSecurityContext }));

export interface WindowsContainerResources {
  cpuShares: number;
  cpuCount: number;
  cpuMaximum: number;
  memoryLimitInBytes: number;
}
export const WindowsContainerResources: MessageCodec<WindowsContainerResources> = /* @__PURE__ */ new MessageCodec("cpuShares:1 int, cpuCount:2 int, cpuMaximum:3 int, memoryLimitInBytes:4 int");

export interface WindowsContainerSecurityContext {
  runAsUsername: string;
  credentialSpec: string;
}
export const WindowsContainerSecurityContext: MessageCodec<WindowsContainerSecurityContext> = /* @__PURE__ */ new MessageCodec("runAsUsername:1 string, credentialSpec:2 string");

export const ImageServiceService = {
  listImages: /* @__PURE__ */ unary("/runtime.v1.ImageService/ListImages", ListImagesRequest, ListImagesResponse),
  imageStatus: /* @__PURE__ */ unary("/runtime.v1.ImageService/ImageStatus", ImageStatusRequest, ImageStatusResponse),
  pullImage: /* @__PURE__ */ unary("/runtime.v1.ImageService/PullImage", PullImageRequest, PullImageResponse),
  removeImage: /* @__PURE__ */ unary("/runtime.v1.ImageService/RemoveImage", RemoveImageRequest, RemoveImageResponse),
  imageFsInfo: /* @__PURE__ */ unary("/runtime.v1.ImageService/ImageFsInfo", ImageFsInfoRequest, ImageFsInfoResponse),
};

export const RuntimeServiceService = {
  version: /* @__PURE__ */ unary("/runtime.v1.RuntimeService/Version", VersionRequest, VersionResponse),
  runPodSandbox: /* @__PURE__ */ unary("/runtime.v1.RuntimeService/RunPodSandbox", RunPodSandboxRequest, RunPodSandboxResponse),
  stopPodSandbox: /* @__PURE__ */ unary("/runtime.v1.RuntimeService/StopPodSandbox", StopPodSandboxRequest, StopPodSandboxResponse),
  removePodSandbox: /* @__PURE__ */ unary("/runtime.v1.RuntimeService/RemovePodSandbox", RemovePodSandboxRequest, RemovePodSandboxResponse),
  podSandboxStatus: /* @__PURE__ */ unary("/runtime.v1.RuntimeService/PodSandboxStatus", PodSandboxStatusRequest, PodSandboxStatusResponse),
  listPodSandbox: /* @__PURE__ */ unary("/runtime.v1.RuntimeService/ListPodSandbox", ListPodSandboxRequest, ListPodSandboxResponse),
  createContainer: /* @__PURE__ */ unary("/runtime.v1.RuntimeService/CreateContainer", CreateContainerRequest, CreateContainerResponse),
  startContainer: /* @__PURE__ */ unary("/runtime.v1.RuntimeService/StartContainer", StartContainerRequest, StartContainerResponse),
  stopContainer: /* @__PURE__ */ unary("/runtime.v1.RuntimeService/StopContainer", StopContainerRequest, StopContainerResponse),
  removeContainer: /* @__PURE__ */ unary("/runtime.v1.RuntimeService/RemoveContainer", RemoveContainerRequest, RemoveContainerResponse),
  listContainers: /* @__PURE__ */ unary("/runtime.v1.RuntimeService/ListContainers", ListContainersRequest, ListContainersResponse),
  containerStatus: /* @__PURE__ */ unary("/runtime.v1.RuntimeService/ContainerStatus", ContainerStatusRequest, ContainerStatusResponse),
  updateContainerResources: /* @__PURE__ */ unary("/runtime.v1.RuntimeService/UpdateContainerResources", UpdateContainerResourcesRequest, UpdateContainerResourcesResponse),
  updatePodSandboxResources: /* @__PURE__ */ unary("/runtime.v1.RuntimeService/UpdatePodSandboxResources", UpdatePodSandboxResourcesRequest, UpdatePodSandboxResourcesResponse),
  reopenContainerLog: /* @__PURE__ */ unary("/runtime.v1.RuntimeService/ReopenContainerLog", ReopenContainerLogRequest, ReopenContainerLogResponse),
  execSync: /* @__PURE__ */ unary("/runtime.v1.RuntimeService/ExecSync", ExecSyncRequest, ExecSyncResponse),
  exec: /* @__PURE__ */ unary("/runtime.v1.RuntimeService/Exec", ExecRequest, ExecResponse),
  attach: /* @__PURE__ */ unary("/runtime.v1.RuntimeService/Attach", AttachRequest, AttachResponse),
  portForward: /* @__PURE__ */ unary("/runtime.v1.RuntimeService/PortForward", PortForwardRequest, PortForwardResponse),
  containerStats: /* @__PURE__ */ unary("/runtime.v1.RuntimeService/ContainerStats", ContainerStatsRequest, ContainerStatsResponse),
  listContainerStats: /* @__PURE__ */ unary("/runtime.v1.RuntimeService/ListContainerStats", ListContainerStatsRequest, ListContainerStatsResponse),
  updateRuntimeConfig: /* @__PURE__ */ unary("/runtime.v1.RuntimeService/UpdateRuntimeConfig", UpdateRuntimeConfigRequest, UpdateRuntimeConfigResponse),
  status: /* @__PURE__ */ unary("/runtime.v1.RuntimeService/Status", StatusRequest, StatusResponse),
  getContainerEvents: /* @__PURE__ */ serverStream("/runtime.v1.RuntimeService/GetContainerEvents", GetEventsRequest, ContainerEventResponse),
};
