import assert from "node:assert/strict";
import { once } from "node:events";
import net from "node:net";
import { test } from "node:test";
import { systemClock } from "@flotilla/process";
import { eventually, freePort } from "@flotilla/testing";
import { SocketOpener, spawnOpener } from "./opener.ts";

test("binding an address in use fails, and succeeds once it is free", async (t) => {
  let helper: ReturnType<typeof spawnOpener> | undefined;
  const opener = new SocketOpener(systemClock, () => {
    helper = spawnOpener([]);
    return helper;
  });
  t.after(() => helper?.kill());
  const port = await freePort();
  const listen = async () => {
    const server = net.createServer().listen(await opener.open("TCP", "127.0.0.1", port));
    t.after(() => server.close());
    await once(server, "listening");
    return server;
  };
  const first = await listen();
  await assert.rejects(opener.open("TCP", "127.0.0.1", port), { code: "EADDRINUSE" });
  first.close();
  const second = await eventually("the address is free", listen);
  assert.equal((second.address() as net.AddressInfo).port, port);
});
