import assert from "node:assert/strict";
import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { forwardDatagrams } from "@flotilla/forwarding/udp-tunnel.ts";
import { FakeClock } from "@flotilla/testing";
import { handleForward } from "./forward.ts";

const HOST = "127.0.0.1";

test("datagrams cross the relay whole, in one flow for each client, which expires when it is idle", async (t) => {
  const clock = new FakeClock();
  const dir = mkdtempSync(join(tmpdir(), "udp-tunnel-"));
  const closed: Promise<unknown>[] = [];
  const relay = createServer({ allowHalfOpen: true }, (tunnel) => {
    closed.push(once(tunnel, "close"));
    void handleForward(tunnel, clock);
  });
  await once(relay.listen(join(dir, "sock")), "listening");
  t.after(() => {
    relay.close();
    rmSync(dir, { recursive: true });
  });
  const bound = async (socket: Socket) => {
    await once(socket.bind(0, HOST), "listening");
    t.after(() => void socket.close());
    return socket;
  };
  const node = await bound(createSocket("udp4"));
  node.on("message", (datagram, from) =>
    node.send(`${datagram.length} bytes`, from.port, from.address),
  );
  const host = await bound(
    forwardDatagrams(clock, join(dir, "sock"), HOST, `${HOST}:${node.address().port}`),
  );
  const request = async (client: Socket, size: number) => {
    client.send(Buffer.alloc(size), host.address().port, HOST);
    return String((await once(client, "message"))[0]);
  };

  const first = await bound(createSocket("udp4"));
  const second = await bound(createSocket("udp4"));
  assert.deepEqual(await Promise.all([request(first, 60_000), request(second, 0)]), [
    "60000 bytes",
    "0 bytes",
  ]);
  assert.equal(await request(first, 5), "5 bytes");
  assert.equal(closed.length, 2);

  clock.advance(120_000);
  await Promise.all(closed);
  assert.equal(await request(first, 6), "6 bytes");
  assert.equal(closed.length, 3);
});
