import { readFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import type { Clock } from "@flotilla/base";
import { bearerToken } from "@flotilla/client/credentials.ts";
import { loadKubeconfig } from "@flotilla/client/kubeconfig.ts";
import { FlagError, type FlagSpecs, type Flags } from "@flotilla/process";
import { AUDIT_MODES, type AuditConfig, type AuditMode, type Delivery } from "../audit/create.ts";
import type { WebhookTarget } from "../audit/webhook-sink.ts";

const MODE_HELP = `Strategy for sending audit events: batch sends them asynchronously, blocking delays responses, blocking-strict also rejects requests whose event is lost.`;

/** Flags for auditing, with kube-apiserver's names and defaults. */
export const AUDIT_FLAGS = {
  "default-audit": {
    type: "map",
    default: {},
    help: "Audit flags that apply if no other one is given, such as log-path=/var/log/audit.log,policy-file=/etc/policy.yaml. Upstream has no such flag.",
  },
  "audit-policy-file": { type: "string", isFile: true, help: "Path to the audit policy file." },
  "audit-log-path": {
    type: "string",
    help: "File to which audit events are written; '-' means standard out.",
  },
  "audit-log-format": {
    type: "string",
    default: "json",
    help: "Format of saved audits; only json is supported.",
  },
  "audit-log-maxage": {
    type: "int",
    default: 366,
    help: "Days to keep old audit log files; 0 keeps them forever.",
  },
  "audit-log-maxbackup": {
    type: "int",
    default: 100,
    help: "Old audit log files to keep; 0 for all.",
  },
  "audit-log-maxsize": {
    type: "int",
    default: 100,
    help: "Megabytes after which the audit log file is rotated; 0 disables rotation.",
  },
  "audit-log-compress": {
    type: "bool",
    default: false,
    help: "Compress old audit log files with gzip.",
  },
  "audit-log-mode": { type: "string", default: "blocking", help: MODE_HELP },
  "audit-log-batch-buffer-size": {
    type: "int",
    default: 10_000,
    help: "Size of the event buffer. Only in batch mode.",
  },
  "audit-log-batch-max-size": {
    type: "int",
    default: 1,
    help: "Maximum events per batch. Only in batch mode.",
  },
  "audit-log-batch-max-wait": {
    type: "duration",
    default: 0,
    help: "Time to wait before writing a partial batch.",
  },
  "audit-log-batch-throttle-enable": {
    type: "bool",
    default: false,
    help: "Whether writes are throttled. Only in batch mode.",
  },
  "audit-log-batch-throttle-qps": {
    type: "float",
    default: 0,
    help: "Maximum average batches per second.",
  },
  "audit-log-batch-throttle-burst": { type: "int", default: 0, help: "Maximum burst of batches." },
  "audit-log-truncate-enabled": {
    type: "bool",
    default: false,
    help: "Whether to strip request and response bodies from oversized events.",
  },
  "audit-log-truncate-max-event-size": {
    type: "int",
    default: 102_400,
    help: "Maximum event size in bytes.",
  },
  "audit-log-truncate-max-batch-size": {
    type: "int",
    default: 10_485_760,
    help: "Maximum batch size in bytes.",
  },
  "audit-webhook-config-file": {
    type: "string",
    isFile: true,
    help: "kubeconfig of the server to which audit events are posted.",
  },
  "audit-webhook-initial-backoff": {
    type: "duration",
    default: 10_000,
    help: "Time to wait before the first retry of a failed request.",
  },
  "audit-webhook-mode": { type: "string", default: "batch", help: MODE_HELP },
  "audit-webhook-batch-buffer-size": {
    type: "int",
    default: 10_000,
    help: "Size of the event buffer. Only in batch mode.",
  },
  "audit-webhook-batch-max-size": {
    type: "int",
    default: 400,
    help: "Maximum events per batch. Only in batch mode.",
  },
  "audit-webhook-batch-max-wait": {
    type: "duration",
    default: 30_000,
    help: "Time to wait before sending a partial batch.",
  },
  "audit-webhook-batch-throttle-enable": {
    type: "bool",
    default: true,
    help: "Whether batches are throttled. Only in batch mode.",
  },
  "audit-webhook-batch-throttle-qps": {
    type: "float",
    default: 10,
    help: "Maximum average batches per second.",
  },
  "audit-webhook-batch-throttle-burst": {
    type: "int",
    default: 15,
    help: "Maximum burst of batches.",
  },
  "audit-webhook-truncate-enabled": {
    type: "bool",
    default: false,
    help: "Whether to strip request and response bodies from oversized events.",
  },
  "audit-webhook-truncate-max-event-size": {
    type: "int",
    default: 102_400,
    help: "Maximum event size in bytes.",
  },
  "audit-webhook-truncate-max-batch-size": {
    type: "int",
    default: 10_485_760,
    help: "Maximum batch size in bytes.",
  },
} as const satisfies FlagSpecs;

type ParsedFlags = Flags<typeof AUDIT_FLAGS>;

const DAY_MS = 24 * 3_600_000;
const MEGABYTE = 1024 * 1024;
/**
 * Maximum number of in-flight webhook requests. This bounds the events in memory if the receiver
 * doesn't respond.
 */
const MAX_POSTS = 15;

/**
 * Reads the audit configuration from the flags.
 * @throws FlagError if a flag has an invalid value; Error that names a file if it can't be read
 */
export async function auditConfig(flags: ParsedFlags, clock: Clock): Promise<AuditConfig> {
  if (flags["audit-log-format"] !== "json") {
    throw new FlagError(
      `invalid audit log format ${flags["audit-log-format"]}, allowed formats are "json"`,
    );
  }
  const policyFile = flags["audit-policy-file"];
  const path = flags["audit-log-path"];
  const webhook = flags["audit-webhook-config-file"];
  return {
    policy: policyFile === undefined ? undefined : await readFile(policyFile, "utf8"),
    log: path === undefined ? undefined : { ...delivery(flags, "log", 1), ...logFile(flags, path) },
    webhook:
      webhook === undefined
        ? undefined
        : {
            ...delivery(flags, "webhook", MAX_POSTS),
            target: loadWebhookTarget(webhook, clock),
            backoffMs: flags["audit-webhook-initial-backoff"],
          },
  };
}

function logFile(flags: ParsedFlags, path: string) {
  const [days, backups, megabytes] = (["maxage", "maxbackup", "maxsize"] as const).map((name) => {
    const value = flags[`audit-log-${name}`];
    if (value < 0) throw new FlagError(`--audit-log-${name} ${value} can't be a negative number`);
    return value;
  }) as [number, number, number];
  return {
    path,
    maxAgeMs: days * DAY_MS,
    maxBackups: backups,
    maxSizeBytes: megabytes * MEGABYTE,
    compress: flags["audit-log-compress"],
  };
}

function delivery(flags: ParsedFlags, plugin: "log" | "webhook", concurrencyMax: number): Delivery {
  const mode = flags[`audit-${plugin}-mode`] as AuditMode;
  if (!AUDIT_MODES.includes(mode)) {
    throw new FlagError(
      `invalid audit ${plugin} mode ${mode}, allowed modes are "${AUDIT_MODES.join(",")}"`,
    );
  }

  const positive = (value: number, what: string) => {
    if (mode === "batch" && value <= 0) {
      throw new FlagError(
        `invalid audit batch ${plugin} ${what} ${value}, must be a positive number`,
      );
    }
    return value;
  };

  const throttled = flags[`audit-${plugin}-batch-throttle-enable`];
  return {
    mode,
    batch: {
      bufferMax: positive(flags[`audit-${plugin}-batch-buffer-size`], "buffer size"),
      batchMax: positive(flags[`audit-${plugin}-batch-max-size`], "max batch size"),
      waitMs: flags[`audit-${plugin}-batch-max-wait`],
      throttle: throttled
        ? {
            perSecond: positive(flags[`audit-${plugin}-batch-throttle-qps`], "throttle QPS"),
            burst: positive(flags[`audit-${plugin}-batch-throttle-burst`], "throttle burst"),
          }
        : undefined,
      concurrencyMax,
    },
    truncate: flags[`audit-${plugin}-truncate-enabled`] ? truncation(flags, plugin) : undefined,
  };
}

function truncation(flags: ParsedFlags, plugin: "log" | "webhook") {
  const eventMaxBytes = flags[`audit-${plugin}-truncate-max-event-size`];
  const batchMaxBytes = flags[`audit-${plugin}-truncate-max-batch-size`];
  if (eventMaxBytes <= 0) {
    throw new FlagError(
      `invalid audit truncate ${plugin} max event size ${eventMaxBytes}, must be a positive number`,
    );
  }
  if (batchMaxBytes < eventMaxBytes) {
    throw new FlagError(
      `invalid audit truncate ${plugin} max batch size ${batchMaxBytes}, must be greater than max event size (${eventMaxBytes})`,
    );
  }
  return { eventMaxBytes, batchMaxBytes };
}

function loadWebhookTarget(path: string, clock: Clock): WebhookTarget {
  const readText = (name: string) => readFileSync(name, "utf8");
  const { server, tls, credentials } = loadKubeconfig(path, readText);
  return { server, tls, token: bearerToken(credentials, { clock, readFile: readText }) };
}

/**
 * Expands --default-audit, unless the command line has an audit flag. A user who follows
 * Kubernetes' documentation can then add those anywhere in the static pod's manifest.
 */
export function withDefaultAudit(argv: readonly string[]): string[] {
  const prefix = "--default-audit=";
  const defaults = argv.findLast((arg) => arg.startsWith(prefix))?.slice(prefix.length);
  if (!defaults || argv.some((arg) => arg.startsWith("--audit-"))) return [...argv];
  const others = argv.filter((arg) => !arg.startsWith(prefix));
  return [...defaults.split(",").map((pair) => `--audit-${pair}`), ...others];
}
