// The shims must give the same results as Node's own modules.
import assert from "node:assert/strict";
import * as crypto from "node:crypto";
import * as net from "node:net";
import { posix } from "node:path";
import { test } from "node:test";
import * as zlib from "node:zlib";
import { createHash, createHmac, timingSafeEqual } from "./crypto.ts";
import { Buffer as Bytes } from "./globals.ts";
import { isIP } from "./net.ts";
import { dirname, join, normalize } from "./path.ts";
import { crc32 } from "./zlib.ts";

const TEXTS = ["", "a", "Kubernetes", "ñ€😀", "\uFEFFx", "\0\x7f\x80\xff", "x".repeat(20_000)];
const ENCODINGS = ["utf8", "latin1", "hex", "base64", "base64url", "ascii"] as const;

test("string encoding and decoding match Node's", () => {
  for (const text of TEXTS) {
    const shimmed = Bytes.from(text);
    const real = Buffer.from(text);
    assert.deepEqual([...shimmed], [...real]);
    for (const encoding of ENCODINGS) {
      assert.equal(shimmed.toString(encoding), real.toString(encoding), encoding);
      assert.deepEqual(
        [...Bytes.from(real.toString(encoding), encoding)],
        [...Buffer.from(real.toString(encoding), encoding)],
        encoding,
      );
    }
    assert.equal(shimmed.latin1Slice(), real.toString("latin1"));
  }
});

test("slices and copies behave as in Node", () => {
  const run = (Kind: any): unknown[] => {
    const bytes = Kind.alloc(16, "ab");
    const part = bytes.subarray(2, 8);
    part.writeUInt32LE(0xdeadbeef, 1);
    part[0] = 300;
    const copy = Kind.from(part);
    copy[0] = 1;
    const joined = Kind.concat([part, new Uint8Array([9, 8]), copy], 10);

    const numbers = [
      bytes.readUInt32BE(0),
      bytes.readUIntBE(1, 6),
      bytes.readBigUInt64LE(4),
      bytes.readDoubleLE(8),
      bytes.readUInt16LE(3),
    ];
    bytes.writeBigUInt64BE(2n ** 63n + 5n, 0);
    const found = [
      bytes.indexOf("ab"),
      bytes.indexOf(5),
      part.equals(copy),
      Kind.compare(part, copy),
      Kind.isBuffer(part),
      Kind.isBuffer(joined),
    ];

    return [
      [...bytes],
      [...part],
      [...joined],
      [...bytes.slice(-3)],
      ...numbers,
      ...found,
      Kind.byteLength("ñ"),
      JSON.stringify(part),
    ];
  };

  assert.deepEqual(run(Bytes), run(Buffer));
});

test("hashes and checksums are the same", () => {
  for (const text of TEXTS) {
    for (const name of ["sha256", "sha1", "md5"] as const) {
      assert.equal(
        createHash(name).update(text).digest("hex"),
        crypto.createHash(name).update(text).digest("hex"),
      );
      assert.equal(
        createHmac(name, "key").update(text).digest("base64"),
        crypto.createHmac(name, "key").update(text).digest("base64"),
      );
    }
    const bytes = Buffer.from(text);
    assert.equal(crc32(bytes), zlib.crc32(bytes));
    assert.equal(crc32(bytes, 12_345), zlib.crc32(bytes, 12_345));
  }
  assert.deepEqual(
    [timingSafeEqual(Buffer.of(1), Buffer.of(1)), timingSafeEqual(Buffer.of(1), Buffer.of(2))],
    [true, false],
  );
});

test("IP addresses and paths are parsed as in Node", () => {
  for (const text of ["10.0.0.1", "::1", "fd00::1", "10.0.0", "x", ""]) {
    assert.equal(isIP(text), net.isIP(text));
  }
  for (const parts of [
    ["/cp1", "wal"],
    ["/cp1/", "/wal", "0.log"],
    ["a", "", "b"],
  ]) {
    assert.equal(join(...parts), posix.join(...parts));
  }
  for (const path of [
    "",
    "/",
    "./",
    "a/",
    "/a//b/./c/",
    "../a/../../b",
    "/../a",
    "a/..",
    "/a/..",
  ]) {
    assert.equal(normalize(path), posix.normalize(path), path);
  }
  for (const path of ["/cp1/wal/0.log", "/cp1"]) assert.equal(dirname(path), posix.dirname(path));
});
