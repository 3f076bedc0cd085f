import assert from "node:assert/strict";
import { createServer, type IncomingHttpHeaders } from "node:http";
import type { AddressInfo } from "node:net";
import { type TestContext, test } from "node:test";
import type { Stored } from "@flotilla/api";
import { FakeClock } from "@flotilla/testing";
import type { Pod } from "../pods/pod.ts";
import { httpGet } from "../probes/network.ts";
import { type Hook, runHook } from "./hooks.ts";

/** A container whose server only has HTTP. */
async function setUp(t: TestContext) {
  const requests: IncomingHttpHeaders[] = [];
  const server = createServer(({ headers }, response) => {
    requests.push(headers);
    response.end();
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  t.after(() => server.close());
  const reasons: string[] = [];
  const deps = {
    host: { probeClient: { httpGet } },
    events: { emit: (_pod: unknown, _type: string, reason: string) => reasons.push(reason) },
  };
  const target = {
    pod: { metadata: {} } as Stored<Pod>,
    container: { name: "c" },
    containerId: "id",
    podIP: "127.0.0.1",
  };
  const run = (hook: Hook) => runHook(deps as never, hook, target, 60_000);
  return { port: (server.address() as AddressInfo).port, requests, reasons, run };
}

test("an HTTPS hook falls back to HTTP, without credentials, if the server has no TLS", async (t) => {
  const { port, requests, reasons, run } = await setUp(t);
  const httpHeaders = ["authorization", "Authorization", "x-other"].map((name) => ({
    name,
    value: "1",
  }));
  await run({ httpGet: { scheme: "HTTPS", port, httpHeaders } });
  assert.deepEqual(
    [requests.length, requests[0]!.authorization, requests[0]!["x-other"]],
    [1, undefined, "1"],
  );
  assert.deepEqual(reasons, ["LifecycleHTTPFallback"]);
});

test("a hook with tcpSocket fails although the port is open", async (t) => {
  const { port, run } = await setUp(t);
  await assert.rejects(run({ tcpSocket: { port } }), /invalid handler/);
});

const target = {
  pod: { metadata: { name: "p", namespace: "n", uid: "u" } } as Stored<Pod>,
  container: { name: "c" },
  containerId: "id",
  podIP: "::1",
};

test("a failed hook has upstream's message, with the output of its command", async () => {
  const runtime = {
    execSync: async () => ({
      exitCode: 4,
      stdout: Buffer.from("out\n"),
      stderr: Buffer.from("err"),
    }),
  };
  const failed = 'for Container "c" in Pod "p_n(u)" failed - error:';
  await assert.rejects(
    runHook({ runtime } as never, { exec: { command: ["a", "b"] } }, target, 1000),
    {
      message: `Exec lifecycle hook ([a b]) ${failed} command 'a b' exited with 4: err, message: "out\\nerr"`,
    },
  );
  await assert.rejects(
    runHook({} as never, { httpGet: { path: "/x", port: "web" } }, target, 1000),
    {
      message: `HTTP lifecycle hook (/x) ${failed} strconv.Atoi: parsing "web": invalid syntax`,
    },
  );
});

test("a hook without a timeout runs as long as it needs, unless its pod is terminated", async (t) => {
  const clock = new FakeClock();
  const execSync = t.mock.fn(async (_id: string, _command: string[], _timeoutSeconds: number) => ({
    exitCode: 0,
  }));
  const deps = { clock, runtime: { execSync } } as never;
  const ending = new AbortController();
  await runHook(deps, { exec: { command: ["a"] } }, target, ending.signal);
  assert.equal(execSync.mock.calls[0]!.arguments[2], 0);
  const sleeping = runHook(deps, { sleep: { seconds: 3600 } }, target, ending.signal);
  clock.advance(3_000_000);
  assert.equal(
    await Promise.race([sleeping, new Promise((resolve) => setImmediate(resolve, "sleeps"))]),
    "sleeps",
  );
  ending.abort();
  await sleeping;
});
