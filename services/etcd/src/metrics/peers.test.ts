import assert from "node:assert/strict";
import { test } from "node:test";
import { formatMetrics } from "@flotilla/base/prometheus.ts";
import { peerMetrics } from "./peers.ts";
import { Traffic } from "./traffic.ts";

test("traffic is listed by member, with hexadecimal ids as in etcd", () => {
  const traffic = new Traffic();
  traffic.sentBytes = 7;
  traffic.roundTrip.observe(0.0002);
  const text = formatMetrics(peerMetrics([[255, traffic]], new Map([[16, 3]])));
  for (const line of [
    'etcd_network_peer_sent_bytes_total{To="ff"} 7',
    'etcd_network_peer_received_bytes_total{From="10"} 3',
    'etcd_network_peer_sent_failures_total{To="ff"} 0',
    'etcd_network_peer_round_trip_time_seconds_bucket{To="ff",le="0.0001"} 0',
    'etcd_network_peer_round_trip_time_seconds_count{To="ff"} 1',
  ]) {
    assert.ok(text.split("\n").includes(line), line);
  }
});
