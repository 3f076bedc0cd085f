import type { FlagSpecs } from "@flotilla/process";
import { cipherSuitesProblem } from "@flotilla/process/tls-policy.ts";
import type { TokenSpec } from "./auth/provider.ts";
import type { TlsFiles } from "./tls.ts";

const accepted = (help: string) =>
  ({ type: "string", default: "", help: `Accepted for compatibility: ${help}` }) as const;

/** Flags of etcd that have no effect here. Each help text gives the reason. */
const ACCEPTED = {
  "max-snapshots": {
    type: "int",
    default: 5,
    help: "Accepted for compatibility: the two newest snapshots are kept.",
  },
  "max-wals": {
    type: "int",
    default: 5,
    help: "Accepted for compatibility: WAL segments are purged once a snapshot covers them.",
  },
  "backend-batch-interval": accepted("there is no database file."),
  "backend-batch-limit": accepted("there is no database file."),
  "experimental-backend-bbolt-freelist-type": accepted("there is no database file."),
  "experimental-compaction-batch-limit": accepted(
    "compaction is spread over time as the load allows.",
  ),
  "experimental-warning-apply-duration": accepted("see etcd_disk_backend_commit_duration_seconds."),
  "enable-v2": {
    type: "bool",
    default: false,
    fixed: "there is no v2 API",
    help: "Accept etcd V2 client requests: only false.",
  },
  "log-outputs": accepted("logs are written to stderr."),
} as const satisfies FlagSpecs;

/**
 * Flags with etcd's names and defaults. --heartbeat-interval and --election-timeout are in
 * milliseconds.
 */
export const FLAGS = {
  name: { type: "string", default: "default", help: "Human-readable name for this member." },
  "data-dir": { type: "string", help: "Path to the data directory (default NAME.etcd)." },
  "wal-dir": { type: "string", default: "", help: "Path to the dedicated wal directory." },
  "listen-client-urls": {
    type: "list",
    default: ["http://localhost:2379"],
    help: "List of URLs to listen on for client traffic.",
  },
  "advertise-client-urls": {
    type: "list",
    default: [],
    help: "List of this member's client URLs to advertise to the public.",
  },
  "listen-peer-urls": {
    type: "list",
    default: ["http://localhost:2380"],
    help: "List of URLs to listen on for peer traffic.",
  },
  "initial-advertise-peer-urls": {
    type: "list",
    default: [],
    help: "List of this member's peer URLs to advertise to the rest of the cluster.",
  },
  metrics: {
    type: "string",
    default: "basic",
    oneOf: ["basic", "extensive"],
    help: "Level of detail of the metrics. 'extensive' adds a histogram of the latency of gRPC calls.",
  },
  "listen-metrics-urls": {
    type: "list",
    default: [],
    help: "List of URLs to listen on for the metrics and health endpoints.",
  },
  "initial-cluster": {
    type: "string",
    default: "",
    help: "Initial cluster configuration for bootstrapping.",
  },
  "initial-cluster-state": {
    type: "string",
    default: "new",
    help: "Initial cluster state ('new' or 'existing').",
  },
  "initial-cluster-token": {
    type: "string",
    default: "etcd-cluster",
    help: "Initial cluster token for the etcd cluster during bootstrap.",
  },
  "heartbeat-interval": {
    type: "int",
    default: 100,
    help: "Time (in milliseconds) of a heartbeat interval.",
  },
  "election-timeout": {
    type: "int",
    default: 1000,
    help: "Time (in milliseconds) for an election to timeout.",
  },
  "initial-election-tick-advance": {
    type: "bool",
    default: true,
    help: "Whether to fast-forward initial election ticks on boot for faster election.",
  },
  "experimental-early-election": {
    type: "bool",
    default: false,
    help: "Campaign as soon as the leader refuses connections or an election fails, instead of waiting for the election timeout.",
  },
  "experimental-proposal-retry": {
    type: "bool",
    default: false,
    help: "Send writes that were lost with the old leader to the new one, instead of letting them time out.",
  },
  "snapshot-count": {
    type: "int",
    default: 100_000,
    help: "Number of committed transactions to trigger a snapshot to disk.",
  },
  "quota-backend-bytes": {
    type: "int",
    default: 0,
    help: "Raise alarms when backend size exceeds the given quota (0 defaults to 2 GiB).",
  },
  "max-txn-ops": {
    type: "int",
    default: 128,
    help: "Maximum number of operations permitted in a transaction.",
  },
  "max-request-bytes": {
    type: "int",
    default: 1_572_864,
    help: "Maximum client request size in bytes the server will accept.",
  },
  "auto-compaction-mode": {
    type: "string",
    default: "periodic",
    help: "Interpret 'auto-compaction-retention' one of: periodic|revision.",
  },
  "auto-compaction-retention": {
    type: "string",
    default: "0",
    help: "Auto compaction retention. 0 means disable auto compaction.",
  },
  "experimental-lease-reads": {
    type: "bool",
    default: false,
    help: "Serve linearizable reads from the leader's lease, without ReadIndex. Set it on all members or none; needs bounded clock drift.",
  },
  "auth-token": {
    type: "string",
    default: "simple",
    help: "Specify auth token type and its options ('simple' or 'jwt').",
  },
  "auth-token-ttl": { type: "int", default: 300, help: "Time (in seconds) of the auth-token-ttl." },
  "bcrypt-cost": {
    type: "int",
    default: 10,
    help: "The bcrypt cost for hashing passwords, from 4 to 16.",
  },
  "cert-file": { type: "string", default: "", help: "Path to the client server TLS cert file." },
  "key-file": { type: "string", default: "", help: "Path to the client server TLS key file." },
  "trusted-ca-file": {
    type: "string",
    default: "",
    help: "Path to the client server TLS trusted CA cert file.",
  },
  "client-cert-auth": { type: "bool", default: false, help: "Enable client cert authentication." },
  "peer-cert-file": { type: "string", default: "", help: "Path to the peer server TLS cert file." },
  "peer-key-file": { type: "string", default: "", help: "Path to the peer server TLS key file." },
  "peer-trusted-ca-file": {
    type: "string",
    default: "",
    help: "Path to the peer server TLS trusted CA file.",
  },
  "peer-client-cert-auth": {
    type: "bool",
    default: false,
    help: "Enable peer client cert authentication.",
  },
  "tls-min-version": {
    type: "string",
    default: "TLS1.2",
    oneOf: ["TLS1.2", "TLS1.3"],
    help: "Minimum TLS version supported by etcd.",
  },
  "cipher-suites": {
    type: "list",
    default: [],
    problem: cipherSuitesProblem,
    help: "Comma-separated list of supported TLS cipher suites between client/server and peers.",
  },
  "force-new-cluster": {
    type: "bool",
    default: false,
    help: "Force to create a new one-member cluster from the data directory.",
  },
  "strict-reconfig-check": {
    type: "bool",
    default: true,
    fixed: "the check cannot be turned off",
    help: "Reject reconfiguration requests that would cause quorum loss.",
  },
  "pre-vote": {
    type: "bool",
    default: true,
    fixed: "pre-vote cannot be turned off",
    help: "Enable to run an additional Raft election phase.",
  },
  "experimental-initial-corrupt-check": {
    type: "bool",
    default: false,
    fixed: "members are not compared before they serve",
    help: "Enable to check data corruption before serving any client or peer traffic: only false.",
  },
  "experimental-watch-progress-notify-interval": {
    type: "duration",
    default: 600_000,
    help: "Duration of periodic watch progress notifications.",
  },
  "experimental-fault-injection": {
    type: "bool",
    default: false,
    help: "Serve flotilla.control.v1.Faults on the peer URLs: slow or failing disk, network faults, clock skew. For tests.",
  },
  "enable-distributed-tracing": {
    type: "bool",
    default: false,
    help: "Enable distributed tracing using OpenTelemetry Tracing.",
  },
  "distributed-tracing-address": {
    type: "string",
    default: "localhost:4317",
    help: "Address of the collector for OTLP over gRPC.",
  },
  "distributed-tracing-service-name": {
    type: "string",
    default: "etcd",
    help: "Service name, which must be the same on all members.",
  },
  "distributed-tracing-instance-id": {
    type: "string",
    default: "",
    help: "Service instance ID of this member (default: its name).",
  },
  "distributed-tracing-sampling-rate": {
    type: "int",
    default: 0,
    help: "Number of samples to collect per million spans. Calls that a client has sampled are always traced.",
  },
  "unsafe-no-fsync": {
    type: "bool",
    default: false,
    help: "Disables fsync, unsafe, will cause data loss.",
  },
  "log-level": { type: "string", default: "info", help: "Accepted for compatibility; see -v." },
  logger: { type: "string", default: "zap", help: "Accepted for compatibility." },
  ...ACCEPTED,
} as const satisfies FlagSpecs;

export interface EtcdConfig {
  readonly name: string;
  readonly dataDir: string;
  /** The WAL directory. If empty, the WAL is in the data directory. */
  readonly walDir: string;
  readonly listenClientUrls: readonly string[];
  readonly advertiseClientUrls: readonly string[];
  readonly listenPeerUrls: readonly string[];
  readonly advertisePeerUrls: readonly string[];
  readonly listenMetricsUrls: readonly string[];
  /** Whether the latency of gRPC calls is measured. */
  readonly extensiveMetrics: boolean;
  readonly initialCluster: string;
  readonly initialClusterState: "new" | "existing";
  readonly initialClusterToken: string;
  /** If true, a member that has data removes all other members when it starts. */
  readonly forceNewCluster: boolean;
  readonly heartbeatMs: number;
  readonly electionMs: number;
  /** If true, a member that has just started doesn't wait for a whole election timeout. */
  readonly tickAdvance: boolean;
  /** Failover shortcuts that upstream etcd doesn't have. See `ReplicaConfig`. */
  readonly earlyElection: boolean;
  readonly proposalRetry: boolean;
  readonly snapshotCount: number;
  readonly quotaBytes: number;
  readonly maxTxnOps: number;
  readonly maxRequestBytes: number;
  readonly compaction:
    | { mode: "periodic"; retentionMs: number }
    | { mode: "revision"; revisions: number }
    | undefined;
  readonly progressNotifyMs: number;
  /**
   * If true, the leader serves linearizable reads while it holds a lease, without a quorum round
   * trip.
   */
  readonly leaseReads: boolean;
  readonly authToken: TokenSpec;
  /** How long a simple token is valid after its last use. */
  readonly authTokenTtlSeconds: number;
  readonly passwordCost: number;
  /** If true, a client without a token is the user that its certificate names. */
  readonly clientCertAuth: boolean;
  readonly clientTls: TlsFiles | undefined;
  readonly peerTls: TlsFiles | undefined;
  readonly faultInjection: boolean;
  /** If false, acknowledged writes survive a crash of the process, but not one of the host. */
  readonly fsync: boolean;
}
