import assert from "node:assert/strict";
import { test } from "node:test";
import { seededRandom } from "@flotilla/base";
import type { NetworkFault, PacketFaults } from "@flotilla/rpc/control";
import { EmulatedLink } from "./emulated-link.ts";

const NO_PACKETS: PacketFaults = {
  duplicatePermille: 0,
  corruptPermille: 0,
  reorderPermille: 0,
  reorderGap: 0,
  lossCorrelationPermille: 0,
  delayCorrelationPermille: 0,
  duplicateCorrelationPermille: 0,
  corruptCorrelationPermille: 0,
  reorderCorrelationPermille: 0,
  burstBytes: 0,
  queueBytes: 0,
  peakRateBytes: 0,
  peakBurstBytes: 0,
};

/**
 * Sends a 1000-byte packet every millisecond, and returns the sequence number and time of each
 * arrival.
 */
function send(count: number, fault: Partial<NetworkFault>, packets: Partial<PacketFaults> = {}) {
  const healthy = {
    flows: [],
    podFlows: [],
    lossPermille: 0,
    rateBytes: 0,
    delayMs: 0,
    jitterMs: 0,
  };
  const link = new EmulatedLink(
    { ...healthy, ...fault, packets: { ...NO_PACKETS, ...packets } },
    seededRandom(1),
  );
  const counts = new Map<string, number>();
  const arrived = Array.from({ length: count }, (_, n) => n).flatMap((n) => {
    const frame = Buffer.alloc(1000);
    frame.writeUInt32BE(n);
    const copies = link.send(n, frame, (what) => counts.set(what, (counts.get(what) ?? 0) + 1));
    return copies.map((copy) => ({ n, atMs: copy.atMs, isCorrupted: !copy.frame.equals(frame) }));
  });
  return { arrived, counts: Object.fromEntries(counts) };
}

test("every packet is delayed, and jitter preserves the order", () => {
  const { arrived, counts } = send(1000, { delayMs: 50, jitterMs: 20 });
  const delays = arrived.map(({ n, atMs }) => atMs - n);
  assert.ok(Math.min(...delays) >= 30 && Math.max(...delays) <= 70);
  assert.ok(arrived.every(({ atMs }, i) => i === 0 || atMs >= arrived[i - 1]!.atMs));
  assert.deepEqual(counts, { delayed: 1000 });
});

test("the configured fraction of packets is lost, duplicated and corrupted", () => {
  assert.equal(send(100, { lossPermille: 1000 }).arrived.length, 0);
  const near = (value: number, expected: number) =>
    assert.ok(Math.abs(value - expected) < expected / 4, `${value} is not near ${expected}`);
  near(send(4000, { lossPermille: 100 }).counts["lost"]!, 400);
  near(send(4000, {}, { duplicatePermille: 100 }).arrived.length - 4000, 400);
  near(
    send(4000, {}, { corruptPermille: 100 }).arrived.filter(({ isCorrupted }) => isCorrupted)
      .length,
    400,
  );
});

test("packets that aren't delayed overtake the others, and at most every third with a gap of 3", () => {
  const { arrived, counts } = send(300, { delayMs: 10 }, { reorderPermille: 1000, reorderGap: 3 });
  assert.deepEqual(counts, { delayed: 200, reordered: 100 });
  assert.deepEqual(
    arrived.slice(0, 4).map(({ atMs }) => atMs),
    [10, 11, 2, 13],
  );
});

test("a rate limit queues packets, and drops them when the queue is full", () => {
  const fast = send(100, { rateBytes: 500_000 }, { burstBytes: 2000, queueBytes: 100_000 });
  assert.equal(fast.arrived.length, 100);
  assert.ok(
    Math.abs(fast.arrived.at(-1)!.atMs - 196) < 1,
    "100 packets of 1000 bytes need 200 ms, less the burst of 2000 bytes",
  );
  const small = send(100, { rateBytes: 500_000 }, { burstBytes: 2000, queueBytes: 5000 });
  assert.ok(small.counts["lost"]! > 30);
});

test("correlated loss occurs in bursts", () => {
  const longest = (correlation: number) => {
    const { arrived } = send(5000, { lossPermille: 500 }, { lossCorrelationPermille: correlation });
    return Math.max(...arrived.map(({ n }, i) => n - (arrived[i - 1]?.n ?? -1)));
  };
  assert.ok(longest(900) > longest(0));
});
