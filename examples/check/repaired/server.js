// Both services of the example: web responds after it has called api. With its defaults, it does
// everything right. Each directory in ../flaws changes the manifests or one of these variables.
const http = require("node:http");
const net = require("node:net");
const { setTimeout: sleep } = require("node:timers/promises");

const {
  API_URL, // only web has it
  STARTUP_MS = 1000,
  WORK_MS = 0,
  ON_SIGTERM = "drain", // or "ignore", or "exit"
  API_TIMEOUT_MS = 1000, // 0 waits forever
  RECONNECT = "yes",
} = process.env;
const DRAIN_IDLE_MS = 1000;

const agent = new http.Agent({ keepAlive: true, maxSockets: RECONNECT === "yes" ? Infinity : 1 });
let isDisconnected = false;

function callApi() {
  if (isDisconnected) return Promise.resolve(false);
  const signal = Number(API_TIMEOUT_MS) ? AbortSignal.timeout(Number(API_TIMEOUT_MS)) : undefined;

  return new Promise((resolve) => {
    const request = http.get(API_URL, { agent, signal }, (response) => {
      response.resume().on("close", () => resolve(response.complete && response.statusCode === 200));
    });
    request.on("error", () => resolve(false));
    if (RECONNECT === "yes") return;
    request.on("socket", (socket) => {
      if (!request.reusedSocket) socket.on("connect", () => socket.on("close", disconnect));
    });
  });
}

function disconnect() {
  isDisconnected = true;
}

let isDraining = false;
let inProgress = 0;
let lastRequestMs = 0;

const server = http.createServer({ keepAliveTimeout: 0 }, async (request, response) => {
  if (request.url === "/healthz") return response.end("ok\n");

  inProgress++;
  const isOk = !API_URL || (await callApi());
  if (isOk && request.url !== "/healthz/api") await sleep(Number(WORK_MS));

  // Clients reconnect without an error if the last response tells them to.
  if (isDraining) response.setHeader("connection", "close");
  response.writeHead(isOk ? 200 : 502).end(isOk ? "ok\n" : "api is unavailable\n");
  inProgress--;
  lastRequestMs = Date.now();
});
setTimeout(() => server.listen(8080), Number(STARTUP_MS));

process.on("SIGTERM", async () => {
  if (ON_SIGTERM === "ignore") return;
  if (ON_SIGTERM === "exit") process.exit(0);

  // It only stops listening. server.close() would also close idle connections, which a client may
  // be about to use.
  isDraining = true;
  net.Server.prototype.close.call(server);
  do await sleep(DRAIN_IDLE_MS);
  while (inProgress > 0 || Date.now() - lastRequestMs < DRAIN_IDLE_MS);
  process.exit(0);
});
