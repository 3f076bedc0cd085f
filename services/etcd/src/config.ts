import { parseDuration } from "@flotilla/base";
import { FlagError, type Flags } from "@flotilla/process/flags.ts";
import { createTlsPolicy, type TlsPolicy } from "@flotilla/process/tls-policy.ts";
import {
  endpointProblem,
  samplingRateProblem,
  type TracedService,
  type TracingSettings,
} from "@flotilla/tracing/settings.ts";
import { MAX_BCRYPT_COST, MIN_BCRYPT_COST } from "./auth/passwords.ts";
import { parseTokenSpec } from "./auth/provider.ts";
import type { EtcdConfig, FLAGS } from "./options.ts";
import type { TlsFiles } from "./tls.ts";

const DEFAULT_QUOTA_BYTES = 2 * 2 ** 30;

/**
 * Turns the flags into a configuration and checks that they fit together.
 * @throws FlagError that names the flag to change
 */
export function buildEtcdConfig(f: Flags<typeof FLAGS>): EtcdConfig {
  const advertisePeerUrls =
    f["initial-advertise-peer-urls"].length > 0
      ? f["initial-advertise-peer-urls"]
      : ["http://localhost:2380"];

  const state = f["initial-cluster-state"];
  if (state !== "new" && state !== "existing") {
    throw new FlagError(`--initial-cluster-state must be "new" or "existing", not "${state}"`);
  }
  if (f["election-timeout"] < 5 * f["heartbeat-interval"]) {
    throw new FlagError(
      `--election-timeout[${f["election-timeout"]}ms] should be at least as 5 times as --heartbeat-interval[${f["heartbeat-interval"]}ms]`,
    );
  }

  const urls = [...f["listen-client-urls"], ...f["listen-peer-urls"], ...f["listen-metrics-urls"]];
  for (const url of urls) {
    if (!/^https?:\/\/.+:\d+$/.test(url)) {
      throw new FlagError(`"${url}" is not a URL to listen on, such as http://127.0.0.1:2379`);
    }
  }

  const requires13 = f["tls-min-version"] === "TLS1.3";
  if (requires13 && f["cipher-suites"].length > 0) {
    throw new FlagError("cipher suites cannot be configured when only TLS1.3 is enabled");
  }
  const policy = createTlsPolicy(requires13, f["cipher-suites"]);

  return {
    name: f.name,
    dataDir: f["data-dir"] ?? `${f.name}.etcd`,
    walDir: f["wal-dir"],
    listenClientUrls: f["listen-client-urls"],
    advertiseClientUrls:
      f["advertise-client-urls"].length > 0 ? f["advertise-client-urls"] : f["listen-client-urls"],
    listenPeerUrls: f["listen-peer-urls"],
    advertisePeerUrls,
    listenMetricsUrls: f["listen-metrics-urls"],
    extensiveMetrics: f.metrics === "extensive",
    initialCluster:
      f["initial-cluster"] || advertisePeerUrls.map((url) => `${f.name}=${url}`).join(","),
    initialClusterState: state,
    initialClusterToken: f["initial-cluster-token"],
    forceNewCluster: f["force-new-cluster"],
    heartbeatMs: f["heartbeat-interval"],
    electionMs: f["election-timeout"],
    tickAdvance: f["initial-election-tick-advance"],
    earlyElection: f["experimental-early-election"],
    proposalRetry: f["experimental-proposal-retry"],
    snapshotCount: f["snapshot-count"],
    quotaBytes: f["quota-backend-bytes"] === 0 ? DEFAULT_QUOTA_BYTES : f["quota-backend-bytes"],
    maxTxnOps: f["max-txn-ops"],
    maxRequestBytes: f["max-request-bytes"],
    compaction: parseCompaction(f["auto-compaction-mode"], f["auto-compaction-retention"]),
    progressNotifyMs: f["experimental-watch-progress-notify-interval"],
    leaseReads: f["experimental-lease-reads"],
    authToken: parseTokenSpec(f["auth-token"]),
    authTokenTtlSeconds: f["auth-token-ttl"],
    passwordCost: checkBcryptCost(f["bcrypt-cost"]),
    clientCertAuth: f["client-cert-auth"],
    clientTls: parseTlsFlags(
      "",
      f["cert-file"],
      f["key-file"],
      f["trusted-ca-file"],
      f["client-cert-auth"],
      policy,
    ),
    peerTls: parseTlsFlags(
      "peer-",
      f["peer-cert-file"],
      f["peer-key-file"],
      f["peer-trusted-ca-file"],
      f["peer-client-cert-auth"],
      policy,
    ),
    faultInjection: f["experimental-fault-injection"],
    fsync: !f["unsafe-no-fsync"],
  };
}

/**
 * Validates and returns the value of --bcrypt-cost.
 * @throws FlagError if the cost is out of range
 */
function checkBcryptCost(cost: number): number {
  if (cost < MIN_BCRYPT_COST || cost > MAX_BCRYPT_COST) {
    throw new FlagError(
      `--bcrypt-cost must be from ${MIN_BCRYPT_COST} to ${MAX_BCRYPT_COST}, not ${cost}`,
    );
  }
  return cost;
}

function parseTlsFlags(
  prefix: string,
  cert: string,
  key: string,
  ca: string,
  clientAuth: boolean,
  policy: TlsPolicy,
): TlsFiles | undefined {
  if (!cert && !key) {
    if (clientAuth) {
      throw new FlagError(
        `--${prefix}client-cert-auth needs --${prefix}cert-file and --${prefix}key-file`,
      );
    }
    return undefined;
  }
  if (!cert || !key) {
    throw new FlagError(`--${prefix}cert-file and --${prefix}key-file must both be given`);
  }
  if (clientAuth && !ca) {
    throw new FlagError(`--${prefix}client-cert-auth needs --${prefix}trusted-ca-file`);
  }
  return { cert, key, ca: ca || undefined, clientAuth: clientAuth || ca !== "", policy };
}

/**
 * Parses the retention as etcd does. For the mode "periodic" it is a duration or a number of hours,
 * for "revision" a number of revisions.
 * @throws FlagError if the mode or the retention is invalid
 */
function parseCompaction(mode: string, retention: string): EtcdConfig["compaction"] {
  if (mode !== "periodic" && mode !== "revision") {
    throw new FlagError(`--auto-compaction-mode must be "periodic" or "revision", not "${mode}"`);
  }
  const plain = /^\d+$/.test(retention) ? Number(retention) : undefined;
  if (plain === 0) return undefined;
  if (mode === "revision") {
    if (plain === undefined) {
      throw new FlagError(
        `--auto-compaction-retention must be a number of revisions, not "${retention}"`,
      );
    }
    return { mode, revisions: plain };
  }
  const retentionMs = plain !== undefined ? plain * 3_600_000 : parseDuration(retention);
  if (retentionMs === undefined) {
    throw new FlagError(
      `--auto-compaction-retention must be hours or a duration, not "${retention}"`,
    );
  }
  return { mode, retentionMs };
}

/**
 * Reads the tracing settings from the flags. Returns undefined if tracing is off.
 * @throws FlagError if the address or the sampling rate is invalid
 */
export function getTracing(f: Flags<typeof FLAGS>): TracingSettings | undefined {
  if (!f["enable-distributed-tracing"]) return undefined;
  const {
    "distributed-tracing-address": endpoint,
    "distributed-tracing-sampling-rate": samplingRatePerMillion,
  } = f;
  const badAddress = endpointProblem(endpoint);
  if (badAddress) throw new FlagError(`--distributed-tracing-address "${endpoint}": ${badAddress}`);
  const badRate = samplingRateProblem(samplingRatePerMillion);
  if (badRate) {
    throw new FlagError(
      `--distributed-tracing-sampling-rate ${samplingRatePerMillion}: ${badRate}`,
    );
  }
  return { endpoint, samplingRatePerMillion };
}

export const getTracedService = (f: Flags<typeof FLAGS>): TracedService => ({
  name: f["distributed-tracing-service-name"],
  instance: f["distributed-tracing-instance-id"] || f.name,
});
