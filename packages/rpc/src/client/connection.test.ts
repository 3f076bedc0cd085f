import assert from "node:assert/strict";
import { createServer, type Socket } from "node:net";
import { test } from "node:test";
import { eventually } from "@flotilla/testing";
import { FrameReader } from "../http2/frame-reader.ts";
import {
  ConnectionError,
  ERROR,
  encodeAck,
  encodeFrame,
  FLAG,
  FRAME,
  numberFrame,
  PREFACE,
} from "../http2/frames.ts";
import { encodeHeaders } from "../http2/hpack-encoder.ts";
import { SETTING, settingsFrame } from "../http2/settings.ts";
import { FORBIDDEN } from "../http2/testing/forbidden.ts";
import { Http2Connection } from "./connection.ts";
import type { OpenStream } from "./stream.ts";

const REQUEST = encodeHeaders({ ":method": "POST", ":path": "/x" });
const STATUS_200 = Buffer.of(0x88);

type Frame = [type: number, flags: number, stream: number, payload: string];

/** Connects our client to a scripted server. */
interface Fixture {
  readonly connection: Http2Connection;
  /** The frames that the client has sent after its preface. */
  readonly frames: Frame[];
  send(...frames: Buffer[]): void;
  until(what: () => unknown): Promise<unknown>;
}

async function withServer(scenario: (fixture: Fixture) => Promise<void>): Promise<void> {
  let socket: Socket | undefined;
  const frames: Frame[] = [];

  const server = createServer((accepted) => {
    socket = accepted.on("error", () => {}).setNoDelay(true);
    let missing = PREFACE.length;
    const reader = new FrameReader(1 << 20, (type, flags, stream, payload) =>
      frames.push([type, flags, stream, payload.toString("hex")]),
    );
    socket.on("data", (chunk: Buffer) => {
      reader.read(chunk.subarray(missing));
      missing -= Math.min(missing, chunk.length);
    });
  });

  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as { port: number };
  const connection = new Http2Connection(`http://127.0.0.1:${port}`, undefined, {
    onShutdown() {},
  });
  const until = (what: () => unknown) => eventually(`${what}`, what);

  try {
    await until(() => socket);
    await scenario({
      connection,
      frames,
      until,
      send: (...bytes) => void socket!.write(Buffer.concat(bytes)),
    });
  } finally {
    connection.close();
    socket?.destroy();
    server.close();
  }
}

/** Sends a request and records everything that its handler receives. */
function sendRequest(connection: Http2Connection) {
  const got = {
    headers: [] as object[],
    data: "",
    closed: [] as (Error | undefined)[],
    stream: undefined as unknown as OpenStream,
  };
  got.stream = connection.request(REQUEST, {
    headers: (headers) => void got.headers.push({ ...headers }),
    data: (chunk) => void (got.data += chunk),
    closed: (error) => void got.closed.push(error),
  });
  return got;
}

const sizes = (frames: readonly Frame[], stream: number) =>
  frames
    .filter(([type, , id]) => type === FRAME.data && id === stream)
    .map(([, , , payload]) => payload.length / 2);

for (const { what, bytes, code } of FORBIDDEN) {
  test(`the client disconnects from a server that sends ${what}`, () =>
    withServer(async ({ connection, send, until }) => {
      const call = sendRequest(connection);
      send(settingsFrame([]), bytes);
      await until(() => call.closed.length > 0);
      assert.deepEqual(
        call.closed.map((error) => [
          error instanceof ConnectionError,
          (error as ConnectionError).code,
        ]),
        [[true, code]],
      );
      assert.equal(connection.usable, false);
    }));
}

test("a response is decoded identically regardless of chunking, padding and framing", () =>
  withServer(async ({ connection, send, until }) => {
    const response = Buffer.concat([
      settingsFrame([]),
      encodeFrame(
        FRAME.headers,
        FLAG.padded | FLAG.priority,
        1,
        Buffer.concat([Buffer.of(2, 0, 0, 0, 0, 7), STATUS_200, Buffer.alloc(2)]),
      ),
      encodeFrame(FRAME.continuation, 0, 1, Buffer.alloc(0)),
      encodeFrame(
        FRAME.continuation,
        FLAG.endHeaders,
        1,
        encodeHeaders({ "content-type": "application/grpc" }),
      ),
      encodeFrame(FRAME.data, FLAG.padded, 1, Buffer.from("\x03abc\0\0\0")),
      encodeFrame(99, 0xff, 1, Buffer.from("a frame of times to come")),
      encodeFrame(FRAME.data, 0, 1, Buffer.from("def")),
      encodeFrame(
        FRAME.headers,
        FLAG.endHeaders | FLAG.endStream,
        1,
        encodeHeaders({ "grpc-status": "0" }),
      ),
    ]);

    const call = sendRequest(connection);
    for (const byte of response) {
      send(Buffer.of(byte));
      await new Promise((resolve) => setImmediate(resolve));
    }
    await until(() => call.closed.length > 0);

    const headers = [
      { ":status": "200", "content-type": "application/grpc" },
      { "grpc-status": "0" },
    ];
    assert.deepEqual([call.headers, call.data, call.closed], [headers, "abcdef", [undefined]]);
  }));

test("a request uses its flow-control windows fully, but never exceeds them", () =>
  withServer(async ({ connection, frames, send, until }) => {
    send(settingsFrame([[SETTING.initialWindowSize, 10]]));
    await until(() => frames.some(([type, flags]) => type === FRAME.settings && flags & FLAG.ack));
    const call = sendRequest(connection);
    call.stream.write(Buffer.alloc(30), true);
    await until(() => sizes(frames, 1).length === 1);
    // A smaller window also applies to data that has been sent, so the first four bytes only
    // compensate for that (RFC 9113, §6.9.2).
    send(settingsFrame([[SETTING.initialWindowSize, 6]]), numberFrame(FRAME.windowUpdate, 1, 5));
    await until(() => sizes(frames, 1).length === 2);
    send(numberFrame(FRAME.windowUpdate, 1, 100));
    await until(() => sizes(frames, 1).length === 3);
    assert.deepEqual(sizes(frames, 1), [10, 1, 19]);
    assert.equal(frames.findLast(([type]) => type === FRAME.data)![1], FLAG.endStream);
  }));

test("the client sends WINDOW_UPDATE once half of a window is consumed", () =>
  withServer(async ({ connection, frames, send, until }) => {
    const call = sendRequest(connection);
    const FRAMES = 300;
    send(encodeFrame(FRAME.headers, FLAG.endHeaders, 1, STATUS_200));
    for (let i = 0; i < FRAMES; i++) send(encodeFrame(FRAME.data, 0, 1, Buffer.alloc(16_384, "x")));
    await until(() => call.data.length === FRAMES * 16_384);
    // The first one was sent at the start of the connection.
    await until(() => frames.filter(([type]) => type === FRAME.windowUpdate).length === 3);
    const credits = frames.filter(([type]) => type === FRAME.windowUpdate).slice(1);
    assert.deepEqual(
      credits.map(([, , stream, payload]) => [stream, Number.parseInt(payload, 16)]),
      [
        [0, 4 << 20],
        [1, 4 << 20],
      ],
    );
  }));

test("requests queue at the concurrent stream limit, and a reset or canceled call closes only its own stream", () =>
  withServer(async ({ connection, frames, send, until }) => {
    send(
      settingsFrame([[SETTING.maxConcurrentStreams, 1]]),
      encodeFrame(FRAME.ping, 0, 0, Buffer.from("12345678")),
    );
    await until(() => frames.some(([type]) => type === FRAME.ping));
    assert.deepEqual(frames.at(-1), [
      FRAME.ping,
      FLAG.ack,
      0,
      Buffer.from("12345678").toString("hex"),
    ]);

    const calls = [sendRequest(connection), sendRequest(connection), sendRequest(connection)];
    calls[1]!.stream.cancel();
    await until(() => frames.some(([type]) => type === FRAME.headers));
    send(numberFrame(FRAME.reset, 1, ERROR.refused));
    await until(() => calls[0]!.closed.length > 0);
    assert.match(calls[0]!.closed[0]!.message, /reset the stream with code 7/);

    await until(() => frames.some(([, , stream]) => stream === 3));
    calls[2]!.stream.cancel();
    await until(() => frames.some(([type]) => type === FRAME.reset));
    assert.deepEqual(
      frames.filter(([type]) => type === FRAME.headers).map(([, , stream]) => stream),
      [1, 3],
    );

    // In-flight frames for the canceled stream are ignored.
    send(
      encodeFrame(FRAME.headers, FLAG.endHeaders, 3, STATUS_200),
      numberFrame(FRAME.windowUpdate, 3, 5),
      encodeAck(FRAME.settings),
    );
    const next = sendRequest(connection);
    send(encodeFrame(FRAME.headers, FLAG.endHeaders | FLAG.endStream, 5, STATUS_200));
    await until(() => next.closed.length > 0);
    assert.deepEqual(
      [next.headers, next.closed, calls[2]!.closed],
      [[{ ":status": "200" }], [undefined], [undefined]],
    );
    assert.deepEqual(calls[1]!.closed, [undefined]);
  }));

test("calls are batched until the end of the event loop turn, but a batch of sixteen is flushed early", () =>
  withServer(async ({ connection, frames, until }) => {
    const sendRequests = async (count: number) => {
      for (let n = 0; n < count; n++) sendRequest(connection);
      await Promise.resolve();
    };
    await sendRequests(3);
    await until(() => frames.filter(([type]) => type === FRAME.headers).length === 3);
    await sendRequests(15);
    assert.ok(connection.unsentBytes > 0);
    await sendRequests(1);
    assert.equal(connection.unsentBytes, 0);
  }));
