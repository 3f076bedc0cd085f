import assert from "node:assert/strict";
import { EventEmitter } from "node:events";
import type { Http2Session } from "node:http2";
import { Socket } from "node:net";
import { test } from "node:test";
import { FakeClock } from "@flotilla/testing";
import { Connections, IDLE_MS } from "./connections.ts";

test("an HTTP/1.1 connection is closed if it has no complete request for too long, but not during one", async () => {
  const clock = new FakeClock();
  const connections = new Connections(clock);
  const slow = new Socket();
  const busy = new Socket();
  connections.opened(slow);
  connections.opened(busy);
  connections.requestStarted(busy);
  await clock.advanceAsync(2 * IDLE_MS);
  assert.deepEqual([slow.destroyed, busy.destroyed], [true, false]);
  connections.requestFinished(busy);
  await clock.advanceAsync(IDLE_MS);
  assert.equal(busy.destroyed, true);
});

test("an HTTP/2 connection is closed if it has no stream for too long", async () => {
  const clock = new FakeClock();
  const session = Object.assign(new EventEmitter(), {
    destroyed: false,
    destroy: (): void => void (session.destroyed = true),
  });
  new Connections(clock).session(session as unknown as Http2Session);
  const stream = new EventEmitter();
  session.emit("stream", stream);
  await clock.advanceAsync(2 * IDLE_MS);
  assert.equal(session.destroyed, false);
  stream.emit("close");
  await clock.advanceAsync(IDLE_MS);
  assert.equal(session.destroyed, true);
});
