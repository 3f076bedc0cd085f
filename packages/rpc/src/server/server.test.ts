import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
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
import { Code } from "../rpc-error.ts";
import { grpcJsClient } from "../testing/grpc-js.ts";
import { bind, type RunningServer, startServer } from "./server.ts";

const EVENTS = 300;
const folder = mkdtempSync(join(tmpdir(), "rpc-"));
const address = `unix://${folder}/test.sock`;
const running = Promise.withResolvers<void>();
const release = Promise.withResolvers<void>();

/** Answers depending on the key: "refuse" gets an error, and "wait" waits for the test. Others get the key's length. */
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
        for (let i = 0; i < EVENTS; i++) replies.send({ events: [{ type: `${i}`, object: Buffer.alloc(10_000) }] });
        replies.end();
      },
    }),
    bind(LeaseService, {
      leaseKeepAlive(conversation) {
        conversation.onRequest = ({ ID }) => conversation.send(LeaseKeepAliveResponse.create({ ID, TTL: 7 }));
      },
    }),
  ];
  server = await startServer({ address, services });
});
after(async () => {
  await server.stop();
  rmSync(folder, { recursive: true });
});

const kv = () => grpcJsClient(KVService, address);
const ask = (client: ReturnType<typeof kv>, key: string) =>
  new Promise<number>((resolve, reject) =>
    client.range(RangeRequest.create({ key: Buffer.from(key) }), (error, response) => (error ? reject(error) : resolve(response.count))),
  );

test("grpc-js gets answers, even large ones, and errors with their metadata", async () => {
  const client = kv();
  assert.deepEqual(await Promise.all([ask(client, "abc"), ask(client, "k".repeat(2_000_000))]), [3, 2_000_000]);
  const error: ServiceError = await ask(client, "refuse").then(
    () => assert.fail("it was answered"),
    (error) => error,
  );
  assert.deepEqual([error.code, error.details], [Code.ABORTED, "größer 😀"]);
  assert.deepEqual(JSON.parse(String(error.metadata.get("kubernetes-status-bin")[0])), { code: 409, message: "größer 😀" });
  const put = new Promise((_, reject) => client.put(PutRequest.create(), reject));
  await assert.rejects(put, { code: Code.UNIMPLEMENTED });
  client.close();
});

test("grpc-js gets all replies in order, and can send and receive on one stream", async () => {
  const api = grpcJsClient(ApiService, address);
  const types: string[] = [];
  for await (const { events } of api.watch(WatchRequest.create())) types.push(events[0].type);
  assert.deepEqual(types, [...Array(EVENTS).keys()].map(String));
  const leases = grpcJsClient(LeaseService, address);
  const stream = leases.leaseKeepAlive();
  stream.write(LeaseKeepAliveRequest.create({ ID: "9007199254740993" }));
  const [reply] = await new Promise<unknown[]>((resolve) => stream.once("data", (...args) => resolve(args)));
  assert.deepEqual(reply, { header: undefined, ID: "9007199254740993", TTL: 7 });
  stream.end();
  await new Promise((resolve) => stream.once("end", resolve));
  for (const client of [api, leases]) client.close();
});

test("a server that stops finishes running calls and accepts no new ones", async () => {
  const client = kv();
  const waiting = ask(client, "wait");
  await running.promise;
  const stopped = server.stop(10_000);
  release.resolve();
  assert.equal(await waiting, 4);
  await stopped;
  await assert.rejects(ask(client, "abc"), { code: Code.UNAVAILABLE });
  client.close();
});

test("a unix socket may be deeper in the file system than the kernel accepts, and its path is no URL", async () => {
  const deep = join(folder, "%41 #?", "a-long-name-for-a-folder/".repeat(6));
  mkdirSync(deep, { recursive: true });
  const other = `unix://${join(deep, "test.sock")}`;
  const second = await startServer({ address: other, services: [bind(KVService, { range })] });
  const channel = new Channel(other, { clock: realClock });
  try {
    assert.equal((await channel.call(KVService.range, RangeRequest.create({ key: Buffer.from("four") }))).count, 4);
  } finally {
    channel.close();
    await second.stop();
  }
});
