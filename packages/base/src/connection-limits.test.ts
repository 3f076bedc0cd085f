import assert from "node:assert/strict";
import { EventEmitter } from "node:events";
import { test } from "node:test";
import type { Clock } from "./clock.ts";
import { ConnectionLimiter, type ConnectionLimits } from "./connection-limits.ts";
import { replyToPings } from "./websocket-pings.ts";

class FakeSocket extends EventEmitter {
  readonly remoteAddress: string;
  readonly remotePort: number;
  bytesRead = 0;
  destroyed = false;

  constructor(remoteAddress: string, remotePort: number) {
    super();
    this.remoteAddress = remoteAddress;
    this.remotePort = remotePort;
  }

  destroy(): void {
    this.destroyed = true;
    this.emit("close");
  }
}

function limited(limits: Partial<ConnectionLimits>) {
  const intervals = new Set<() => void>();
  const setInterval = (fn: () => void) => {
    intervals.add(fn);
    return { cancel: () => void intervals.delete(fn) };
  };
  const clock: Clock = {
    now: () => 0,
    monotonic: () => 0,
    setTimeout: () => assert.fail("no timeout is needed"),
    setInterval,
  };
  const server = new EventEmitter();
  const limiter = new ConnectionLimiter(server, clock, limits);
  let port = 0;
  const connect = (address: string) => {
    const socket = new FakeSocket(address, ++port);
    server.emit("connection", socket);
    return socket;
  };
  return { server, limiter, connect, intervals };
}

const closed = (sockets: FakeSocket[]) => sockets.map((socket) => socket.destroyed);

test("a flood of connections displaces its own oldest ones, not those of other addresses or authenticated ones", () => {
  const { server, limiter, connect } = limited({ maxUnauthenticated: 3 });
  const other = connect("10.0.0.1");
  const withToken = connect("10.0.0.2");
  const withCertificate = connect("10.0.0.2");
  limiter.markAuthenticated(withToken);
  server.emit("secureConnection", {
    remoteAddress: "10.0.0.2",
    remotePort: withCertificate.remotePort,
    authorized: true,
  });
  const flood = Array.from({ length: 5 }, () => connect("10.0.0.2"));
  assert.deepEqual(closed([other, withToken, withCertificate]), [false, false, false]);
  assert.deepEqual(closed(flood), [true, true, true, false, false]);
});

test("authenticated connections are limited too, and a closed one frees its slot", () => {
  const { limiter, connect } = limited({ maxAuthenticated: 2 });
  const authenticated = () => {
    const socket = connect("10.0.0.1");
    limiter.markAuthenticated(socket);
    return socket;
  };
  const first = authenticated();
  authenticated().destroy();
  const third = authenticated();
  assert.deepEqual(closed([first, third]), [false, false]);
  assert.deepEqual(closed([authenticated(), first, third]), [false, true, false]);
});

test("the unauthenticated connections that have sent the most are closed, and the timer stops with them", () => {
  const { limiter, connect, intervals } = limited({ maxUnauthenticatedBytes: 1000 });
  const sockets = Array.from({ length: 12 }, () => connect("10.0.0.1"));
  for (const [i, socket] of sockets.entries()) socket.bytesRead = i < 4 ? 950 : 10;
  limiter.markAuthenticated(sockets[0]!);
  for (const check of intervals) check();
  assert.deepEqual(closed(sockets), [false, true, true, true, ...Array(8).fill(false)]);
  assert.equal(intervals.size, 0);
});

test("a WebSocket client that pings without reading gets one pong at a time, and then one for its latest ping", () => {
  const pongs: { data: number; sent: () => void }[] = [];
  const socket = Object.assign(new EventEmitter(), {
    pong: (data: Uint8Array, _mask: undefined, sent: () => void) =>
      void pongs.push({ data: data[0]!, sent }),
  });
  replyToPings(socket);
  for (let i = 1; i <= 100; i++) socket.emit("ping", Uint8Array.of(i));
  assert.equal(pongs.length, 1);
  pongs[0]!.sent();
  pongs[1]!.sent();
  socket.emit("ping", Uint8Array.of(101));
  assert.deepEqual(
    pongs.map(({ data }) => data),
    [1, 100, 101],
  );
});
