import assert from "node:assert/strict";
import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { after, before, describe, test } from "node:test";
import { eventually, freePort } from "@flotilla/testing";
import { realClock } from "@flotilla/testing/real-clock.ts";
import {
  Server,
  ServerCredentials,
  type ServerUnaryCall,
  type ServerWritableStream,
  type sendUnaryData,
  status,
} from "@grpc/grpc-js";
import {
  KVService,
  type RangeRequest,
  RangeResponse,
  RangeRequest as Request,
} from "../gen/etcd/rpc.ts";
import { ApiService, type WatchReply, type WatchRequest } from "../gen/flotilla/api/v1/api.ts";
import { settingsFrame } from "../http2/settings.ts";
import { Code } from "../rpc-error.ts";
import { isUnsent } from "./call.ts";
import { Channel, type ChannelOptions } from "./channel.ts";
import { builtinDial } from "./connection.ts";
import { grpcJsDial } from "./grpc-js-connection.ts";

const request = (key: string) => Request.create({ key: Buffer.from(key) });

let requests = 0;
/** The calls with the key "wait" that the server still has. */
const hanging = new Set<object>();
async function untilRequested(before: number): Promise<void> {
  while (requests === before) await new Promise((resolve) => setTimeout(resolve, 2));
}

/**
 * Responds depending on the key: "wait" hangs, "refuse" fails and "who" returns the caller's
 * headers. Other keys return their length.
 */
function range(
  call: ServerUnaryCall<RangeRequest, RangeResponse>,
  done: sendUnaryData<RangeResponse>,
): void {
  const key = call.request.key.toString();
  requests++;
  if (key === "wait") {
    if (!call.cancelled) hanging.add(call.once("cancelled", () => hanging.delete(call)));
    return;
  }
  if (key === "refuse") {
    done({ code: status.ABORTED, details: "größer 😀" });
  } else if (key === "who") {
    const who = [
      call.metadata.get("x-user-agent")[0] ?? call.metadata.get("user-agent")[0],
      call.metadata.get("authorization")[0],
    ].join(", ");
    done(null, RangeResponse.create({ kvs: [{ value: Buffer.from(who) }] }));
  } else {
    done(
      null,
      RangeResponse.create({ count: key.length, kvs: [{ value: Buffer.alloc(key.length) }] }),
    );
  }
}

const EVENT = { type: "ADDED", object: Buffer.alloc(100_000) };
let sent = 0;
/** Sends the requested number of events as fast as the client reads them. */
function watch(call: ServerWritableStream<WatchRequest, WatchReply>): void {
  const expected = call.request.timeoutSeconds;
  const send = () => {
    while (sent < expected) {
      sent++;
      if (!call.write({ events: [EVENT] })) return void call.once("drain", send);
    }
    call.end();
  };
  send();
}

/** Starts a server with plain grpc-js, without any of our code. */
async function serve(address: string): Promise<{ port: number; server: Server }> {
  const server = new Server();
  const none = () => {};
  server.addService(KVService, { range, put: none, deleteRange: none, txn: none, compact: none });
  const rest = {
    get: none,
    list: none,
    create: none,
    update: none,
    patch: none,
    delete: none,
    deleteCollection: none,
  };
  server.addService(ApiService, { watch, ...rest });
  const port = await new Promise<number>((resolve, reject) =>
    server.bindAsync(address, ServerCredentials.createInsecure(), (error, bound) =>
      error ? reject(error) : resolve(bound),
    ),
  );
  return { port, server };
}

for (const [transport, dial] of Object.entries({ "grpc-js": grpcJsDial(), builtin: builtinDial })) {
  describe(`a channel on ${transport}`, () => {
    const open = (port: number, options: Partial<ChannelOptions> = {}) =>
      new Channel(`http://127.0.0.1:${port}`, { clock: realClock, dial, ...options });

    let running: Awaited<ReturnType<typeof serve>>;
    let channel: Channel;
    before(async () => {
      running = await serve("127.0.0.1:0");
      channel = open(running.port);
    });
    after(() => {
      channel.close();
      running.server.forceShutdown();
    });

    test("concurrent calls get their own responses, small or large", async () => {
      const sizes = [1, 10, 100_000, 3_000_000];
      const responses = await Promise.all(
        sizes.map((size) => channel.call(KVService.range, request("k".repeat(size)))),
      );
      assert.deepEqual(
        responses.map(({ count }) => count),
        sizes,
      );
    });

    test("an error arrives with its code and message", () =>
      assert.rejects(channel.call(KVService.range, request("refuse")), {
        code: Code.ABORTED,
        message: "größer 😀",
      }));

    test("a call without a response times out, and the next call succeeds", async () => {
      await assert.rejects(channel.call(KVService.range, request("wait"), { timeoutMs: 50 }), {
        code: Code.DEADLINE_EXCEEDED,
      });
      assert.equal((await channel.call(KVService.range, request("abc"))).count, 3);
    });

    test("a call sends the user agent and token, and is canceled by its signal", async () => {
      const named = open(running.port, { userAgent: "kubelet" });
      const who = async (authorization?: string) =>
        String(
          (await named.call(KVService.range, request("who"), { authorization })).kvs[0]!.value,
        );
      assert.deepEqual(
        [await who("Bearer a"), await who("Bearer b"), await who()],
        ["kubelet, Bearer a", "kubelet, Bearer b", "kubelet, "],
      );
      const controller = new AbortController();
      const waiting = named.call(KVService.range, request("wait"), { signal: controller.signal });
      controller.abort();
      await assert.rejects(waiting, { code: Code.CANCELLED });
      await assert.rejects(
        named.call(KVService.range, request("a"), { signal: controller.signal }),
        { code: Code.CANCELLED },
      );
      named.close();
    });

    test("a call that is canceled as it starts doesn't stay open on the server", async () => {
      await channel.call(KVService.range, request("connect"));
      const controller = new AbortController();
      const waiting = channel.call(KVService.range, request("wait"), { signal: controller.signal });
      controller.abort();
      await assert.rejects(waiting, { code: Code.CANCELLED });

      await channel.call(KVService.range, request("later"));
      await eventually("the server has no call", () => hanging.size === 0);
    });

    test("without a server a call fails as unsent, and the channel connects once the server starts", async () => {
      const free = await freePort();
      const late = open(free);
      const refused = (error: unknown) =>
        isUnsent(error) && (error as { code: Code }).code === Code.UNAVAILABLE;
      await assert.rejects(late.call(KVService.range, request("a")), refused);
      await assert.rejects(late.ready(180_000), {
        message: `No connection established: connect ECONNREFUSED 127.0.0.1:${free}`,
      });
      await assert.rejects(late.ready(180_000), refused);
      const { server } = await serve(`127.0.0.1:${free}`);
      await late.ready(180_000);
      assert.equal((await late.call(KVService.range, request("a"))).count, 1);
      const before = requests;
      const lost = late.call(KVService.range, request("wait"));
      await untilRequested(before);
      server.forceShutdown();
      await assert.rejects(
        lost,
        (error) => (error as { code: Code }).code === Code.UNAVAILABLE && !isUnsent(error),
      );
      late.close();
    });

    test("a graceful shutdown finishes in-flight calls, and new calls go to the next server", async () => {
      const { port, server } = await serve("127.0.0.1:0");
      const leaving = open(port);
      const before = requests;
      const reply = leaving.call(KVService.range, request("k".repeat(2_000_000)));
      await untilRequested(before);
      const down = new Promise<void>((resolve) => server.tryShutdown(() => resolve()));
      assert.equal((await reply).count, 2_000_000);
      await down;
      await assert.rejects(leaving.call(KVService.range, request("a")), isUnsent);
      leaving.close();
    });

    test("iterating over a server stream yields all responses and applies backpressure", async () => {
      const COUNT = 400;
      sent = 0;
      let got = 0;
      const request = {
        ref: undefined,
        labelSelector: "",
        fieldSelector: "",
        resourceVersion: "",
        allowBookmarks: false,
        sendInitialEvents: false,
      };
      for await (const { events } of channel.replies(ApiService.watch, {
        ...request,
        timeoutSeconds: COUNT,
      })) {
        if (got === 0) {
          await new Promise((resolve) => setTimeout(resolve, 300));
          assert.ok(sent < COUNT / 2, `${sent} were sent despite backpressure`);
        }
        got += events.length;
      }
      assert.equal(got, COUNT);
    });

    test("a connection is closed if the server is silent for too long", async () => {
      const sockets: Socket[] = [];
      const silentServer = createServer((socket) => {
        sockets.push(socket.on("error", () => {}));
        socket.write(settingsFrame([]));
      });
      await new Promise<void>((resolve) => silentServer.listen(0, "127.0.0.1", resolve));
      const { port } = silentServer.address() as { port: number };
      const guarded = open(port, { keepalive: { idleMs: 20, timeoutMs: 50 } });
      await assert.rejects(guarded.call(KVService.range, request("a")), {
        code: Code.UNAVAILABLE,
        message: "keepalive ping not acknowledged within 50 ms",
      });
      const patient = open(running.port, { keepalive: { idleMs: 20, timeoutMs: 60_000 } });
      const waiting = patient.call(KVService.range, request("wait"), { timeoutMs: 300 });
      await assert.rejects(
        waiting,
        { code: Code.DEADLINE_EXCEEDED },
        "the connection stays open while pings are acknowledged",
      );
      for (const each of [guarded, patient]) each.close();
      for (const socket of sockets) socket.destroy();
      silentServer.close();
    });
  });
}

test("a response above the limit for an untrusted server is rejected", async () => {
  const { port, server } = await serve("127.0.0.1:0");
  const channel = new Channel(`http://127.0.0.1:${port}`, {
    clock: realClock,
    dial: grpcJsDial(1000),
  });
  await assert.rejects(channel.call(KVService.range, request("k".repeat(2000))), {
    code: Code.RESOURCE_EXHAUSTED,
  });
  channel.close();
  server.forceShutdown();
});

test("closing a grpc-js channel closes its socket, even if the server never responds", async () => {
  const accepted = Promise.withResolvers<Socket>();
  const silentServer = createServer((socket) =>
    socket.on("error", () => {}).once("data", () => accepted.resolve(socket)),
  );
  await once(silentServer.listen(0, "127.0.0.1"), "listening");
  const channel = new Channel(`http://127.0.0.1:${(silentServer.address() as AddressInfo).port}`, {
    clock: realClock,
  });
  const call = channel.call(KVService.range, request("a"));
  const socket = await accepted.promise;
  channel.close();
  await assert.rejects(call, isUnsent);
  await new Promise((resolve) => socket.once("close", resolve));
  silentServer.close();
});
