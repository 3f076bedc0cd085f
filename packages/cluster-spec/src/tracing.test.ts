import assert from "node:assert/strict";
import { test } from "node:test";
import { parseClusterFile } from "./cluster-file.ts";
import { DEFAULT_NETWORK, getHostAddress } from "./network.ts";
import { DEFAULT_TRACING, nodeTracing, requestedTracing } from "./tracing.ts";

const fileWith = (text: string) =>
  parseClusterFile(`kind: Cluster\napiVersion: flotilla.dev/v1alpha1\n${text}`, "/");

test("--tracing overrides the cluster file's endpoint, and a file without the field turns tracing off", () => {
  const file = fileWith("tracing: {endpoint: 'a:1', samplingRatePerMillion: 0}");
  assert.deepEqual(requestedTracing("b:2", file), { endpoint: "b:2", samplingRatePerMillion: 0 });
  assert.deepEqual(requestedTracing("", fileWith("tracing: {}")), DEFAULT_TRACING);
  assert.deepEqual(requestedTracing("on", undefined), DEFAULT_TRACING);
  assert.equal(requestedTracing("", fileWith("")), "off");
  assert.equal(requestedTracing("", undefined), undefined);
});

test("an invalid endpoint is rejected", () => {
  assert.throws(
    () => requestedTracing("jaeger", undefined),
    /--tracing "jaeger": the endpoint must be HOST:PORT/,
  );
  assert.throws(
    () => fileWith("tracing: {endpoint: 'https://jaeger'}"),
    /tracing.endpoint: .*must be HOST:PORT/,
  );
});

test("nodes reach a collector on the host at its address", () => {
  assert.equal(
    nodeTracing({ tracing: DEFAULT_TRACING, network: DEFAULT_NETWORK })?.endpoint,
    `${getHostAddress(DEFAULT_NETWORK)}:4317`,
  );
});
