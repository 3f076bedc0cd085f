// Written by tools/gen-rpc.mjs from proto/clusterautoscaler/v1/externalgrpc.proto. DO NOT EDIT.
import { unary } from "../../../method.ts";
import { MessageCodec } from "../../../protobuf/message.ts";

export const InstanceStatus_InstanceState = { unspecified: 0, instanceRunning: 1, instanceCreating: 2, instanceDeleting: 3 } as const;
export type InstanceStatus_InstanceState = (typeof InstanceStatus_InstanceState)[keyof typeof InstanceStatus_InstanceState];

export interface NodeGroup {
  id: string;
  minSize: number;
  maxSize: number;
  debug: string;
}
export const NodeGroup: MessageCodec<NodeGroup> = /* @__PURE__ */ new MessageCodec("id:1 string, minSize:2 int, maxSize:3 int, debug:4 string");

export interface ExternalGrpcNode {
  providerID: string;
  name: string;
  labels: { [key: string]: string };
  annotations: { [key: string]: string };
}
export const ExternalGrpcNode: MessageCodec<ExternalGrpcNode> = /* @__PURE__ */ new MessageCodec("providerID:1 string, name:2 string, labels:3 {string}, annotations:4 {string}");

export interface NodeGroupsRequest {}
export const NodeGroupsRequest: MessageCodec<NodeGroupsRequest> = /* @__PURE__ */ new MessageCodec("");

export interface NodeGroupsResponse {
  nodeGroups: NodeGroup[];
}
export const NodeGroupsResponse: MessageCodec<NodeGroupsResponse> = /* @__PURE__ */ new MessageCodec("nodeGroups:1 [NodeGroup]", () => ({ NodeGroup }));

export interface NodeGroupForNodeRequest {
  node: ExternalGrpcNode | undefined;
}
export const NodeGroupForNodeRequest: MessageCodec<NodeGroupForNodeRequest> = /* @__PURE__ */ new MessageCodec("node:1 ExternalGrpcNode", () => ({ ExternalGrpcNode }));

export interface NodeGroupForNodeResponse {
  nodeGroup: NodeGroup | undefined;
}
export const NodeGroupForNodeResponse: MessageCodec<NodeGroupForNodeResponse> = /* @__PURE__ */ new MessageCodec("nodeGroup:1 NodeGroup", () => ({ NodeGroup }));

export interface GPULabelRequest {}
export const GPULabelRequest: MessageCodec<GPULabelRequest> = /* @__PURE__ */ new MessageCodec("");

export interface GPULabelResponse {
  label: string;
}
export const GPULabelResponse: MessageCodec<GPULabelResponse> = /* @__PURE__ */ new MessageCodec("label:1 string");

export interface GetAvailableGPUTypesRequest {}
export const GetAvailableGPUTypesRequest: MessageCodec<GetAvailableGPUTypesRequest> = /* @__PURE__ */ new MessageCodec("");

export interface GetAvailableGPUTypesResponse {}
export const GetAvailableGPUTypesResponse: MessageCodec<GetAvailableGPUTypesResponse> = /* @__PURE__ */ new MessageCodec("");

export interface CleanupRequest {}
export const CleanupRequest: MessageCodec<CleanupRequest> = /* @__PURE__ */ new MessageCodec("");

export interface CleanupResponse {}
export const CleanupResponse: MessageCodec<CleanupResponse> = /* @__PURE__ */ new MessageCodec("");

export interface RefreshRequest {}
export const RefreshRequest: MessageCodec<RefreshRequest> = /* @__PURE__ */ new MessageCodec("");

export interface RefreshResponse {}
export const RefreshResponse: MessageCodec<RefreshResponse> = /* @__PURE__ */ new MessageCodec("");

export interface NodeGroupTargetSizeRequest {
  id: string;
}
export const NodeGroupTargetSizeRequest: MessageCodec<NodeGroupTargetSizeRequest> = /* @__PURE__ */ new MessageCodec("id:1 string");

export interface NodeGroupTargetSizeResponse {
  targetSize: number;
}
export const NodeGroupTargetSizeResponse: MessageCodec<NodeGroupTargetSizeResponse> = /* @__PURE__ */ new MessageCodec("targetSize:1 int");

export interface NodeGroupIncreaseSizeRequest {
  delta: number;
  id: string;
}
export const NodeGroupIncreaseSizeRequest: MessageCodec<NodeGroupIncreaseSizeRequest> = /* @__PURE__ */ new MessageCodec("delta:1 int, id:2 string");

export interface NodeGroupIncreaseSizeResponse {}
export const NodeGroupIncreaseSizeResponse: MessageCodec<NodeGroupIncreaseSizeResponse> = /* @__PURE__ */ new MessageCodec("");

export interface NodeGroupDeleteNodesRequest {
  nodes: ExternalGrpcNode[];
  id: string;
}
export const NodeGroupDeleteNodesRequest: MessageCodec<NodeGroupDeleteNodesRequest> = /* @__PURE__ */ new MessageCodec("nodes:1 [ExternalGrpcNode], id:2 string", () => ({ ExternalGrpcNode }));

export interface NodeGroupDeleteNodesResponse {}
export const NodeGroupDeleteNodesResponse: MessageCodec<NodeGroupDeleteNodesResponse> = /* @__PURE__ */ new MessageCodec("");

export interface NodeGroupDecreaseTargetSizeRequest {
  delta: number;
  id: string;
}
export const NodeGroupDecreaseTargetSizeRequest: MessageCodec<NodeGroupDecreaseTargetSizeRequest> = /* @__PURE__ */ new MessageCodec("delta:1 int, id:2 string");

export interface NodeGroupDecreaseTargetSizeResponse {}
export const NodeGroupDecreaseTargetSizeResponse: MessageCodec<NodeGroupDecreaseTargetSizeResponse> = /* @__PURE__ */ new MessageCodec("");

export interface NodeGroupNodesRequest {
  id: string;
}
export const NodeGroupNodesRequest: MessageCodec<NodeGroupNodesRequest> = /* @__PURE__ */ new MessageCodec("id:1 string");

export interface NodeGroupNodesResponse {
  instances: Instance[];
}
export const NodeGroupNodesResponse: MessageCodec<NodeGroupNodesResponse> = /* @__PURE__ */ new MessageCodec("instances:1 [Instance]", () => ({ Instance }));

export interface Instance {
  id: string;
  status: InstanceStatus | undefined;
}
export const Instance: MessageCodec<Instance> = /* @__PURE__ */ new MessageCodec("id:1 string, status:2 InstanceStatus", () => ({ InstanceStatus }));

export interface InstanceStatus {
  instanceState: InstanceStatus_InstanceState;
  errorInfo: InstanceErrorInfo | undefined;
}
export const InstanceStatus: MessageCodec<InstanceStatus> = /* @__PURE__ */ new MessageCodec("instanceState:1 int, errorInfo:2 InstanceErrorInfo", () => ({ InstanceErrorInfo }));

export interface InstanceErrorInfo {
  errorCode: string;
  errorMessage: string;
  instanceErrorClass: number;
}
export const InstanceErrorInfo: MessageCodec<InstanceErrorInfo> = /* @__PURE__ */ new MessageCodec("errorCode:1 string, errorMessage:2 string, instanceErrorClass:3 int");

export interface NodeGroupTemplateNodeInfoRequest {
  id: string;
}
export const NodeGroupTemplateNodeInfoRequest: MessageCodec<NodeGroupTemplateNodeInfoRequest> = /* @__PURE__ */ new MessageCodec("id:1 string");

export interface NodeGroupTemplateNodeInfoResponse {
  nodeBytes: Buffer;
}
export const NodeGroupTemplateNodeInfoResponse: MessageCodec<NodeGroupTemplateNodeInfoResponse> = /* @__PURE__ */ new MessageCodec("nodeBytes:2 bytes");

export const CloudProviderService = {
  nodeGroups: /* @__PURE__ */ unary("/clusterautoscaler.cloudprovider.v1.externalgrpc.CloudProvider/NodeGroups", NodeGroupsRequest, NodeGroupsResponse),
  nodeGroupForNode: /* @__PURE__ */ unary("/clusterautoscaler.cloudprovider.v1.externalgrpc.CloudProvider/NodeGroupForNode", NodeGroupForNodeRequest, NodeGroupForNodeResponse),
  gPULabel: /* @__PURE__ */ unary("/clusterautoscaler.cloudprovider.v1.externalgrpc.CloudProvider/GPULabel", GPULabelRequest, GPULabelResponse),
  getAvailableGPUTypes: /* @__PURE__ */ unary("/clusterautoscaler.cloudprovider.v1.externalgrpc.CloudProvider/GetAvailableGPUTypes", GetAvailableGPUTypesRequest, GetAvailableGPUTypesResponse),
  cleanup: /* @__PURE__ */ unary("/clusterautoscaler.cloudprovider.v1.externalgrpc.CloudProvider/Cleanup", CleanupRequest, CleanupResponse),
  refresh: /* @__PURE__ */ unary("/clusterautoscaler.cloudprovider.v1.externalgrpc.CloudProvider/Refresh", RefreshRequest, RefreshResponse),
  nodeGroupTargetSize: /* @__PURE__ */ unary("/clusterautoscaler.cloudprovider.v1.externalgrpc.CloudProvider/NodeGroupTargetSize", NodeGroupTargetSizeRequest, NodeGroupTargetSizeResponse),
  nodeGroupIncreaseSize: /* @__PURE__ */ unary("/clusterautoscaler.cloudprovider.v1.externalgrpc.CloudProvider/NodeGroupIncreaseSize", NodeGroupIncreaseSizeRequest, NodeGroupIncreaseSizeResponse),
  nodeGroupDeleteNodes: /* @__PURE__ */ unary("/clusterautoscaler.cloudprovider.v1.externalgrpc.CloudProvider/NodeGroupDeleteNodes", NodeGroupDeleteNodesRequest, NodeGroupDeleteNodesResponse),
  nodeGroupDecreaseTargetSize: /* @__PURE__ */ unary("/clusterautoscaler.cloudprovider.v1.externalgrpc.CloudProvider/NodeGroupDecreaseTargetSize", NodeGroupDecreaseTargetSizeRequest, NodeGroupDecreaseTargetSizeResponse),
  nodeGroupNodes: /* @__PURE__ */ unary("/clusterautoscaler.cloudprovider.v1.externalgrpc.CloudProvider/NodeGroupNodes", NodeGroupNodesRequest, NodeGroupNodesResponse),
  nodeGroupTemplateNodeInfo: /* @__PURE__ */ unary("/clusterautoscaler.cloudprovider.v1.externalgrpc.CloudProvider/NodeGroupTemplateNodeInfo", NodeGroupTemplateNodeInfoRequest, NodeGroupTemplateNodeInfoResponse),
};
