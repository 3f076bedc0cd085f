import { sleep } from "@flotilla/base";
import type { ScheduleSpec } from "@flotilla/chaos-experiment";
import { faultKind, planSchedule } from "@flotilla/chaos-experiment";
import type { RunResult } from "../../measure/verdict.ts";
import type { StepDeps } from "./deps.ts";
import { runFault } from "./fault.ts";

/** Injects a fault on a schedule until the step ends. Resolves to the impacts of all injections. */
export async function runSchedule(
  spec: ScheduleSpec,
  deadline: string | undefined,
  deps: StepDeps,
): Promise<RunResult["impacts"]> {
  const { clock, signal, progress } = deps;
  const kind = faultKind(spec.type);
  const { field } = kind;
  const { duration: faultDuration, ...fault } = spec[field] as { duration?: string };

  // As in Chaos Mesh, a fault without a duration lasts as long as its schedule, whose end also ends
  // the fault.
  const duration = faultDuration ?? (kind.isInstant(fault) ? undefined : deadline);
  const template = {
    name: spec.type,
    templateType: spec.type,
    [field]: fault,
    ...(duration ? { deadline: duration } : {}),
  };

  const impacts: RunResult["impacts"] = [];
  const running = new Set<Promise<void>>();
  let failure: unknown;
  for (let lastMs = clock.now(); !signal.aborted && !failure;) {
    const { dueMs, nextMs, lateMs } = planSchedule(spec, lastMs, clock.now());
    if (dueMs === undefined) {
      if (lateMs !== undefined) {
        progress(
          `${spec.type} is not started, because it would be later than startingDeadlineSeconds allows`,
        );
      }
      if (nextMs === undefined) throw new Error(`the schedule "${spec.schedule}" has no start`);
      await sleep(clock, nextMs - clock.now(), signal);
      continue;
    }

    lastMs = dueMs;
    if (running.size > 0 && spec.concurrencyPolicy === "Forbid") {
      progress(`${spec.type} is not started, because the previous one is still running`);
      continue;
    }

    const run = runFault(template, deps)
      .then(
        (found) => void impacts.push(...found),
        (error) => {
          failure = error;
        },
      )
      .finally(() => running.delete(run));
    running.add(run);
  }

  await Promise.all(running);
  if (failure) throw failure;
  return impacts;
}
