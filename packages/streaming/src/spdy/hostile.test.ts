// Malicious frames from a client that is authorized to exec. The server's memory and time must stay
// bounded.
import assert from "node:assert/strict";
import { Duplex } from "node:stream";
import { test } from "node:test";
import { deflateSync } from "node:zlib";
import { eventually } from "@flotilla/testing";
import * as fc from "fast-check";
import { SpdyConnection } from "./connection.ts";
import { SPDY_DICTIONARY } from "./dictionary.ts";
import { HeaderEncoder } from "./headers.ts";
import type { SpdyStream } from "./stream.ts";

const SYN_STREAM = 0x80030001;
const PING = 0x80030006;
const EMPTY = Buffer.alloc(0);

function frame(first: number, flags: number, payload: Buffer, length = payload.length): Buffer {
  const header = Buffer.alloc(8);
  header.writeUInt32BE(first >>> 0, 0);
  header.writeUInt32BE(((flags << 24) | length) >>> 0, 4);
  return Buffer.concat([header, payload]);
}

const open = (id: number, block: Buffer) =>
  frame(SYN_STREAM, 0, Buffer.concat([Buffer.from([0, 0, 0, id, 0, 0, 0, 0, 0, 0]), block]));

/** The server's end of a connection; what it writes is read at once, or never. */
function transport(reads = true): Duplex {
  return new Duplex({
    read() {},
    write(_chunk, _encoding, done) {
      if (reads) done();
    },
  });
}

async function openStream(onStream: (stream: SpdyStream) => void) {
  const server = transport();
  const opened = Promise.withResolvers<void>();
  const connection = new SpdyConnection(server, EMPTY, (stream) => {
    onStream(stream);
    opened.resolve();
  });
  server.push(open(1, await new HeaderEncoder().encode(new Map([["streamtype", "stdin"]]))));
  await opened.promise;
  return { server, connection };
}

test("arbitrary frames in arbitrary chunks are accepted or close the connection, and never throw", async () => {
  const block = await new HeaderEncoder().encode(new Map([["streamtype", "data"]]));
  const anyFrame = fc.oneof(
    fc.constant(open(1, block)),
    fc
      .tuple(
        fc.constantFrom(1, 2, 3, 4, 6, 7, 9),
        fc.integer({ min: 0, max: 255 }),
        fc.uint8Array({ maxLength: 40 }),
      )
      .map(([type, flags, payload]) => frame(0x80030000 + type, flags, Buffer.from(payload))),
    fc
      .tuple(fc.constantFrom(0, 1, 3), fc.constantFrom(0, 1), fc.uint8Array({ maxLength: 200 }))
      .map(([id, flags, payload]) => frame(id, flags, Buffer.from(payload))),
    fc.uint8Array({ maxLength: 30 }).map((bytes) => Buffer.from(bytes)),
  );

  const property = fc.asyncProperty(
    fc.array(anyFrame, { maxLength: 12 }),
    fc.integer({ min: 1, max: 64 }),
    async (frames, size) => {
      const server = transport();
      new SpdyConnection(server, EMPTY, (stream) => stream.onData(() => {}));
      const bytes = Buffer.concat(frames);
      for (let at = 0; at < bytes.length && !server.destroyed; at += size) {
        server.push(bytes.subarray(at, at + size));
      }
      await new Promise(setImmediate);
      server.destroy();
    },
  );
  await fc.assert(property, { numRuns: 300 });
});

test("data is streamed as it arrives, whatever the declared frame length", async () => {
  let got = 0;
  const { server } = await openStream((stream) =>
    stream.onData((data) => void (got += data.length)),
  );
  server.push(frame(1, 0, Buffer.alloc(1000), 0xffffff));
  await eventually("the data is there", () => got === 1000);
  server.destroy();
});

test("a long control frame closes the connection before it has been read", async () => {
  const server = transport();
  new SpdyConnection(server, EMPTY, () => assert.fail("no stream"));
  server.push(frame(SYN_STREAM, 0, EMPTY, 0xffffff));
  await eventually("it is closed", () => server.destroyed);
});

test("a header compression bomb closes the connection", async () => {
  const server = transport();
  new SpdyConnection(server, EMPTY, () => assert.fail("no stream"));
  server.push(
    open(1, deflateSync(Buffer.alloc(40_000_000), { dictionary: SPDY_DICTIONARY, level: 9 })),
  );
  await new Promise((resolve) => server.once("close", resolve));
});

test("a client that pings without reading the replies gets backpressure", async () => {
  const server = transport(false);
  new SpdyConnection(server, EMPTY, () => {});
  const pings = Buffer.concat(
    Array.from({ length: 20_000 }, () => frame(PING, 0, Buffer.from([0, 0, 0, 1]))),
  );
  server.push(pings);
  await eventually("it isn't read", () => server.isPaused());
  server.destroy();
});

test("a stream without a listener pauses the connection; a late listener gets everything in order", async () => {
  let stream: SpdyStream | undefined;
  const { server } = await openStream((opened) => (stream = opened));
  const pieces = Array.from({ length: 40 }, (_, i) => Buffer.alloc(4096, i));
  for (const piece of pieces) server.push(frame(1, 0, piece));
  await eventually("the connection is paused", () => server.isPaused());
  const got: Buffer[] = [];
  stream!.onData((data) => got.push(data));
  await eventually("everything has come", () => Buffer.concat(got).equals(Buffer.concat(pieces)));
  assert.ok(!server.isPaused());
  server.destroy();
});

test("the connection resumes only after both holders release it", async () => {
  const { server, connection } = await openStream(() => {});
  for (const holder of ["one", "other"]) connection.hold(holder);
  connection.release("one");
  assert.ok(server.isPaused());
  connection.release("other");
  assert.ok(!server.isPaused());
  server.destroy();
});

test("a header block with many headers closes the connection", async () => {
  const server = transport();
  new SpdyConnection(server, EMPTY, () => {});
  server.push(
    open(
      1,
      await new HeaderEncoder().encode(
        new Map(Array.from({ length: 100 }, (_, i) => [`h${i}`, ""])),
      ),
    ),
  );
  await eventually("the connection is closed", () => server.destroyed);
});

test("many tiny frames for a stream without a listener pause the connection", async () => {
  const { server } = await openStream(() => {});
  for (let i = 0; i < 1000; i++) server.push(frame(1, 0, Buffer.of(1)));
  await new Promise(setImmediate);
  assert.ok(server.isPaused());
});

test("the close listeners are called even if the socket closes while a malformed frame is being handled", async () => {
  const server = transport();
  let closed = false;
  new SpdyConnection(server, open(1, Buffer.from("not zlib")), () => {}).onClose(() => {
    closed = true;
  });
  server.destroy();
  await eventually("the listener is called", () => closed);
});
