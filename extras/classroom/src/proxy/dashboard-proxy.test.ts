import assert from "node:assert/strict";
import { once } from "node:events";
import {
  createServer,
  request as httpRequest,
  type IncomingHttpHeaders,
  type Server,
} from "node:http";
import { networkInterfaces } from "node:os";
import { after, before, beforeEach, test } from "node:test";
import { silentLogger } from "@flotilla/base";
import { type Listening, listenOn } from "@flotilla/process";
import { eventually } from "@flotilla/testing";
import { WebSocket, WebSocketServer } from "ws";
import { getSessionCookie } from "../links.ts";
import { DashboardProxy } from "./dashboard-proxy.ts";

const HTML = { accept: "text/html" };
const COOKIE = { cookie: `flotilla=${getSessionCookie("x")}` };
let dashboard: Server;
let dashboardAt: Listening;
let proxy: Listening;
let isRunning = true;
let token = "x";
let address = "127.0.0.1";
let used: string[] = [];

before(async () => {
  dashboard = createServer((request, response) => {
    request.resume();
    response
      .writeHead(201, { "x-host": request.headers.host! })
      .end(`${request.method} ${request.url}`);
  });
  const sockets = new WebSocketServer({ server: dashboard });
  sockets.on("connection", (socket) => {
    socket.send("hello");
    socket.on("message", (text) => socket.send(`heard ${text}`));
  });
  dashboardAt = await listenOn(dashboard, "127.0.0.1", 0);
  const locator = {
    findToken: (cluster: string) => (cluster === "math-ana" ? token : undefined),
    findServer: () => (isRunning ? `${address}:${dashboardAt.port}` : undefined),
  };
  proxy = await new DashboardProxy(
    locator,
    { record: (cluster) => void used.push(cluster) },
    silentLogger,
  ).listen("127.0.0.1", 0);
});
after(() => {
  proxy.close();
  dashboardAt.close();
});
beforeEach(() => {
  isRunning = true;
  token = "x";
  address = "127.0.0.1";
  used = [];
});

const open = (path: string) =>
  new WebSocket(`ws://127.0.0.1:${proxy.port}${path}`, {
    headers: { ...COOKIE, host: "math-ana.class.example.com" },
  });

function send(
  path: string,
  headers: object = {},
  method = "GET",
  host = "math-ana.class.example.com",
) {
  return new Promise<{ code: number; headers: IncomingHttpHeaders; body: string }>(
    (resolve, reject) => {
      const options = { port: proxy.port, path, method, headers: { host, ...headers } };
      const request = httpRequest(options, async (response) => {
        const body = Buffer.concat(await response.toArray()).toString();
        resolve({ code: response.statusCode!, headers: response.headers, body });
      });
      request.on("error", reject).end();
    },
  );
}

test("requests are proxied to the student's dashboard with the original Host header", async () => {
  const { code, headers, body } = await send("/secret/table?at=1", COOKIE);
  assert.deepEqual(
    [code, headers["x-host"], body],
    [201, "math-ana.class.example.com", "GET /secret/table?at=1"],
  );
  assert.equal((await send("/", {}, "GET", "other.class.example.com")).code, 404);
});

test("only user activity counts as use", async () => {
  for (const [path, headers, method] of [
    ["/", HTML],
    ["/secret/table", COOKIE],
    ["/secret/act", {}, "POST"],
  ] as const) {
    await send(path, headers, method);
  }
  assert.deepEqual(used, []);
  for (const [path, headers, method] of [
    ["/?token=x", HTML],
    ["/secret/", { ...HTML, ...COOKIE }],
    ["/secret/act", COOKIE, "POST"],
  ] as const) {
    await send(path, headers, method);
  }
  assert.equal(used.length, 3);
});

test("a visit to a paused cluster resumes it and gets a page that refreshes itself", async () => {
  isRunning = false;
  const visit = await send("/?token=x", HTML);
  assert.deepEqual([visit.code, used], [503, ["math-ana"]]);
  assert.match(visit.body, /http-equiv="refresh"/);
  const chunk = await send("/secret/table", COOKIE);
  assert.deepEqual([chunk.code, chunk.headers["content-type"]], [503, "text/plain; charset=utf-8"]);
});

test("WebSockets are proxied, and keystrokes in a terminal count as use", async () => {
  const received: string[] = [];
  for (const path of ["/secret/stream", "/secret/terminal?columns=80"]) {
    const socket = open(path);
    socket.on("message", (text) => received.push(String(text)));
    socket.on("open", () => socket.send(path));
    await eventually("the response", () => received.includes(`heard ${path}`));
    socket.close();
    await once(socket, "close");
    if (path.endsWith("stream")) assert.deepEqual(used, []);
  }
  assert.ok(used.length > 0);
});

test("a request with a wrong token or cookie is not proxied and doesn't resume the cluster", async () => {
  assert.equal((await send("/?token=wrong", HTML)).code, 401);
  assert.equal((await send("/secret/", { ...HTML, cookie: "flotilla=wrong" })).code, 401);
  assert.deepEqual(used, []);
});

test("a revoked link stops working at once, also on open WebSockets", async () => {
  const socket = open("/secret/terminal");
  const received: string[] = [];
  socket.on("message", (text) => received.push(String(text)));
  await once(socket, "message");
  token = "y";
  socket.send("ls");
  await once(socket, "close");
  assert.deepEqual([received, used], [["hello"], []]);
  assert.equal((await send("/?token=x", HTML)).code, 401);
  assert.equal((await send("/secret/", COOKIE)).code, 401);
  assert.match((await once(open("/secret/terminal"), "error"))[0].message, /401/);
  assert.equal((await send("/?token=y", HTML)).code, 201);
});

test("requests are proxied to pods with an IPv6 address", async (t) => {
  if (
    !Object.values(networkInterfaces()).some((list) =>
      list?.some(({ family }) => family === "IPv6"),
    )
  ) {
    return t.skip("no IPv6");
  }
  address = "[::ffff:127.0.0.1]";
  assert.equal((await send("/secret/table", COOKIE)).code, 201);
});
