import assert from "node:assert/strict";
import { test } from "node:test";
import {
  counter,
  exponentialBuckets,
  formatMetrics,
  gauge,
  Histogram,
  histogram,
} from "./prometheus.ts";

test("metrics have Prometheus' text format", () => {
  const h = new Histogram(exponentialBuckets(1, 2, 3));
  for (const v of [0.5, 2, 3, 9]) h.observe(v);
  assert.equal(
    formatMetrics([histogram("h", "A histogram.", h)]),
    '# HELP h A histogram.\n# TYPE h histogram\nh_bucket{le="1"} 1\nh_bucket{le="2"} 2\nh_bucket{le="4"} 3\nh_bucket{le="+Inf"} 4\nh_sum 14.5\nh_count 4\n',
  );
  assert.equal(
    formatMetrics([counter("c", "C.", [{ labels: { a: 'x"\\\n', b: "" }, value: 2 }])]),
    '# HELP c C.\n# TYPE c counter\nc{a="x\\"\\\\\\n",b=""} 2\n',
  );
});

test("timestamps are whole milliseconds, and a family without samples is omitted", () => {
  const families = [gauge("e", "E.", []), gauge("g", "G.", [{ labels: {}, value: 1, atMs: 6.7 }])];
  assert.equal(formatMetrics(families), "# HELP g G.\n# TYPE g gauge\ng 1 7\n");
});
