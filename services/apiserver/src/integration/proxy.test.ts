import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { createServer, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { gzipSync } from "node:zlib";
import { kubectl } from "@flotilla/testing/clients.ts";
import { WebSocket, WebSocketServer } from "ws";
import { Caller } from "./caller.ts";
import { Harness } from "./harness.ts";
import { Rest } from "./rest.ts";

/**
 * In these tests, a "pod" is a server in the test process. Its address is written into the pod's
 * status.
 */
describe("requests that are forwarded to pods", () => {
  const harness = new Harness();
  const seen: IncomingMessage[] = [];
  const server = createServer((request, response) => {
    seen.push(request);
    if (request.url === "/page") {
      const zipped = request.headers["accept-encoding"] === "gzip";
      const page = '<a href="/next">next</a>';
      response.writeHead(200, {
        "content-type": "text/html; charset=utf-8",
        ...(zipped ? { "content-encoding": "gzip" } : {}),
      });
      return void response.end(zipped ? gzipSync(page) : page);
    }
    if (request.url === "/moved") {
      return void response.writeHead(302, { location: "/elsewhere" }).end();
    }
    let body = "";
    request.on("data", (chunk) => (body += chunk));
    request.on("end", () =>
      response
        .writeHead(request.url === "/teapot" ? 418 : 200, { "content-type": "text/plain" })
        .end(`${request.method} ${request.url} ${body}`),
    );
  });
  const sockets = new WebSocketServer({ server });
  sockets.on("connection", (socket) => socket.on("message", (data) => socket.send(`echo ${data}`)));
  let port = 0;
  before(async () => {
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    port = (server.address() as AddressInfo).port;
    await harness.start(1);
    await run(["create", "serviceaccount", "default"]); // No controller creates it in this test.
    await run(["run", "p", "--image=x", `--port=${port}`]);
    await run([
      "patch",
      "pod",
      "p",
      "--subresource=status",
      "--type=merge",
      "-p",
      '{"status":{"podIP":"127.0.0.1","podIPs":[{"ip":"127.0.0.1"}]}}',
    ]);
  });
  after(() => {
    harness.stop();
    sockets.close();
    server.closeAllConnections();
    server.close();
  });

  async function run(
    args: string[],
    options: Parameters<Harness["kubectl"]>[2] = {},
  ): Promise<string> {
    const { code, stdout, stderr } = await harness.kubectl(kubectl(), args, options);
    return code === 0 ? stdout : stderr;
  }
  const POD = "/api/v1/namespaces/default/pods";

  test("path and query arrive unchanged, with an explicit port or the declared one", async () => {
    // This doesn't use kubectl, since it would replace two slashes by one.
    assert.equal(
      (await Caller.admin(harness).request(`${POD}/p:${port}/proxy/a//c/?x=1&x=2`)).text,
      "GET /a//c/?x=1&x=2 ",
    );
    assert.equal(await run(["get", "--raw", `${POD}/p/proxy/`]), "GET / ");
  });

  test("request bodies are forwarded", async () => {
    assert.equal(
      await run(["create", "--raw", `${POD}/p/proxy/in`, "-f", "-"], { stdin: "some: body" }),
      "POST /in some: body",
    );
  });

  test("without a trailing slash, GET and HEAD are redirected, and everything else is forwarded", async () => {
    const admin = Caller.admin(harness);
    for (const method of ["GET", "HEAD"]) {
      const { status, headers } = await admin.request(`${POD}/p/proxy?a=b`, { method });
      assert.deepEqual([status, headers["location"]], [301, `${POD}/p/proxy/?a=b`], method);
    }
    for (const method of ["DELETE", "OPTIONS", "PATCH", "POST", "PUT"]) {
      const { status, text } = await admin.request(`${POD}/p/proxy?a=b`, { method });
      assert.deepEqual([status, text], [200, `${method} /?a=b `]);
    }
    assert.equal((await admin.request(`${POD}/none/proxy`)).status, 404);
  });

  test("there is no redirect to a path that browsers would read as another host", async () => {
    const admin = Caller.admin(harness);
    assert.equal((await admin.request(`/${POD}/p/proxy`)).status, 404);
    const { status, headers } = await admin.request(`${POD}/p/proxy`);
    assert.deepEqual([status, headers["location"]], [301, `${POD}/p/proxy/`]);
  });

  test("the client's credentials aren't forwarded", () => {
    assert.ok(seen.length > 0);
    for (const { headers } of seen) {
      assert.deepEqual([headers.authorization, headers["x-remote-user"]], [undefined, undefined]);
    }
  });

  test("links in a page are rewritten to the proxy, even if the page is compressed", async () => {
    const rest = new Rest(harness);
    const page = `<a href="${POD}/p/proxy/next">next</a>`;
    assert.equal((await rest.call("GET", `${POD}/p/proxy/page`)).body, page);
    // Go's HTTP client requests gzip by default.
    const zipped = await run(["get", "--raw", `${POD}/p/proxy/page`]);
    assert.equal(zipped, page);
    rest.close();
  });

  test("an error response of the pod is forwarded unchanged", async () => {
    assert.match(await run(["get", "--raw", `${POD}/p/proxy/teapot`]), /418|GET \/teapot/);
  });

  test("errors name the missing object", async () => {
    assert.match(
      await run(["get", "--raw", `${POD}/p:1/proxy/`]),
      /\(ServiceUnavailable\): error trying to reach service: dial tcp 127.0.0.1:1: connect: connection refused/,
    );
    assert.match(await run(["get", "--raw", `${POD}/none/proxy/`]), /NotFound/);
    assert.match(
      await run(["get", "--raw", "/api/v1/namespaces/default/services/none/proxy/"]),
      /NotFound/,
    );
  });

  test("a WebSocket is forwarded", async () => {
    const file = (name: string) => readFileSync(join(harness.dir, name));
    const { clusters } = JSON.parse(file("kubeconfig").toString());
    const url = `${clusters[0].cluster.server.replace("https", "wss")}${POD}/p/proxy/socket`;
    const pem = (text: string) => Buffer.from(text, "base64");
    const { users } = JSON.parse(file("kubeconfig").toString());
    const admin = users.find(({ name }: { name: string }) => name === "admin").user;
    const socket = new WebSocket(url, {
      ca: file("ca.crt"),
      cert: pem(admin["client-certificate-data"]),
      key: pem(admin["client-key-data"]),
    });
    const reply = await new Promise((resolve, reject) => {
      socket.on("open", () => socket.send("hello"));
      socket.on("message", (data) => resolve(String(data)));
      socket.on("error", reject);
    });
    socket.terminate();
    assert.equal(reply, "echo hello");
  });

  test("if an upgrade is rejected, the client can read the response", async () => {
    const plain = createServer((_request, response) => {
      response.writeHead(403, { "x-why": "no" });
      response.write("not ");
      setTimeout(() => response.end("here"), 20);
    });
    await new Promise<void>((resolve) => plain.listen(0, "127.0.0.1", resolve));
    try {
      const path = `${POD}/p:${(plain.address() as AddressInfo).port}/proxy/x`;
      const { status, text, headers } = await Caller.admin(harness).request(path, {
        headers: { connection: "Upgrade", upgrade: "websocket" },
      });
      assert.deepEqual(
        [status, text, headers["x-why"], headers["connection"]],
        [403, "not here", "no", "close"],
      );
    } finally {
      plain.closeAllConnections();
      plain.close();
    }
  });

  test("a user without permission is rejected", async () => {
    assert.match(await run(["get", "--raw", `${POD}/p/proxy/`], { user: "jane" }), /Forbidden/);
  });
});
