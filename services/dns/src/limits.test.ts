import assert from "node:assert/strict";
import { Duplex } from "node:stream";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { silentLogger } from "@flotilla/base";
import { FakeClock } from "@flotilla/testing";
import packet from "dns-packet";
import type { Answer } from "./records.ts";
import { serveStream } from "./server.ts";
import { frame } from "./upstream.ts";
import { decodeQuery, encodeReply, type Query } from "./wire.ts";

const questions = [{ type: "A" as const, name: "web.example" }];
const QUERY = packet.encode({ type: "query", id: 7, questions });

/** A TCP connection whose client reads a reply only when the test lets it. */
function connection() {
  const clock = new FakeClock();
  const unread: (() => void)[] = [];
  const socket = new Duplex({
    read() {},
    write: (_chunk, _encoding, done) => void unread.push(done),
  });
  const handled: Buffer[] = [];
  const handler = async (message: Buffer) => {
    handled.push(message);
    return message;
  };
  serveStream(socket, "1", handler, { clock, log: silentLogger });
  return { clock, socket, unread, handled };
}

test("a client that doesn't read its replies gets backpressure", async () => {
  const { socket, unread, handled } = connection();
  socket.push(Buffer.concat(Array.from({ length: 20 }, () => frame(QUERY))));
  await setImmediate();
  assert.deepEqual([handled.length, socket.isPaused()], [4, true]);
  while (unread.length > 0) {
    unread.shift()!();
    await setImmediate();
  }
  assert.deepEqual([handled.length, socket.isPaused()], [20, false]);
});

test("a connection is closed if its query is too large, or arrives too slowly", async () => {
  const large = connection();
  large.socket.push(Buffer.of(0xff, 0xff));
  await setImmediate();
  assert.equal(large.socket.destroyed, true);
  const slow = connection();
  for (const byte of frame(QUERY).subarray(0, 11)) {
    slow.socket.push(Buffer.of(byte));
    await setImmediate();
    await slow.clock.advanceAsync(1_000);
  }
  assert.equal(slow.socket.destroyed, true);
});

test("a query with many records is rejected before they are decoded", () => {
  const additionals = Array.from({ length: 3 }, () => ({
    type: "A" as const,
    name: "a",
    data: "10.0.0.1",
  }));
  assert.deepEqual(decodeQuery(packet.encode({ type: "query", id: 7, questions, additionals })), {
    malformed: 7,
  });
});

test("truncating a reply doesn't encode it once for each record", () => {
  const count = 1_000;
  let reads = 0;
  const record = {
    type: "A",
    name: "web.example",
    ttl: 30,
    get data() {
      reads++;
      return "10.0.0.1";
    },
  };
  const answer = {
    rcode: "NOERROR",
    authoritative: true,
    answers: Array(count).fill(record),
    authorities: [],
    additionals: [],
  } as Answer;

  const reply = encodeReply(decodeQuery(QUERY) as Query, answer, 512);
  const recordBytes = (reply.length - QUERY.length) / packet.decode(reply).answers!.length;
  assert.ok(
    reply.length <= 512 && reply.length + recordBytes > 512,
    "it has as many records as fit",
  );
  assert.ok(reads < 20 * count, `${reads} records were encoded`);
});
