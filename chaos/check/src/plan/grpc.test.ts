import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { readProtoFile, reflect, serializeMessage } from "./grpc.ts";

test("a message is serialized with the imports of its proto file, and must fit its type", (t) => {
  const directory = mkdtempSync(join(tmpdir(), "flotilla-proto-"));
  t.after(() => rmSync(directory, { recursive: true }));
  mkdirSync(join(directory, "shop"));
  writeFileSync(
    join(directory, "shop/item.proto"),
    'syntax = "proto3"; package shop; enum Size { S = 0; M = 1; } message Item { Size size = 1; }',
  );
  writeFileSync(
    join(directory, "shop/cart.proto"),
    `syntax = "proto3"; package shop;
    import "shop/item.proto"; import "google/api/annotations.proto"; import "google/protobuf/empty.proto";
    service Cart { rpc Add(Order) returns (google.protobuf.Empty); rpc Follow(Order) returns (stream Order); }
    message Order { string user_id = 1; repeated Item items = 2; }`,
  );
  const root = readProtoFile(join(directory, "shop/cart.proto"));
  const serialize = (message: object, method = "shop.Cart/Add") =>
    Buffer.from(serializeMessage(root, method, message), "base64").toString("hex");

  assert.equal(serialize({ user_id: "a", items: [{ size: "M" }] }), "0a016112020801");
  assert.throws(() => serialize({ items: [{ sise: 1 }] }), /shop.Item: unknown field: "sise"/);
  assert.throws(() => serialize({ items: [{ size: "L" }] }), /unknown enum value.*L/);
  assert.throws(() => serialize({}, "shop.Cart/Get"), /only has Add, Follow/);
  assert.throws(() => serialize({}, "shop.Cart/Follow"), /isn't unary/);
});

test("a server without reflection needs a proto file", async () => {
  const call = () => Promise.reject(new Error("gRPC UNIMPLEMENTED"));
  await assert.rejects(reflect("shop.Cart", call), /no reflection .*give its proto file/);
});
