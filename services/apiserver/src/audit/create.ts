import type { Definitions } from "@flotilla/api";
import type { BaseDeps } from "@flotilla/process";
import type { Registry } from "prom-client";
import { Audit } from "./audit.ts";
import { type AuditBackend, blockingBackend, type Sink } from "./backend.ts";
import { type BatchOptions, BufferedBackend } from "./buffered.ts";
import { LogFile, type LogFileOptions } from "./log-file.ts";
import { logSink } from "./log-sink.ts";
import { type ReportLoss, reportLosses } from "./losses.ts";
import { AuditMetrics } from "./metrics.ts";
import { parseAuditPolicy } from "./policy.ts";
import { type TruncateOptions, truncating } from "./truncate.ts";
import { type WebhookOptions, WebhookSink, type WebhookTarget } from "./webhook-sink.ts";

export const AUDIT_MODES = ["batch", "blocking", "blocking-strict"] as const;
export type AuditMode = (typeof AUDIT_MODES)[number];

/** How events are sent to a sink. */
export interface Delivery {
  mode: AuditMode;
  batch: BatchOptions;
  /** Limits the size of events. Undefined if there is no limit. */
  truncate: TruncateOptions | undefined;
}

export interface AuditConfig {
  /** Text of the policy file. Undefined if nothing is recorded. */
  policy: string | undefined;
  log: (LogFileOptions & Delivery) | undefined;
  webhook: (WebhookOptions & Delivery & { target: WebhookTarget }) | undefined;
}

/**
 * Sets up auditing. Returns undefined if nothing is recorded, because there is no policy or no
 * destination.
 * @throws Error if the policy is invalid, or if the log file can't be opened.
 */
export function createAudit(
  deps: BaseDeps,
  { policy, log, webhook }: AuditConfig,
  { definitions, metrics }: { definitions: Definitions; metrics: Registry },
): Audit | undefined {
  if (policy === undefined || !(log || webhook)) return undefined;
  const auditMetrics = new AuditMetrics(metrics);
  const reportLoss = reportLosses(deps.clock, deps.log, auditMetrics);
  const parsed = parseAuditPolicy(policy);

  const backends: AuditBackend[] = [];
  if (log) {
    const sink = logSink(new LogFile(deps.clock, log, deps.log));
    backends.push(createBackend(deps, sink, log, reportLoss));
  }
  if (webhook) {
    const sink = new WebhookSink(deps, webhook.target, webhook);
    backends.push(createBackend(deps, sink, webhook, reportLoss));
  }
  return new Audit({ clock: deps.clock, metrics: auditMetrics, definitions }, parsed, backends);
}

function createBackend(
  { clock }: BaseDeps,
  sink: Sink,
  { mode, batch, truncate }: Delivery,
  reportLoss: ReportLoss,
): AuditBackend {
  const destination = truncate ? truncating(sink, truncate, reportLoss) : sink;
  return mode === "batch"
    ? new BufferedBackend(clock, destination, batch, reportLoss)
    : blockingBackend(destination, mode === "blocking-strict", reportLoss);
}
