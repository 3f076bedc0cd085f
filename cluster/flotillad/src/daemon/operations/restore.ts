// Restores a snapshot with a reboot of all nodes:
//
//   stage ─► freeze ─► gate ─► cut the power ─► commit ─► replace the files ─► bring up
//
// The nodes stay frozen from the undo snapshot until they are off, so they acknowledge no write that
// it lacks. They are off before the commit, so a committed restore erases nothing newer, however
// long flotillad is down. `snapshots/restore.ts` has the steps themselves.

import { errorMessage } from "@flotilla/base";
import { Steps } from "@flotilla/control";
import { DataLossError, UsageError } from "@flotilla/control/errors.ts";
import { isRestoring } from "../../config/index.ts";
import { createRefusal, Gate, type Loss } from "../../gate/index.ts";
import { discardStaged, type Restore, readyPods, whileFrozen } from "../../snapshots/index.ts";
import { bringUp } from "../bring-up.ts";
import { type Command, type Context, startChaosController, stopFaults } from "../context.ts";
import { stopAll } from "../power.ts";
import { retryUnavailable, type Startup } from "../up/wait.ts";

const LOSSES: readonly Loss[] = [{ kind: "cluster" }];

/**
 * Resolves when the pods that were Ready in the snapshot are Ready again.
 * @throws DataLossError or UsageError before the commit, or any other Error after it
 */
export async function restoreWithReboot(
  context: Context,
  restore: Restore,
  command: Command,
  { isRestoredInPlace = false } = {},
): Promise<void> {
  try {
    await restore.stage(command.steps, command.canceled);
    await stopFaults(context);
    await passGateAndCommit(context, restore, command);
  } catch (error) {
    return abandonRestore(context, error, { isRestoredInPlace });
  }
  await finishAndBringUp(context, restore, command);
}

async function passGateAndCommit(
  { cluster, deps }: Context,
  restore: Restore,
  { gate, canceled }: Command,
): Promise<void> {
  // This restore replaces one that has never finished, so there is nothing more to lose.
  if (isRestoring(cluster.state)) return restore.commit(Gate.resume(cluster.state));

  const commit = async (signal: AbortSignal, { isFrozen }: { isFrozen: boolean }) => {
    const images = restore.listReplacedImages();
    const permit = await gate.pass(LOSSES, { signal, isFrozen, images });
    signal.throwIfAborted();
    await restore.commit(permit);
  };
  if (!gate.needsSnapshot) return commit(canceled, { isFrozen: false });

  try {
    await whileFrozen(deps.clock, cluster.all(), canceled, (frozen) =>
      commit(frozen, { isFrozen: true }),
    );
  } catch (error) {
    // A committed restore can't be canceled.
    if (isRestoring(cluster.state)) return;
    const couldNotFreeze =
      gate.needsSnapshot && !canceled.aborted && !(error instanceof DataLossError);
    throw couldNotFreeze ? createRefusal(LOSSES, error) : error;
  }
}

/** Completes a committed restore. After a failure, flotillad keeps trying in the background. */
export async function finishAndBringUp(
  context: Context,
  restore: Restore,
  startup: Startup,
): Promise<void> {
  const { steps, timeoutMs, signal } = startup;
  const { name, down } = restore.snapshot;
  const { clock, watchdog } = context.deps;

  watchdog?.start();
  try {
    await restore.finish(steps);
  } catch (error) {
    context.resumeLater();
    throw new Error(
      `${errorMessage(error)}. Snapshot "${name}" is intact, and flotillad keeps trying to restore it`,
      { cause: error },
    );
  }

  const deadlineMs = clock.monotonic() + timeoutMs;
  try {
    await bringUp(context, startup);
    await retryUnavailable(clock, deadlineMs, () => restore.verifyObjects());
    await waitForRestoredPods(context, readyPods(restore.keys, down), {
      steps,
      signal,
      deadlineMs,
    });
  } catch (error) {
    throw new Error(
      `snapshot "${name}" is restored, but the cluster isn't ready: ${errorMessage(error)}`,
      { cause: error },
    );
  }
  steps.info(`Restored snapshot "${name}"`);
}

/** Waits until the pods with these UIDs are Ready. */
export function waitForRestoredPods(
  { cluster, deps, host }: Context,
  uids: readonly string[],
  { steps, signal, deadlineMs }: { steps: Steps; signal: AbortSignal; deadlineMs: number },
): Promise<void> {
  const { deniesHostAccess = false } = cluster.spec;
  const podDeps = { ...deps, client: cluster.apiClient(), signal, deniesHostAccess };
  return host.waitForPods(podDeps, uids, steps, deadlineMs);
}

/** Cleans up after a restore that has failed and won't be retried, and throws the reason. */
export async function abandonRestore(
  context: Context,
  error: unknown,
  { isRestoredInPlace = false } = {},
): Promise<never> {
  const { cluster, deps } = context;
  const { desired, down, pending } = cluster.state;
  await discardStaged(deps.clock, cluster.all());

  if (desired === "stopped") {
    // Staging has started the agents.
    await stopAll(context, new Steps(deps.clock, () => {}));
  } else {
    startChaosController(context);
    const hasLostPower = cluster
      .all()
      .some(({ name, state }) => state === "dead" && !down.includes(name));
    if (hasLostPower) context.resumeLater();
  }

  let outcome = "unchanged";
  if (isRestoredInPlace) {
    outcome = "restored, but not ready";
  } else if (pending?.kind === "failed-restore") {
    outcome = "partly restored; repeat the restore";
  }
  // The client says that nothing was erased.
  else if (error instanceof DataLossError) {
    throw error;
  }
  throw new UsageError(`${errorMessage(error)}. The cluster is ${outcome}`, { cause: error });
}
