// Written by tools/gen-rpc.mjs from proto/etcd/kv.proto. DO NOT EDIT.
import { MessageCodec } from "../../protobuf/message.ts";

export const Event_EventType = { PUT: 0, DELETE: 1 } as const;
export type Event_EventType = (typeof Event_EventType)[keyof typeof Event_EventType];

export interface Event {
  type: Event_EventType;
  kv: KeyValue | undefined;
  prevKv: KeyValue | undefined;
}
export const Event: MessageCodec<Event> = /* @__PURE__ */ new MessageCodec("type:1 int, kv:2 KeyValue, prevKv:3 KeyValue", () => ({ KeyValue }));

export interface KeyValue {
  key: Buffer;
  createRevision: number;
  modRevision: number;
  version: number;
  value: Buffer;
  lease: string;
}
export const KeyValue: MessageCodec<KeyValue> = /* @__PURE__ */ new MessageCodec("key:1 bytes, createRevision:2 int, modRevision:3 int, version:4 int, value:5 bytes, lease:6 id");
