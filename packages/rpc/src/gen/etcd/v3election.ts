// Written by tools/gen-rpc.mjs from proto/etcd/v3election.proto. DO NOT EDIT.
import { KeyValue } from "./kv.ts";
import { ResponseHeader } from "./rpc.ts";
import { serverStream, unary } from "../../method.ts";
import { MessageCodec } from "../../protobuf/message.ts";

export interface CampaignRequest {
  name: Buffer;
  lease: string;
  value: Buffer;
}
export const CampaignRequest: MessageCodec<CampaignRequest> = /* @__PURE__ */ new MessageCodec("name:1 bytes, lease:2 id, value:3 bytes");

export interface CampaignResponse {
  header: ResponseHeader | undefined;
  leader: LeaderKey | undefined;
}
export const CampaignResponse: MessageCodec<CampaignResponse> = /* @__PURE__ */ new MessageCodec("header:1 ResponseHeader, leader:2 LeaderKey", () => ({ ResponseHeader, LeaderKey }));

export interface LeaderKey {
  name: Buffer;
  key: Buffer;
  rev: number;
  lease: string;
}
export const LeaderKey: MessageCodec<LeaderKey> = /* @__PURE__ */ new MessageCodec("name:1 bytes, key:2 bytes, rev:3 int, lease:4 id");

export interface LeaderRequest {
  name: Buffer;
}
export const LeaderRequest: MessageCodec<LeaderRequest> = /* @__PURE__ */ new MessageCodec("name:1 bytes");

export interface LeaderResponse {
  header: ResponseHeader | undefined;
  kv: KeyValue | undefined;
}
export const LeaderResponse: MessageCodec<LeaderResponse> = /* @__PURE__ */ new MessageCodec("header:1 ResponseHeader, kv:2 KeyValue", () => ({ ResponseHeader, KeyValue }));

export interface ProclaimRequest {
  leader: LeaderKey | undefined;
  value: Buffer;
}
export const ProclaimRequest: MessageCodec<ProclaimRequest> = /* @__PURE__ */ new MessageCodec("leader:1 LeaderKey, value:2 bytes", () => ({ LeaderKey }));

export interface ProclaimResponse {
  header: ResponseHeader | undefined;
}
export const ProclaimResponse: MessageCodec<ProclaimResponse> = /* @__PURE__ */ new MessageCodec("header:1 ResponseHeader", () => ({ ResponseHeader }));

export interface ResignRequest {
  leader: LeaderKey | undefined;
}
export const ResignRequest: MessageCodec<ResignRequest> = /* @__PURE__ */ new MessageCodec("leader:1 LeaderKey", () => ({ LeaderKey }));

export interface ResignResponse {
  header: ResponseHeader | undefined;
}
export const ResignResponse: MessageCodec<ResignResponse> = /* @__PURE__ */ new MessageCodec("header:1 ResponseHeader", () => ({ ResponseHeader }));

export const ElectionService = {
  campaign: /* @__PURE__ */ unary("/v3electionpb.Election/Campaign", CampaignRequest, CampaignResponse),
  proclaim: /* @__PURE__ */ unary("/v3electionpb.Election/Proclaim", ProclaimRequest, ProclaimResponse),
  leader: /* @__PURE__ */ unary("/v3electionpb.Election/Leader", LeaderRequest, LeaderResponse),
  observe: /* @__PURE__ */ serverStream("/v3electionpb.Election/Observe", LeaderRequest, LeaderResponse),
  resign: /* @__PURE__ */ unary("/v3electionpb.Election/Resign", ResignRequest, ResignResponse),
};
