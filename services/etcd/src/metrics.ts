import { readdirSync } from "node:fs";
import type { Clock } from "@flotilla/base";
import {
  counter,
  exponentialBuckets,
  type Family,
  formatMetrics,
  gauge,
  Histogram,
  histogram,
} from "@flotilla/base/prometheus.ts";
import type { CallStats } from "@flotilla/rpc/transport";
import { callMetrics } from "./metrics/calls.ts";
import { peerMetrics } from "./metrics/peers.ts";
import type { Traffic } from "./metrics/traffic.ts";
import type { Replica } from "./node/replica.ts";
import { CLUSTER_VERSION, SERVER_VERSION } from "./version.ts";

/** etcd's buckets: 1 ms, doubled 13 times. */
const DISK_BUCKETS_SECONDS = exponentialBuckets(0.001, 2, 14);
/** The default buckets of Prometheus' client libraries, which etcd uses for gRPC calls. */
const CALL_BUCKETS_SECONDS = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

export interface MetricsOptions {
  readonly replica: Replica;
  readonly self: number;
  readonly quotaBytes: number;
  /** Statistics of the clients' calls. The keys are the methods' paths. */
  readonly calls: ReadonlyMap<string, CallStats>;
  readonly peers: () => readonly (readonly [number, Traffic])[];
  /** When the process started, as Unix time in seconds. */
  readonly startedSeconds: number;
}

/**
 * Holds the values that have to be counted as they happen. All other metrics are read from the
 * member on request.
 */
export class Metrics {
  readonly sync = new Histogram(DISK_BUCKETS_SECONDS);
  readonly apply = new Histogram(DISK_BUCKETS_SECONDS);
  leaderChanges = 0;
  healthSuccess = 0;
  healthFailures = 0;
  private readonly received = new Map<number, number>();
  /** The latency of calls, by the method's path. It is empty unless `timeCalls` was called. */
  private readonly handling = new Map<string, Histogram>();

  /** Measures the latency of all calls from now on, for `--metrics=extensive`. */
  timeCalls(calls: ReadonlyMap<string, CallStats>, clock: Clock): void {
    for (const [path, stats] of calls) {
      const histogram = new Histogram(CALL_BUCKETS_SECONDS);
      this.handling.set(path, histogram);
      stats.startTimer = () => {
        const startedMs = clock.monotonic();
        return () => histogram.observe((clock.monotonic() - startedMs) / 1000);
      };
    }
  }

  receivedFrom(member: number, bytes: number): void {
    this.received.set(member, (this.received.get(member) ?? 0) + bytes);
  }

  /** Returns all metrics in Prometheus' text format, under etcd's names. */
  text(options: MetricsOptions): string {
    const { replica } = options;
    return formatMetrics([
      ...this.server(options),
      ...storeMetrics(replica),
      ...leaseMetrics(replica),
      histogram(
        "etcd_disk_wal_fsync_duration_seconds",
        "The latency distributions of fsync called by WAL.",
        this.sync,
      ),
      // There is no bbolt backend, so this metric measures how long it takes to apply committed
      // entries in memory.
      histogram(
        "etcd_disk_backend_commit_duration_seconds",
        "The latency distributions of applying committed entries.",
        this.apply,
      ),
      ...peerMetrics(options.peers(), this.received),
      ...callMetrics(options.calls, this.handling),
      ...processMetrics(options.startedSeconds),
    ]);
  }

  private server({ replica, self, quotaBytes }: MetricsOptions): Family[] {
    const { node, stateMachine, proposals } = replica;
    const { auth } = stateMachine;

    return [
      gauge(
        "etcd_server_has_leader",
        "Whether or not a leader exists. 1 is existence, 0 is not.",
        node.leader === 0 ? 0 : 1,
      ),
      gauge(
        "etcd_server_is_leader",
        "Whether or not this member is a leader. 1 if is, 0 otherwise.",
        node.role === "leader" ? 1 : 0,
      ),
      gauge(
        "etcd_server_is_learner",
        "Whether or not this member is a learner. 1 if is, 0 otherwise.",
        stateMachine.members.get(self)?.isLearner ? 1 : 0,
      ),
      counter(
        "etcd_server_leader_changes_seen_total",
        "The number of leader changes seen.",
        this.leaderChanges,
      ),
      gauge(
        "etcd_server_proposals_committed_total",
        "The total number of consensus proposals committed.",
        node.log.committed,
      ),
      gauge(
        "etcd_server_proposals_applied_total",
        "The total number of consensus proposals applied.",
        stateMachine.applied,
      ),
      gauge(
        "etcd_server_proposals_pending",
        "The current number of pending proposals to commit.",
        proposals.size,
      ),
      counter(
        "etcd_server_proposals_failed_total",
        "The total number of failed proposals seen.",
        proposals.failed,
      ),
      gauge(
        "etcd_server_quota_backend_bytes",
        "Current backend storage quota size in bytes.",
        quotaBytes,
      ),
      counter(
        "etcd_server_health_success",
        "The total number of successful health checks",
        this.healthSuccess,
      ),
      counter(
        "etcd_server_health_failures",
        "The total number of failed health checks",
        this.healthFailures,
      ),
      gauge(
        "etcd_server_id",
        "Server or member ID in hexadecimal format. 1 for 'server_id' label with current ID.",
        [{ labels: { server_id: self.toString(16) }, value: 1 }],
      ),
      gauge(
        "etcd_server_version",
        "Which version is running. 1 for 'server_version' label with current version.",
        [{ labels: { server_version: SERVER_VERSION }, value: 1 }],
      ),
      gauge(
        "etcd_cluster_version",
        "Which version is running. 1 for 'cluster_version' label with current cluster version",
        [{ labels: { cluster_version: CLUSTER_VERSION.replace(/\.0$/, "") }, value: 1 }],
      ),
      gauge("etcd_debugging_auth_revision", "The current revision of auth store.", auth.revision),
    ];
  }
}

function storeMetrics({ stateMachine }: Replica): Family[] {
  const { store, watch, counts } = stateMachine;

  return [
    gauge(
      "etcd_mvcc_db_total_size_in_bytes",
      "Total size of the underlying database physically allocated in bytes.",
      store.bytes,
    ),
    gauge(
      "etcd_mvcc_db_total_size_in_use_in_bytes",
      "Total size of the underlying database logically in use in bytes.",
      store.bytes,
    ),
    counter("etcd_mvcc_put_total", "Total number of puts seen by this member.", counts.puts),
    counter("etcd_mvcc_range_total", "Total number of ranges seen by this member.", counts.ranges),
    counter(
      "etcd_mvcc_delete_total",
      "Total number of deletes seen by this member.",
      counts.deletes,
    ),
    counter("etcd_mvcc_txn_total", "Total number of txns seen by this member.", counts.txns),
    gauge("etcd_debugging_mvcc_keys_total", "Total number of keys.", store.keys),
    gauge("etcd_debugging_mvcc_current_revision", "The current revision of store.", store.revision),
    gauge(
      "etcd_debugging_mvcc_compact_revision",
      "The revision of the last compaction in store.",
      store.compacted,
    ),
    gauge("etcd_debugging_mvcc_watcher_total", "Total number of watchers.", watch.size),
    gauge(
      "etcd_debugging_mvcc_slow_watcher_total",
      "Total number of unsynced slow watchers.",
      watch.lagging,
    ),
  ];
}

function leaseMetrics({ stateMachine }: Replica): Family[] {
  const { counts } = stateMachine;
  return [
    counter(
      "etcd_debugging_lease_granted_total",
      "The total number of granted leases.",
      counts.granted,
    ),
    counter(
      "etcd_debugging_lease_revoked_total",
      "The total number of revoked leases.",
      counts.revoked + counts.expired,
    ),
    counter(
      "etcd_debugging_server_lease_expired_total",
      "The total number of expired leases.",
      counts.expired,
    ),
  ];
}

function processMetrics(startedSeconds: number): Family[] {
  const memory = process.memoryUsage();
  const cpu = process.cpuUsage();
  const families = [
    counter(
      "process_cpu_seconds_total",
      "Total user and system CPU time spent in seconds.",
      (cpu.user + cpu.system) / 1e6,
    ),
    gauge("process_resident_memory_bytes", "Resident memory size in bytes.", memory.rss),
    gauge(
      "process_start_time_seconds",
      "Start time of the process since unix epoch in seconds.",
      startedSeconds,
    ),
    gauge(
      "nodejs_heap_size_total_bytes",
      "Process heap size from Node.js in bytes.",
      memory.heapTotal,
    ),
    gauge(
      "nodejs_heap_size_used_bytes",
      "Process heap size used from Node.js in bytes.",
      memory.heapUsed,
    ),
    gauge(
      "nodejs_external_memory_bytes",
      "Node.js external memory size in bytes.",
      memory.external,
    ),
  ];

  const open = openFiles();
  return open === undefined
    ? families
    : [...families, gauge("process_open_fds", "Number of open file descriptors.", open)];
}

/** Returns the number of open file descriptors, or undefined on systems without /proc. */
function openFiles(): number | undefined {
  try {
    return readdirSync("/proc/self/fd").length;
  } catch {
    // There is no /proc, or no descriptor is left to read it with. The metric is omitted then.
    return undefined;
  }
}
