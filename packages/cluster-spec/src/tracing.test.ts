import assert from "node:assert/strict";
import { test } from "node:test";
import { planChange } from "./change.ts";
import type { ClusterFlags } from "./gen/fields.ts";
import { DEFAULT_NETWORK, getHostAddress } from "./network.ts";
import { createSpec, parseUp } from "./testing/up.ts";
import { DEFAULT_TRACING, nodeTracing } from "./tracing.ts";

test("--tracing overrides the cluster file's endpoint, and a file without the field turns tracing off", () => {
  const file = "tracing: {endpoint: 'a:1', samplingRatePerMillion: 0}";
  const before = createSpec({ tracing: "b:2" }, file);
  assert.deepEqual(before.tracing, { endpoint: "b:2", samplingRatePerMillion: 0 });
  assert.deepEqual(createSpec({ tracing: true }).tracing, DEFAULT_TRACING);

  const update = (flags: ClusterFlags, fields?: string) =>
    planChange({ spec: before, status: {} }, parseUp(flags, fields)).spec.tracing;
  assert.deepEqual(update({}), before.tracing);
  assert.deepEqual(update({}, "tracing: {}"), DEFAULT_TRACING);
  assert.equal(update({}, ""), undefined);
  assert.equal(update({ tracing: "off" }, file), undefined);
});

test("an invalid endpoint is rejected", () => {
  assert.throws(
    () => parseUp({ tracing: "jaeger" }),
    /--tracing "jaeger": the endpoint must be HOST:PORT/,
  );
  assert.throws(
    () => parseUp({}, "tracing: {endpoint: 'https://jaeger'}"),
    /tracing.endpoint: .*must be HOST:PORT/,
  );
});

test("nodes reach a collector on the host at its address", () => {
  assert.equal(
    nodeTracing({ tracing: DEFAULT_TRACING, network: DEFAULT_NETWORK })?.endpoint,
    `${getHostAddress(DEFAULT_NETWORK)}:4317`,
  );
});
