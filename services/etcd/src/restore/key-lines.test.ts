import assert from "node:assert/strict";
import { test } from "node:test";
import { formatKeyLines, type KeyLine } from "@flotilla/rpc/etcd/key-lines";
import { importKeyLines } from "./key-lines.ts";

const line = (key: string, more: Partial<KeyLine> = {}): KeyLine => ({
  key: Buffer.from(key),
  value: Buffer.of(0, 10, 255),
  createRevision: 3,
  modRevision: 4,
  version: 2,
  lease: "0",
  ttlSeconds: 0,
  ...more,
});

test("keys keep their revisions and leases, and there is no history", () => {
  const lease = "9007199254740993";
  const { store, lessor } = importKeyLines(
    formatKeyLines([line("a", { modRevision: 1e10, lease, ttlSeconds: 60 }), line("b")]),
    1,
  );
  const { value, create, mod, version } = store.get("b") ?? {};
  assert.deepEqual([value, create, mod, version], ["\x00\n\xff", 3, 4, 2]);
  assert.deepEqual([store.revision, store.compacted], [1e10, 1e10]);
  assert.deepEqual([...lessor.revoke(lease)], ["a"]);
});

test("invalid lines are rejected", () => {
  const valid = formatKeyLines([line("a")]);
  const invalid = [
    line("b", { modRevision: 2 }),
    line("b", { lease: "x" }),
    line("b", { version: 0.5 }),
    line(""),
    line("a"),
  ];
  for (const bad of [
    ...invalid.map((each) => formatKeyLines([each])),
    Buffer.from("null\n"),
    valid.subarray(0, -1),
  ]) {
    assert.throws(() => importKeyLines(Buffer.concat([valid, bad]), 1), /^Error: line 2 /);
  }
});
