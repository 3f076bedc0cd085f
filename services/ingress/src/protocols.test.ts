import assert from "node:assert/strict";
import http from "node:http";
import http2 from "node:http2";
import { after, before, test } from "node:test";
import { connect } from "node:tls";
import { Secrets } from "@flotilla/api";
import { seededRandom } from "@flotilla/base";
import { createCa, issue } from "@flotilla/pki";
import { until } from "@flotilla/testing";
import { WebSocket, WebSocketServer } from "ws";
import { IngressFixture } from "./testing/fixture.ts";

const fixture = new IngressFixture();
before(async () => {
  await fixture.start();
  await fixture.service("web");
});
after(() => fixture.stop());

const env = { nowMs: Date.now(), random: seededRandom(7) };
const issuer = createCa("test", env);

function certificate(commonName: string): { "tls.crt": string; "tls.key": string } {
  const { cert, key } = issue(
    issuer,
    { subject: { commonName }, altNames: ["tls.test"], usages: ["server"] },
    env,
  );
  return { "tls.crt": cert, "tls.key": key };
}

/** Returns the common name of the certificate that the proxy presents for this host. */
const presentedName = (servername: string) =>
  new Promise<string>((resolve, reject) => {
    const socket = connect(
      { host: "127.0.0.1", port: fixture.port(true), servername, rejectUnauthorized: false },
      () => {
        resolve(String(socket.getPeerCertificate().subject.CN));
        socket.destroy();
      },
    );
    socket.on("error", reject);
  });

test("each host has its own certificate, which can change while the proxy runs", async () => {
  fixture.secret("tls", certificate("first"));
  fixture.ingress(
    "tls",
    "tls.test",
    { "/": "web" },
    {},
    { tls: [{ hosts: ["tls.test"], secretName: "tls" }] },
  );
  await until(async () => (await presentedName("tls.test")) === "first");

  const { code, echo } = await fixture.request({ host: "tls.test", tls: true });
  assert.deepEqual([code, echo.headers!["x-forwarded-proto"]], [200, "https"]);
  assert.equal(
    (await fixture.request({ host: "tls.test", path: "/a" })).headers.location,
    "https://tls.test/a",
  );
  assert.match(await presentedName("other.test"), /Fake Certificate/);

  const next = Object.entries(certificate("second")).map(([name, text]) => [
    name,
    Buffer.from(text).toString("base64"),
  ]);
  await fixture.api.patch(
    Secrets,
    "tls",
    { type: "merge", body: { data: Object.fromEntries(next) } },
    { namespace: "default" },
  );
  await until(async () => (await presentedName("tls.test")) === "second");
});

test("WebSockets", async () => {
  const server = http.createServer((_request, response) => response.writeHead(426).end());
  new WebSocketServer({ server }).on("connection", (socket) =>
    socket.on("message", (data) => socket.send(`echo ${data}`)),
  );
  await fixture.serve("chat", [server]);
  fixture.ingress("chat", "chat.test", { "/": "chat" });
  await fixture.requestUntil({ host: "chat.test" }, ({ code }) => code === 426);

  for (const origin of [
    `ws://127.0.0.1:${fixture.port()}`,
    `wss://127.0.0.1:${fixture.port(true)}`,
  ]) {
    const socket = new WebSocket(`${origin}/room`, {
      headers: { host: "chat.test" },
      rejectUnauthorized: false,
    });
    const echoed = new Promise((resolve, reject) => {
      socket.on("message", (data) => resolve(String(data)));
      socket.on("error", reject);
    });
    socket.on("open", () => socket.send("hello"));
    assert.equal(await echoed, "echo hello");
    socket.close();
    await new Promise((resolve) => socket.on("close", resolve));
  }
});

interface Streamed {
  status: number;
  body: string;
  trailers: http2.IncomingHttpHeaders;
}

function call(
  session: http2.ClientHttp2Session,
  authority: string,
  path: string,
  body = "ping",
): Promise<Streamed> {
  return new Promise((resolve, reject) => {
    const headers = {
      ":method": "POST",
      ":path": path,
      ":authority": authority,
      "content-type": "application/grpc",
      te: "trailers",
    };
    const stream = session.request(headers);
    const found: Streamed = { status: 0, body: "", trailers: {} };

    stream.on("response", (head, flags) => {
      found.status = Number(head[":status"]);
      // gRPC calls headers that end the stream "trailers-only".
      if (flags & http2.constants.NGHTTP2_FLAG_END_STREAM) found.trailers = head;
    });
    stream.on("trailers", (trailers) => {
      found.trailers = trailers;
    });
    stream.on("data", (chunk) => {
      found.body += chunk;
    });
    stream.on("end", () => resolve(found));
    stream.on("error", reject);

    stream.end(body);
  });
}

test("gRPC: HTTP/2 from the client to the pod, with trailers", async () => {
  const server = http2.createServer();
  server.on("stream", (stream: http2.ServerHttp2Stream, headers) => {
    if (headers[":path"] === "/none") {
      return stream.respond({ ":status": 200, "grpc-status": "12" }, { endStream: true });
    }
    stream.respond(
      { ":status": 200, "content-type": "application/grpc" },
      { waitForTrailers: true },
    );
    stream.on("wantTrailers", () => stream.sendTrailers({ "grpc-status": "0" }));
    stream.pipe(stream);
  });
  await fixture.serve("grpc", [server as unknown as http.Server]);
  fixture.ingress(
    "grpc",
    "grpc.test",
    { "/": "grpc" },
    { "backend-protocol": "GRPC", "ssl-redirect": "false" },
  );

  for (const origin of [
    `http://127.0.0.1:${fixture.port()}`,
    `https://127.0.0.1:${fixture.port(true)}`,
  ]) {
    const session = http2.connect(origin, { rejectUnauthorized: false });
    await until(async () => (await call(session, "grpc.test", "/echo")).status === 200);
    const { body, trailers } = await call(session, "grpc.test", "/echo");
    assert.deepEqual([body, trailers["grpc-status"]], ["ping", "0"]);
    assert.equal((await call(session, "grpc.test", "/none")).trailers["grpc-status"], "12");
    session.close();
  }
});

test("responses are streamed, and an upstream failure aborts them", async () => {
  const server = http.createServer((request, response) => {
    response.write("first");
    if (request.url === "/broken") {
      setImmediate(() => response.destroy());
    } else {
      request.on("end", () => response.end("last")).resume();
    }
  });
  await fixture.serve("slow", [server]);
  fixture.ingress("slow", "slow.test", { "/": "slow" });
  await fixture.requestUntil({ host: "slow.test" }, ({ code }) => code === 200);

  // The pod only finishes its response after the request body, so this would hang if the proxy
  // buffered either.
  const options = {
    host: "127.0.0.1",
    port: fixture.port(),
    method: "POST",
    headers: { host: "slow.test" },
  };
  const text = await new Promise((resolve, reject) => {
    let all = "";
    const request = http.request(options, (response) => {
      response.on("data", (chunk) => {
        all += chunk;
        if (all === "first") request.end("the rest");
      });
      response.on("end", () => resolve(all));
    });
    request.on("error", reject);
    request.write("a part");
  });

  assert.equal(text, "firstlast");
  await assert.rejects(
    fixture.request({ host: "slow.test", path: "/broken" }),
    /aborted|hang up|ECONNRESET/,
  );
});

test("an in-flight request completes during shutdown", async () => {
  const other = new IngressFixture();
  await other.start();
  const inFlight = Promise.withResolvers<http.ServerResponse>();
  await other.serve("last", [
    http.createServer((request, response) =>
      request.url === "/last" ? inFlight.resolve(response) : response.end(),
    ),
  ]);
  other.ingress("last", "last.test", { "/": "last" });
  await other.requestUntil({ host: "last.test" }, ({ code }) => code === 200);
  const reply = other.request({ host: "last.test", path: "/last" });
  const response = await inFlight.promise;
  const stopped = other.stop();
  response.end("done");
  assert.equal((await reply).text, "done");
  await stopped;
});
