/** Runs the operations of the linearizability checker as calls of etcd's KV and Watch. */

import { assert } from "@flotilla/base";
import * as rpc from "@flotilla/rpc/etcd";
import { type Compare, RangeResponse, TxnRequest, TxnResponse } from "@flotilla/rpc/etcd";
import type { Event } from "@flotilla/rpc/etcd/kv";
import { frame } from "@flotilla/rpc/transport";
import type {
  KvCompare,
  KvInput,
  KvOutput,
  KvStep,
  WatchedEvent,
  WatchResponse,
} from "../checks/index.ts";
import type { MemberClient } from "./member-client.ts";

const bytes = (text: string) => Buffer.from(text, "latin1");
const toText = (buffer: Uint8Array) => Buffer.from(buffer).toString("latin1");

/**
 * Runs one operation. If the promise rejects, it is unknown whether the operation took effect.
 * @param stale lets gets return old values (serializable reads)
 */
export async function execute(
  client: Pick<MemberClient, "call">,
  input: KvInput,
  stale = false,
): Promise<KvOutput> {
  const callKv = async (method: string, request: Uint8Array) =>
    client.call(`/etcdserverpb.KV/${method}`, request);
  switch (input.kind) {
    case "get":
      return toGetOutput(
        RangeResponse.decode(
          await callKv(
            "Range",
            rpc.RangeRequest.encode(createRangeRequest(input.key, stale)).finish(),
          ),
        ),
      );
    case "put": {
      const reply = rpc.PutResponse.decode(
        await callKv(
          "Put",
          rpc.PutRequest.encode(createPutRequest(input.key, input.value)).finish(),
        ),
      );
      return { kind: "put", revision: headerRevision(reply) };
    }
    case "delete": {
      const reply = rpc.DeleteRangeResponse.decode(
        await callKv(
          "DeleteRange",
          rpc.DeleteRangeRequest.encode(createDeleteRequest(input.key)).finish(),
        ),
      );
      return { kind: "delete", deleted: reply.deleted, revision: headerRevision(reply) };
    }
    case "txn": {
      const request = TxnRequest.create({
        compare: input.compare.map(toCompare),
        success: input.success.map(toRequestOp),
        failure: input.failure.map(toRequestOp),
      });
      const reply = TxnResponse.decode(await callKv("Txn", TxnRequest.encode(request).finish()));

      const responses = reply.responses.map(({ response }): KvOutput => {
        if (response?.$case === "responseRange") {
          return withoutRevision(toGetOutput(response.value));
        }
        if (response?.$case === "responseDeleteRange") {
          return { kind: "delete", deleted: response.value.deleted };
        }
        return { kind: "put" };
      });
      return {
        kind: "txn",
        succeeded: reply.succeeded,
        responses,
        revision: headerRevision(reply),
      };
    }
  }
}

function headerRevision({ header }: Pick<RangeResponse, "header">): number {
  assert(header, "etcd sent a response without a header");
  return header.revision;
}

const createRangeRequest = (key: string, serializable = false) =>
  rpc.RangeRequest.create({ key: bytes(key), serializable });
const createPutRequest = (key: string, value: string) =>
  rpc.PutRequest.create({ key: bytes(key), value: bytes(value) });
const createDeleteRequest = (key: string) => rpc.DeleteRangeRequest.create({ key: bytes(key) });

function toRequestOp(step: KvStep): rpc.RequestOp {
  switch (step.kind) {
    case "get":
      return { request: { $case: "requestRange", value: createRangeRequest(step.key) } };
    case "put":
      return { request: { $case: "requestPut", value: createPutRequest(step.key, step.value) } };
    case "delete":
      return { request: { $case: "requestDeleteRange", value: createDeleteRequest(step.key) } };
  }
}

const RESULTS = { equal: 0, greater: 1, less: 2, "not-equal": 3 } as const;

function toCompare({ key, target, result = "equal", operand }: KvCompare): Compare {
  const base = { key: bytes(key), rangeEnd: Buffer.alloc(0), result: RESULTS[result] };
  switch (target) {
    case "version":
      return { ...base, target: 0, targetUnion: { $case: "version", value: Number(operand) } };
    case "create":
      return {
        ...base,
        target: 1,
        targetUnion: { $case: "createRevision", value: Number(operand) },
      };
    case "mod":
      return { ...base, target: 2, targetUnion: { $case: "modRevision", value: Number(operand) } };
    case "value":
      return { ...base, target: 3, targetUnion: { $case: "value", value: bytes(String(operand)) } };
  }
}

function toGetOutput({ kvs, header }: RangeResponse): KvOutput & { kind: "get" } {
  const [kv] = kvs;
  const revision = header?.revision;
  if (!kv) return { kind: "get", value: null, revision };
  return {
    kind: "get",
    value: toText(kv.value),
    mod: kv.modRevision,
    create: kv.createRevision,
    version: kv.version,
    revision,
  };
}

function withoutRevision({ revision: _, ...output }: KvOutput & { kind: "get" }): KvOutput {
  return output;
}

/** The keys in [key, end), from revision `start` on. */
export interface Range {
  readonly key: string;
  readonly end: string;
  readonly start: number;
}

export interface WatchHandle {
  cancel(): void;
  /** Resolves when the stream has ended for any reason. */
  readonly ended: Promise<void>;
}

export async function watch(
  client: Pick<MemberClient, "connection">,
  { key, end, start }: Range,
  onResponse: (response: WatchResponse) => void,
): Promise<WatchHandle> {
  const { promise, resolve } = Promise.withResolvers<void>();

  const onMessage = (message: Buffer) => {
    const r = rpc.WatchResponse.decode(message);
    if (r.canceled) return call.cancel();
    if (!r.created) {
      onResponse({
        revision: headerRevision(r),
        events: r.events.map(toWatchedEvent),
        fragment: r.fragment,
      });
    }
  };

  const call = client.connection.call(
    { path: "/etcdserverpb.Watch/Watch", metadata: {} },
    {
      onMessage,
      onClose: () => resolve(),
    },
  );

  const create = rpc.WatchCreateRequest.create({
    key: bytes(key),
    rangeEnd: bytes(end),
    startRevision: start,
    prevKv: true,
  });
  call.write(
    frame(
      rpc.WatchRequest.encode({ requestUnion: { $case: "createRequest", value: create } }).finish(),
    ),
    false,
  );

  return { cancel: () => call.cancel(), ended: promise };
}

function toWatchedEvent({ type, kv, prevKv }: Event): WatchedEvent {
  assert(kv, "etcd sent an event without a key");
  const prev = prevKv ? toText(prevKv.value) : null;
  const base = { key: toText(kv.key), mod: kv.modRevision, prev };
  return type === 1
    ? { type: "delete", ...base }
    : { type: "put", value: toText(kv.value), ...base };
}
