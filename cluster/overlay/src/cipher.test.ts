import assert from "node:assert/strict";
import { test } from "node:test";
import { seededRandom } from "@flotilla/base";
import { CIPHER_BYTES, FrameCipher, KEY_BYTES } from "./cipher.ts";

const frame = Buffer.from("0a580af402000a580af401000800 a packet", "latin1");
const secret = Buffer.alloc(KEY_BYTES, 7);

test("a frame is accepted once, unless it was modified or encrypted with another secret", () => {
  const a = new FrameCipher(secret, seededRandom(1));
  const b = new FrameCipher(secret, seededRandom(2));
  const sent = Buffer.concat(a.seal(frame));
  assert.equal(sent.length, frame.length + CIPHER_BYTES);
  assert.ok(!sent.includes("packet"));
  const changed = Buffer.from(sent);
  changed[30]! ^= 1;
  assert.equal(b.open(changed), undefined);
  assert.deepEqual(b.open(sent), frame);
  assert.equal(b.open(sent), undefined, "a replay is rejected");
  assert.equal(new FrameCipher(Buffer.alloc(KEY_BYTES, 8), seededRandom(3)).open(sent), undefined);
  assert.equal(b.open(sent.subarray(0, 20)), undefined);
  assert.throws(() => new FrameCipher(Buffer.alloc(5), seededRandom(1)), /5 bytes instead of 32/);
});

test("reordered frames are accepted within the replay window", () => {
  const a = new FrameCipher(secret, seededRandom(1));
  const b = new FrameCipher(secret, seededRandom(2));
  const sent = Array.from({ length: 3_000 }, () => Buffer.concat(a.seal(frame)));
  assert.ok(b.open(sent[2_999]!));
  assert.ok(b.open(sent[2_500]!));
  assert.equal(b.open(sent[100]!), undefined);
});
