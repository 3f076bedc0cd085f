import assert from "node:assert/strict";
import { createServer, type IncomingHttpHeaders } from "node:http";
import type { AddressInfo } from "node:net";
import { type TestContext, test } from "node:test";
import { type Hook, runHook } from "./hooks.ts";

/** A container whose server only has HTTP. */
async function world(t: TestContext) {
  const requests: IncomingHttpHeaders[] = [];
  const server = createServer(({ headers }, response) => {
    requests.push(headers);
    response.end();
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  t.after(() => server.close());
  const reasons: string[] = [];
  const kit = { events: { emit: (_pod: unknown, _type: string, reason: string) => reasons.push(reason) } };
  const target = { pod: { metadata: {} }, container: { name: "c" }, containerId: "id", podIP: "127.0.0.1" };
  const run = (hook: Hook) => runHook(kit as never, hook, target, 60_000);
  return { port: (server.address() as AddressInfo).port, requests, reasons, run };
}

test("an HTTPS hook is repeated with HTTP and without credentials if the server has no TLS", async (t) => {
  const { port, requests, reasons, run } = await world(t);
  const httpHeaders = ["authorization", "Authorization", "x-other"].map((name) => ({ name, value: "1" }));
  await run({ httpGet: { scheme: "HTTPS", port, httpHeaders } });
  assert.deepEqual([requests.length, requests[0]!.authorization, requests[0]!["x-other"]], [1, undefined, "1"]);
  assert.deepEqual(reasons, ["LifecycleHTTPFallback"]);
});

test("a hook with tcpSocket fails although the port is open", async (t) => {
  const { port, run } = await world(t);
  await assert.rejects(run({ tcpSocket: { port } }), /invalid handler/);
});
