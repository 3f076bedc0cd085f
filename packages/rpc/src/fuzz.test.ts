import assert from "node:assert/strict";
import { test } from "node:test";
import { fuzz, generateDamagedBytes } from "@flotilla/testing/fuzz.ts";
import * as fc from "fast-check";
import { FrameReader } from "./http2/frame-reader.ts";
import { encodeFrame, FLAG, FRAME, PREFACE } from "./http2/frames.ts";
import { HpackDecoder } from "./http2/hpack-decoder.ts";
import { decodeHuffman } from "./http2/huffman.ts";
import { Deframer, frame } from "./message-frames.ts";
import { Preface } from "./server/preface.ts";

const MAX_MESSAGE_BYTES = 1000;

/** Delivers the bytes in chunks, as a socket might. */
function inChunks(bytes: Buffer, cuts: readonly number[], push: (chunk: Buffer) => void): void {
  let from = 0;
  for (const cut of [
    ...cuts.map((c) => Math.floor(c * bytes.length)).sort((a, b) => a - b),
    bytes.length,
  ]) {
    if (cut > from) push(bytes.subarray(from, cut));
    from = Math.max(from, cut);
  }
}

const cuts = fc.array(fc.double({ min: 0, max: 1, noNaN: true }), { maxLength: 8 });

test("messages are reassembled regardless of how the stream is split", () => {
  fc.assert(
    fc.property(
      fc.array(fc.uint8Array({ maxLength: 200 }), { maxLength: 6 }),
      cuts,
      (messages, at) => {
        const got: Buffer[] = [];
        const deframer = new Deframer(MAX_MESSAGE_BYTES);
        inChunks(Buffer.concat(messages.map((m) => frame(m))), at, (chunk) =>
          deframer.push(chunk, (m) => got.push(Buffer.from(m))),
        );
        assert.deepEqual(
          got.map((m) => m.toString("hex")),
          messages.map((m) => Buffer.from(m).toString("hex")),
        );
      },
    ),
  );
});

test("a broken stream causes an error, and an incomplete message never exceeds the limit", () => {
  const good = Buffer.concat([frame(Buffer.from("one")), frame(Buffer.alloc(300, 7))]);
  fc.assert(
    fc.property(generateDamagedBytes([good]), cuts, (bytes, at) => {
      const deframer = new Deframer(MAX_MESSAGE_BYTES);
      try {
        inChunks(bytes, at, (chunk) =>
          deframer.push(chunk, (m) => assert.ok(m.length <= MAX_MESSAGE_BYTES)),
        );
      } catch (error) {
        assert.equal((error as Error).name, "RpcError");
      }
    }),
  );
});

const MAX_FRAME_BYTES = 16_384;
const request = Buffer.concat([
  Buffer.from(PREFACE),
  encodeFrame(FRAME.settings, 0, 0, Buffer.alloc(6)),
  encodeFrame(FRAME.headers, FLAG.endHeaders, 1, Buffer.of(0x82)),
  encodeFrame(FRAME.data, 0, 1, Buffer.alloc(300, 7)),
  encodeFrame(FRAME.data, FLAG.endStream, 1, Buffer.alloc(0)),
]);

/** Reads the bytes as a server does: the preface, and then frames. */
function readFrames(bytes: Buffer, at: readonly number[]): string[] {
  const got: string[] = [];
  const preface = new Preface();
  const reader = new FrameReader(MAX_FRAME_BYTES, (...frame) => {
    assert.ok(frame[3].length <= MAX_FRAME_BYTES);
    got.push(
      frame.map((part) => (typeof part === "number" ? part : part.toString("hex"))).join(" "),
    );
  });
  inChunks(bytes, at, (chunk) => reader.read(preface.complete ? chunk : preface.strip(chunk)));
  return got;
}

test("HTTP/2 frames are reassembled regardless of how the stream is split", () => {
  const whole = readFrames(request, []);
  assert.equal(whole.length, 4);
  assert.deepEqual(
    readFrames(
      request,
      Array.from(request, (_, i) => i / request.length),
    ),
    whole,
  );
  fc.assert(fc.property(cuts, (at) => assert.deepEqual(readFrames(request, at), whole)));
});

test("broken HTTP/2 frames cause an error, regardless of how the stream is split", () => {
  fuzz((bytes) => readFrames(bytes, []), [request], { errors: ["ConnectionError"] });
  const outcome = (bytes: Buffer, at: readonly number[]) => {
    try {
      return readFrames(bytes, at);
    } catch (error) {
      return (error as Error).message;
    }
  };
  fc.assert(
    fc.property(generateDamagedBytes([request]), cuts, (bytes, at) =>
      assert.deepEqual(outcome(bytes, at), outcome(bytes, [])),
    ),
  );
});

test("broken header blocks cause an error, and a few bytes never become megabytes", () => {
  // RFC 7541, C.4.1: a request with Huffman coding.
  const good = Buffer.from("828684418cf1e3c2e5f23a6ba0ab90f4ff", "hex");
  for (const maxTableBytes of [4096, 0]) {
    const decoder = () => new HpackDecoder({ maxTableBytes, maxHeadersBytes: 64 << 10 });
    assert.equal(decoder().decode(good)[":authority"], "www.example.com");
    // The table has 4,096 bytes, so each byte of a block can stand for at most that much, and the
    // total is limited as well.
    fuzz((bytes) => decoder().decode(bytes), [good], {
      errors: ["ConnectionError"],
      maxGrowth: 4200,
    });
  }
});

test("broken Huffman strings cause no crash, and never have more characters than codes", () => {
  const good = Buffer.from("f1e3c2e5f23a6ba0ab90f4ff", "hex");
  assert.equal(decodeHuffman(good, 0, good.length), "www.example.com");
  fuzz((bytes) => decodeHuffman(bytes, 0, bytes.length), [good], { errors: [], maxGrowth: 2 });
});
