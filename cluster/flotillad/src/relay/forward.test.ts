import assert from "node:assert/strict";
import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { connectInside } from "@flotilla/forwarding/tunnel.ts";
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

test("a source port that is in use is replaced by a following one, not by the kernel's choice", async (t) => {
  const dir = mkdtempSync(join(tmpdir(), "tcp-tunnel-"));
  const relay = createServer((tunnel) => void handleForward(tunnel, new FakeClock()));
  const pod = createServer();
  const occupant = createServer();
  t.after(() => {
    for (const server of [relay, pod, occupant]) server.close();
    rmSync(dir, { recursive: true });
  });
  await once(relay.listen(join(dir, "sock")), "listening");
  await once(pod.listen(0, HOST), "listening");
  const readSourcePort = async (): Promise<number> => {
    const target = `${HOST}:${(pod.address() as AddressInfo).port}`;
    const [[accepted], tunnel] = await Promise.all([
      once(pod, "connection"),
      connectInside(join(dir, "sock"), target),
    ]);
    const { remotePort } = accepted;
    accepted.destroy();
    tunnel.destroy();
    return remotePort;
  };

  const taken = (await readSourcePort()) + 1;
  // Another process of the host may use that port already, or some of the following ones.
  await once(occupant.listen(taken, HOST), "listening").catch((error) =>
    assert.equal(error.code, "EADDRINUSE"),
  );
  const next = await readSourcePort();

  assert.ok(taken < next && next < taken + 16, `port ${next} has replaced port ${taken}`);
});
