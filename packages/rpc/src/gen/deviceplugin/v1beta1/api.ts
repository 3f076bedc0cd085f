// Written by tools/gen-rpc.mjs from proto/deviceplugin/v1beta1/api.proto. DO NOT EDIT.
import { serverStream, unary } from "../../../method.ts";
import { MessageCodec } from "../../../protobuf/message.ts";

export interface Empty {}
export const Empty: MessageCodec<Empty> = /* @__PURE__ */ new MessageCodec("");

export interface DevicePluginOptions {
  preStartRequired: boolean;
  getPreferredAllocationAvailable: boolean;
}
export const DevicePluginOptions: MessageCodec<DevicePluginOptions> = /* @__PURE__ */ new MessageCodec("preStartRequired:1 bool, getPreferredAllocationAvailable:2 bool");

export interface RegisterRequest {
  version: string;
  endpoint: string;
  resourceName: string;
  options: DevicePluginOptions | undefined;
}
export const RegisterRequest: MessageCodec<RegisterRequest> = /* @__PURE__ */ new MessageCodec("version:1 string, endpoint:2 string, resourceName:3 string, options:4 DevicePluginOptions", () => ({ DevicePluginOptions }));

export interface ListAndWatchResponse {
  devices: Device[];
}
export const ListAndWatchResponse: MessageCodec<ListAndWatchResponse> = /* @__PURE__ */ new MessageCodec("devices:1 [Device]", () => ({ Device }));

export interface Device {
  ID: string;
  health: string;
  topology: TopologyInfo | undefined;
}
export const Device: MessageCodec<Device> = /* @__PURE__ */ new MessageCodec("ID:1 string, health:2 string, topology:3 TopologyInfo", () => ({ TopologyInfo }));

export interface TopologyInfo {
  nodes: NUMANode[];
}
export const TopologyInfo: MessageCodec<TopologyInfo> = /* @__PURE__ */ new MessageCodec("nodes:1 [NUMANode]", () => ({ NUMANode }));

export interface NUMANode {
  ID: number;
}
export const NUMANode: MessageCodec<NUMANode> = /* @__PURE__ */ new MessageCodec("ID:1 int");

export interface PreferredAllocationRequest {
  containerRequests: ContainerPreferredAllocationRequest[];
}
export const PreferredAllocationRequest: MessageCodec<PreferredAllocationRequest> = /* @__PURE__ */ new MessageCodec("containerRequests:1 [ContainerPreferredAllocationRequest]", () => ({ ContainerPreferredAllocationRequest }));

export interface ContainerPreferredAllocationRequest {
  availableDeviceIDs: string[];
  mustIncludeDeviceIDs: string[];
  allocationSize: number;
}
export const ContainerPreferredAllocationRequest: MessageCodec<ContainerPreferredAllocationRequest> = /* @__PURE__ */ new MessageCodec("availableDeviceIDs:1 [string], mustIncludeDeviceIDs:2 [string], allocationSize:3 int");

export interface PreferredAllocationResponse {
  containerResponses: ContainerPreferredAllocationResponse[];
}
export const PreferredAllocationResponse: MessageCodec<PreferredAllocationResponse> = /* @__PURE__ */ new MessageCodec("containerResponses:1 [ContainerPreferredAllocationResponse]", () => ({ ContainerPreferredAllocationResponse }));

export interface ContainerPreferredAllocationResponse {
  deviceIDs: string[];
}
export const ContainerPreferredAllocationResponse: MessageCodec<ContainerPreferredAllocationResponse> = /* @__PURE__ */ new MessageCodec("deviceIDs:1 [string]");

export interface AllocateRequest {
  containerRequests: ContainerAllocateRequest[];
}
export const AllocateRequest: MessageCodec<AllocateRequest> = /* @__PURE__ */ new MessageCodec("containerRequests:1 [ContainerAllocateRequest]", () => ({ ContainerAllocateRequest }));

export interface ContainerAllocateRequest {
  devicesIDs: string[];
}
export const ContainerAllocateRequest: MessageCodec<ContainerAllocateRequest> = /* @__PURE__ */ new MessageCodec("devicesIDs:1 [string]");

export interface AllocateResponse {
  containerResponses: ContainerAllocateResponse[];
}
export const AllocateResponse: MessageCodec<AllocateResponse> = /* @__PURE__ */ new MessageCodec("containerResponses:1 [ContainerAllocateResponse]", () => ({ ContainerAllocateResponse }));

export interface ContainerAllocateResponse {
  envs: { [key: string]: string };
  mounts: Mount[];
  devices: DeviceSpec[];
  annotations: { [key: string]: string };
}
export const ContainerAllocateResponse: MessageCodec<ContainerAllocateResponse> = /* @__PURE__ */ new MessageCodec("envs:1 {string}, mounts:2 [Mount], devices:3 [DeviceSpec], annotations:4 {string}", () => ({ Mount, DeviceSpec }));

export interface Mount {
  containerPath: string;
  hostPath: string;
  readOnly: boolean;
}
export const Mount: MessageCodec<Mount> = /* @__PURE__ */ new MessageCodec("containerPath:1 string, hostPath:2 string, readOnly:3 bool");

export interface DeviceSpec {
  containerPath: string;
  hostPath: string;
  permissions: string;
}
export const DeviceSpec: MessageCodec<DeviceSpec> = /* @__PURE__ */ new MessageCodec("containerPath:1 string, hostPath:2 string, permissions:3 string");

export interface PreStartContainerRequest {
  devicesIDs: string[];
}
export const PreStartContainerRequest: MessageCodec<PreStartContainerRequest> = /* @__PURE__ */ new MessageCodec("devicesIDs:1 [string]");

export interface PreStartContainerResponse {}
export const PreStartContainerResponse: MessageCodec<PreStartContainerResponse> = /* @__PURE__ */ new MessageCodec("");

export const RegistrationService = {
  register: /* @__PURE__ */ unary("/v1beta1.Registration/Register", RegisterRequest, Empty),
};

export const DevicePluginService = {
  getDevicePluginOptions: /* @__PURE__ */ unary("/v1beta1.DevicePlugin/GetDevicePluginOptions", Empty, DevicePluginOptions),
  listAndWatch: /* @__PURE__ */ serverStream("/v1beta1.DevicePlugin/ListAndWatch", Empty, ListAndWatchResponse),
  getPreferredAllocation: /* @__PURE__ */ unary("/v1beta1.DevicePlugin/GetPreferredAllocation", PreferredAllocationRequest, PreferredAllocationResponse),
  allocate: /* @__PURE__ */ unary("/v1beta1.DevicePlugin/Allocate", AllocateRequest, AllocateResponse),
  preStartContainer: /* @__PURE__ */ unary("/v1beta1.DevicePlugin/PreStartContainer", PreStartContainerRequest, PreStartContainerResponse),
};
