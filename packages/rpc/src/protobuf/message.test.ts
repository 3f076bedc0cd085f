import assert from "node:assert/strict";
import { test } from "node:test";
import {
  createFileRegistry,
  type DescField,
  type DescMessage,
  fromBinary,
  ScalarType,
} from "@bufbuild/protobuf";
import { FileDescriptorSetSchema } from "@bufbuild/protobuf/wkt";
import { type Random, randomInt, seededRandom } from "@flotilla/base";
import { fuzz } from "@flotilla/testing/fuzz.ts";
import * as cri from "../gen/cri/v1/api.ts";
import { NodeGetInfoResponse } from "../gen/csi/v1/csi.ts";
import * as auth from "../gen/etcd/auth.ts";
import { ETCD_DESCRIPTORS } from "../gen/etcd/descriptors.ts";
import * as kv from "../gen/etcd/kv.ts";
import * as rpc from "../gen/etcd/rpc.ts";
import * as election from "../gen/etcd/v3election.ts";
import * as lock from "../gen/etcd/v3lock.ts";
import { decode, encode, type MessageFns } from "./message.ts";

const codecs = { ...rpc, ...auth, ...kv, ...lock, ...election } as unknown as Record<
  string,
  MessageFns<object>
>;
const registry = createFileRegistry(
  fromBinary(FileDescriptorSetSchema, Buffer.from(ETCD_DESCRIPTORS, "base64")),
);
const messages = [...registry.files].flatMap((file) => file.messages);

const MAX_DEPTH = 3;

/**
 * Returns a random value for a field, which may be zero. Undefined means that the field is left
 * out.
 */
function someValue(field: DescField, random: Random, depth: number): unknown {
  const item = (): unknown => {
    if (field.message) return someMessage(field.message, random, depth + 1);
    if (field.enum) return random.next() < 0.3 ? 0 : 1;
    const isId = field.proto.options?.jstype === 1;
    if (isId) {
      return [
        "0",
        "1",
        "9007199254740993",
        field.scalar === ScalarType.INT64 ? "-5" : "18446744073709551615",
      ][randomInt(random, 4)];
    }
    if (field.scalar === ScalarType.STRING) return ["", "a", "ü".repeat(100)][randomInt(random, 3)];
    if (field.scalar === ScalarType.BYTES) {
      return Buffer.alloc(randomInt(random, 300), randomInt(random, 256));
    }
    if (field.scalar === ScalarType.BOOL) return random.next() < 0.5;
    return [0, 1, 300, 2 ** 31 - 1][randomInt(random, 4)];
  };
  if (field.fieldKind === "list") return Array.from({ length: randomInt(random, 4) }, item);
  return field.message && (depth >= MAX_DEPTH || random.next() < 0.3) ? undefined : item();
}

function someMessage(message: DescMessage, random: Random, depth = 0): object {
  return Object.fromEntries(
    message.members.map((member) => {
      if (member.kind === "field") return [member.localName, someValue(member, random, depth)];
      const field = member.fields[randomInt(random, member.fields.length)]!;
      const value = someValue(field, random, depth);
      return [
        member.localName,
        value === undefined ? undefined : { $case: field.localName, value },
      ];
    }),
  );
}

test("absent fields are zero, and partial messages get default values", () => {
  const config = cri.PodSandboxConfig.create({ metadata: { name: "a" }, labels: { b: "c" } });
  const read = cri.PodSandboxConfig.decode(
    encode(cri.PodSandboxConfig, { metadata: { name: "a" }, labels: { b: "c" } }),
  );
  assert.deepEqual(read, config);
  assert.deepEqual(
    [read.hostname, read.portMappings, read.annotations, read.linux],
    ["", [], {}, undefined],
  );
  assert.deepEqual(read.metadata, { name: "a", uid: "", namespace: "", attempt: 0 });
});

test("numbers beyond 2^53 are rounded, fractions are dropped, and IDs are exact", () => {
  const unlimited = Buffer.from("10ffffffffffffffff7f", "hex");
  const info = decode(NodeGetInfoResponse, unlimited);
  assert.equal(info.maxVolumesPerNode, 2 ** 63);
  assert.equal(
    decode(NodeGetInfoResponse, encode(NodeGetInfoResponse, info)).maxVolumesPerNode,
    2 ** 63 - 2 ** 10,
  );
  const counter = { value: 2 ** 64 - 2 ** 11 };
  assert.deepEqual(decode(cri.UInt64Value, encode(cri.UInt64Value, counter)), counter);
  const grant = encode(rpc.LeaseGrantRequest, { TTL: -1.5, ID: "9007199254740993" });
  assert.deepEqual(decode(rpc.LeaseGrantRequest, grant), { TTL: -1, ID: "9007199254740993" });
});

test("deeply nested messages are rejected", () => {
  let txn = rpc.TxnRequest.create();
  for (let i = 0; i < 60; i++) {
    txn = { compare: [], failure: [], success: [{ request: { $case: "requestTxn", value: txn } }] };
  }
  assert.throws(() => decode(rpc.TxnRequest, encode(rpc.TxnRequest, txn)), {
    name: "WireError",
    message: /recursion limit/,
  });
});

test("malformed messages are rejected, and small ones never decode to large values", () => {
  const random = seededRandom(7);
  for (const message of messages) {
    const codec = codecs[message.name]!;
    const samples = [1, 2, 3].map(() => encode(codec, someMessage(message, random)));
    fuzz((bytes) => decode(codec, bytes), samples, {
      errors: ["WireError"],
      runs: 100,
      maxGrowth: 400,
    });
  }
});
