// Written by tools/gen-rpc.mjs from proto/dra/v1/api.proto. DO NOT EDIT.
import { unary } from "../../../method.ts";
import { MessageCodec } from "../../../protobuf/message.ts";

export interface Claim {
  namespace: string;
  uid: string;
  name: string;
}
export const Claim: MessageCodec<Claim> = /* @__PURE__ */ new MessageCodec("namespace:1 string, uid:2 string, name:3 string");

export interface NodePrepareResourcesRequest {
  claims: Claim[];
}
export const NodePrepareResourcesRequest: MessageCodec<NodePrepareResourcesRequest> = /* @__PURE__ */ new MessageCodec("claims:1 [Claim]", () => ({ Claim }));

export interface NodePrepareResourcesResponse {
  claims: { [key: string]: NodePrepareResourceResponse };
}
export const NodePrepareResourcesResponse: MessageCodec<NodePrepareResourcesResponse> = /* @__PURE__ */ new MessageCodec("claims:1 {NodePrepareResourceResponse}", () => ({ NodePrepareResourceResponse }));

export interface NodePrepareResourceResponse {
  devices: Device[];
  error: string;
}
export const NodePrepareResourceResponse: MessageCodec<NodePrepareResourceResponse> = /* @__PURE__ */ new MessageCodec("devices:1 [Device], error:2 string", () => ({ Device }));

export interface Device {
  requestNames: string[];
  poolName: string;
  deviceName: string;
  cdiDeviceIds: string[];
}
export const Device: MessageCodec<Device> = /* @__PURE__ */ new MessageCodec("requestNames:1 [string], poolName:2 string, deviceName:3 string, cdiDeviceIds:4 [string]");

export interface NodeUnprepareResourcesRequest {
  claims: Claim[];
}
export const NodeUnprepareResourcesRequest: MessageCodec<NodeUnprepareResourcesRequest> = /* @__PURE__ */ new MessageCodec("claims:1 [Claim]", () => ({ Claim }));

export interface NodeUnprepareResourcesResponse {
  claims: { [key: string]: NodeUnprepareResourceResponse };
}
export const NodeUnprepareResourcesResponse: MessageCodec<NodeUnprepareResourcesResponse> = /* @__PURE__ */ new MessageCodec("claims:1 {NodeUnprepareResourceResponse}", () => ({ NodeUnprepareResourceResponse }));

export interface NodeUnprepareResourceResponse {
  error: string;
}
export const NodeUnprepareResourceResponse: MessageCodec<NodeUnprepareResourceResponse> = /* @__PURE__ */ new MessageCodec("error:1 string");

export const DRAPluginService = {
  nodePrepareResources: /* @__PURE__ */ unary("/k8s.io.kubelet.pkg.apis.dra.v1.DRAPlugin/NodePrepareResources", NodePrepareResourcesRequest, NodePrepareResourcesResponse),
  nodeUnprepareResources: /* @__PURE__ */ unary("/k8s.io.kubelet.pkg.apis.dra.v1.DRAPlugin/NodeUnprepareResources", NodeUnprepareResourcesRequest, NodeUnprepareResourcesResponse),
};
