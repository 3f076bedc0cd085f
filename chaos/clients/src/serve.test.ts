import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { type AddressInfo, createServer as createTcpServer } from "node:net";
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { test } from "node:test";
import { FakeClock } from "@flotilla/testing/sim/clock.ts";
import { RejectedError } from "./connection.ts";
import { connectHttp } from "./http.ts";
import { connectRedis } from "./redis.ts";
import type { HttpConfig } from "./schema.ts";
import { type ServeDeps, serve } from "./serve.ts";

/** Returns the completions of these invocations, without their indexes. */
async function completions(
  invocations: object[],
  connect: ServeDeps["connect"],
  clock = new FakeClock(),
): Promise<object[]> {
  const printed: object[] = [];
  const lines = invocations.map((invocation, index) =>
    JSON.stringify({ index, key: "k", value: null, ...invocation }),
  );
  const print = (line: string) => {
    const { index, ...completion } = JSON.parse(line);
    assert.equal(index, printed.length);
    printed.push(completion);
  };
  await serve(Readable.from(lines), { clock, timeoutMs: 1000, connect, print });
  return printed;
}

test("a write only fails if it wasn't sent or was rejected, and every error closes the connection", async () => {
  const clock = new FakeClock();
  const signals: AbortSignal[] = [];
  const connect: ServeDeps["connect"] = async (_first, signal) => {
    if (signals.push(signal) === 1) throw new Error("refused");
    return {
      async execute({ value }) {
        if (value === 2) throw new RejectedError("read-only");
        if (value === 3) throw new Error("reset");
        if (value === 4) {
          await new Promise(() => queueMicrotask(() => void clock.advanceAsync(1000)));
        }
        return {};
      },
    };
  };
  const adds = [1, 2, 3, 4, 5].map((value) => ({ f: "add", value }));

  assert.deepEqual(await completions(adds, connect, clock), [
    { type: "fail", error: "refused" },
    { type: "fail", error: "read-only" },
    { type: "info", error: "reset" },
    { type: "info", error: "no response within 1000 ms" },
    { type: "ok" },
  ]);
  assert.deepEqual(
    signals.map(({ aborted }) => aborted),
    [true, true, true, true, true],
  );
});

test("the HTTP client fills in its requests, and only takes a response of the right shape as a result", async (t) => {
  const responses: [number, string][] = [
    [201, ""],
    [503, "no backend"],
    [429, ""],
    [412, ""],
    [200, '{"data":{"n":"7"}}'],
    [404, ""],
    [200, "{}"],
  ];
  const requests: string[] = [];
  const server = createServer(async (request, response) => {
    requests.push(
      `${request.method} ${request.url} ${request.headers["authorization"]} ${await text(request)}`,
    );
    const [status = 500, body] = responses.shift() ?? [];
    response.writeHead(status).end(body);
  });

  t.after(() => server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");

  const config: HttpConfig = {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/api`,
    headers: { Authorization: "secret" },
    write: { method: "PUT", path: "/$(KEY)", body: "$(VALUE)" },
    cas: { method: "POST", path: "/$(KEY)?if=$(EXPECTED)", body: "$(VALUE)" },
    read: { method: "GET", path: "/$(KEY)", valueField: "data.n", emptyStatus: 404 },
  };
  const write = { f: "write", value: 7 };
  const invocations = [
    write,
    write,
    write,
    { f: "cas", value: [1, 2] },
    { f: "read" },
    { f: "read" },
    { f: "read" },
  ];
  const context = { model: "register", client: 0, singlePrimary: false } as const;

  assert.deepEqual(
    await completions(invocations, (first, signal) =>
      connectHttp(config, { ...context, first, signal }),
    ),
    [
      { type: "ok" },
      { type: "info", error: "HTTP 503 no backend" },
      { type: "fail", error: "HTTP 429" },
      { type: "fail" },
      { type: "ok", value: 7 },
      { type: "ok", value: null },
      { type: "fail", error: "expected an integer or null in data.n, but the response is {}" },
    ],
  );
  assert.deepEqual(requests.slice(2, 5), [
    "PUT /api/k secret 7",
    "POST /api/k?if=1 secret 2",
    "GET /api/k secret ",
  ]);
});

test("a Redis write only fails with an error that Redis sends before it changes anything", async (t) => {
  const replies = [
    "-READONLY You can't write against a read only replica.",
    "-ERR upstream failure",
    ":1",
  ];

  const server = createTcpServer((socket) => {
    socket.on("data", (data) => {
      for (const [, command] of data.toString().matchAll(/^\*\d+\r\n\$\d+\r\n(\w+)/gm)) {
        socket.write(`${command?.toUpperCase() === "RPUSH" ? replies.shift() : "+OK"}\r\n`);
      }
    });
  });
  t.after(() => server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");

  const config = { host: "127.0.0.1", port: (server.address() as AddressInfo).port };
  const context = { model: "set", client: 0, singlePrimary: false } as const;
  const adds = [1, 2, 3].map((value) => ({ f: "add", value }));

  assert.deepEqual(
    await completions(adds, (first, signal) => connectRedis(config, { ...context, first, signal })),
    [
      { type: "fail", error: "READONLY You can't write against a read only replica." },
      { type: "info", error: "ERR upstream failure" },
      { type: "ok", node: "127.0.0.1" },
    ],
  );
});

test("a read of a replica goes to that server under the Service's name, and the next operation doesn't", async (t) => {
  const listen = async (body: string) => {
    const server = createServer(({ headers }, response) =>
      response.end(headers.host?.startsWith("localhost:") ? body : ""),
    );
    t.after(() => server.close());
    await once(server.listen(0, "127.0.0.1"), "listening");
    return (server.address() as AddressInfo).port;
  };
  const request = { method: "GET", path: "/" } as const;
  const config: HttpConfig = {
    url: `http://localhost:${await listen("[1]")}`,
    write: request,
    read: request,
  };
  const context = { model: "set", client: 0, singlePrimary: false } as const;

  const reads = [
    { f: "read" },
    { f: "read", replica: "127.0.0.1", port: await listen("[]") },
    { f: "read" },
  ];
  assert.deepEqual(
    await completions(reads, (first, signal) => connectHttp(config, { ...context, first, signal })),
    [
      { type: "ok", value: [1] },
      { type: "ok", value: [], node: "127.0.0.1" },
      { type: "ok", value: [1] },
    ],
  );
});
