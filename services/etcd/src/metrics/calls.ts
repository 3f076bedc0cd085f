import {
  counter,
  type Family,
  type Histogram,
  histogram,
  type Labels,
  type Sample,
} from "@flotilla/base/prometheus.ts";
import { CODE_NAMES } from "@flotilla/rpc";
import type { CallStats } from "@flotilla/rpc/transport";

/**
 * Returns the metrics of go-grpc-prometheus for a server's calls, by method.
 * @param handling the latency of those methods for which it is measured
 */
export function callMetrics(
  methods: ReadonlyMap<string, CallStats>,
  handling: ReadonlyMap<string, Histogram>,
): Family[] {
  const started: Sample[] = [];
  const received: Sample[] = [];
  const sent: Sample[] = [];
  const handled: Sample[] = [];
  const latencies: [Labels, Histogram][] = [];
  let receivedBytes = 0;
  let sentBytes = 0;

  for (const [path, stats] of methods) {
    const [, service = "", method = ""] = path.split("/");
    const labels = { grpc_method: method, grpc_service: service, grpc_type: stats.type };

    started.push({ labels, value: stats.started });
    received.push({ labels, value: stats.received });
    sent.push({ labels, value: stats.sent });
    const latency = handling.get(path);
    if (latency) latencies.push([labels, latency]);

    receivedBytes += stats.receivedBytes;
    sentBytes += stats.sentBytes;

    // As in etcd, every code is listed from the start, with a count of zero.
    for (const [code, name] of CODE_NAMES.entries()) {
      handled.push({ labels: { grpc_code: name, ...labels }, value: stats.handled[code]! });
    }
  }

  return [
    counter(
      "etcd_network_client_grpc_received_bytes_total",
      "The total number of bytes received from grpc clients.",
      receivedBytes,
    ),
    counter(
      "etcd_network_client_grpc_sent_bytes_total",
      "The total number of bytes sent to grpc clients.",
      sentBytes,
    ),
    counter("grpc_server_started_total", "Total number of RPCs started on the server.", started),
    counter(
      "grpc_server_handled_total",
      "Total number of RPCs completed on the server, regardless of success or failure.",
      handled,
    ),
    counter(
      "grpc_server_msg_received_total",
      "Total number of RPC stream messages received on the server.",
      received,
    ),
    counter(
      "grpc_server_msg_sent_total",
      "Total number of gRPC stream messages sent by the server.",
      sent,
    ),
    histogram("grpc_server_handling_seconds", "Latency of gRPC calls in seconds.", latencies),
  ];
}
