import { createMergePatch } from "@flotilla/api/patch/merge-patch.ts";
import { type Clock, waitFor } from "@flotilla/base";
import { COMPONENTS } from "@flotilla/cluster-spec";
import type { ComponentFlag } from "@flotilla/rpc/control";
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

  const polling = { timeoutMs: TIMEOUT_MS, intervalMs: POLL_INTERVAL_MS };
  const hasRecovered = await waitFor(clock, polling, async () => {
    const status = await control.status();
    return [...status.nodes, ...status.components].every(({ state }) => state === "running");
  });
  if (!hasRecovered) {
    throw new Error("some cluster components have not recovered; see: flotilla status");
  }
}

/** Reverts component flags to their values before the lab. */
export async function restoreFlags(
  control: Control,
  before: readonly ComponentFlag[],
): Promise<void> {
  const { config } = await control.status();
  const patch = createFlagsPatch(config?.flags ?? [], before);
  if (Object.keys(patch).length > 0) await control.changeFlags(patch);
}

/** Returns the merge patch that makes the flags `now` equal to those in `before`. */
export function createFlagsPatch(
  now: readonly ComponentFlag[],
  before: readonly ComponentFlag[],
): Record<string, Record<string, unknown>> {
  const patch: Record<string, Record<string, unknown>> = {};
  for (const [component, { field }] of Object.entries(COMPONENTS)) {
    const changes = createMergePatch(selectValues(now, component), selectValues(before, component));
    if (Object.keys(changes).length > 0) patch[field] = changes;
  }
  return patch;
}

function selectValues(flags: readonly ComponentFlag[], component: string): Record<string, string> {
  const selected = flags.filter((flag) => flag.component === component);
  return Object.fromEntries(selected.map(({ name, value }) => [name, value]));
}
