import assert from "node:assert/strict";
import { test } from "node:test";
import { LiveTable } from "@flotilla/recording";
import { parseEndpointCounts, ratesBetween, setConnectionRates } from "./connections.ts";

const metrics = (...samples: [string, string, number][]) =>
  parseEndpointCounts(
    samples
      .map(
        ([service, endpoint, value]) =>
          `flotilla_kubeproxy_endpoint_connections_total{service="${service}",endpoint="${endpoint}"} ${value}\n`,
      )
      .join(""),
  );

test("kube-proxy's counters become rates per Service and pod address, which disappear when the traffic stops", () => {
  const live = new LiveTable(() => {});
  const before = metrics(
    ["a/web:80", "10.0.0.1:80", 10],
    ["a/web:80", "10.0.0.2:80", 50],
    ["a/idle:80", "10.0.0.3:80", 7],
  );
  const after = metrics(
    ["a/web:80", "10.0.0.1:80", 14],
    ["a/web:tls", "10.0.0.1:443", 1],
    ["a/web:80", "10.0.0.2:80", 6], // reset
    ["a/web:80", "[fd00::1]:80", 2],
    ["a/idle:80", "10.0.0.3:80", 7],
  );
  setConnectionRates(live, ratesBetween(before, after, 2000));
  assert.deepEqual(
    [...live.table],
    [["connections/a/web", { perSecond: { "10.0.0.1": 2.5, "10.0.0.2": 3, "fd00::1": 1 } }]],
  );
  setConnectionRates(live, ratesBetween(after, after, 2000));
  assert.equal(live.table.size, 0);
});
