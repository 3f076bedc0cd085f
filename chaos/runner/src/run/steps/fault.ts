import { sleep, waitFor } from "@flotilla/base";
import type { Template } from "@flotilla/chaos-experiment";
import {
  durationToMs,
  type FaultContext,
  type FaultKind,
  faultKind,
  type Injection,
  NoTargetError,
  roleReferences,
} from "@flotilla/chaos-experiment";
import type { RunResult } from "../../measure/verdict.ts";
import { LeasedFault } from "../leased-fault.ts";
import type { StepDeps } from "./deps.ts";

const SEARCH_MS = 5000;
/** How long to search for targets that an earlier fault may have taken down. */
const SEARCH_AFTER_FAULT_MS = 60_000;
const SEARCH_INTERVAL_MS = 200;

/**
 * Injects a fault into its targets, waits for its deadline, and heals it. Resolves to the impacts
 * that it took effect.
 */
export async function runFault(template: Template, deps: StepDeps): Promise<RunResult["impacts"]> {
  const kind = faultKind(template.templateType);
  const startMs = deps.clock.monotonic();
  const { name, deadline, untilFailover } = template;
  const injections = await findTargets(kind, template, deps);

  const over = new AbortController();
  // This notes the role's holders, which the injection may already change.
  const failover = untilFailover
    ? deps.waitForFailover(untilFailover, over.signal).finally(() => over.abort())
    : undefined;

  // Wait for all injections even if some fail, so that the successful ones are healed.
  const results = await Promise.allSettled(
    injections.map((injection) => inject(injection, startMs, deps)),
  );
  const injected = results
    .filter((result) => result.status === "fulfilled")
    .map(({ value }) => value);
  const failure = results.find((each) => each.status === "rejected");

  const stopped = AbortSignal.any(
    injected.map((fault) => fault.stopped).filter((signal) => signal !== undefined),
  );
  if (deadline && !failure) {
    await sleep(
      deps.clock,
      durationToMs(deadline),
      AbortSignal.any([deps.signal, stopped, over.signal]),
    );
  }
  over.abort();
  const impacts = await Promise.all(injected.map(({ end }) => end()));

  if (failure) throw failure.reason;
  if (stopped.aborted) throw new Error("the fault was healed manually before it expired");
  if ((await failover) === false) {
    deps.report({
      kind: "unproven",
      reason: `no other pod took over the role ${untilFailover} while step ${name} lasted`,
    });
  }
  return impacts;
}

function findTargets(
  kind: FaultKind<unknown>,
  template: Template,
  deps: StepDeps,
): Promise<Injection[]> {
  const spec = template[kind.field];
  const roles = roleReferences(kind.schema, spec).map(({ name }) => name);
  if (template.untilFailover) roles.push(template.untilFailover);

  const choose = (context: FaultContext) => kind.injections(spec, context);
  return searchTargets(roles, deps, choose, ({ isTargetDown }) => isTargetDown === true);
}

/**
 * Selects a fault's targets. It retries if there is no target, since a leader election may be in
 * progress.
 * @param isDown whether to wait for a target that an earlier fault has taken down
 * @throws NoTargetError, UnresolvedRoleError
 */
export async function searchTargets<T>(
  roles: readonly string[],
  { clock, context, hasInjected, signal }: StepDeps,
  choose: (context: FaultContext) => T[],
  isDown: (target: T) => boolean = () => false,
): Promise<T[]> {
  const isAfterFault = hasInjected();
  const timeoutMs = isAfterFault ? SEARCH_AFTER_FAULT_MS : SEARCH_MS;

  let targets: T[] = [];
  let failure: NoTargetError | undefined;
  const polling = { timeoutMs, intervalMs: SEARCH_INTERVAL_MS, signal };
  const isFound = await waitFor(clock, polling, async () => {
    try {
      targets = choose(await context(roles, signal));
      failure = undefined;
      const mayRestart = isAfterFault && targets.some(isDown);
      return !mayRestart;
    } catch (error) {
      if (!(error instanceof NoTargetError)) throw error;
      failure = error;
      return false;
    }
  });
  if (failure) throw failure;
  return !isFound && signal.aborted ? [] : targets;
}

interface InjectedFault {
  /** Heals the fault and returns its impact. */
  end: () => Promise<RunResult["impacts"][number]>;
  /** Aborts if the fault is healed externally. */
  stopped?: AbortSignal;
}

/**
 * Injects the fault into one target.
 * @param startMs when the step began
 */
async function inject(
  injection: Injection,
  startMs: number,
  deps: StepDeps,
): Promise<InjectedFault> {
  const { control, clock, owner, progress } = deps;
  const { what } = injection;
  const watched = await deps.onInjection(injection);
  if (injection.kind === "once") {
    const { message: effect, atMs: reportedMs } = await injection.run();
    const atMs = watched.injected(reportedMs);
    progress(`${effect}${what.endsWith(", the leader") ? ", the leader" : ""}`, atMs);
    return { end: async () => ({ what, effect, tookEffect: true, delayMs: atMs - startMs }) };
  }
  const fault = await LeasedFault.begin(control, clock, injection.fault, owner);
  const atMs = watched.injected(fault.sinceMs);
  progress(fault.tookEffect ? `${what}: ${fault.effect}` : what, atMs);
  const end = async () => {
    const endMs = clock.monotonic();
    const { effect, tookEffect, lostBecause } = await fault.release();
    if (lostBecause) {
      deps.report({ kind: "unproven", reason: `the fault on ${what} ended early: ${lostBecause}` });
    }
    const healMs = clock.monotonic() - endMs;
    watched.healed();
    progress(`healed ${what} (the fault: ${effect})`);
    return { what, effect, tookEffect, delayMs: atMs - startMs, healMs };
  };
  return { end, stopped: fault.stopped };
}
