import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLogger } from "@flotilla/base";
import { type Dial, hotPathDial } from "@flotilla/rpc";
import { FakeClock } from "@flotilla/testing";
import { ServerPool } from "./servers.ts";

test("a server that refuses connections is dialed at most twice a second", async (t) => {
  const clock = new FakeClock();
  let dials = 0;
  const dial: Dial = (...args) => {
    dials++;
    return hotPathDial(...args);
  };
  const config = {
    server: "http://x",
    grpcServers: ["127.0.0.1:1"],
    tls: {},
    credentials: { kind: "none" as const },
  };
  const servers = new ServerPool({ clock, log: silentLogger, dial }, config);
  t.after(() => servers.close());

  await assert.rejects(servers.ready(), /ECONNREFUSED/);
  await clock.advance(499);
  await assert.rejects(servers.ready(), /ECONNREFUSED/);
  assert.equal(dials, 1);

  await clock.advance(1);
  await assert.rejects(servers.ready(), /ECONNREFUSED/);
  assert.equal(dials, 2);
});

test("a failover is logged once, when another server has served a call", (t) => {
  const clock = new FakeClock();
  const info = t.mock.fn();
  const servers = new ServerPool(
    { clock, log: { ...silentLogger, info } },
    { server: "http://x", grpcServers: ["a:1", "b:1"], tls: {}, credentials: { kind: "none" } },
  );
  t.after(() => servers.close());

  for (let attempt = 0; attempt < 9; attempt++) servers.failed(servers.index, "refused");
  assert.equal(info.mock.callCount(), 0);

  servers.succeeded(1);
  servers.succeeded(1);
  assert.deepEqual(
    info.mock.calls.map((call) => call.arguments),
    [["API server failed over", { from: "a:1", to: "b:1", why: "refused" }]],
  );
});
