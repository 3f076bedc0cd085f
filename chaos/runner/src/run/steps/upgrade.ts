import { NOTHING_HIT } from "@flotilla/chaos-experiment";
import type { RunResult } from "../../measure/verdict.ts";
import type { StepDeps } from "./deps.ts";

const WHAT = "the control plane";

/**
 * Runs `flotilla upgrade`. For the measurements, it is a fault that lasts until it is complete.
 * @param source a version, or the absolute path of a directory
 */
export async function runUpgrade(source: string, deps: StepDeps): Promise<RunResult["impacts"]> {
  const { clock, control, progress, signal } = deps;
  const run = async () => {
    await control.upgrade(source, progress, signal);
    return { message: `upgraded to ${(await control.status()).distribution}`, atMs: clock.now() };
  };

  // This only announces the upgrade to the measurements, as if it were a fault. It is run below.
  const target = { id: WHAT, what: WHAT, hits: NOTHING_HIT, predicate: "began its upgrade" };
  const watched = await deps.onInjection({ ...target, kind: "once", run });
  watched.injected(clock.now());
  const { message: effect } = await run().finally(() => watched.healed());

  return [{ what: WHAT, effect, tookEffect: true, delayMs: 0, healMs: 0 }];
}
