// Requires: linux
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { realClock } from "@flotilla/testing/real-clock.ts";
import type { ServiceError } from "@grpc/grpc-js";
import { Channel } from "../client/channel.ts";
import {
  KVService,
  LeaseKeepAliveRequest,
  LeaseKeepAliveResponse,
  LeaseService,
  PutRequest,
  RangeRequest,
  RangeResponse,
} from "../gen/etcd/rpc.ts";
import { ApiService, WatchRequest } from "../gen/flotilla/api/v1/api.ts";
import { apiErrorToGrpc } from "../kubernetes-status.ts";
import { Code, RpcError } from "../rpc-error.ts";
import { grpcJsClient } from "../testing/grpc-js.ts";
import type { Authenticate } from "./request-reader.ts";
import type { UnaryCall } from "./router.ts";
import { bind, type RunningServer, startServer } from "./server.ts";

const EVENTS = 300;

for (const transport of ["grpc-js", "builtin"] as const) {
  describe(`a server on ${transport}`, () => {
    const dir = mkdtempSync(join(tmpdir(), "rpc-"));
    const address = `unix://${dir}/test.sock`;
    const running = Promise.withResolvers<void>();
    const release = Promise.withResolvers<void>();

    /**
     * Responds depending on the key: "refuse" fails, and "wait" blocks until the test releases it.
     * Other keys return their length.
     */
    async function range({ key }: RangeRequest): Promise<RangeResponse> {
      if (key.toString() === "refuse") throw apiErrorToGrpc({ code: 409, message: "größer 😀" });
      if (key.toString() === "wait") {
        running.resolve();
        await release.promise;
      }
      return RangeResponse.create({ count: key.length });
    }

    let server: RunningServer;
    before(async () => {
      const services = [
        bind(KVService, { range }),
        bind(ApiService, {
          watch(_request, replies) {
            for (let i = 0; i < EVENTS; i++) {
              replies.send({ events: [{ type: `${i}`, object: Buffer.alloc(10_000) }] });
            }
            replies.end();
          },
        }),
        bind(LeaseService, {
          leaseKeepAlive(bidi) {
            bidi.onRequest = ({ ID }) => bidi.send(LeaseKeepAliveResponse.create({ ID, TTL: 7 }));
          },
        }),
      ];
      server = await startServer({ address, services, transport });
    });
    after(async () => {
      await server.stop();
      rmSync(dir, { recursive: true });
    });

    const kv = () => grpcJsClient(KVService, address);
    const request = (client: ReturnType<typeof kv>, key: string) =>
      new Promise<number>((resolve, reject) =>
        client.range(RangeRequest.create({ key: Buffer.from(key) }), (error, response) =>
          error ? reject(error) : resolve(response.count),
        ),
      );

    test("a grpc-js client gets responses, even large ones, and errors with their metadata", async () => {
      const client = kv();
      assert.deepEqual(
        await Promise.all([request(client, "abc"), request(client, "k".repeat(2_000_000))]),
        [3, 2_000_000],
      );
      const error: ServiceError = await request(client, "refuse").then(
        () => assert.fail("the call succeeded"),
        (error) => error,
      );
      assert.deepEqual([error.code, error.details], [Code.ABORTED, "größer 😀"]);
      assert.deepEqual(JSON.parse(String(error.metadata.get("kubernetes-status-bin")[0])), {
        code: 409,
        message: "größer 😀",
      });
      const put = new Promise((_, reject) => client.put(PutRequest.create(), reject));
      await assert.rejects(put, { code: Code.UNIMPLEMENTED });
      client.close();
    });

    test("a grpc-js client gets streamed responses in order, and can use a bidirectional stream", async () => {
      const api = grpcJsClient(ApiService, address);
      const types: string[] = [];
      for await (const { events } of api.watch(WatchRequest.create())) types.push(events[0].type);
      assert.deepEqual(types, [...Array(EVENTS).keys()].map(String));
      const leases = grpcJsClient(LeaseService, address);
      const stream = leases.leaseKeepAlive();
      stream.write(LeaseKeepAliveRequest.create({ ID: "9007199254740993" }));
      const [reply] = await new Promise<unknown[]>((resolve) =>
        stream.once("data", (...args) => resolve(args)),
      );
      assert.deepEqual(reply, { header: undefined, ID: "9007199254740993", TTL: 7 });
      stream.end();
      await new Promise((resolve) => stream.once("end", resolve));
      for (const client of [api, leases]) client.close();
    });

    test("a stopping server finishes in-flight calls and accepts no new ones", async () => {
      const client = kv();
      const waiting = request(client, "wait");
      await running.promise;
      const stopped = server.stop(10_000);
      release.resolve();
      assert.equal(await waiting, 4);
      await stopped;
      await assert.rejects(request(client, "abc"), { code: Code.UNAVAILABLE });
      client.close();
    });

    test("a unix socket path may exceed the kernel's length limit, and isn't parsed as a URL", async () => {
      const deep = join(dir, "%41 #?", "a-long-name-of-directory/".repeat(6));
      mkdirSync(deep, { recursive: true });
      const other = `unix://${join(deep, "test.sock")}`;
      const second = await startServer({
        address: other,
        services: [bind(KVService, { range })],
        transport,
      });
      const channel = new Channel(other, { clock: realClock });
      try {
        assert.equal(
          (await channel.call(KVService.range, RangeRequest.create({ key: Buffer.from("four") })))
            .count,
          4,
        );
      } finally {
        channel.close();
        await second.stop();
      }
    });

    test("a large request is read only after authentication, and only up to the size limit", async () => {
      const sizes: number[] = [];
      const count = ({ key }: RangeRequest) =>
        RangeResponse.create({ count: sizes.push(key.length) });
      const authenticate: Authenticate = async ({ headers }) => {
        if (headers["authorization"] !== "good") {
          throw new RpcError(Code.UNAUTHENTICATED, "unauthorized");
        }
        return "jane";
      };

      const services = [bind(KVService, { range: count })];
      const guarded = await startServer({
        address: "127.0.0.1:0",
        services,
        transport,
        authenticate,
        maxRequestBytes: 2 << 20,
      });
      const channel = new Channel(`http://127.0.0.1:${guarded.port}`, { clock: realClock });
      const send = (bytes: number, authorization: string) =>
        channel.call(KVService.range, RangeRequest.create({ key: Buffer.alloc(bytes) }), {
          authorization,
        });

      await assert.rejects(send(1 << 20, "bad"), { code: Code.UNAUTHENTICATED });
      await assert.rejects(send(3 << 20, "good"), { code: Code.RESOURCE_EXHAUSTED });
      await send(1 << 20, "good");
      assert.deepEqual(sizes, [1 << 20]);

      channel.close();
      await guarded.stop();
    });

    test("a handler learns that its call was canceled, and a malformed request is an invalid argument", async () => {
      const started = Promise.withResolvers<void>();
      const canceled = Promise.withResolvers<void>();
      const wait = (_request: RangeRequest, call: UnaryCall) => {
        call.onClose(canceled.resolve);
        started.resolve();
        return canceled.promise.then(() => RangeResponse.create());
      };

      const waiting = await startServer({
        address: "127.0.0.1:0",
        services: [bind(KVService, { range: wait })],
        transport,
      });
      const channel = new Channel(`http://127.0.0.1:${waiting.port}`, { clock: realClock });

      const truncated = { ...KVService.range, requestSerialize: () => Buffer.from([0x0a, 0x05]) };
      await assert.rejects(channel.call(truncated, RangeRequest.create()), {
        code: Code.INVALID_ARGUMENT,
      });

      const abort = new AbortController();
      const call = channel.call(KVService.range, RangeRequest.create(), { signal: abort.signal });
      await started.promise;
      abort.abort();
      await assert.rejects(call, { code: Code.CANCELLED });
      await canceled.promise;

      channel.close();
      await waiting.stop();
    });
  });
}
