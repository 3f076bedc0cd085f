import { type Clock, sleep } from "@flotilla/base";
import type { FlagChange } from "@flotilla/rpc/control";
import type { Control } from "./control.ts";

const TIMEOUT_MS = 60_000;
const POLL_INTERVAL_MS = 200;

/**
 * Removes all faults, resumes or starts paused, stopped and killed nodes and components, and waits
 * until they are running.
 */
export async function restore(control: Control, clock: Clock): Promise<void> {
  await control.heal();
  const { nodes, components } = await control.status();
  const paused = components
    .filter(({ state }) => state === "paused")
    .map(({ component, node }) => `${component}@${node}`);
  await Promise.all([
    ...nodes.map(({ name, state }) => {
      if (state === "paused") return control.resume(name);
      return state === "running" ? undefined : control.start(name);
    }),
    ...paused.map((target) => control.resume(target).catch(() => {})), // the component may have exited, or resumed with its node
  ]);
  const endMs = clock.monotonic() + TIMEOUT_MS;
  while (clock.monotonic() < endMs) {
    const status = await control.status();
    if ([...status.nodes, ...status.components].every(({ state }) => state === "running")) return;
    await sleep(clock, POLL_INTERVAL_MS);
  }
  throw new Error("some cluster components have not recovered; see: flotilla status");
}

/** Reverts component flags to their values before the lab. */
export async function restoreFlags(control: Control, before: readonly FlagChange[]): Promise<void> {
  const { config } = await control.status();
  const changes = flagChanges(config?.flags ?? [], before);
  if (changes.length > 0) await control.changeFlags(changes);
}

/** Returns the changes that make the flags `now` equal to those in `before`. */
export function flagChanges(
  now: readonly FlagChange[],
  before: readonly FlagChange[],
): FlagChange[] {
  const isSame = (a: FlagChange, b: FlagChange) => a.component === b.component && a.name === b.name;
  const added = now.filter((flag) => !before.some((old) => isSame(old, flag)));
  const changed = before.filter(
    (old) => !now.some((flag) => isSame(old, flag) && old.value === flag.value),
  );
  return [...added.map((flag) => ({ ...flag, remove: true })), ...changed];
}
