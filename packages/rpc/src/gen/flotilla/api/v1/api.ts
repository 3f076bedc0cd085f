// Written by tools/gen-rpc.mjs from proto/flotilla/api/v1/api.proto. DO NOT EDIT.
import { serverStream, unary } from "../../../../method.ts";
import { MessageCodec } from "../../../../protobuf/message.ts";

export interface ResourceRef {
  group: string;
  version: string;
  resource: string;
  namespace: string;
  name: string;
  subresource: string;
}
export const ResourceRef: MessageCodec<ResourceRef> = /* @__PURE__ */ new MessageCodec("group:1 string, version:2 string, resource:3 string, namespace:4 string, name:5 string, subresource:6 string");

export interface GetRequest {
  ref: ResourceRef | undefined;
  resourceVersion: string;
}
export const GetRequest: MessageCodec<GetRequest> = /* @__PURE__ */ new MessageCodec("ref:1 ResourceRef, resourceVersion:2 string", () => ({ ResourceRef }));

export interface ListRequest {
  ref: ResourceRef | undefined;
  labelSelector: string;
  fieldSelector: string;
  resourceVersion: string;
  resourceVersionMatch: string;
  limit: number;
  continue: string;
}
export const ListRequest: MessageCodec<ListRequest> = /* @__PURE__ */ new MessageCodec("ref:1 ResourceRef, labelSelector:2 string, fieldSelector:3 string, resourceVersion:4 string, resourceVersionMatch:5 string, limit:6 int, continue:7 string", () => ({ ResourceRef }));

export interface ListReply {
  resourceVersion: string;
  continue: string;
  remainingItemCount: number;
  items: Buffer[];
}
export const ListReply: MessageCodec<ListReply> = /* @__PURE__ */ new MessageCodec("resourceVersion:1 string, continue:2 string, remainingItemCount:3 int, items:4 [bytes]");

export interface WatchRequest {
  ref: ResourceRef | undefined;
  labelSelector: string;
  fieldSelector: string;
  resourceVersion: string;
  allowBookmarks: boolean;
  timeoutSeconds: number;
  sendInitialEvents: boolean;
}
export const WatchRequest: MessageCodec<WatchRequest> = /* @__PURE__ */ new MessageCodec("ref:1 ResourceRef, labelSelector:2 string, fieldSelector:3 string, resourceVersion:4 string, allowBookmarks:5 bool, timeoutSeconds:6 int, sendInitialEvents:7 bool", () => ({ ResourceRef }));

export interface WatchEvent {
  type: string;
  object: Buffer;
}
export const WatchEvent: MessageCodec<WatchEvent> = /* @__PURE__ */ new MessageCodec("type:1 string, object:2 bytes");

export interface WatchReply {
  events: WatchEvent[];
}
export const WatchReply: MessageCodec<WatchReply> = /* @__PURE__ */ new MessageCodec("events:1 [WatchEvent]", () => ({ WatchEvent }));

export interface WriteRequest {
  ref: ResourceRef | undefined;
  object: Buffer;
  fieldManager: string;
  dryRun: string[];
  fieldValidation: string;
}
export const WriteRequest: MessageCodec<WriteRequest> = /* @__PURE__ */ new MessageCodec("ref:1 ResourceRef, object:2 bytes, fieldManager:3 string, dryRun:4 [string], fieldValidation:5 string", () => ({ ResourceRef }));

export interface PatchRequest {
  ref: ResourceRef | undefined;
  patch: Buffer;
  contentType: string;
  fieldManager: string;
  force: boolean;
  dryRun: string[];
}
export const PatchRequest: MessageCodec<PatchRequest> = /* @__PURE__ */ new MessageCodec("ref:1 ResourceRef, patch:2 bytes, contentType:3 string, fieldManager:4 string, force:5 bool, dryRun:6 [string]", () => ({ ResourceRef }));

export interface DeleteRequest {
  ref: ResourceRef | undefined;
  options: Buffer;
}
export const DeleteRequest: MessageCodec<DeleteRequest> = /* @__PURE__ */ new MessageCodec("ref:1 ResourceRef, options:2 bytes", () => ({ ResourceRef }));

export interface DeleteCollectionRequest {
  ref: ResourceRef | undefined;
  labelSelector: string;
  fieldSelector: string;
  options: Buffer;
}
export const DeleteCollectionRequest: MessageCodec<DeleteCollectionRequest> = /* @__PURE__ */ new MessageCodec("ref:1 ResourceRef, labelSelector:2 string, fieldSelector:3 string, options:4 bytes", () => ({ ResourceRef }));

export interface ObjectReply {
  object: Buffer;
  warnings: string[];
}
export const ObjectReply: MessageCodec<ObjectReply> = /* @__PURE__ */ new MessageCodec("object:1 bytes, warnings:2 [string]");

export const ApiService = {
  get: /* @__PURE__ */ unary("/flotilla.api.v1.Api/Get", GetRequest, ObjectReply),
  list: /* @__PURE__ */ unary("/flotilla.api.v1.Api/List", ListRequest, ListReply),
  watch: /* @__PURE__ */ serverStream("/flotilla.api.v1.Api/Watch", WatchRequest, WatchReply),
  create: /* @__PURE__ */ unary("/flotilla.api.v1.Api/Create", WriteRequest, ObjectReply),
  update: /* @__PURE__ */ unary("/flotilla.api.v1.Api/Update", WriteRequest, ObjectReply),
  patch: /* @__PURE__ */ unary("/flotilla.api.v1.Api/Patch", PatchRequest, ObjectReply),
  delete: /* @__PURE__ */ unary("/flotilla.api.v1.Api/Delete", DeleteRequest, ObjectReply),
  deleteCollection: /* @__PURE__ */ unary("/flotilla.api.v1.Api/DeleteCollection", DeleteCollectionRequest, ObjectReply),
};
