import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:https";
import { after, before, describe, test } from "node:test";
import { promisify } from "node:util";
import { createCa, issue } from "@flotilla/pki";
import { systemClock, systemRandom } from "@flotilla/process";
import { eventually, FakeClock } from "@flotilla/testing";
import { MemoryStore } from "../storage/testing/memory-store.ts";
import { createClusterIpResolver } from "./service-resolver.ts";
import { WebhookClient } from "./webhook-client.ts";

describe("the webhook client", () => {
  const env = { nowMs: Date.now(), random: systemRandom };
  const issuer = createCa("webhooks", env);
  const pair = issue(
    issuer,
    { subject: { commonName: "w" }, usages: ["server"], altNames: ["127.0.0.1"] },
    env,
  );
  const caBundle = Buffer.from(issuer.cert).toString("base64");
  const client = new WebhookClient(createClusterIpResolver(new MemoryStore()), systemClock);
  let requestCount = 0;
  const server = createServer({ cert: pair.cert, key: pair.key }, (request, response) => {
    requestCount++;
    request.resume();
    const path = request.url!.split("?")[0];
    if (path?.includes("echo")) return void response.end(JSON.stringify(path));
    if (path === "/never") return;
    if (path === "/slow") return void setTimeout(() => response.end('{"ok":true}'), 1_500);
    if (path === "/close") return void request.socket.destroy();
    response.statusCode = path === "/no" ? 500 : 200;
    response.end(path === "/text" ? "hello" : '{"ok":true}');
  });
  // Only the client closes idle connections.
  server.keepAliveTimeout = 0;
  before(() => new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve)));
  after(() => {
    client.close();
    server.closeAllConnections();
    server.close();
  });
  const target = (path: string, ca = caBundle) => {
    const { port } = server.address() as { port: number };
    return { url: `https://127.0.0.1:${port}${path}`, caBundle: ca };
  };
  const post = (path: string, timeoutMs = 60_000, ca = caBundle) =>
    client.post(target(path, ca), {}, timeoutMs);

  test("valid and invalid responses", async () => {
    assert.deepEqual(await post("/"), { ok: true });
    await assert.rejects(post("/text"), /the response is not valid JSON/);
    await assert.rejects(
      post("/no"),
      /an error on the server .* has prevented the request from succeeding/,
    );
    const other = Buffer.from(createCa("other", env).cert).toString("base64");
    await assert.rejects(post("/", 10_000, other), /certificate signed by unknown authority/);
  });

  test("a bundle may have the server's own certificate instead of its CA, but not another one of that CA", async () => {
    assert.deepEqual(await post("/", 10_000, btoa(pair.cert)), { ok: true });
    const sibling = issue(
      issuer,
      { subject: { commonName: "w" }, usages: ["server"], altNames: ["127.0.0.1"] },
      env,
    );
    await assert.rejects(
      post("/", 10_000, btoa(sibling.cert)),
      /certificate signed by unknown authority/,
    );
  });

  test("repeated and trailing slashes are removed from the path", async () => {
    assert.equal(await post("//echo//path/"), "/echo/path");
  });

  test("a timeout on a reused connection is reported once, and the request isn't repeated", async () => {
    const unhandled: unknown[] = [];
    const note = (error: unknown) => unhandled.push(error);
    process.on("unhandledRejection", note);
    assert.deepEqual(await post("/"), { ok: true });
    const before = requestCount;
    await assert.rejects(post("/never", 50), /\?timeout=50ms": context deadline exceeded/);
    await new Promise((resolve) => setTimeout(resolve, 200));
    process.off("unhandledRejection", note);
    assert.deepEqual(unhandled, []);
    assert.equal(requestCount, before + 1);
  });

  test("if a keep-alive connection was closed, the request is retried once on a new one", async () => {
    assert.deepEqual(await post("/"), { ok: true });
    const before = requestCount;
    await assert.rejects(post("/close"), /EOF/);
    assert.ok(requestCount - before <= 2);
  });

  test("the retry only gets the rest of the timeout", async (t) => {
    const clock = new FakeClock();
    const timed = new WebhookClient(createClusterIpResolver(new MemoryStore()), clock);
    t.after(() => timed.close());
    await timed.post(target("/"), {}, 1000);

    const outcome = timed.post(target("/never"), {}, 1000).catch((error) => error.message);
    const [first] = await once(server, "request");
    clock.advance(600);
    first.socket.destroy();
    await once(server, "request");
    clock.advance(400);
    // If the call is still running, this ends it with another error.
    timed.close();
    assert.match(String(await outcome), /context deadline exceeded/);
  });

  test("a call fails if its signal has already aborted", async () => {
    const call = client.post(target("/"), {}, 60_000, AbortSignal.abort());
    await assert.rejects(call, /context canceled/);
  });

  test("dropping the connections of unused webhooks doesn't interrupt running requests", async () => {
    const slow = post("/slow");
    for (let i = 0; i < 250; i++) {
      const bundle = Buffer.from(`${issuer.cert}${"\n".repeat(i + 1)}`).toString("base64");
      assert.deepEqual(await post("/", 10_000, bundle), { ok: true });
    }
    assert.deepEqual(await slow, { ok: true });

    const countConnections = promisify(server.getConnections.bind(server));
    await eventually(
      "the oldest connections are closed",
      async () => (await countConnections()) <= 201,
    );
  });
});
