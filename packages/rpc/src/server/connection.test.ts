import assert from "node:assert/strict";
import { type ClientHttp2Session, connect, constants, type IncomingHttpHeaders } from "node:http2";
import { connect as connectTcp } from "node:net";
import { test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { randomInt, seededRandom } from "@flotilla/base";
import { until } from "@flotilla/testing";
import { callOnce } from "../client/call.ts";
import { Http2Connection } from "../client/connection.ts";
import { FRAME_HEADER_BYTES, frame, sealFrame } from "../message-frames.ts";
import { Code, RpcError } from "../rpc-error.ts";
import { startCall, unary } from "../testing/node-http2.ts";
import { Listener } from "./listener.ts";
import { Router, type StreamCall } from "./router.ts";

/**
 * Starts our server and connects to it with Node's own HTTP/2 client, in order to test that it
 * follows the protocol.
 */
async function serve(
  run: (
    session: ClientHttp2Session,
    router: Router,
    port: number,
    listener: Listener,
  ) => Promise<void>,
  settings = {},
): Promise<void> {
  const router = new Router(4 << 20);
  const listener = new Listener(
    router,
    { request: (_request, response) => void response.end("plain") },
    undefined,
  );
  await listener.listen(0, "127.0.0.1");
  const session = connect(`http://127.0.0.1:${listener.port}`, { settings });
  session.on("error", () => {});
  try {
    await run(session, router, listener.port, listener);
  } finally {
    session.destroy();
    await listener.close();
  }
}

const echo = (session: ClientHttp2Session, text: string) =>
  unary(session, "/t/echo", Buffer.from(text)).then(String);

test("responses are complete regardless of their size and the client's windows", async () => {
  for (const settings of [
    {},
    { initialWindowSize: 1000 },
    { headerTableSize: 0 },
    { maxFrameSize: 1 << 20 },
  ]) {
    await serve(async (session, router) => {
      router.unary("/t/echo", (request, call) => call.reply(request));
      const sizes = [0, 1, 4000, 4090, 16_384, 70_000, 1_000_000];
      const responses = await Promise.all(
        [...sizes, ...sizes].map((n) => echo(session, "x".repeat(n))),
      );
      assert.deepEqual(
        responses.map((a) => a.length),
        [...sizes, ...sizes],
      );
      assert.equal(await echo(session, "again"), "again");
    }, settings);
  }
});

test("the buffer of a large response is reused, but not while a slow client is still reading it", async () => {
  const SIZE = 200_000;
  await serve(
    async (session, router) => {
      const used = new Set<Buffer>();
      router.unary("/t/echo", (request, call) => {
        const memory = call.borrow(FRAME_HEADER_BYTES + SIZE)!;
        used.add(memory);
        call.replyFramed(
          sealFrame(memory.fill(request[0]!).subarray(0, FRAME_HEADER_BYTES + SIZE)),
        );
      });
      for (const letters of ["abc", "def", "ghi"]) {
        const responses = await Promise.all([...letters].map((letter) => echo(session, letter)));
        for (const [i, response] of responses.entries()) {
          assert.ok(
            response === letters[i]!.repeat(SIZE),
            `the response to ${letters[i]} is damaged`,
          );
        }
      }
      assert.ok(used.size < 9, "no response buffer was reused");
    },
    { initialWindowSize: 1000 },
  );
});

test("headers arrive as they were sent: with every character, repeated and changing", async () => {
  await serve(async (session, router) => {
    let seen: IncomingHttpHeaders = {};
    router.unary("/t/echo", (request, call) => {
      seen = call.headers;
      call.reply(request);
    });

    const all = String.fromCharCode(
      ...Array.from({ length: 255 }, (_, i) => i + 1).filter((c) => c >= 0x20 && c !== 0x7f),
    ).trim();
    // The zeros have short Huffman codes, so the sender uses Huffman coding even with a rare
    // character among them.
    const mixed = [...all].map((c) => `${"0".repeat(64)}${c}`).join("");
    const random = seededRandom(3);

    for (const value of [
      all,
      mixed,
      "plain",
      "plain",
      ...Array.from({ length: 40 }, () => "v".repeat(randomInt(random, 900))),
    ]) {
      await unary(session, "/t/echo", Buffer.from("x"), { "x-value": value, "x-other": "same" });
      assert.equal(seen["x-value"], value);
      assert.equal(seen["x-other"], "same");
      assert.equal(seen[":path"], "/t/echo");
    }
  });
});

test("errors keep their code and message, before or after a response message", async () => {
  await serve(async (session, router) => {
    router.unary("/t/echo", () => {
      throw new RpcError(Code.NOT_FOUND, "no: grün".repeat(30));
    });
    router.streaming("/t/stream", (call) => {
      call.send(Buffer.from("first"));
      call.onMessage = () => call.fail(new RpcError(Code.ABORTED, "enough"));
    });

    for (let i = 0; i < 3; i++) {
      await assert.rejects(echo(session, "x"), {
        code: Code.NOT_FOUND,
        message: "no: grün".repeat(30),
      });
    }
    await assert.rejects(unary(session, "/t/none", Buffer.alloc(1)), { code: Code.UNIMPLEMENTED });

    const got: string[] = [];
    const ended = new Promise<Error | undefined>((resolve) => {
      const call = startCall(session, "/t/stream", {}, (m) => got.push(String(m)), resolve);
      call.write(frame(Buffer.from("x")));
    });
    assert.deepEqual([((await ended) as RpcError).message, got], ["enough", ["first"]]);

    await assert.rejects(unary(session, "/t/echo", Buffer.alloc(5 << 20)), {
      code: Code.RESOURCE_EXHAUSTED,
    });
  });
});

test("a client that doesn't read applies backpressure, and gets everything once it resumes", async () => {
  await serve(async (session, router) => {
    const COUNT = 400;
    let sent = 0;
    router.streaming("/t/flood", (call: StreamCall) => {
      const send = () => {
        while (sent < COUNT && call.writable) call.send(Buffer.alloc(10_000, sent++ % 256));
        if (sent === COUNT) call.end();
      };
      call.onDrain = send;
      send();
    });
    const stream = session.request({ ":method": "POST", ":path": "/t/flood" });
    stream.end();
    stream.pause();
    await until(() => sent > 0);
    await pause(150);
    assert.ok(sent < COUNT / 2, `${sent} were sent despite backpressure`);
    let bytes = 0;
    for await (const chunk of stream) bytes += (chunk as Buffer).length;
    assert.equal(bytes, COUNT * 10_005);
  });
});

test("a canceled call is closed, and its connection stays open", async () => {
  await serve(async (session, router) => {
    const closed = new Promise<void>((resolve) => {
      router.streaming("/t/wait", (call) => {
        call.open();
        call.onClose = resolve;
      });
    });
    router.unary("/t/echo", (request, call) => call.reply(request));
    const stream = session.request({ ":method": "POST", ":path": "/t/wait" });
    stream.on("error", () => {});
    stream.on("response", () => stream.close(constants.NGHTTP2_CANCEL));
    await closed;
    assert.equal(await echo(session, "still here"), "still here");
    await new Promise<void>((resolve) => session.ping(() => resolve()));
  });
});

test("an idle client is pinged, and disconnected if it doesn't respond", async () => {
  await serve(async (session, router, port, listener) => {
    router.unary("/t/echo", (request, call) => call.reply(request));
    let isClosed = false;
    const unresponsive = connectTcp(port, "127.0.0.1", () =>
      unresponsive.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"),
    );
    unresponsive.resume().on("error", () => {});
    unresponsive.on("close", () => {
      isClosed = true;
    });
    while (!isClosed) {
      listener.checkKeepalive();
      // This client was just active, so it counts as alive even on a slow host.
      assert.equal(await echo(session, "here"), "here");
    }
  });
});

test("plain HTTP is served on the same port", async () => {
  await serve(async (_session, _router, port) => {
    assert.equal(await (await fetch(`http://127.0.0.1:${port}/`)).text(), "plain");
  });
});

test("garbage closes only the connection that sent it", async () => {
  await serve(async (session, router, port) => {
    router.unary("/t/echo", (request, call) => call.reply(request));
    const random = seededRandom(11);
    for (let i = 0; i < 60; i++) {
      const socket = connectTcp(port, "127.0.0.1");
      socket.on("error", () => {});
      const noise = Buffer.from(
        Array.from({ length: 1 + randomInt(random, 300) }, () => randomInt(random, 256)),
      );
      // Half of the attempts look like valid frames at first, with small lengths and known types.
      if (i % 2 === 0) {
        for (let at = 0; at + 9 < noise.length; at += 12) {
          noise.set([0, 0, 3, randomInt(random, 10)], at);
        }
      }
      socket.write(Buffer.concat([Buffer.from("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"), noise]));
      socket.end();
      socket.resume();
      await new Promise((resolve) => socket.once("close", resolve));
    }
    assert.equal(await echo(session, "unharmed"), "unharmed");
  });
});

test("our own client works with our server", async () => {
  await serve(async (_session, router, port) => {
    router.unary("/t/echo", (request, call) => call.reply(request));
    const connection = new Http2Connection(`http://127.0.0.1:${port}`, undefined, {
      onShutdown() {},
    });
    assert.equal(String(await callOnce(connection, "/t/echo", Buffer.from("hello"))), "hello");
    connection.close();
  });
});
