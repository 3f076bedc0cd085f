import { assert, sleep } from "@flotilla/base";
import type { Template } from "@flotilla/chaos-experiment";
import {
  advance,
  durationEndMs,
  initialStatus,
  isTrue,
  nextCheckMs,
} from "@flotilla/chaos-experiment";
import { checkHttp, type HttpCheckResult } from "../../watch/check-http.ts";
import { hasTimedOut, type StepDeps } from "./deps.ts";

/**
 * Checks until the status check is completed or its step ends. A check that fails also fails the
 * experiment.
 * @throws Error if it completed without success and has `abortWithStatusCheck`. As in Chaos Mesh, a
 *   deadline never aborts the workflow
 */
export async function runStatusCheck(
  { name, statusCheck: spec, abortWithStatusCheck }: Template,
  deps: StepDeps,
): Promise<void> {
  const { clock, signal, progress, report, requests } = deps;
  assert(spec, "a validated step of type StatusCheck has a statusCheck");

  let status = initialStatus(clock.now());
  const endMs = durationEndMs(spec, status);
  let lastFailure: HttpCheckResult | undefined;
  for (let atMs = nextCheckMs(spec, status); atMs !== undefined; atMs = nextCheckMs(spec, status)) {
    await sleep(clock, Math.max(0, Math.min(atMs, endMs) - clock.now()), signal);
    if (signal.aborted) break;
    const startedMs = clock.now();
    const result = atMs < endMs ? await checkHttp(spec, clock, requests) : undefined;
    if (result?.outcome === "Failure") lastFailure = result;
    status = advance(spec, status, result && { outcome: result.outcome, startedMs }, clock.now());
  }

  const isCompleted = isTrue(status, "Completed");
  if (!isCompleted && !hasTimedOut(signal)) return;

  // A continuous check that is ended by a deadline has stayed below its failure threshold.
  const hasHeld =
    !isCompleted &&
    spec.mode === "Continuous" &&
    status.records.some(({ outcome }) => outcome === "Success");
  if (hasHeld || isTrue(status, "SuccessThresholdExceed")) {
    return progress(`status check ${name} succeeded`);
  }

  const reason = `status check ${name} failed: ${lastFailure?.why ?? "it ended before it reached its successThreshold"}`;
  progress(reason);
  report({
    kind: "unavailable",
    reason,
    ...(lastFailure?.output ? { output: lastFailure.output } : {}),
  });
  if (isCompleted && abortWithStatusCheck) {
    throw new Error(`the status check ${name} aborted the workflow`);
  }
}
