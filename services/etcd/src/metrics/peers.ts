import { counter, type Family, histogram } from "@flotilla/base/prometheus.ts";
import type { NodeId } from "@flotilla/raft";
import type { Traffic } from "./traffic.ts";

/** Returns the metrics of the traffic between this member and each other one. */
export function peerMetrics(
  traffic: readonly (readonly [NodeId, Traffic])[],
  received: ReadonlyMap<NodeId, number>,
): Family[] {
  const to = (id: NodeId) => ({ To: id.toString(16) });
  const sent = traffic.map(([id, t]) => ({ labels: to(id), value: t.sentBytes }));
  const failures = traffic.map(([id, t]) => ({ labels: to(id), value: t.failures }));
  const got = [...received].map(([id, value]) => ({ labels: { From: id.toString(16) }, value }));
  return [
    counter("etcd_network_peer_sent_bytes_total", "The total number of bytes sent to peers.", sent),
    counter(
      "etcd_network_peer_received_bytes_total",
      "The total number of bytes received from peers.",
      got,
    ),
    counter(
      "etcd_network_peer_sent_failures_total",
      "The total number of send failures from peers.",
      failures,
    ),
    histogram(
      "etcd_network_peer_round_trip_time_seconds",
      "Round-Trip-Time histogram between peers",
      traffic.map(([id, t]) => [to(id), t.roundTrip]),
    ),
  ];
}
