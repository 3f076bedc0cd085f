// Written by tools/gen-rpc.mjs from proto/etcd/v3lock.proto. DO NOT EDIT.
import { ResponseHeader } from "./rpc.ts";
import { unary } from "../../method.ts";
import { MessageCodec } from "../../protobuf/message.ts";

export interface LockRequest {
  name: Buffer;
  lease: string;
}
export const LockRequest: MessageCodec<LockRequest> = /* @__PURE__ */ new MessageCodec("name:1 bytes, lease:2 id");

export interface LockResponse {
  header: ResponseHeader | undefined;
  key: Buffer;
}
export const LockResponse: MessageCodec<LockResponse> = /* @__PURE__ */ new MessageCodec("header:1 ResponseHeader, key:2 bytes", () => ({ ResponseHeader }));

export interface UnlockRequest {
  key: Buffer;
}
export const UnlockRequest: MessageCodec<UnlockRequest> = /* @__PURE__ */ new MessageCodec("key:1 bytes");

export interface UnlockResponse {
  header: ResponseHeader | undefined;
}
export const UnlockResponse: MessageCodec<UnlockResponse> = /* @__PURE__ */ new MessageCodec("header:1 ResponseHeader", () => ({ ResponseHeader }));

export const LockService = {
  lock: /* @__PURE__ */ unary("/v3lockpb.Lock/Lock", LockRequest, LockResponse),
  unlock: /* @__PURE__ */ unary("/v3lockpb.Lock/Unlock", UnlockRequest, UnlockResponse),
};
