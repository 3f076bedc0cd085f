import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { type TestContext, test } from "node:test";
import type { HttpTarget } from "@flotilla/chaos-experiment";
import { eventually } from "@flotilla/testing";
import * as grpc from "@grpc/grpc-js";
import { WebSocketServer } from "ws";
import type { RequestDeps } from "./attempt.ts";
import { createHttpClient } from "./client.ts";
import { createHttpConnection } from "./http-connection.ts";

async function listen(t: TestContext, listener?: RequestListener) {
  const server = createServer(listener);
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => server.close().closeAllConnections());
  return { server, url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` };
}

async function connect(t: TestContext, target: Partial<HttpTarget>, keptAlive = 0) {
  const acknowledged: string[] = [];
  let id = 0;
  const deps: Partial<RequestDeps> = {
    connectHttp: createHttpConnection,
    createId: () => `${++id}`,
    onAcknowledged: (each) => acknowledged.push(each),
  };
  const client = await createHttpClient({ status: 200, ...target }, keptAlive, deps as RequestDeps);
  t.after(client.close);
  return { acknowledged, send: () => client.attempt(new AbortController().signal) };
}

test("a response must have the expected text", async (t) => {
  const { url } = await listen(t, (_, response) => response.end("3 items"));
  await (await connect(t, { url, contains: "items" })).send();
  await assert.rejects((await connect(t, { url, contains: "total" })).send(), {
    message: 'HTTP 200 without "total"',
  });
});

test("each request gets another ID, and only a success acknowledges it", async (t) => {
  const paths: string[] = [];
  const { url } = await listen(t, (request, response) => {
    paths.push(request.url ?? "");
    response.writeHead(paths.length === 2 ? 503 : 200).end();
  });
  const { send, acknowledged } = await connect(t, { url: `${url}/{{id}}?job={{id}}` });
  for (let i = 0; i < 3; i++) await send().catch(() => {});
  assert.deepEqual(paths, ["/1?job=1", "/2?job=2", "/3?job=3"]);
  assert.deepEqual(acknowledged, ["1", "3"]);
});

test("a lost session fails a request, and the client logs in again", async (t) => {
  let session = 0;
  const { url } = await listen(t, (request, response) => {
    if (request.url === "/login") response.setHeader("set-cookie", `id=${++session}; HttpOnly`);
    response.writeHead(request.headers.cookie === `id=${session}` ? 200 : 302).end();
  });
  const { send } = await connect(t, { url, login: { method: "POST", path: "/login" } });
  await Promise.all([send(), send()]);
  assert.equal(session, 1);

  session++;
  await assert.rejects(send(), { message: "logged out with HTTP 302" });
  await send();
});

test("a login may yield a bearer token, and fails if it yields nothing", async (t) => {
  const { url } = await listen(t, ({ url, headers }, response) => {
    const isAllowed = url === "/login" || headers.authorization === "Bearer abc";
    response.writeHead(isAllowed ? 200 : 401).end('{"data": {"token": "abc"}}');
  });
  const login = { method: "POST", path: "/login" } as const;
  await (await connect(t, { url, login: { ...login, token: "data.token" } })).send();
  await assert.rejects((await connect(t, { url, login })).send(), /in the login, without a cookie/);
});

test("WebSockets that are cut fail a request each, and those that are closed are replaced", async (t) => {
  const { server, url } = await listen(t);
  const { clients } = new WebSocketServer({ server });
  const { send } = await connect(t, { url, websocket: {} }, 2);
  const sendAll = async () => {
    const errors: string[] = [];
    for (let i = 0; i < 5; i++) await send().catch(({ message }) => errors.push(message));
    return errors;
  };
  const areGone = () => eventually("the sockets are gone", async () => clients.size === 0);
  assert.deepEqual([await sendAll(), clients.size], [[], 2]);

  for (const socket of clients) socket.close(1001);
  await areGone();
  assert.deepEqual([await sendAll(), clients.size], [[], 2]);

  for (const socket of clients) socket.terminate();
  await areGone();
  assert.deepEqual(
    await sendAll(),
    Array(2).fill("a WebSocket ended without a close frame (1006)"),
  );
});

test("gRPC's statuses differ from lost connections, and a health check must be SERVING", async (t) => {
  const server = new grpc.Server();
  const raw = (bytes: Buffer) => bytes;
  const echo: grpc.handleUnaryCall<Buffer, Buffer> = ({ request }, reply) => reply(null, request);
  server.register("/grpc.health.v1.Health/Check", echo, raw, raw, "unary");
  const { promise, resolve } = Promise.withResolvers<number>();
  server.bindAsync("127.0.0.1:0", grpc.ServerCredentials.createInsecure(), (_, port) =>
    resolve(port),
  );
  t.after(() => server.forceShutdown());
  const origin = `http://127.0.0.1:${await promise}`;

  const call = async (path: string, status: number) => {
    const message = Buffer.from([8, status]).toString("base64");
    return (await connect(t, { url: origin + path, grpc: { message } }, 1)).send();
  };
  await call("/grpc.health.v1.Health/Check", 1);
  await assert.rejects(call("/grpc.health.v1.Health/Check", 2), /without SERVING/);
  await assert.rejects(call("/shop.Cart/Get", 1), { message: "gRPC UNIMPLEMENTED" });
  server.forceShutdown();
  await assert.rejects(call("/shop.Cart/Get", 1), { message: "No connection established" });
});
