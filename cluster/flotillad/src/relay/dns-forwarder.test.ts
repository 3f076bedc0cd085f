import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLogger } from "@flotilla/base";
import { FakeClock } from "@flotilla/testing";
import { serveDnsForwarder } from "./dns-forwarder.ts";

test("a datagram from port 0 is dropped, because replying to it would throw", async (t) => {
  const dnsForwarder = await serveDnsForwarder(
    new FakeClock(),
    silentLogger,
    { host: "127.0.0.1", port: 0 },
    "/nonexistent/dns.sock",
  );
  t.after(() => dnsForwarder.close());
  assert.throws(() => dnsForwarder.send("", 0, "127.0.0.1"), { code: "ERR_SOCKET_BAD_PORT" });
  const firstReply = new Promise((resolve) => {
    dnsForwarder.send = (_reply: unknown, port: unknown) => resolve(port);
  });
  for (const port of [0, 5353]) {
    dnsForwarder.emit("message", Buffer.alloc(12), { address: "127.0.0.1", port });
  }
  assert.equal(await firstReply, 5353);
});
