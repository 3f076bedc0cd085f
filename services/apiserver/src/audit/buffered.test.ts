import assert from "node:assert/strict";
import { test } from "node:test";
import { FakeClock } from "@flotilla/testing";
import type { Sink } from "./backend.ts";
import { type BatchOptions, BufferedBackend } from "./buffered.ts";
import type { AuditEvent } from "./event.ts";
import { fit } from "./truncate.ts";

const createEvent = (id: number, more: object = {}): AuditEvent =>
  ({ auditID: String(id), level: "Request", ...more }) as AuditEvent;

/** A sink whose writes block until `end` is called, if `blocking` is set. */
class BlockingSink implements Sink {
  readonly name = "webhook";
  readonly batches: string[] = [];
  closed = false;
  private readonly ends: ((error?: Error) => void)[] = [];
  blocking = false;

  write(events: readonly AuditEvent[]): Promise<void> {
    this.batches.push(events.map(({ auditID }) => auditID).join(" "));
    if (!this.blocking) return Promise.resolve();
    return new Promise((resolve, reject) =>
      this.ends.push((error) => (error ? reject(error) : resolve())),
    );
  }

  async end(error?: Error): Promise<void> {
    this.ends.shift()!(error);
    await nextTick();
  }

  async close(): Promise<void> {
    this.closed = true;
    for (const end of this.ends.splice(0)) end();
  }
}

const nextTick = () => new Promise((resolve) => setImmediate(resolve));

function setup(more: Partial<BatchOptions> = {}) {
  const clock = new FakeClock();
  const sink = new BlockingSink();
  const losses: string[] = [];
  const options = {
    bufferMax: 10,
    batchMax: 3,
    waitMs: 1_000,
    throttle: undefined,
    concurrencyMax: 2,
    ...more,
  };
  const backend = new BufferedBackend(clock, sink, options, (plugin, count, { message }) =>
    losses.push(`${plugin} ${count}: ${message}`),
  );
  let id = 0;
  const record = async (count: number) => {
    for (let i = 0; i < count; i++) assert.equal(await backend.record(createEvent(++id)), true);
    await nextTick();
  };
  return { clock, sink, losses, backend, record };
}

test("a full batch is sent immediately, a partial one after the maximum wait", async () => {
  const { clock, sink, record } = setup();
  await record(4);
  assert.deepEqual(sink.batches, ["1 2 3"]);
  clock.advance(999);
  await nextTick();
  assert.equal(sink.batches.length, 1);
  clock.advance(1);
  await nextTick();
  assert.deepEqual(sink.batches, ["1 2 3", "4"]);
  clock.advance(10_000);
  await nextTick();
  assert.equal(sink.batches.length, 2, "an empty batch is not sent");
});

test("while a sink hangs, events wait in the buffer, and those that don't fit are lost", async () => {
  const { sink, losses, record } = setup();
  sink.blocking = true;
  await record(6);
  assert.equal(sink.batches.length, 2);
  await record(13);
  assert.equal(sink.batches.length, 2, "no more than two in flight");
  assert.deepEqual(losses, Array(3).fill("buffered 1: audit buffer queue blocked"));
  await sink.end(new Error("away"));
  assert.deepEqual(losses.slice(3), ["webhook 3: away"]);
  assert.equal(sink.batches.length, 3);
});

test("batches are throttled", async () => {
  const { clock, sink, record } = setup({ batchMax: 1, throttle: { perSecond: 2, burst: 2 } });
  await record(5);
  assert.equal(sink.batches.length, 2);
  await clock.advanceAsync(500);
  assert.equal(sink.batches.length, 3);
  await clock.advanceAsync(1_000);
  assert.equal(sink.batches.length, 5);
});

test("closing sends the remaining events; later ones are lost", async () => {
  const { clock, sink, losses, backend, record } = setup({
    throttle: { perSecond: 0.001, burst: 1 },
  });
  await record(8);
  await backend.close();
  assert.deepEqual(sink.batches.join(" "), "1 2 3 4 5 6 7 8");
  assert.ok(sink.closed);
  await record(1);
  assert.deepEqual(losses, ["buffered 1: audit backend shut down"]);
  assert.equal(clock.nextTimerMs(), undefined, "no timer is left");
});

test("oversized events are truncated, and dropped if still too large", () => {
  const long = "x".repeat(200);
  const events = [
    createEvent(1),
    createEvent(2, { requestObject: long }),
    createEvent(3, { userAgent: long }),
    createEvent(4, { level: "Metadata", userAgent: long }),
    createEvent(5),
  ];
  const { batches, tooLong } = fit(events, { eventMaxBytes: 150, batchMaxBytes: 130 });
  assert.equal(tooLong, 2);
  assert.deepEqual(
    batches.map((batch) => batch.map(({ auditID }) => auditID).join(" ")),
    ["1 2", "5"],
  );
  assert.deepEqual(batches[0]![1], {
    auditID: "2",
    level: "Request",
    annotations: { "audit.k8s.io/truncated": "true" },
  });
});
