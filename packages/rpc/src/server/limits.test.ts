// Tests that the memory and work a client can cause are bounded. The connections have no real
// socket, so every step is deterministic.
import assert from "node:assert/strict";
import type { Socket } from "node:net";
import { Duplex } from "node:stream";
import { test } from "node:test";
import { setImmediate as nextTurn } from "node:timers/promises";
import { ApiService } from "../gen/flotilla/api/v1/api.ts";
import { FrameReader } from "../http2/frame-reader.ts";
import { ERROR, encodeFrame, FLAG, FRAME, numberFrame, PREFACE } from "../http2/frames.ts";
import { encodeHeaders } from "../http2/hpack-encoder.ts";
import { MAX_STREAMS } from "../http2/limits.ts";
import { SETTING, settingsFrame } from "../http2/settings.ts";
import { Deframer, frame } from "../message-frames.ts";
import { Code, RpcError } from "../rpc-error.ts";
import { Connection } from "./connection.ts";
import { type Authenticate, MAX_UNAUTHENTICATED_BYTES } from "./request-reader.ts";
import { Router } from "./router.ts";
import { bind, createRouter } from "./server.ts";
import { MAX_UPLOADS, MAX_WAITING_UPLOADS } from "./upload-slots.ts";

const PATH = "/t/call";
const LARGE_BYTES = 1 << 20;
const PING = encodeFrame(FRAME.ping, 0, 0, Buffer.alloc(8));

const open = (id: number, path = PATH, user = "jane") =>
  encodeFrame(FRAME.headers, FLAG.endHeaders, id, encodeHeaders({ ":path": path, user }));
const data = (id: number, bytes: Buffer) => encodeFrame(FRAME.data, 0, id, bytes);
const message = (id: number) => data(id, frame(Buffer.alloc(0)));
const ids = (count: number) => Array.from({ length: count }, (_, i) => 2 * i + 1);

/** Returns the header of a message of this length. */
function lengthPrefix(length: number): Buffer {
  const header = Buffer.alloc(5);
  header.writeUInt32BE(length, 1);
  return header;
}

function connect(router: Router) {
  const receivedFrames: { type: number; stream: number; payload: Buffer }[] = [];
  const reader = new FrameReader(1 << 20, (type, _flags, stream, payload) =>
    receivedFrames.push({ type, stream, payload: Buffer.from(payload) }),
  );

  /** While the client doesn't read, this holds the server's unfinished write. */
  const client = { reads: true, resume: () => {} };
  const socket = new Duplex({
    read() {},
    write(chunk, _encoding, done) {
      reader.read(chunk);
      if (client.reads) {
        done();
      } else {
        client.resume = done;
      }
    },
  });
  Object.assign(socket, { destroySoon: () => socket.end() });

  const connection = new Connection(socket as Socket, (stream) => router.handle(stream), {
    smallWindows: router.authenticates,
  });
  connection.receive(Buffer.from(PREFACE));

  const send = async (frames: Buffer[]) => {
    connection.receive(Buffer.concat(frames));
    await nextTurn();
  };

  const streamsWith = (expected: number) =>
    receivedFrames
      .filter(({ type, stream }) => type === expected && stream !== 0)
      .map(({ stream }) => stream);

  return { socket, client, connection, receivedFrames, send, streamsWith };
}

function echoRouter(authenticate?: Authenticate): Router {
  const router = new Router(LARGE_BYTES, authenticate);
  router.unary(PATH, (request, call) => call.reply(request));
  return router;
}

const byHeader: Authenticate = async ({ headers }) => {
  if (headers["user"] === "") throw new RpcError(Code.UNAUTHENTICATED, "Unauthorized");
  return headers["user"]!;
};
const failures = (router: Router, code: Code) => router.stats.get(PATH)!.handled[code];

test("a message takes memory as it arrives, not when it is announced, and the size limit holds for one that arrives at once", () => {
  const deframer = new Deframer(256 << 20);
  deframer.push(lengthPrefix(256 << 20), assert.fail as () => void);
  assert.ok(deframer.heldBytes <= 64 << 10);
  assert.throws(() => new Deframer(10).push(frame(Buffer.alloc(11)), () => {}), /larger than max/);
});

test("a stream's window opens only for an authenticated caller, and a caller that exceeds it is rejected", async () => {
  const router = echoRouter(({ headers, session }) =>
    headers["user"] === "slow" ? new Promise(() => {}) : byHeader({ headers, session }),
  );
  const { send, streamsWith } = connect(router);
  await send([
    open(1),
    open(3, PATH, ""),
    open(5, PATH, "slow"),
    ...ids(3).map((id) => data(id, lengthPrefix(LARGE_BYTES))),
  ]);
  assert.deepEqual(
    [streamsWith(FRAME.windowUpdate), failures(router, Code.UNAUTHENTICATED)],
    [[1], 1],
  );
  await send([1, 5].flatMap((id) => Array(4).fill(data(id, Buffer.alloc(16_384)))));
  assert.deepEqual(
    [streamsWith(FRAME.reset), failures(router, Code.RESOURCE_EXHAUSTED)],
    [[3, 5], 1],
  );
});

test("one user sends only a few large messages at a time, and doesn't hold up other users", async () => {
  const router = echoRouter(byHeader);
  const { send, streamsWith } = connect(router);
  const uploads = ids(MAX_UPLOADS + MAX_WAITING_UPLOADS + 1);
  for (const id of uploads) await send([open(id), data(id, lengthPrefix(LARGE_BYTES))]);
  assert.deepEqual(
    [streamsWith(FRAME.windowUpdate), failures(router, Code.RESOURCE_EXHAUSTED)],
    [ids(MAX_UPLOADS), 1],
  );
  await send([open(9999, PATH, "john"), data(9999, lengthPrefix(LARGE_BYTES))]);
  await send([numberFrame(FRAME.reset, 1, ERROR.cancel)]);
  await send(Array(LARGE_BYTES / 16_384).fill(data(3, Buffer.alloc(16_384))));
  assert.deepEqual(streamsWith(FRAME.windowUpdate).slice(MAX_UPLOADS), [
    9999,
    uploads[MAX_UPLOADS],
    uploads[MAX_UPLOADS + 1],
  ]);
});

test("unfinished small messages share one limit over all connections, and a new call still gets through", async () => {
  const router = echoRouter(byHeader);
  const fitting = Math.floor(MAX_UNAUTHENTICATED_BYTES / 60_000);
  for (const _ of [1, 2]) {
    await connect(router).send(
      ids(fitting).flatMap((id) => [open(id), data(id, lengthPrefix(60_000))]),
    );
  }
  assert.ok(failures(router, Code.UNAVAILABLE)! >= fitting);
  const { send, streamsWith } = connect(router);
  await send([open(1), message(1)]);
  assert.deepEqual(streamsWith(FRAME.data), [1]);
});

test("a server without authentication bounds unfinished messages too", async () => {
  const router = echoRouter();
  await connect(router).send(
    ids(2100).flatMap((id) => [open(id), data(id, lengthPrefix(LARGE_BYTES))]),
  );
  assert.ok(failures(router, Code.UNAVAILABLE)! > 0);
});

test("streams beyond the advertised limit are refused, so that the client can retry them", async () => {
  const { send, receivedFrames, streamsWith } = connect(echoRouter());
  const first = open(1);
  await send(
    ids(MAX_STREAMS + 1).map((id) =>
      encodeFrame(FRAME.headers, FLAG.endHeaders, id, first.subarray(9)),
    ),
  );
  assert.ok(
    receivedFrames[0]!.payload.includes(
      settingsFrame([[SETTING.maxConcurrentStreams, MAX_STREAMS]]).subarray(9),
    ),
  );
  assert.deepEqual(
    [streamsWith(FRAME.reset), receivedFrames.at(-1)!.payload.readUInt32BE()],
    [[2 * MAX_STREAMS + 1], ERROR.refused],
  );
});

test("handlers of canceled calls count against the limit until they return (rapid reset)", async () => {
  const { promise, resolve } = Promise.withResolvers<void>();
  let started = 0;
  const get = async () => {
    started++;
    await promise;
    return { object: Buffer.alloc(0), warnings: [] };
  };
  const { send } = connect(createRouter([bind(ApiService, { get })]));
  const block = open(1, ApiService.get.path).subarray(9);
  const cancelled = (id: number) => [
    encodeFrame(FRAME.headers, FLAG.endHeaders, id, block),
    message(id),
    numberFrame(FRAME.reset, id, ERROR.cancel),
  ];
  await send(ids(MAX_STREAMS + 10).flatMap(cancelled));
  assert.equal(started, MAX_STREAMS);
  resolve();
  await nextTurn();
  await send(cancelled(99_999));
  assert.equal(started, MAX_STREAMS + 1);
});

test("further requests on the stream of a watch start no further watches", async () => {
  let started = 0;
  const { send } = connect(createRouter([bind(ApiService, { watch: () => void started++ })]));
  await send([open(1, ApiService.watch.path), message(1), message(1), message(1)]);
  assert.equal(started, 1);
});

test("a connection flooded with frames yields to others, and is paused while its responses are unread", async () => {
  const { socket, client, connection } = connect(echoRouter());
  const flood = Buffer.concat(Array(8000).fill(PING));
  await nextTurn();
  connection.receive(flood);
  assert.ok(socket.isPaused());
  await nextTurn();
  assert.ok(!socket.isPaused());
  client.reads = false;
  connection.receive(flood);
  await nextTurn();
  await nextTurn();
  assert.ok(socket.isPaused());
  client.reads = true;
  client.resume();
  await nextTurn();
  assert.ok(!socket.isPaused());
});

test("a flood of SETTINGS and WINDOW_UPDATE frames visits the waiting streams once per read", async (t) => {
  const { send, connection } = connect(echoRouter());
  const initialWindow = (bytes: number) => settingsFrame([[SETTING.initialWindowSize, bytes]]);
  await send([initialWindow(0), ...ids(10).flatMap((id) => [open(id), message(id)])]);
  const blocked = t.mock.method(connection, "blocked");
  await send(
    ids(100).flatMap(() => [
      initialWindow(1),
      initialWindow(0),
      numberFrame(FRAME.windowUpdate, 0, 1),
    ]),
  );
  assert.equal(blocked.mock.callCount(), 10);
});

test("a header block of many empty CONTINUATION frames or many tiny headers closes the connection", async () => {
  const continued = [
    encodeFrame(FRAME.headers, 0, 1, Buffer.alloc(0)),
    ...Array(1100).fill(encodeFrame(FRAME.continuation, 0, 1, Buffer.alloc(0))),
  ];
  const repeated = [encodeFrame(FRAME.headers, FLAG.endHeaders, 1, Buffer.alloc(200, 0x82))];
  for (const frames of [continued, repeated]) {
    const { send, connection } = connect(echoRouter());
    await send(frames);
    assert.ok(connection.destroyed);
  }
});
