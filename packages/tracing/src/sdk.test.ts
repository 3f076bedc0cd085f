import assert from "node:assert/strict";
import { test } from "node:test";
import { type Logger, silentLogger } from "@flotilla/base";
import { FakeClock } from "@flotilla/testing";
import { SpanStatusCode } from "@opentelemetry/api";
import { type ExportResult, ExportResultCode } from "@opentelemetry/core";
import type { ReadableSpan } from "@opentelemetry/sdk-trace";
import { createTracer, MAX_QUEUE_SPANS } from "./sdk.ts";
import { MILLION } from "./settings.ts";

const TRACE = "4bf92f3577b34da6a3ce929d0e0e4737";
const SAMPLED = `00-${TRACE}-00f067aa0ba902b7-01`;
const MAX_BATCH_SPANS = 512;

function setUp(
  samplingRatePerMillion: number,
  respond = (done: (result: ExportResult) => void) => done({ code: ExportResultCode.SUCCESS }),
) {
  const clock = new FakeClock();
  const spans: ReadableSpan[] = [];
  const warnings: string[] = [];
  const log: Logger = { ...silentLogger, warn: (message) => void warnings.push(message) };
  const exporter = {
    export(batch: ReadableSpan[], done: (result: ExportResult) => void) {
      spans.push(...batch);
      respond(done);
    },
    shutdown: async () => {},
  };
  const tracer = createTracer(
    { clock, log },
    { name: "test" },
    { endpoint: "localhost:4317", samplingRatePerMillion },
    exporter,
  );
  return { clock, spans, warnings, tracer };
}

test("at the rate 0, only the descendants of a sampled parent are recorded", async () => {
  const { tracer, spans } = setUp(0);
  const work = () => tracer.child("child", {}, async () => {});
  await tracer.run("root", {}, work);
  await tracer.run("unsampled parent", { parent: SAMPLED.replace(/01$/, "00") }, work);
  await tracer.run("invalid parent", { parent: "00-x-y-01" }, work);
  await tracer.run("linked", { link: SAMPLED }, work);
  await tracer.run("sampled parent", { parent: SAMPLED }, work);
  await tracer.shutdown();
  assert.deepEqual(
    spans.map((span) => [span.name, span.spanContext().traceId]),
    [
      ["child", TRACE],
      ["sampled parent", TRACE],
    ],
  );
  assert.equal(spans[0]?.parentSpanContext?.spanId, spans[1]?.spanContext().spanId);
});

test("an error fails the span and reaches the caller", async () => {
  const { tracer, spans } = setUp(MILLION);
  await assert.rejects(
    tracer.run("write", {}, () => Promise.reject(new Error("no leader"))),
    /no leader/,
  );
  await tracer.shutdown();
  assert.deepEqual(spans[0]?.status, { code: SpanStatusCode.ERROR, message: "no leader" });
});

test("work that outlives its span leaves the trace after a second", async () => {
  const { tracer, clock } = setUp(MILLION);
  const span = tracer.start("sync");
  span.end();
  assert.ok(tracer.activate(span, () => tracer.traceparent()));
  await clock.advance(1001);
  assert.equal(
    tracer.activate(span, () => tracer.traceparent()),
    undefined,
  );
  await tracer.shutdown();
});

test("while the collector hangs, spans beyond the queue are dropped, and its failure is logged once", async () => {
  const hanging: ((result: ExportResult) => void)[] = [];
  const { tracer, clock, spans, warnings } = setUp(MILLION, (done) => void hanging.push(done));
  for (let i = 0; i < 2 * MAX_QUEUE_SPANS; i++) tracer.start("request").end();
  const stopped = tracer.shutdown();
  await clock.advance(1000);
  await stopped;
  assert.equal(spans.length, MAX_BATCH_SPANS + MAX_QUEUE_SPANS);
  for (const done of hanging) {
    done({ code: ExportResultCode.FAILED, error: new Error("deadline exceeded") });
  }
  assert.deepEqual(warnings, ["could not export spans, dropping them"]);
});
