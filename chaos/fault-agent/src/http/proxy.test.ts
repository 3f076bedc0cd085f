import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer, type IncomingMessage } from "node:http";
import { createServer as createTlsServer, get } from "node:https";
import { type AddressInfo, connect, createServer as createTcpServer } from "node:net";
import { text } from "node:stream/consumers";
import { test } from "node:test";
import { seededRandom } from "@flotilla/base";
import { createCa, issue } from "@flotilla/pki";
import { systemClock } from "@flotilla/process/system-clock.ts";
import type { HttpChange, HttpFault } from "@flotilla/rpc/control";
import { type AppliedFault, HttpProxy } from "./proxy.ts";

const CHANGE: HttpChange = {
  path: "",
  method: "",
  code: 0,
  body: "",
  hasBody: false,
  queries: [],
  headers: [],
};
const FAULT: HttpFault = {
  pod: undefined,
  port: 0,
  responses: false,
  path: "",
  method: "",
  code: 0,
  requestHeaders: {},
  responseHeaders: {},
  abort: false,
  delayMs: 0,
  replace: undefined,
  patch: undefined,
  tls: undefined,
};

/** Runs a JSON echo server behind a proxy with this fault. */
async function startProxy(
  fault: Partial<HttpFault>,
  use: (url: string, applied: AppliedFault, proxy: HttpProxy) => Promise<void>,
): Promise<void> {
  const echo = async (request: IncomingMessage) => {
    const { method, url, headers } = request;
    return JSON.stringify({ method, url, extra: headers["x-extra"], body: await text(request) });
  };
  const app = createServer((request, response) => {
    response.setHeader("X-App", "yes");
    void echo(request).then((body) => response.end(body));
  });
  app.listen(0, "127.0.0.1");
  await once(app, "listening");
  const proxy = new HttpProxy((app.address() as AddressInfo).port, systemClock);
  const applied = proxy.add({ ...FAULT, ...fault });
  proxy.server.listen(0, "127.0.0.1");
  await once(proxy.server, "listening");
  try {
    await use(`http://127.0.0.1:${(proxy.server.address() as AddressInfo).port}`, applied, proxy);
  } finally {
    proxy.close();
    app.close();
    app.closeAllConnections();
  }
}

const send = async (url: string, init?: RequestInit) => {
  const response = await fetch(url, init);
  return { status: response.status, headers: response.headers, body: await response.text() };
};

test("matching requests are modified, and others pass through unchanged", async () => {
  const replace = {
    ...CHANGE,
    path: "/new",
    method: "PUT",
    queries: [{ name: "a", value: "2" }],
    body: btoa('{"x":1,"y":2}'),
    hasBody: true,
  };
  const patch = {
    ...CHANGE,
    headers: [{ name: "X-Extra", value: "1" }],
    body: '{"y":null,"z":3}',
    hasBody: true,
  };

  await startProxy({ path: "/api/*", method: "POST", replace, patch }, async (url, applied) => {
    const changed = JSON.parse(
      (await send(`${url}/api/v1?a=1&b=1`, { method: "POST", body: "old" })).body,
    );
    assert.deepEqual(changed, {
      method: "PUT",
      url: "/new?a=2&b=1",
      extra: "1",
      body: '{"x":1,"z":3}',
    });

    const same = JSON.parse((await send(`${url}/other`, { method: "POST", body: "old" })).body);
    assert.deepEqual(same, { method: "POST", url: "/other", body: "old" });
    assert.equal(applied.hits, 1);
  });
});

test("responses get another code and body, if they match", async () => {
  const replace = { ...CHANGE, code: 503, body: btoa("broken"), hasBody: true };
  await startProxy(
    { responses: true, code: 200, responseHeaders: { "X-App": "yes" }, replace },
    async (url) => {
      const { status, body, headers } = await send(url);
      assert.deepEqual([status, body, headers.get("x-app")], [503, "broken", "yes"]);
    },
  );
  await startProxy({ responses: true, code: 404, replace }, async (url) =>
    assert.equal((await send(url)).status, 200),
  );
});

test("several faults on one port all apply, and are healed independently", async () => {
  const patching = (body: string) => ({
    responses: true,
    patch: { ...CHANGE, body, hasBody: true },
  });
  await startProxy(patching('{"first":1,"url":null}'), async (url, first, proxy) => {
    proxy.add({ ...FAULT, ...patching('{"second":2}') });
    const abort = proxy.add({ ...FAULT, path: "/abort", abort: true });
    assert.deepEqual(JSON.parse((await send(url)).body), {
      method: "GET",
      body: "",
      first: 1,
      second: 2,
    });

    proxy.remove(first);
    assert.deepEqual(JSON.parse((await send(url)).body), {
      method: "GET",
      url: "/",
      body: "",
      second: 2,
    });
    await assert.rejects(send(`${url}/abort`));

    proxy.remove(abort);
    assert.equal((await send(`${url}/abort`)).status, 200);
  });
});

test("requests are aborted or delayed", async () => {
  await startProxy({ abort: true }, async (url) => assert.rejects(send(url)));
  await startProxy({ delayMs: 100 }, async (url) => {
    const startMs = systemClock.monotonic();
    await send(url);
    assert.ok(systemClock.monotonic() - startMs >= 95);
  });
});

test("connections that don't use HTTP/1 are tunneled", async () => {
  const app = createTcpServer((socket) => socket.pipe(socket));
  app.listen(0, "127.0.0.1");
  await once(app, "listening");
  const proxy = new HttpProxy((app.address() as AddressInfo).port, systemClock);
  proxy.add({ ...FAULT, abort: true });
  proxy.server.listen(0, "127.0.0.1");
  await once(proxy.server, "listening");
  const client = connect((proxy.server.address() as AddressInfo).port, "127.0.0.1");
  client.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
  const [reply] = await once(client, "data");
  assert.match(reply.toString(), /^PRI \* HTTP\/2\.0/);
  client.destroy();
  proxy.close();
  app.close();
});

test("the proxy terminates TLS and re-encrypts, if the pod's certificate is valid", async (t) => {
  const env = { nowMs: systemClock.now(), random: seededRandom(1) };
  const frontend = createCa("front", env);
  const inner = createCa("inner", env);
  const server = {
    subject: { commonName: "web" },
    altNames: ["web.example"],
    usages: ["server"] as const,
  };

  const app = createTlsServer(issue(inner, server, env), (_, response) =>
    response.end("secret"),
  ).listen(0, "127.0.0.1");
  await once(app, "listening");
  const fault = {
    ...FAULT,
    port: (app.address() as AddressInfo).port,
    responses: true,
    replace: { ...CHANGE, code: 503 },
  };

  const sendThrough = async (ca: string) => {
    const proxy = new HttpProxy(fault.port, systemClock, { ...issue(frontend, server, env), ca });
    proxy.add(fault);
    proxy.server.listen(0, "127.0.0.1");
    await once(proxy.server, "listening");
    t.after(() => proxy.close());

    const { port } = proxy.server.address() as AddressInfo;
    const request = get({
      host: "127.0.0.1",
      port,
      ca: frontend.cert,
      servername: "web.example",
      agent: false,
    });
    const [response] = (await once(request, "response")) as [IncomingMessage];
    return [response.statusCode, await text(response)];
  };

  t.after(() => {
    app.close();
    app.closeAllConnections();
  });

  assert.deepEqual(await sendThrough(inner.cert), [503, "secret"]);

  const [code, why] = await sendThrough(frontend.cert);
  assert.equal(code, 502);
  assert.match(String(why), /unable to verify/);
});
