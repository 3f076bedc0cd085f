import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import http from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { silentLogger } from "@flotilla/base";
import { UsageError } from "@flotilla/control/errors.ts";
import { type Frame, LiveTable } from "@flotilla/recording";
import { FakeClock } from "@flotilla/testing/sim/clock.ts";
import { WebSocket } from "ws";
import { Authenticator } from "./auth.ts";
import { HttpServer } from "./server.ts";
import { FrameStream } from "./stream.ts";

const TOKEN = "the-token";
const dir = mkdtempSync(join(tmpdir(), "flotilla-dashboard-"));
const access = new Authenticator(TOKEN);
const clock = new FakeClock();
const live = new LiveTable(() => {});
const stream = new FrameStream(clock, live);
const server = new HttpServer(
  {
    access,
    assets: dir,
    routes: {
      "GET table": async (query) => ({ at: query.get("at") }),
      "POST act": async (_query, body) => {
        throw new UsageError(`no ${JSON.stringify(body)}`);
      },
    },
    sockets: { stream: (socket) => stream.add(socket) },
    findTemporaryPort: (name) => (name === "check-x" ? temporaryPort : undefined),
  },
  silentLogger,
);
let port = 0;
let temporaryPort = 0;

before(async () => {
  port = await server.listen(17_070);
  mkdirSync(join(dir, "assets"));
  writeFileSync(join(dir, "index.html"), "<p>plain</p>");
  writeFileSync(join(dir, "assets/a-1.js"), "plain");
  writeFileSync(join(dir, "assets/a-1.js.br"), "small");
  writeFileSync(join(dir, "secret"), "secret");
});
after(() => {
  server.close();
  rmSync(dir, { recursive: true });
});

interface Reply {
  code: number;
  headers: http.IncomingHttpHeaders;
  body: string;
}
/** fetch() can't set the headers Host and Origin. */
function send(
  path: string,
  headers: http.OutgoingHttpHeaders = {},
  method = "GET",
  body = "",
): Promise<Reply> {
  return new Promise((resolve, reject) => {
    const request = http.request(
      { host: "127.0.0.1", port, path, method, headers, agent: false },
      async (response) => {
        const chunks = await response.toArray();
        resolve({
          code: response.statusCode!,
          headers: response.headers,
          body: Buffer.concat(chunks).toString(),
        });
      },
    );
    request.on("error", reject);
    request.end(method === "GET" ? undefined : body);
  });
}
async function cookie(): Promise<string> {
  const { headers } = await send(`/?token=${TOKEN}`);
  return headers["set-cookie"]![0]!.split(";")[0]!;
}

test("the link with the token sets a cookie for a secret path and redirects there", async () => {
  const { code, headers } = await send(`/?token=${TOKEN}`);
  assert.equal(code, 200);
  assert.equal(headers["refresh"], `0; url=${access.path}`);
  assert.equal(headers.location, access.path);
  assert.match(
    headers["set-cookie"]![0]!,
    new RegExp(`^flotilla=[\\w-]{43}; Path=${access.path}; HttpOnly; SameSite=Strict$`),
  );
  assert.match(
    String(headers["content-security-policy"]),
    /default-src 'none'.*frame-ancestors 'none'/,
  );
  const page = await send(access.path, { cookie: await cookie() });
  assert.deepEqual([page.code, page.body], [200, "<p>plain</p>"]);
});

test("a temporary cluster's dashboard is reached by its name, and checks the token itself", async (t) => {
  const host = `check-x.localhost:${port}`;
  const own = new Authenticator("its-token", `http://${host}`);
  const sockets = { hello: (socket: WebSocket) => socket.send("hello") };
  const temporary = new HttpServer({ access: own, assets: dir, routes: {}, sockets }, silentLogger);
  temporaryPort = await temporary.listen(port + 1);
  t.after(() => temporary.close());

  assert.equal((await send(`/?token=${TOKEN}`, { host })).code, 401);
  assert.equal((await send("/?token=its-token", { host: "check-y.localhost" })).code, 403);
  const login = await send("/?token=its-token", { host });
  const headers = { host, cookie: login.headers["set-cookie"]![0]!.split(";")[0]! };
  assert.equal((await send(own.path, headers)).body, "<p>plain</p>");

  const socket = new WebSocket(`ws://127.0.0.1:${port}${own.path}hello`, {
    headers,
    origin: `http://${host}`,
  });
  t.after(() => socket.terminate());
  assert.equal(String(await once(socket, "message").then(([data]) => data)), "hello");
});

test("a ticket works only once", async () => {
  access.addTicket("ticket");
  assert.equal((await send("/?token=ticket")).code, 200);
  assert.equal((await send("/?token=ticket")).code, 401);
});

test("rejects requests without the token, from other origins, or for another host name", async () => {
  const mine = { cookie: await cookie() };
  const sameOrigin = `http://127.0.0.1:${port}`;
  const table: [number, string, http.OutgoingHttpHeaders, string?][] = [
    [401, "/", {}],
    [401, "/?token=wrong", {}],
    [401, "/?token=", {}],
    [401, `${access.path}table`, {}],
    [401, `${access.path}table`, { cookie: "flotilla=wrong" }],
    [401, "/table", mine],
    [401, "//", {}],
    [401, "//", { connection: "upgrade", upgrade: "websocket", origin: sameOrigin }],
    [200, `${access.path}table`, mine],
    [200, `${access.path}table`, { ...mine, origin: sameOrigin }],
    [200, `${access.path}table`, { ...mine, host: `localhost:${port}` }],
    [403, `${access.path}table`, { ...mine, host: `evil.example:${port}` }],
    [403, `/?token=${TOKEN}`, { host: `evil.example:${port}` }],
    [403, `${access.path}table`, { ...mine, origin: "http://127.0.0.1:30080" }],
    [403, `${access.path}act`, mine, "POST"],
    [403, `${access.path}act`, { ...mine, origin: "http://127.0.0.1:30080" }, "POST"],
    [400, `${access.path}act`, { ...mine, origin: sameOrigin }, "POST"],
  ];

  for (const [code, path, headers, method] of table) {
    assert.equal(
      (await send(path, headers, method, "{}")).code,
      code,
      `${method ?? "GET"} ${path} ${JSON.stringify(headers)}`,
    );
  }
});

test("a proxy's external host name is also allowed", () => {
  const behindProxy = new Authenticator(TOKEN, "https://cluster.example.com");
  const codeFor = (headers: http.IncomingHttpHeaders, method = "POST") =>
    behindProxy.checkOrigin({ headers, method } as http.IncomingMessage)?.code;
  const host = "cluster.example.com";
  assert.equal(codeFor({ host }, "GET"), undefined);
  assert.equal(codeFor({ host, origin: "https://cluster.example.com" }), undefined);
  assert.equal(codeFor({ host, origin: "http://cluster.example.com" }), 403);
  assert.equal(codeFor({ host, origin: "https://evil.example" }), 403);
  assert.equal(codeFor({ host: "127.0.0.1:7069", origin: "http://127.0.0.1:7069" }), undefined);
  assert.equal(codeFor({ host: "evil.example" }, "GET"), 403);
});

test("serves bundle files compressed, and no other files", async () => {
  const mine = { cookie: await cookie() };
  const small = await send(`${access.path}assets/a-1.js`, {
    ...mine,
    "accept-encoding": "gzip, br",
  });
  assert.deepEqual([small.body, small.headers["content-encoding"]], ["small", "br"]);
  assert.equal((await send(`${access.path}assets/a-1.js`, mine)).body, "plain");
  for (const name of ["secret", "assets/../secret", "assets/%2e%2e/secret", "assets/none.js"]) {
    assert.equal((await send(access.path + name, mine)).code, 404, name);
  }
});

test("a handler's error response has a message for the user", async () => {
  const reply = await send(
    `${access.path}act`,
    { cookie: await cookie(), origin: `http://127.0.0.1:${port}` },
    "POST",
    '{"a":1}',
  );
  assert.deepEqual([reply.code, JSON.parse(reply.body)], [400, { message: 'no {"a":1}' }]);
});

test("a WebSocket gets the full table first, and unauthorized ones are rejected", async () => {
  const url = `ws://127.0.0.1:${port}${access.path}stream`;
  const refused = async (headers: Record<string, string>) => {
    const socket = new WebSocket(url, { headers });
    socket.on("error", () => {});
    return new Promise((resolve) =>
      socket.on("unexpected-response", (_request, response) => resolve(response.statusCode)),
    );
  };
  const origin = `http://127.0.0.1:${port}`;
  assert.equal(await refused({ origin }), 401);
  assert.equal(await refused({ cookie: await cookie(), origin: "http://evil.example" }), 403);
  assert.equal(await refused({ cookie: await cookie() }), 403);

  live.set("leader/kube-scheduler", { node: "cp1", transitions: 0 });
  live.take(0);
  const socket = new WebSocket(url, { headers: { cookie: await cookie(), origin } });
  const frames: Frame[] = [];
  const received = (count: number) =>
    new Promise<void>((resolve) => {
      const check = () => frames.length >= count && resolve();
      socket.on("message", check);
      check();
    });
  socket.on("message", (data) => frames.push(JSON.parse(String(data))));
  await received(1);
  live.set("leader/kube-scheduler", { node: "cp2", transitions: 1 });
  stream.send(live.take(1)!);
  await received(2);
  socket.close();
  assert.deepEqual(
    frames.map(({ full, entries }) => [full, entries["leader/kube-scheduler"]]),
    [
      [true, { node: "cp1", transitions: 0 }],
      [undefined, { node: "cp2", transitions: 1 }],
    ],
  );
});
