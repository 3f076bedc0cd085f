import type { Clock } from "@flotilla/base";
import type { Experiment } from "@flotilla/chaos-experiment";
import { durationToMs } from "@flotilla/chaos-experiment";
import type { RequestDeps } from "../watch/attempt.ts";
import { commandAttempt } from "../watch/command.ts";
import { tryOnce } from "../watch/repeat.ts";

interface Deps {
  clock: Clock;
  requests: Pick<RequestDeps, "env">;
  progress: (text: string, atMs: number) => void;
  signal: AbortSignal;
}

/**
 * Runs the commands of `spec.beforeFaults`.
 * @throws Error if one fails or times out
 */
export async function runBeforeFaults(
  { spec }: Experiment,
  { clock, requests, progress, signal }: Deps,
): Promise<void> {
  for (const { name, command, timeout } of spec.beforeFaults ?? []) {
    signal.throwIfAborted();
    progress(`before the faults: ${name}`, clock.monotonic());
    const { error } = await tryOnce(
      clock,
      commandAttempt(command, requests.env),
      durationToMs(timeout),
      signal,
    );
    if (error !== undefined) throw new Error(`before the faults, "${name}" failed: ${error}`);
  }
}
