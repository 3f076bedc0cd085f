// Requires: linux
import assert from "node:assert/strict";
import { createServer } from "node:net";
import { test } from "node:test";
import { listeningIn, listensOn } from "./listening.ts";

test("listening ports are reported, and client ports aren't", async () => {
  const server = createServer();
  const port = await new Promise<number>((resolve) =>
    server.listen(0, "127.0.0.1", () => resolve((server.address() as { port: number }).port)),
  );
  assert.equal(listensOn(process.pid, port), true);
  assert.deepEqual(
    listeningIn(process.pid).find((one) => one.port === port),
    { port, loopbackOnly: true },
  );
  await new Promise((resolve) => server.close(resolve));
  assert.equal(listensOn(process.pid, port), false);
});

test("a port is externally reachable if a socket listens on a non-loopback address", async () => {
  for (const [host, loopbackOnly] of [
    ["0.0.0.0", false],
    ["::", false],
    ["::1", true],
  ] as const) {
    const server = createServer();
    const port = await new Promise<number>((resolve, reject) =>
      server
        .on("error", reject)
        .listen(0, host, () => resolve((server.address() as { port: number }).port)),
    );
    assert.equal(
      listeningIn(process.pid).find((one) => one.port === port)?.loopbackOnly,
      loopbackOnly,
      host,
    );
    await new Promise((resolve) => server.close(resolve));
  }
});
