import assert from "node:assert/strict";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { after, before, test } from "node:test";
import { httpGet } from "./network.ts";
import { httpTarget } from "./targets.ts";

const LOCATIONS: Record<string, string> = {
  "/": "/login?a=1",
  "/out": "http://elsewhere.example/",
  "/circle": "/circle",
};
const server = createServer((request, response) => {
  if (request.url === "/endless") return void response.write("x".repeat(20_000));
  if (request.url === "/reset") return void request.socket.resetAndDestroy();
  if (request.url === "/close") return void request.socket.end();
  if (request.url === "/headers") return void response.end(JSON.stringify(request.headersDistinct));
  const location = LOCATIONS[request.url!];
  response.writeHead(location ? 302 : 503, location ? { location } : {}).end(request.url);
});
before(() => new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve)));
after(() => server.close());

const get = (path: string) => {
  const { port } = server.address() as AddressInfo;
  return httpGet(
    { scheme: "http", host: "127.0.0.1", port, path, headers: { Connection: "close" } },
    10_000,
  );
};

test("a probe follows redirects to the same host, but not to others", async () => {
  assert.deepEqual(await get("/"), { status: 503, body: "/login?a=1", location: undefined });
  assert.equal((await get("/out")).status, 302);
  await assert.rejects(get("/circle"), /stopped after 10 redirects/);
});

test("a probe doesn't wait for the end of a long response", async () => {
  const { status, body } = await get("/endless");
  assert.deepEqual([status, body.length], [200, 10 * 1024]);
});

test("a connection that ends without a response has Go's errors", async () => {
  await assert.rejects(
    get("/reset"),
    /": read tcp 127.0.0.1:\d+->127.0.0.1:\d+: read: connection reset by peer$/,
  );
  await assert.rejects(get("/close"), /": EOF$/);
});

test("all values of a header are sent, however it is spelled, but only the first Host", async () => {
  const { port } = server.address() as AddressInfo;
  const httpHeaders = ["X-A", "x-a", "X-A", "Host", "Host"].map((name, i) => ({
    name,
    value: `v${i}`,
  }));
  const { body } = await httpGet(
    httpTarget({ port, path: "/headers", httpHeaders }, { name: "c" }, "127.0.0.1")!,
    10_000,
  );
  const sent = JSON.parse(body);
  assert.deepEqual([sent["x-a"], sent.host], [["v0", "v1", "v2"], ["v3"]]);
});
