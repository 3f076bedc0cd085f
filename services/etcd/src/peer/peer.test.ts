import assert from "node:assert/strict";
import { createServer, type Socket } from "node:net";
import { test } from "node:test";
import { silentLogger } from "@flotilla/base";
import { systemClock } from "@flotilla/process/system-clock.ts";
import { Listener, Router } from "@flotilla/rpc/transport";
import { FakeClock, until } from "@flotilla/testing";
import { rpcError } from "../errors.ts";
import { readBatch } from "./codec.ts";
import { PEER_PATH, Peer, type PeerOptions } from "./peer.ts";

const message = { type: "timeout-now", from: 1, to: 2, term: 3 } as const;

function open(port: number, calls: string[], options?: Partial<PeerOptions>): Peer {
  const events = {
    up: () => void calls.push("up"),
    down: ({ refused }: { refused: boolean }) => void calls.push(refused ? "refused" : "down"),
    removed: () => void calls.push("removed"),
  };
  return new Peer([`http://127.0.0.1:${port}`], {
    clock: systemClock,
    log: silentLogger,
    tls: () => undefined,
    headers: {},
    events,
    ...options,
  });
}

test("messages are delivered, and a peer's exit is distinguished from a lost connection", async () => {
  const got: unknown[] = [];
  const router = new Router(1 << 20);
  router.streaming(`${PEER_PATH}/Exchange`, (call) => {
    call.open();
    call.onMessage = (bytes) => got.push(...readBatch(bytes));
  });
  const listener = new Listener(router, { request: (_q, r) => r.end() }, undefined);
  await listener.listen(0, "127.0.0.1");
  const calls: string[] = [];
  const peer = open(listener.port, calls);
  try {
    await until(() => peer.isUp);
    assert.equal(peer.send([message]), true);
    await until(() => got.length === 1);
    assert.deepEqual(got, [message]);
    await pause(250);
    await listener.close();
    await until(() => calls.includes("refused"));
    assert.deepEqual(calls.slice(0, 3), ["up", "down", "refused"]);
    assert.equal(peer.send([message]), false);
  } finally {
    peer.close();
  }
});

test("a member that missed its removal learns of it from another member", async () => {
  const router = new Router(1 << 20);
  router.streaming(`${PEER_PATH}/Exchange`, (call) => {
    call.open();
    call.onMessage = () => {
      throw rpcError("memberRemoved");
    };
  });
  const listener = new Listener(router, { request: (_q, r) => r.end() }, undefined);
  await listener.listen(0, "127.0.0.1");
  const calls: string[] = [];
  const peer = open(listener.port, calls);
  try {
    await until(() => peer.isUp);
    peer.send([message]);
    await until(() => calls.includes("removed"));
  } finally {
    peer.close();
    await listener.close();
  }
});

test("with the shortcut, a connection to an unresponsive peer is closed", async () => {
  const sockets: Socket[] = [];
  const silentServer = createServer((socket) => void sockets.push(socket.on("error", () => {})));
  await new Promise<void>((resolve) => silentServer.listen(0, "127.0.0.1", resolve));
  const calls: string[] = [];
  const peer = open((silentServer.address() as { port: number }).port, calls, {
    reconnectsEarly: true,
  });
  try {
    await until(() => calls.includes("down"));
    assert.ok(!calls.includes("refused"));
  } finally {
    peer.close();
    for (const s of sockets) s.destroy();
    silentServer.close();
  }
});

test("a connection outlasts a silence of two minutes, except with the shortcut", async (t) => {
  const router = new Router(1 << 20);
  router.streaming(`${PEER_PATH}/Exchange`, (call) => call.open());
  const listener = new Listener(router, { request: (_q, r) => r.end() }, undefined);
  await listener.listen(0, "127.0.0.1");
  t.after(() => listener.close());

  for (const reconnectsEarly of [false, true]) {
    const clock = new FakeClock();
    const peer = open(listener.port, [], { clock, reconnectsEarly });
    await until(() => peer.isUp);

    // No response can arrive during this call.
    clock.advance(120_000);
    const { isUp } = peer;
    peer.close();
    assert.equal(isUp, !reconnectsEarly);
  }
});

const pause = (ms: number) => new Promise<void>((resolve) => setTimeout(resolve, ms));
