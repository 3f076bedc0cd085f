// Written by tools/gen-rpc.mjs from proto/drahealth/v1alpha1/api.proto. DO NOT EDIT.
import { serverStream } from "../../../method.ts";
import { MessageCodec } from "../../../protobuf/message.ts";

export const HealthStatus = { UNKNOWN: 0, HEALTHY: 1, UNHEALTHY: 2 } as const;
export type HealthStatus = (typeof HealthStatus)[keyof typeof HealthStatus];

export interface NodeWatchResourcesRequest {}
export const NodeWatchResourcesRequest: MessageCodec<NodeWatchResourcesRequest> = /* @__PURE__ */ new MessageCodec("");

export interface NodeWatchResourcesResponse {
  devices: DeviceHealth[];
}
export const NodeWatchResourcesResponse: MessageCodec<NodeWatchResourcesResponse> = /* @__PURE__ */ new MessageCodec("devices:1 [DeviceHealth]", () => ({ DeviceHealth }));

export interface DeviceIdentifier {
  poolName: string;
  deviceName: string;
}
export const DeviceIdentifier: MessageCodec<DeviceIdentifier> = /* @__PURE__ */ new MessageCodec("poolName:1 string, deviceName:2 string");

export interface DeviceHealth {
  device: DeviceIdentifier | undefined;
  health: HealthStatus;
  lastUpdatedTime: number;
  healthCheckTimeoutSeconds: number;
  message: string;
}
export const DeviceHealth: MessageCodec<DeviceHealth> = /* @__PURE__ */ new MessageCodec("device:1 DeviceIdentifier, health:2 int, lastUpdatedTime:3 int, healthCheckTimeoutSeconds:4 int, message:5 string", () => ({ DeviceIdentifier }));

export const DRAResourceHealthService = {
  nodeWatchResources: /* @__PURE__ */ serverStream("/v1alpha1.DRAResourceHealth/NodeWatchResources", NodeWatchResourcesRequest, NodeWatchResourcesResponse),
};
