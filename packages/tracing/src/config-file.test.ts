import assert from "node:assert/strict";
import { test } from "node:test";
import { parseTracingFile } from "./config-file.ts";
import { collectorUrl } from "./settings.ts";

const parse = (fields: string) =>
  parseTracingFile(`apiVersion: apiserver.config.k8s.io/v1\nkind: TracingConfiguration\n${fields}`);

test("a TracingConfiguration has upstream's defaults", () => {
  assert.deepEqual(parse("endpoint:"), { endpoint: "localhost:4317", samplingRatePerMillion: 0 });
  assert.deepEqual(parse("endpoint: otel:1\nsamplingRatePerMillion: 100"), {
    endpoint: "otel:1",
    samplingRatePerMillion: 100,
  });
});

test("an invalid file is rejected with all of its errors", () => {
  assert.throws(() => parseTracingFile(""), /kind: must be "TracingConfiguration"/);
  assert.throws(() => parseTracingFile("kind: TracingConfiguration"), /apiVersion: must be one of/);
  assert.throws(() => parse("samplingRatePerMillion: 0.5"), /must be an integer/);
  assert.throws(
    () => parse("samplingRatePerMillion: 1000001"),
    /less than or equal to one million/,
  );
  assert.throws(
    () => parse("samplingRatePerMillion: -1\nrate: 1"),
    /Invalid value: -1: sampling rate must be positive; unknown field "rate"/,
  );
  for (const endpoint of ["http://otel:4317", "otel", "otel:70000", "unix-abstract:otel", "4317"]) {
    assert.throws(
      () => parse(`endpoint: ${endpoint}`),
      /endpoint: Invalid value: .*must be HOST:PORT/,
      endpoint,
    );
  }
});

test("endpoints have gRPC's syntax", () => {
  const endpoints = ["dns:///otel.example:4317", "[fd00::1]:4317", "unix:///run/otel.sock"];
  assert.deepEqual(endpoints.map(collectorUrl), [
    "http://otel.example:4317",
    "http://[fd00::1]:4317",
    "unix:///run/otel.sock",
  ]);
});
