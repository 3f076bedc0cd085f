// Written by tools/gen-rpc.mjs from proto/csi/v1/csi.proto. DO NOT EDIT.
import { unary } from "../../../method.ts";
import { MessageCodec } from "../../../protobuf/message.ts";

export const NodeServiceCapability_RPC_Type = { UNKNOWN: 0, STAGE_UNSTAGE_VOLUME: 1, GET_VOLUME_STATS: 2, EXPAND_VOLUME: 3, VOLUME_CONDITION: 4, SINGLE_NODE_MULTI_WRITER: 5, VOLUME_MOUNT_GROUP: 6 } as const;
export type NodeServiceCapability_RPC_Type = (typeof NodeServiceCapability_RPC_Type)[keyof typeof NodeServiceCapability_RPC_Type];

export const VolumeCapability_AccessMode_Mode = { UNKNOWN: 0, SINGLE_NODE_WRITER: 1, SINGLE_NODE_READER_ONLY: 2, MULTI_NODE_READER_ONLY: 3, MULTI_NODE_SINGLE_WRITER: 4, MULTI_NODE_MULTI_WRITER: 5, SINGLE_NODE_SINGLE_WRITER: 6, SINGLE_NODE_MULTI_WRITER: 7 } as const;
export type VolumeCapability_AccessMode_Mode = (typeof VolumeCapability_AccessMode_Mode)[keyof typeof VolumeCapability_AccessMode_Mode];

export interface NodeStageVolumeRequest {
  volumeId: string;
  publishContext: { [key: string]: string };
  stagingTargetPath: string;
  volumeCapability: VolumeCapability | undefined;
  secrets: { [key: string]: string };
  volumeContext: { [key: string]: string };
}
export const NodeStageVolumeRequest: MessageCodec<NodeStageVolumeRequest> = /* @__PURE__ */ new MessageCodec("volumeId:1 string, publishContext:2 {string}, stagingTargetPath:3 string, volumeCapability:4 VolumeCapability, secrets:5 {string}, volumeContext:6 {string}", () => ({ VolumeCapability }));

export interface NodeStageVolumeResponse {}
export const NodeStageVolumeResponse: MessageCodec<NodeStageVolumeResponse> = /* @__PURE__ */ new MessageCodec("");

export interface NodeUnstageVolumeRequest {
  volumeId: string;
  stagingTargetPath: string;
}
export const NodeUnstageVolumeRequest: MessageCodec<NodeUnstageVolumeRequest> = /* @__PURE__ */ new MessageCodec("volumeId:1 string, stagingTargetPath:2 string");

export interface NodeUnstageVolumeResponse {}
export const NodeUnstageVolumeResponse: MessageCodec<NodeUnstageVolumeResponse> = /* @__PURE__ */ new MessageCodec("");

export interface NodePublishVolumeRequest {
  volumeId: string;
  publishContext: { [key: string]: string };
  stagingTargetPath: string;
  targetPath: string;
  volumeCapability: VolumeCapability | undefined;
  readonly: boolean;
  secrets: { [key: string]: string };
  volumeContext: { [key: string]: string };
}
export const NodePublishVolumeRequest: MessageCodec<NodePublishVolumeRequest> = /* @__PURE__ */ new MessageCodec("volumeId:1 string, publishContext:2 {string}, stagingTargetPath:3 string, targetPath:4 string, volumeCapability:5 VolumeCapability, readonly:6 bool, secrets:7 {string}, volumeContext:8 {string}", () => ({ VolumeCapability }));

export interface NodePublishVolumeResponse {}
export const NodePublishVolumeResponse: MessageCodec<NodePublishVolumeResponse> = /* @__PURE__ */ new MessageCodec("");

export interface NodeUnpublishVolumeRequest {
  volumeId: string;
  targetPath: string;
}
export const NodeUnpublishVolumeRequest: MessageCodec<NodeUnpublishVolumeRequest> = /* @__PURE__ */ new MessageCodec("volumeId:1 string, targetPath:2 string");

export interface NodeUnpublishVolumeResponse {}
export const NodeUnpublishVolumeResponse: MessageCodec<NodeUnpublishVolumeResponse> = /* @__PURE__ */ new MessageCodec("");

export interface NodeExpandVolumeRequest {
  volumeId: string;
  volumePath: string;
  capacityRange: CapacityRange | undefined;
  stagingTargetPath: string;
  volumeCapability: VolumeCapability | undefined;
  secrets: { [key: string]: string };
}
export const NodeExpandVolumeRequest: MessageCodec<NodeExpandVolumeRequest> = /* @__PURE__ */ new MessageCodec("volumeId:1 string, volumePath:2 string, capacityRange:3 CapacityRange, stagingTargetPath:4 string, volumeCapability:5 VolumeCapability, secrets:6 {string}", () => ({ CapacityRange, VolumeCapability }));

export interface NodeExpandVolumeResponse {
  capacityBytes: number;
}
export const NodeExpandVolumeResponse: MessageCodec<NodeExpandVolumeResponse> = /* @__PURE__ */ new MessageCodec("capacityBytes:1 int");

export interface CapacityRange {
  requiredBytes: number;
  limitBytes: number;
}
export const CapacityRange: MessageCodec<CapacityRange> = /* @__PURE__ */ new MessageCodec("requiredBytes:1 int, limitBytes:2 int");

export interface NodeGetCapabilitiesRequest {}
export const NodeGetCapabilitiesRequest: MessageCodec<NodeGetCapabilitiesRequest> = /* @__PURE__ */ new MessageCodec("");

export interface NodeGetCapabilitiesResponse {
  capabilities: NodeServiceCapability[];
}
export const NodeGetCapabilitiesResponse: MessageCodec<NodeGetCapabilitiesResponse> = /* @__PURE__ */ new MessageCodec("capabilities:1 [NodeServiceCapability]", () => ({ NodeServiceCapability }));

export interface NodeServiceCapability {
  type:
    | { $case: "rpc"; value: NodeServiceCapability_RPC }
    | undefined;
}
export const NodeServiceCapability: MessageCodec<NodeServiceCapability> = /* @__PURE__ */ new MessageCodec("type.rpc:1 NodeServiceCapability_RPC", () => ({ NodeServiceCapability_RPC }));

export interface NodeServiceCapability_RPC {
  type: NodeServiceCapability_RPC_Type;
}
export const NodeServiceCapability_RPC: MessageCodec<NodeServiceCapability_RPC> = /* @__PURE__ */ new MessageCodec("type:1 int");

export interface NodeGetInfoRequest {}
export const NodeGetInfoRequest: MessageCodec<NodeGetInfoRequest> = /* @__PURE__ */ new MessageCodec("");

export interface NodeGetInfoResponse {
  nodeId: string;
  maxVolumesPerNode: number;
  accessibleTopology: Topology | undefined;
}
export const NodeGetInfoResponse: MessageCodec<NodeGetInfoResponse> = /* @__PURE__ */ new MessageCodec("nodeId:1 string, maxVolumesPerNode:2 int, accessibleTopology:3 Topology", () => ({ Topology }));

export interface Topology {
  segments: { [key: string]: string };
}
export const Topology: MessageCodec<Topology> = /* @__PURE__ */ new MessageCodec("segments:1 {string}");

export interface VolumeCapability {
  accessType:
    | { $case: "block"; value: VolumeCapability_BlockVolume }
    | { $case: "mount"; value: VolumeCapability_MountVolume }
    | undefined;
  accessMode: VolumeCapability_AccessMode | undefined;
}
export const VolumeCapability: MessageCodec<VolumeCapability> = /* @__PURE__ */ new MessageCodec("accessType.block:1 VolumeCapability_BlockVolume, accessType.mount:2 VolumeCapability_MountVolume, accessMode:3 VolumeCapability_AccessMode", () => ({ VolumeCapability_BlockVolume, VolumeCapability_MountVolume, VolumeCapability_AccessMode }));

export interface VolumeCapability_BlockVolume {}
export const VolumeCapability_BlockVolume: MessageCodec<VolumeCapability_BlockVolume> = /* @__PURE__ */ new MessageCodec("");

export interface VolumeCapability_MountVolume {
  fsType: string;
  mountFlags: string[];
  volumeMountGroup: string;
}
export const VolumeCapability_MountVolume: MessageCodec<VolumeCapability_MountVolume> = /* @__PURE__ */ new MessageCodec("fsType:1 string, mountFlags:2 [string], volumeMountGroup:3 string");

export interface VolumeCapability_AccessMode {
  mode: VolumeCapability_AccessMode_Mode;
}
export const VolumeCapability_AccessMode: MessageCodec<VolumeCapability_AccessMode> = /* @__PURE__ */ new MessageCodec("mode:1 int");

export const NodeService = {
  nodeStageVolume: /* @__PURE__ */ unary("/csi.v1.Node/NodeStageVolume", NodeStageVolumeRequest, NodeStageVolumeResponse),
  nodeUnstageVolume: /* @__PURE__ */ unary("/csi.v1.Node/NodeUnstageVolume", NodeUnstageVolumeRequest, NodeUnstageVolumeResponse),
  nodePublishVolume: /* @__PURE__ */ unary("/csi.v1.Node/NodePublishVolume", NodePublishVolumeRequest, NodePublishVolumeResponse),
  nodeUnpublishVolume: /* @__PURE__ */ unary("/csi.v1.Node/NodeUnpublishVolume", NodeUnpublishVolumeRequest, NodeUnpublishVolumeResponse),
  nodeExpandVolume: /* @__PURE__ */ unary("/csi.v1.Node/NodeExpandVolume", NodeExpandVolumeRequest, NodeExpandVolumeResponse),
  nodeGetCapabilities: /* @__PURE__ */ unary("/csi.v1.Node/NodeGetCapabilities", NodeGetCapabilitiesRequest, NodeGetCapabilitiesResponse),
  nodeGetInfo: /* @__PURE__ */ unary("/csi.v1.Node/NodeGetInfo", NodeGetInfoRequest, NodeGetInfoResponse),
};
