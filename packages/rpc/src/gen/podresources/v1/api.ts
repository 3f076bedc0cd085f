// Written by tools/gen-rpc.mjs from proto/podresources/v1/api.proto. DO NOT EDIT.
import { unary } from "../../../method.ts";
import { MessageCodec } from "../../../protobuf/message.ts";

export interface ListPodResourcesRequest {}
export const ListPodResourcesRequest: MessageCodec<ListPodResourcesRequest> = /* @__PURE__ */ new MessageCodec("");

export interface ListPodResourcesResponse {
  podResources: PodResources[];
}
export const ListPodResourcesResponse: MessageCodec<ListPodResourcesResponse> = /* @__PURE__ */ new MessageCodec("podResources:1 [PodResources]", () => ({ PodResources }));

export interface AllocatableResourcesRequest {}
export const AllocatableResourcesRequest: MessageCodec<AllocatableResourcesRequest> = /* @__PURE__ */ new MessageCodec("");

export interface AllocatableResourcesResponse {
  devices: ContainerDevices[];
}
export const AllocatableResourcesResponse: MessageCodec<AllocatableResourcesResponse> = /* @__PURE__ */ new MessageCodec("devices:1 [ContainerDevices]", () => ({ ContainerDevices }));

export interface GetPodResourcesRequest {
  podName: string;
  podNamespace: string;
}
export const GetPodResourcesRequest: MessageCodec<GetPodResourcesRequest> = /* @__PURE__ */ new MessageCodec("podName:1 string, podNamespace:2 string");

export interface GetPodResourcesResponse {
  podResources: PodResources | undefined;
}
export const GetPodResourcesResponse: MessageCodec<GetPodResourcesResponse> = /* @__PURE__ */ new MessageCodec("podResources:1 PodResources", () => ({ PodResources }));

export interface PodResources {
  name: string;
  namespace: string;
  containers: ContainerResources[];
}
export const PodResources: MessageCodec<PodResources> = /* @__PURE__ */ new MessageCodec("name:1 string, namespace:2 string, containers:3 [ContainerResources]", () => ({ ContainerResources }));

export interface ContainerResources {
  name: string;
  devices: ContainerDevices[];
  dynamicResources: DynamicResource[];
}
export const ContainerResources: MessageCodec<ContainerResources> = /* @__PURE__ */ new MessageCodec("name:1 string, devices:2 [ContainerDevices], dynamicResources:5 [DynamicResource]", () => ({ ContainerDevices, DynamicResource }));

export interface ContainerDevices {
  resourceName: string;
  deviceIds: string[];
  topology: TopologyInfo | undefined;
}
export const ContainerDevices: MessageCodec<ContainerDevices> = /* @__PURE__ */ new MessageCodec("resourceName:1 string, deviceIds:2 [string], topology:3 TopologyInfo", () => ({ TopologyInfo }));

export interface TopologyInfo {
  nodes: NUMANode[];
}
export const TopologyInfo: MessageCodec<TopologyInfo> = /* @__PURE__ */ new MessageCodec("nodes:1 [NUMANode]", () => ({ NUMANode }));

export interface NUMANode {
  ID: number;
}
export const NUMANode: MessageCodec<NUMANode> = /* @__PURE__ */ new MessageCodec("ID:1 int");

export interface DynamicResource {
  claimName: string;
  claimNamespace: string;
  claimResources: ClaimResource[];
}
export const DynamicResource: MessageCodec<DynamicResource> = /* @__PURE__ */ new MessageCodec("claimName:2 string, claimNamespace:3 string, claimResources:4 [ClaimResource]", () => ({ ClaimResource }));

export interface ClaimResource {
  cdiDevices: CDIDevice[];
  driverName: string;
  poolName: string;
  deviceName: string;
}
export const ClaimResource: MessageCodec<ClaimResource> = /* @__PURE__ */ new MessageCodec("cdiDevices:1 [CDIDevice], driverName:2 string, poolName:3 string, deviceName:4 string", () => ({ CDIDevice }));

export interface CDIDevice {
  name: string;
}
export const CDIDevice: MessageCodec<CDIDevice> = /* @__PURE__ */ new MessageCodec("name:1 string");

export const PodResourcesListerService = {
  list: /* @__PURE__ */ unary("/v1.PodResourcesLister/List", ListPodResourcesRequest, ListPodResourcesResponse),
  getAllocatableResources: /* @__PURE__ */ unary("/v1.PodResourcesLister/GetAllocatableResources", AllocatableResourcesRequest, AllocatableResourcesResponse),
  get: /* @__PURE__ */ unary("/v1.PodResourcesLister/Get", GetPodResourcesRequest, GetPodResourcesResponse),
};
