import assert from "node:assert/strict";
import { test } from "node:test";
import { FieldErrors } from "@flotilla/api";
import { holds, validateExpression } from "./branches.ts";
import { planSchedule } from "./plan-schedule.ts";
import {
  advance,
  initialStatus,
  isTrue,
  matchesStatus,
  nextCheckMs,
  type Outcome,
} from "./status-check.ts";
import type { ScheduleSpec, StatusCheckSpec } from "./types.ts";
import { validateWorkflow } from "./validate.ts";

const at = (time: string) => Date.parse(`2026-01-01T${time}Z`);

test("a branch follows a task if its expression holds, or if it has none", () => {
  const result = { exitCode: 3, stdout: "no such host" };
  const follows = (expression?: string) =>
    holds({ target: "x", ...(expression === undefined ? {} : { expression }) }, result);
  assert.deepEqual(
    [
      undefined,
      "",
      "exitCode == 0",
      "exitCode == 3 && stdout == 'no such host'",
      "10 / (exitCode - 3) > 0",
    ].map(follows),
    [true, true, false, true, false],
  );
  assert.throws(() => validateExpression("exitCode = 0"), /Syntax error|unexpected|mismatched/i);
  assert.throws(() => validateExpression("exitCode + 1"), /must be a boolean expression/);
  assert.doesNotThrow(() => validateExpression("exitCode != 0"));
});

const schedule = (spec: Partial<ScheduleSpec>): ScheduleSpec => ({
  schedule: "0 * * * *",
  type: "PodChaos",
  concurrencyPolicy: "Forbid",
  ...spec,
});

test("a schedule starts a due run, unless it has missed its starting deadline", () => {
  const plan = (spec: Partial<ScheduleSpec>) =>
    planSchedule(schedule(spec), at("00:30:00"), at("02:10:00"));
  assert.deepEqual(plan({}), { dueMs: at("02:00:00"), nextMs: at("03:00:00"), tooMany: false });
  assert.deepEqual(plan({ startingDeadlineSeconds: 60 }), {
    lateMs: at("02:00:00"),
    nextMs: at("03:00:00"),
    tooMany: false,
  });
  assert.deepEqual(planSchedule(schedule({}), at("02:05:00"), at("02:10:00")), {
    nextMs: at("03:00:00"),
    tooMany: false,
  });
});

const check = (spec: Partial<StatusCheckSpec>): StatusCheckSpec => ({
  mode: "Synchronous",
  type: "HTTP",
  http: { url: "http://web", method: "GET", criteria: { statusCode: "200-299" } },
  timeoutSeconds: 1,
  intervalSeconds: 10,
  failureThreshold: 3,
  successThreshold: 1,
  recordsHistoryLimit: 100,
  ...spec,
});

/**
 * Checks every ten seconds until the check is completed, and returns why, and how often it was
 * checked.
 */
function runChecks(spec: Partial<StatusCheckSpec>, outcomes: string): [string, number] {
  const full = check(spec);
  let status = initialStatus(at("00:00:00"));
  for (const letter of outcomes) {
    const dueMs = nextCheckMs(full, status);
    if (dueMs === undefined) break;
    const outcome: Outcome = letter === "+" ? "Success" : "Failure";
    status = advance(full, status, { outcome, startedMs: dueMs }, dueMs);
  }
  const end = status.conditions.find(({ type }) => type === "Completed")!;
  return [end.reason, status.count];
}

test("a status check completes at a threshold or after its duration", () => {
  assert.deepEqual(runChecks({}, "--+++"), ["StatusCheckSuccessThresholdExceed", 3]);
  assert.deepEqual(runChecks({}, "---+"), ["StatusCheckFailureThresholdExceed", 3]);
  assert.deepEqual(runChecks({ successThreshold: 2 }, "+-+++"), [
    "StatusCheckSuccessThresholdExceed",
    4,
  ]);
  assert.deepEqual(runChecks({ mode: "Continuous" }, "+++++"), ["", 5]);
  assert.deepEqual(runChecks({ mode: "Continuous", duration: "20s" }, "+++++"), [
    "StatusCheckDurationExceed",
    3,
  ]);
  assert.deepEqual(runChecks({ recordsHistoryLimit: 1 }, "---"), [
    "StatusCheckFailureThresholdExceed",
    3,
  ]);
});

test("the duration also expires between checks", () => {
  const status = advance(
    check({ duration: "5s" }),
    initialStatus(at("00:00:00")),
    undefined,
    at("00:00:05"),
  );
  assert.ok(isTrue(status, "Completed") && !isTrue(status, "SuccessThresholdExceed"));
});

test("a status is compared with a number or a range", () => {
  assert.deepEqual(
    [200, 299, 300].map((status) => matchesStatus(status, { statusCode: "200-299" })),
    [true, true, false],
  );
  assert.deepEqual(
    [200, 201].map((status) => matchesStatus(status, { statusCode: "200" })),
    [true, false],
  );
});

test("the search for cycles visits each template once, although there are 2^40 paths", () => {
  const levels = Array.from({ length: 40 }, (_, i) => ({
    name: `t${i}`,
    templateType: "Serial",
    children: [`t${i + 1}`, `t${i + 1}`],
  }));
  const templates = [...levels, { name: "t40", templateType: "Suspend", deadline: "1s" }];
  const errors = new FieldErrors();
  validateWorkflow({ entry: "t0", templates }, "spec", errors, { faultsNeedEnd: false });
  assert.deepEqual(errors.list, []);
});
