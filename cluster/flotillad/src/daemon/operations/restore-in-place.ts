// Restores a snapshot, or one of its namespaces, while the nodes keep running:
//
//   stage ─► freeze ─► gate ─► commit ─► replace pods, volumes and objects ─► thaw
//
// If flotillad is killed, the nodes thaw, and the user may write new data. So the next flotillad
// doesn't resume with the old permit, but starts over at the gate.
// `snapshots/restore-in-place.ts` has the steps themselves.

import { errorMessage } from "@flotilla/base";
import { DataLossError } from "@flotilla/control/errors.ts";
import { getScopeLoss } from "../../gate/index.ts";
import { InPlaceRestore, Restore } from "../../snapshots/index.ts";
import {
  type Command,
  type Context,
  startChaosController,
  startServices,
  stopFaults,
} from "../context.ts";
import type { Startup } from "../up/wait.ts";
import { abandonRestore, restoreWithReboot, waitForRestoredPods } from "./restore.ts";

/** How far `replace` has come. */
type Outcome =
  /** `pods` has the UIDs of those that should become Ready. */
  { kind: "replaced"; pods: string[] } | { kind: "unchanged" | "partly-replaced"; error: unknown };

/** Restores the whole cluster in place, and falls back to a reboot if that doesn't work. */
export async function restoreInPlace(
  context: Context,
  restore: Restore,
  command: Command,
): Promise<void> {
  const { steps, canceled, timeoutMs } = command;
  const reboot = (error: unknown, rest: Command, { isRestoredInPlace = false } = {}) => {
    steps.info(`Rebooting the nodes, because ${errorMessage(error)}`);
    // The nodes have thawed, so clients may have written what no snapshot has.
    command.gate.expire();
    return restoreWithReboot(context, restore, rest, { isRestoredInPlace });
  };

  const inPlace = new InPlaceRestore(context.snapshots, context.cluster, restore, "");
  const outcome = await replace(context, restore, inPlace, command);

  switch (outcome.kind) {
    case "unchanged":
      if (canceled.aborted || outcome.error instanceof DataLossError) {
        return abandonRestore(context, outcome.error);
      }
      return reboot(outcome.error, command);

    case "partly-replaced":
      await giveUp(context, command);
      return reboot(outcome.error, { ...command, canceled: command.signal });

    case "replaced":
      restore.markFinished();
      try {
        // The other half is for the reboot.
        await wait(context, inPlace, outcome.pods, { ...command, timeoutMs: timeoutMs / 2 });
      } catch (error) {
        if (canceled.aborted) {
          const { name } = restore.snapshot;
          throw new Error(
            `snapshot "${name}" is restored, but the wait for its pods was interrupted`,
            { cause: error },
          );
        }
        return reboot(error, command, { isRestoredInPlace: true });
      }
      steps.info(`Restored snapshot "${restore.snapshot.name}" in place`);
  }
}

/**
 * Restores one namespace in place. It can't fall back to a reboot, which would discard the changes
 * in all other namespaces.
 */
export async function restoreNamespace(
  context: Context,
  restore: Restore,
  namespace: string,
  command: Command,
): Promise<void> {
  const inPlace = new InPlaceRestore(context.snapshots, context.cluster, restore, namespace);
  const outcome = await replace(context, restore, inPlace, command);

  if (outcome.kind !== "replaced") {
    const cause = outcome.error;
    if (cause instanceof DataLossError) return abandonRestore(context, cause);

    const message = `the namespace ${namespace} can't be restored: ${errorMessage(cause)}`;
    if (outcome.kind === "partly-replaced") await giveUp(context, command);
    return abandonRestore(context, new Error(message, { cause }));
  }
  context.cluster.clearPending();

  await wait(context, inPlace, outcome.pods, command).catch((error) => {
    throw new Error(
      `the namespace ${namespace} is restored, but isn't ready: ${errorMessage(error)}`,
      { cause: error },
    );
  });
  command.steps.info(
    `Restored the namespace ${namespace} from snapshot "${restore.snapshot.name}"`,
  );
}

/**
 * Repeats a restore in place during which flotillad was killed. The nodes must have been started.
 * It tries only once, so that the restore doesn't surprise the user much later.
 */
export async function repeatInterruptedRestore(context: Context, startup: Startup): Promise<void> {
  const { cluster, snapshots } = context;
  const { steps, signal } = startup;
  const { pending } = cluster.state;
  if (pending?.kind !== "restore-in-place") return;
  const { snapshot: name, namespace } = pending;
  cluster.markRestoreFailed();

  await startServices(cluster, steps);
  const restore = await Restore.open(snapshots, cluster, { name, steps });
  await new InPlaceRestore(snapshots, cluster, restore, namespace).waitForComponents();

  const gate = context.createGate(`snapshot restore ${name} (resumed)`, steps);
  const command = { ...startup, gate, canceled: signal };
  if (namespace) {
    await restoreNamespace(context, restore, namespace, command);
  } else {
    await restoreWithReboot(context, restore, command);
  }
}

async function replace(
  context: Context,
  restore: Restore,
  inPlace: InPlaceRestore,
  { steps, gate, canceled }: Command,
): Promise<Outcome> {
  const { namespace } = inPlace;
  const pending = { kind: "restore-in-place", snapshot: restore.snapshot.name, namespace } as const;

  let isCommitted = false;
  const passGateAndCommit = async (signal: AbortSignal) => {
    const images = restore.listReplacedImages();
    const permit = await gate.pass([getScopeLoss(namespace)], { signal, isFrozen: true, images });
    signal.throwIfAborted();
    context.cluster.commit(pending, permit);
    isCommitted = true;
    return permit;
  };

  try {
    await stopFaults(context);
    // A fallback to a reboot needs the revision.
    if (!namespace) await restore.chooseRevision();
    return { kind: "replaced", pods: await inPlace.run(steps, canceled, passGateAndCommit) };
  } catch (error) {
    return { kind: isCommitted ? "partly-replaced" : "unchanged", error };
  }
}

/** Gives up on a committed restore, and lets the cluster run as it is. */
async function giveUp({ cluster }: Context, { steps }: Command): Promise<void> {
  // The disk may be full, or an agent down.
  await Promise.allSettled([
    (async () => cluster.markRestoreFailed())(),
    startServices(cluster, steps),
  ]);
}

async function wait(
  context: Context,
  inPlace: InPlaceRestore,
  pods: readonly string[],
  { steps, timeoutMs, canceled }: Command,
): Promise<void> {
  startChaosController(context);
  const deadlineMs = context.deps.clock.monotonic() + timeoutMs;
  await waitForRestoredPods(context, pods, { steps, signal: canceled, deadlineMs });
  await inPlace.waitForComponents();
}
