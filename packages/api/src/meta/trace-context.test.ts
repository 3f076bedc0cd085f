import assert from "node:assert/strict";
import { test } from "node:test";
import { getTraceparent, setTraceparent, TRACEPARENT } from "./trace-context.ts";

const SPAN = "00-4bf92f3577b34da6a3ce929d0e0e4737-00f067aa0ba902b7-01";

test("an object continues the trace of its last write for five minutes", () => {
  const object = { metadata: {} };
  setTraceparent(object, SPAN, 0);
  assert.equal(getTraceparent(object, 299_000), SPAN);
  assert.equal(getTraceparent(object, 300_000), undefined);
  assert.equal(getTraceparent(object, -300_000), undefined);
});

test("an untraced write removes our annotations, but not the one of a webhook", () => {
  const ours = { metadata: {} };
  setTraceparent(ours, SPAN, 0);
  setTraceparent(ours, undefined, 0);
  assert.deepEqual(ours, { metadata: {} });
  const theirs = { metadata: { annotations: { [TRACEPARENT]: SPAN } } };
  setTraceparent(theirs, undefined, 0);
  assert.deepEqual(theirs.metadata.annotations, { [TRACEPARENT]: SPAN });
});

test("an object without room for more annotations is left alone", () => {
  const object = { metadata: { annotations: { a: "x".repeat(256 * 1024 - 1) } } };
  setTraceparent(object, SPAN, 0);
  assert.deepEqual(Object.keys(object.metadata.annotations), ["a"]);
});
