import assert from "node:assert/strict";
import { connect as connectTcp, type Socket } from "node:net";
import { test } from "node:test";
import { eventually } from "@flotilla/testing";
import { FrameReader } from "../http2/frame-reader.ts";
import { ERROR, encodeFrame, FLAG, FRAME, numberFrame, PREFACE } from "../http2/frames.ts";
import { encodeHeaders, encodeIndexed, LITERAL, literal } from "../http2/hpack-encoder.ts";
import { settingsFrame } from "../http2/settings.ts";
import { FIRST_DYNAMIC } from "../http2/static-table.ts";
import { FORBIDDEN } from "../http2/testing/forbidden.ts";
import { frame } from "../message-frames.ts";
import { Listener } from "./listener.ts";
import { Router } from "./router.ts";

const ECHO = encodeHeaders({ ":method": "POST", ":scheme": "http", ":path": "/t/echo" });
const headers = (stream: number, block = ECHO, flags: number = FLAG.endHeaders) =>
  encodeFrame(FRAME.headers, flags, stream, block);
const data = (stream: number, text: string, flags: number = FLAG.endStream) =>
  encodeFrame(FRAME.data, flags, stream, frame(Buffer.from(text)));

/** A client that can send any bytes and records the server's frames. */
interface Client {
  readonly socket: Socket;
  readonly receivedFrames: { type: number; flags: number; stream: number; payload: Buffer }[];
  send(...bytes: (Buffer | string)[]): void;
  until(what: () => unknown): Promise<unknown>;
  /** Waits until the server has closed the connection. Returns the error code of its GOAWAY. */
  goaway(): Promise<number>;
}

async function serve(
  scenario: (dial: () => Client, calls: { running: number; handled: number }) => Promise<void>,
): Promise<void> {
  const router = new Router(4 << 20);
  const calls = { running: 0, handled: 0 };
  router.unary("/t/echo", (request, call) => {
    calls.handled++;
    call.reply(request);
  });
  router.unary("/t/wait", (_request, call) => {
    calls.handled++;
    calls.running++;
    call.onClose(() => calls.running--);
  });

  const listener = new Listener(
    router,
    { request: (_request, response) => void response.end() },
    undefined,
  );
  await listener.listen(0, "127.0.0.1");

  const sockets: Socket[] = [];
  try {
    await scenario(() => {
      const socket = connectTcp(listener.port, "127.0.0.1");
      sockets.push(socket);
      return client(socket);
    }, calls);
  } finally {
    for (const socket of sockets) socket.destroy();
    await listener.close();
  }
}

function client(socket: Socket): Client {
  const receivedFrames: Client["receivedFrames"] = [];
  const reader = new FrameReader(1 << 20, (type, flags, stream, payload) =>
    receivedFrames.push({ type, flags, stream, payload: Buffer.from(payload) }),
  );
  let closed = false;
  socket.on("data", (chunk: Buffer) => reader.read(chunk));
  socket.on("error", () => {});
  socket.on("close", () => {
    closed = true;
  });
  const until = (what: () => unknown) => eventually(`${what}`, what);
  return {
    socket,
    receivedFrames,
    until,
    send: (...bytes) => void socket.write(Buffer.concat(bytes.map((b) => Buffer.from(b)))),
    async goaway() {
      await until(() => closed);
      return receivedFrames.find(({ type }) => type === FRAME.goaway)!.payload.readUInt32BE(4);
    },
  };
}

const responses = ({ receivedFrames }: Client) =>
  receivedFrames
    .filter(({ type }) => type === FRAME.data)
    .map(({ payload }) => payload.toString("latin1", 5));

for (const { what, bytes, code } of FORBIDDEN) {
  test(`a client that sends ${what} is disconnected with code ${code}, and other clients are not`, () =>
    serve(async (dial) => {
      const bad = dial();
      const good = dial();
      bad.send(PREFACE, settingsFrame([]), headers(1), bytes);
      assert.equal(await bad.goaway(), code);
      good.send(PREFACE, settingsFrame([]), headers(1), data(1, "hello"));
      await good.until(() => responses(good).length > 0);
      assert.deepEqual(responses(good), ["hello"]);
    }));
}

test("a preface with a wrong last byte is rejected, in one chunk or two", () =>
  serve(async (dial) => {
    const wrong = `${PREFACE.slice(0, -1)}x`;
    const whole = dial();
    const pieces = dial();
    whole.send(wrong);
    pieces.send(wrong.slice(0, 20));
    await new Promise((resolve) => setTimeout(resolve, 20));
    pieces.send(wrong.slice(20));
    assert.deepEqual(
      [await whole.goaway(), await pieces.goaway()],
      [ERROR.protocol, ERROR.protocol],
    );
  }));

test("a preface and a call that arrive byte by byte are handled", () =>
  serve(async (dial) => {
    const slow = dial();
    slow.socket.setNoDelay(true);
    for (const byte of Buffer.concat([
      Buffer.from(PREFACE),
      settingsFrame([]),
      headers(1),
      data(1, "hello"),
    ])) {
      slow.send(Buffer.of(byte));
      await new Promise((resolve) => setImmediate(resolve));
    }
    await slow.until(() => responses(slow).length > 0);
    assert.deepEqual(responses(slow), ["hello"]);
  }));

test("rapidly reset calls leak nothing (CVE-2023-44487)", () =>
  serve(async (dial, calls) => {
    const RESETS = 20_000;
    const attacker = dial();
    attacker.send(PREFACE, settingsFrame([]));

    // The headers are sent in full once and then by their table index, so that as many calls as
    // possible fit into few bytes.
    const path = literal(LITERAL.indexed, ":path", "/t/wait");
    const call = (id: number) => [
      headers(id, id === 1 ? path : encodeIndexed(FIRST_DYNAMIC)),
      data(id, "x"),
      numberFrame(FRAME.reset, id, ERROR.cancel),
    ];
    for (let i = 0; i < RESETS; i++) attacker.send(...call(2 * i + 1));

    const last = 2 * RESETS + 1;
    attacker.send(headers(last), data(last, "still here"));
    await attacker.until(() => responses(attacker).length > 0);

    assert.deepEqual(
      [responses(attacker), calls.running, calls.handled],
      [["still here"], 0, RESETS + 1],
    );
    // The server has sent neither responses nor resets for the canceled calls.
    assert.deepEqual(
      attacker.receivedFrames.filter(({ stream }) => stream !== 0 && stream !== last),
      [],
    );
  }));
