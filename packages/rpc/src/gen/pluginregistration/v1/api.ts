// Written by tools/gen-rpc.mjs from proto/pluginregistration/v1/api.proto. DO NOT EDIT.
import { unary } from "../../../method.ts";
import { MessageCodec } from "../../../protobuf/message.ts";

export interface InfoRequest {}
export const InfoRequest: MessageCodec<InfoRequest> = /* @__PURE__ */ new MessageCodec("");

export interface PluginInfo {
  type: string;
  name: string;
  endpoint: string;
  supportedVersions: string[];
}
export const PluginInfo: MessageCodec<PluginInfo> = /* @__PURE__ */ new MessageCodec("type:1 string, name:2 string, endpoint:3 string, supportedVersions:4 [string]");

export interface RegistrationStatus {
  pluginRegistered: boolean;
  error: string;
}
export const RegistrationStatus: MessageCodec<RegistrationStatus> = /* @__PURE__ */ new MessageCodec("pluginRegistered:1 bool, error:2 string");

export interface RegistrationStatusResponse {}
export const RegistrationStatusResponse: MessageCodec<RegistrationStatusResponse> = /* @__PURE__ */ new MessageCodec("");

export const RegistrationService = {
  getInfo: /* @__PURE__ */ unary("/pluginregistration.Registration/GetInfo", InfoRequest, PluginInfo),
  notifyRegistrationStatus: /* @__PURE__ */ unary("/pluginregistration.Registration/NotifyRegistrationStatus", RegistrationStatus, RegistrationStatusResponse),
};
