import assert from "node:assert/strict";
import { test } from "node:test";
import { WireError } from "@flotilla/base/protobuf/reader.ts";
import type { Message } from "@flotilla/raft";
import { encode } from "@flotilla/rpc";
import * as rpc from "@flotilla/rpc/etcd";
import { Batch, type Message as WireMessage } from "@flotilla/rpc/raft";
import { Writer } from "@flotilla/rpc/transport";
import * as fc from "fast-check";
import { readBatch, writeBatch } from "../peer/codec.ts";
import { toDeleteCommand, toPutCommand, toRangeCommand, toTxnCommand } from "./kv-requests.ts";

test("KV requests that the generated code has written are decoded", () => {
  const key = Buffer.from([0x6b, 0, 0xff]);
  const put = rpc.PutRequest.encode(
    rpc.PutRequest.create({
      key,
      value: Buffer.from("v"),
      lease: "-5",
      prevKv: true,
      ignoreLease: true,
    }),
  ).finish();
  assert.deepEqual(toPutCommand(Buffer.from(put)), {
    key: "k\0\xff",
    value: Buffer.from("v"),
    lease: "-5",
    prevKv: true,
    ignoreValue: false,
    ignoreLease: true,
  });

  const range = rpc.RangeRequest.create({
    key,
    rangeEnd: Buffer.from("z"),
    limit: 5,
    revision: 9,
    sortOrder: 2,
    sortTarget: 3,
    countOnly: true,
    minModRevision: 2,
  });
  const q = toRangeCommand(Buffer.from(rpc.RangeRequest.encode(range).finish()));
  assert.deepEqual(
    [q.key, q.end, q.limit, q.revision, q.sort, q.countOnly, q.minModRevision],
    ["k\0\xff", "z", 5, 9, { target: "mod", descending: true }, true, 2],
  );

  const del = rpc.DeleteRangeRequest.encode(
    rpc.DeleteRangeRequest.create({ key, rangeEnd: Buffer.from([0]), prevKv: true }),
  ).finish();
  assert.deepEqual(toDeleteCommand(Buffer.from(del)), { key: "k\0\xff", end: "\0", prevKv: true });

  const txn = rpc.TxnRequest.create({
    compare: [
      { key, target: 2, result: 0, targetUnion: { $case: "modRevision", value: 12 } },
      {
        key,
        target: 3,
        result: 3,
        rangeEnd: Buffer.from("z"),
        targetUnion: { $case: "value", value: Buffer.from("x") },
      },
    ],
    success: [{ request: { $case: "requestPut", value: { key, value: Buffer.from("1") } } }],
    failure: [
      {
        request: {
          $case: "requestTxn",
          value: { success: [{ request: { $case: "requestRange", value: { key } } }] },
        },
      },
    ],
  });
  const t = toTxnCommand(Buffer.from(rpc.TxnRequest.encode(txn).finish()));
  assert.deepEqual(t.compare, [
    { result: "equal", target: "mod", key: "k\0\xff", end: undefined, operand: 12 },
    { result: "not-equal", target: "value", key: "k\0\xff", end: "z", operand: "x" },
  ]);
  assert.equal(t.success[0]!.kind, "put");
  assert.equal(t.failure[0]!.kind === "txn" && t.failure[0]!.txn.success[0]!.kind, "range");
});

const conf = { voters: [1, 2], outgoing: [1], learners: [3], learnersNext: [] };
const entry = { index: 5, term: 2, kind: "conf" as const, data: Buffer.from("x") };
const MESSAGES: Message[] = [
  { type: "vote", from: 1, to: 2, term: 3, lastIndex: 4, lastTerm: 2, transfer: true },
  { type: "pre-vote-reply", from: 1, to: 2, term: 3, granted: true },
  {
    type: "append",
    from: 1,
    to: 2,
    term: 3,
    prevIndex: 4,
    prevTerm: 2,
    commit: 4,
    entries: [entry, { ...entry, index: 6, kind: "normal" }],
  },
  {
    type: "append-reply",
    from: 2,
    to: 1,
    term: 3,
    index: 4,
    rejected: true,
    hintIndex: 3,
    hintTerm: 1,
  },
  { type: "heartbeat", from: 1, to: 2 ** 52, term: 3, commit: 4, readRound: 5 },
  { type: "heartbeat-reply", from: 1, to: 2, term: 3, readRound: 5 },
  { type: "snapshot", from: 1, to: 2, term: 3, snapshot: { index: 9, term: 2, conf } },
  { type: "timeout-now", from: 1, to: 2, term: 3 },
  { type: "read", from: 1, to: 2, term: 3, id: 2 ** 40 },
  { type: "read-reply", from: 1, to: 2, term: 3, id: 7, index: 8 },
  {
    type: "propose",
    from: 1,
    to: 2,
    term: 3,
    id: 4,
    proposals: [{ kind: "normal", data: Buffer.from("y") }],
  },
];

test("peer messages survive a round trip, and match the proto file", () => {
  const w = new Writer();
  writeBatch(w, MESSAGES);
  const bytes = Buffer.from(w.finish());
  assert.deepEqual(readBatch(bytes), MESSAGES);
  const wire: WireMessage[] = Batch.decode(bytes).messages;
  assert.deepEqual(Buffer.from(Batch.encode({ messages: wire }).finish()), bytes);
});

test("the entries of a message don't keep the rest of what was read from the connection in memory", () => {
  const w = new Writer();
  writeBatch(w, [
    { ...MESSAGES[2]!, entries: [{ ...entry, data: Buffer.alloc(10_000, 1) }] } as Message,
  ]);
  const message = w.finish();
  const getBackingBuffer = (bytes: Buffer) => {
    const [append] = readBatch(bytes);
    assert(append?.type === "append");
    return append.entries[0]!.data.buffer;
  };
  const read = Buffer.alloc(64 << 10);
  read.set(message, 100);
  assert.notEqual(getBackingBuffer(read.subarray(100, 100 + message.length)), read.buffer);
  const standalone = Buffer.from(new Uint8Array(message).buffer);
  assert.equal(
    getBackingBuffer(standalone),
    standalone.buffer,
    "a message with its own memory isn't copied",
  );
});

test("no bytes make a decoder crash, hang or read too far", () => {
  const decoders: ((b: Buffer) => unknown)[] = [
    toPutCommand,
    toRangeCommand,
    toDeleteCommand,
    toTxnCommand,
    readBatch,
  ];
  fc.assert(
    fc.property(fc.uint8Array({ maxLength: 200 }), fc.nat(decoders.length - 1), (bytes, i) => {
      try {
        decoders[i]!(Buffer.from(bytes));
      } catch (error) {
        if (!(error instanceof WireError)) throw error;
      }
    }),
    { numRuns: 3000 },
  );
});

test("a transaction with too many operations across all nesting levels is rejected during decoding", () => {
  const inner = {
    request: { $case: "requestTxn" as const, value: { compare: Array(9).fill({}) } },
  };
  const request = encode(rpc.TxnRequest, { success: Array(10).fill(inner) });
  assert.equal(toTxnCommand(request, 100).success.length, 10);
  assert.throws(() => toTxnCommand(request, 99), /too many operations in txn request/);
});
