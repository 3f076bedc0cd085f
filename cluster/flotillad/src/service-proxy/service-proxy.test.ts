import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import http from "node:http";
import https from "node:https";
import net, { type AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import tls from "node:tls";
import { EndpointSlices, Ingresses, type Service, Services } from "@flotilla/api";
import { seededRandom, silentLogger } from "@flotilla/base";
import { FakeApiClient } from "@flotilla/client/fake/fake-client.ts";
import { type ClusterSpec, DEFAULT_NETWORK } from "@flotilla/cluster-spec";
import { createCa, issue } from "@flotilla/pki";
import { listenUnix } from "@flotilla/process/unix-socket.ts";
import { FakeClock } from "@flotilla/testing";
import { WebSocket, WebSocketServer } from "ws";
import { ServiceProxy } from "./service-proxy.ts";

/** A fake application in the cluster that echoes the request. */
const app = http.createServer(async (request, response) => {
  if (request.url === "/slow") {
    response.writeHead(200, { "content-type": "text/event-stream" });
    response.flushHeaders();
    return void request.socket.once("close", () => response.destroy());
  }
  const size = (await request.toArray()).reduce((sum, chunk) => sum + chunk.length, 0);
  const { host, connection, "x-a": sameOrigin } = request.headers;
  if (request.url === "/login") response.setHeader("location", "https://web.localhost/login?a=1");
  response.setHeader("set-cookie", ["a=1", "b=2"]);
  response.end(
    JSON.stringify({
      method: request.method,
      url: request.url,
      host,
      connection,
      sameOrigin,
      size,
    }),
  );
});
new WebSocketServer({ server: app }).on("connection", (socket) =>
  socket.on("message", (data) => socket.send(`echo ${data}`)),
);
const env = { nowMs: Date.now(), random: seededRandom(1) };
const pair = issue(
  createCa("ca", env),
  { subject: { commonName: "secure" }, usages: ["server"] },
  env,
);
const secure = https.createServer(pair, (request, response) =>
  response.end(`secure ${request.headers.host}`),
);
const database = net.createServer((socket) =>
  socket.on("data", (data) =>
    String(data).startsWith("SELECT") ? socket.write("1") : socket.end(),
  ),
);

const listenOnFreePort = async (server: net.Server): Promise<number> => {
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return (server.address() as AddressInfo).port;
};
/** Maps cluster addresses to local ports. */
const inside: Record<string, number> = {};

const dir = mkdtempSync(join(tmpdir(), "flotilla-services-port-"));
const forwardSocket = join(dir, "forward.sock");
const relay = net.createServer((client) => {
  client.on("error", () => {});
  client.once("data", (line) => {
    const port = inside[String(line).trim().split(" ")[1]!];
    if (!port) return void client.end("ERROR refused\n");
    const other = net.connect(port, "127.0.0.1", () => client.write("OK\n"));
    other.on("error", () => client.destroy()).on("close", () => client.destroy());
    client.on("close", () => other.destroy());
    client.pipe(other).pipe(client);
  });
});

const clock = new FakeClock();
const api = new FakeApiClient(clock);
const spec = { name: "test", network: DEFAULT_NETWORK } as ClusterSpec;
const proxy = new ServiceProxy({
  forwardSocket,
  spec: () => spec,
  client: () => api,
  clock,
  log: silentLogger,
});
let port: number;
before(async () => {
  const [web, safe, db] = await Promise.all([app, secure, database].map(listenOnFreePort));
  for (const address of ["10.96.0.7:80", "10.96.0.7:9100", "10.244.1.5:8080", "172.30.0.200:80"]) {
    inside[address] = web!;
  }
  for (const address of ["172.30.0.200:443", "10.96.0.8:443"]) inside[address] = safe!;
  inside["10.96.0.9:5432"] = db!;
  await listenUnix(relay, forwardSocket);
  port = await proxy.open("127.0.0.1", 17_080);
});
after(() => {
  proxy.close();
  for (const server of [app, secure]) server.close().closeAllConnections();
  for (const server of [database, relay]) server.close();
  rmSync(dir, { recursive: true });
});

const service = (name: string, given: Service["spec"]) =>
  api.seed(Services, { metadata: { namespace: "default", name }, spec: given });
service("web", { clusterIP: "10.96.0.7", ports: [{ port: 80 }, { name: "metrics", port: 9100 }] });
service("secure", { clusterIP: "10.96.0.8", ports: [{ port: 443 }] });
service("db", { clusterIP: "10.96.0.9", ports: [{ port: 5432 }] });
service("empty", { clusterIP: "10.96.0.10", selector: { app: "empty" }, ports: [{ port: 80 }] });
service("far", { type: "ExternalName", externalName: "example.com" });
service("sets", { clusterIP: "None", ports: [{ name: "web", port: 80, targetPort: 8080 }] });
api.seed(EndpointSlices, {
  metadata: {
    namespace: "default",
    name: "sets-x",
    labels: { "kubernetes.io/service-name": "sets" },
  },
  addressType: "IPv4",
  ports: [{ name: "web", port: 8080 }],
  endpoints: [{ addresses: ["10.244.1.5"], hostname: "sets-0", conditions: { ready: true } }],
});
api.seed(Ingresses, {
  metadata: { namespace: "default", name: "web" },
  spec: {
    rules: [{ host: "web.localhost" }, { host: "web.example.com" }, { host: "api.example.com" }],
  },
  status: { loadBalancer: { ingress: [{ ip: "172.30.0.200" }] } },
} as never);

interface Reply {
  code: number;
  headers: http.IncomingHttpHeaders;
  text: string;
}
/** fetch() can't set the Host header. */
function send(
  host: string,
  path = "/",
  options: http.RequestOptions & { body?: string | Buffer } = {},
): Promise<Reply> {
  const headers = { host, ...(options.headers as object) };
  return new Promise((resolve, reject) => {
    const request = http.request({ port, path, ...options, headers }, async (response) => {
      const text = Buffer.concat(await response.toArray()).toString();
      resolve({ code: response.statusCode!, headers: response.headers, text });
    });
    request.on("error", reject).end(options.body);
  });
}
const seen = async (host: string, path?: string) => JSON.parse((await send(host, path)).text);

test("hostnames route to Services, their ports, their pods and Ingresses", async () => {
  for (const host of [
    "web.default.svc.localhost",
    "web.default.svc.localhost:7080",
    "metrics.web.default.svc.localhost",
    "web.localhost",
  ]) {
    assert.deepEqual(
      [(await seen(host, "/a?b=1")).host, (await seen(host, "/a?b=1")).url],
      [host, "/a?b=1"],
    );
  }
  assert.equal((await seen("sets.default.svc.localhost")).host, "sets.default.svc.localhost");
  assert.equal((await seen("sets-0.sets.default.svc.localhost")).method, "GET");
});

test("uploads, cookies and long-lived connections are proxied", async () => {
  const agent = new http.Agent({ keepAlive: true, maxSockets: 1 });
  const body = Buffer.alloc(5_000_000);
  const options = {
    method: "POST",
    agent,
    body,
    headers: { "x-a": "é", "transfer-encoding": "chunked" },
  };
  for (let i = 0; i < 2; i++) {
    const { headers, text } = await send("web.default.svc.localhost", "/", options);
    assert.equal(JSON.parse(text).size, body.length);
    assert.deepEqual(headers["set-cookie"], ["a=1", "b=2"]);
  }
  assert.equal(Object.values(agent.freeSockets).flat().length, 1);
  agent.destroy();
});

test("a stream's headers arrive before its first event", async () => {
  const request = http.get({ port, path: "/slow", headers: { host: "web.default.svc.localhost" } });
  const [response] = await once(request, "response");
  assert.equal(response.headers["content-type"], "text/event-stream");
  request.on("error", () => {}).destroy();
});

test("WebSockets work, but not cross-site", async () => {
  const open = (origin: string) =>
    new WebSocket(`ws://127.0.0.1:${port}/`, {
      headers: { host: "web.default.svc.localhost" },
      origin,
    });
  const sameOrigin = open("http://web.default.svc.localhost:7080");
  await once(sameOrigin, "open");
  sameOrigin.send("a");
  assert.equal(String((await once(sameOrigin, "message"))[0]), "echo a");
  sameOrigin.close();
  const foreign = open("https://evil.example").on("error", () => {});
  const [, response] = await once(foreign, "unexpected-response");
  assert.equal(response.statusCode, 403);
});

test("TLS is passed through to the application, and originated for plain HTTP clients", async () => {
  const get = (host: string) =>
    new Promise<string>((resolve, reject) => {
      const options = {
        port,
        servername: host,
        headers: { host },
        rejectUnauthorized: false,
        agent: false,
      };
      https
        .get(options, async (response) =>
          resolve(Buffer.concat(await response.toArray()).toString()),
        )
        .on("error", reject);
    });

  assert.equal(await get("secure.default.svc.localhost"), "secure secure.default.svc.localhost");
  assert.equal(await get("web.localhost"), "secure web.localhost");
  await assert.rejects(get("evil.example"), /unrecognized name/);

  assert.equal(
    (await send("secure.default.svc.localhost")).text,
    "secure secure.default.svc.localhost",
  );
  assert.equal(
    (await send("web.localhost:7080", "/login")).headers.location,
    "https://web.localhost:7080/login?a=1",
  );
});

test("forward proxy clients reach every port in the cluster, and nothing else", async () => {
  const connect = async (path: string) => {
    const request = http.request({ port, method: "CONNECT", path }).end();
    const [{ statusCode }, socket] = (await once(request, "connect")) as [
      http.IncomingMessage,
      net.Socket,
    ];
    return { code: statusCode, socket };
  };

  for (const name of ["db.default.svc.cluster.local", "db.default", "10.96.0.9"]) {
    const { code, socket } = await connect(`${name}:5432`);
    assert.equal(code, 200, name);
    socket.write("SELECT 1");
    assert.equal(String((await once(socket, "data"))[0]), "1");
    socket.destroy();
  }

  const refused = [
    "127.0.0.1:22",
    "localhost:22",
    "172.30.0.254:22",
    "172.30.0.1:22",
    "93.184.216.34:80",
    "www.example.com:443",
    "[::1]:22",
  ];
  for (const path of refused) {
    const { code, socket } = await connect(path);
    assert.ok(code === 403 || code === 404, `${path}: ${code}`);
    socket.destroy();
  }

  assert.equal((await seen("web.default", "http://web.default/a")).url, "/a");
  assert.equal((await send("www.example.com", "http://www.example.com/")).code, 403);
});

test("other hosts are rejected, whatever they resolve to", async () => {
  assert.equal((await seen("web.example.com")).method, "GET"); // an Ingress has this host

  // So that it can be opened without changing the DNS.
  const { host } = await seen("web.example.com.ingress.localhost:7080");
  assert.equal(host, "web.example.com");

  const { code, text } = await send("evil.example");
  assert.equal(code, 403);
  assert.match(text, /doesn't serve "evil\.example"/);

  const form = { method: "POST", headers: { origin: "https://evil.example" } };
  assert.match((await send("web.default.svc.localhost", "/", form)).text, /as evil\.example does/);
  assert.equal(
    (
      await send("web.default.svc.localhost", "/", {
        ...form,
        headers: { origin: "http://localhost:3000" },
      })
    ).code,
    200,
  );

  const origins = {
    "http://127.0.0.1:3000": 200,
    "http://[::1]:3000": 200,
    "http://198.51.100.2": 403,
    "http://[2001:db8::1]": 403,
  };
  for (const [origin, expected] of Object.entries(origins)) {
    assert.equal(
      (await send("web.default.svc.localhost", "/", { headers: { origin } })).code,
      expected,
      origin,
    );
  }
});

test("a website doesn't get every Service because an Ingress has its name", async () => {
  const script = { headers: { origin: "https://web.example.com" } };

  assert.equal((await send("web.example.com", "/", script)).code, 200);
  assert.equal((await send("api.example.com", "/", script)).code, 200);
  for (const host of [
    "web.default.svc.localhost",
    "api.example.com.ingress.localhost",
    "127.0.0.1",
  ]) {
    assert.equal((await send(host, "/", script)).code, 403, host);
  }
});

test("error pages give the reason and suggested commands", async () => {
  const table: [string, number, RegExp][] = [
    ["none.default.svc.localhost", 404, /There is no Service "none"[\s\S]*kubectl get services/],
    [
      "empty.default.svc.localhost",
      503,
      /no pod that is ready[\s\S]*kubectl get pods -n default -l app=empty/,
    ],
    ["far.default.svc.localhost", 502, /is an ExternalName for example\.com/],
    [
      "8080.web.default.svc.localhost",
      404,
      /no port and no ready pod "8080"\. It has these ports: 80, 9100 \(metrics\)/,
    ],
    ["db.default.svc.localhost", 503, /no pod that is ready/],
    [
      "nobody.localhost",
      404,
      /No Ingress or Gateway serves "nobody\.localhost"[\s\S]*kubectl create ingress/,
    ],
    ["localhost", 200, /service default\/web +http:\/\/web\.default\.svc\.localhost\//],
  ];

  for (const [host, code, expected] of table) {
    const reply = await send(host);
    assert.match(reply.text, expected);
    assert.equal(reply.code, code, host);
    assert.match(String(reply.headers["content-type"]), /^text\/plain/);
  }

  const page = await send("empty.default.svc.localhost", "/", {
    headers: { accept: "text/html,*/*" },
  });
  assert.match(page.text, /<h1>Service &#34;empty&#34; has no pod that is ready/);
  assert.equal(page.headers["refresh"], "2"); // so the page appears as soon as there is a pod
});

test("cached routes keep working while the API is down", async () => {
  await seen("web.default.svc.localhost");
  clock.advance(2000);
  const repair = api.react("get", "services", () => {
    throw new Error("the API is down");
  });
  assert.equal((await seen("web.default.svc.localhost")).method, "GET");
  assert.equal((await send("other.default.svc.localhost")).code, 503);
  repair();
});

test("a truncated or malformed ClientHello is handled safely", async () => {
  const socket = net.connect(port, "127.0.0.1");
  socket.write(Buffer.from([22, 3, 1, 0, 4, 1]));
  socket.write(Buffer.from([0, 0, 200]));
  assert.deepEqual([...(await once(socket, "data"))[0]], [21, 3, 3, 0, 2, 2, 112]);
  const secure = tls.connect({ port, host: "127.0.0.1", rejectUnauthorized: false });
  await assert.rejects(once(secure, "secureConnect"), /unrecognized name/);
});
