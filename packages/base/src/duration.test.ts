import assert from "node:assert/strict";
import { test } from "node:test";
import {
  formatDuration,
  formatDurationNanos,
  parseDuration,
  parseDurationNanos,
} from "./duration.ts";

test("durations are parsed like Go's time.ParseDuration", () => {
  const valid = {
    "0": 0,
    "-0": 0,
    "+5s": 5000,
    "-1.5h": -5_400_000,
    "1h2m3.5s": 3_723_500,
    ".5s": 500,
    "5.s": 5000,
    "1.1s": 1100,
  };

  for (const [text, durationMs] of Object.entries(valid)) {
    assert.equal(parseDuration(text), durationMs, text);
  }
  for (const text of ["1500us", "1500µs", "1500μs", "1500000ns"]) {
    assert.equal(parseDuration(text), 1.5, text);
  }

  for (const text of [
    "",
    "-",
    "5",
    "00",
    "s",
    ".s",
    "1d",
    "1sm",
    "1s2",
    "1 s",
    " 1s",
    "1s-1s",
    "1e3s",
    "1.2.3s",
    "1S",
  ]) {
    assert.equal(parseDuration(text), undefined, text);
  }
});

test("nanoseconds are exact, and long numbers are not evaluated", () => {
  assert.equal(parseDurationNanos("2562047h47m16.854775807s"), 2n ** 63n - 1n);
  assert.equal(parseDurationNanos(`${"0".repeat(1000)}0.${"3".repeat(1000)}s`), 333_333_333n);
  assert.equal(parseDurationNanos(`${"9".repeat(1000)}s`), undefined);
});

test("durations are formatted like Go's Duration.String", () => {
  for (const text of [
    "0s",
    "1ns",
    "1.1µs",
    "2.2ms",
    "500ms",
    "3.3s",
    "10s",
    "1m20s",
    "5m0s",
    "1h0m0s",
    "-4m5.001s",
    "8m0.000000001s",
  ]) {
    assert.equal(formatDurationNanos(Number(parseDurationNanos(text))), text);
  }
  assert.equal(formatDuration(365 * 24 * 3_600_000), "8760h0m0s");
});
