import assert from "node:assert/strict";
import { test } from "node:test";
import { latencies } from "./latency.ts";
import type { Sample } from "./samples.ts";

const sample = (startMs: number, tookMs: number, error?: string): Sample => ({
  startMs,
  endMs: startMs + tookMs,
  error,
});

test("the requests of all runs are aggregated, before and since the fault, also those that failed", () => {
  const before = Array.from({ length: 100 }, (_, i) => sample(i, i + 1));
  const run = (after: Sample[]) => ({
    steadyMs: 0,
    injectedMs: 1000,
    series: [{ name: "writes", kind: "write" as const, samples: [...before, ...after] }],
  });
  assert.deepEqual(
    latencies([
      run([sample(900, 300), sample(950, 5000, "no response")]),
      run([sample(1000, 100)]),
    ]),
    [
      {
        load: "writes",
        before: { count: 200, failed: 0, p50: 50, p90: 90, p95: 95, p99: 99 },
        after: { count: 3, failed: 1, p50: 300, p90: 5000, p95: 5000, p99: 5000 },
      },
    ],
  );
});

test("probes are excluded, and so are requests from before the steady state", () => {
  const series = [
    { name: "nodes", kind: "probe" as const, samples: [sample(0, 1)] },
    { name: "reads", kind: "read" as const, samples: [sample(0, 1, "refused")] },
  ];
  assert.deepEqual(latencies([{ steadyMs: 5, injectedMs: 10, series }]), [{ load: "reads" }]);
});
