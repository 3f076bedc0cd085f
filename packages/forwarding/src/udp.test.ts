import assert from "node:assert/strict";
import dgram from "node:dgram";
import { once } from "node:events";
import { type TestContext, test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { eventually, FakeClock, freePort } from "@flotilla/testing";
import { Balancer } from "./balancer.ts";
import { newCounts } from "./counts.ts";
import { listenUdp } from "./udp.ts";

const HOST = "127.0.0.1";

/** Opens a UDP socket on a free port, which is closed after the test. */
async function bound(t: TestContext): Promise<dgram.Socket> {
  const socket = dgram.createSocket("udp4");
  await new Promise<void>((resolve) => socket.bind(0, HOST, resolve));
  t.after(() => socket.close());
  return socket;
}

/**
 * Starts an endpoint that responds with its own address and the datagram's source port. Returns its
 * address.
 */
async function endpoint(t: TestContext): Promise<string> {
  const server = await bound(t);
  const address = `${HOST}:${server.address().port}`;
  server.on("message", (_, from) =>
    server.send(`${address} from ${from.port}`, from.port, from.address),
  );
  return address;
}

/** Starts a listener and one client. `request` sends a datagram and returns the response. */
async function listener(t: TestContext, clock: FakeClock, backend: string) {
  const client = await bound(t);
  const port = await freePort();
  const balancer = new Balancer(clock, "UDP");
  balancer.update({ backends: [backend] });
  const listening = await listenUdp("udp4", { address: HOST, port }, balancer, clock, newCounts());
  t.after(() => listening.close());
  return {
    send: () => client.send("hello", port, HOST),
    balancer,
    update(rule: Parameters<Balancer["update"]>[0]): void {
      balancer.update(rule);
      listening.changed();
    },
    async request(): Promise<string> {
      client.send("hello", port, HOST);
      return String((await once(client, "message"))[0]);
    },
  };
}

test("a single request/response flow expires quickly, but a longer stream survives long pauses", async (t) => {
  const clock = new FakeClock();
  const { request } = await listener(t, clock, await endpoint(t));
  const pause = (seconds: number) => {
    for (let second = 0; second < seconds; second++) clock.advance(1000);
  };
  const first = await request();
  pause(15);
  const second = await request();
  assert.notEqual(second, first, "the flow has ended");
  for (let i = 0; i < 2; i++) assert.equal(await request(), second);
  pause(100);
  assert.equal(await request(), second);
  pause(130);
  assert.notEqual(await request(), second);
});

test("a terminating endpoint keeps its flows while it is serving", async (t) => {
  const old = await endpoint(t);
  const next = await endpoint(t);
  const { request, update } = await listener(t, new FakeClock(), old);
  const first = await request();
  update({ backends: [next], serving: [old, next] });
  assert.equal(await request(), first);
  update({ backends: [next], serving: [next] });
  assert.equal((await request()).split(" from ")[0], next);
});

test("a flow stays with an endpoint whose port is closed", async (t) => {
  const closed = `${HOST}:${await freePort()}`;
  const { send, balancer } = await listener(t, new FakeClock(), closed);
  for (let i = 0; i < 3; i++) {
    send();
    await delay(20);
  }

  await eventually("there is a flow", () => [...balancer.connections].length > 0);
  assert.deepEqual([...balancer.connections], [[closed, 1]]);
});
