// `flotilla start` and `stop`. Neither erases anything.

import { Steps } from "@flotilla/control";
import { UsageError } from "@flotilla/control/errors.ts";
import { Progress_State } from "@flotilla/rpc/control";
import { PowerRequest_Action } from "@flotilla/rpc/node";
import { bringUp } from "./bring-up.ts";
import { type Context, saveDesiredState, stopFaults } from "./context.ts";
import { isDuringDrill, powerOnForDrill } from "./during-drill.ts";
import { finishPending } from "./pending.ts";
import type { Startup } from "./up/wait.ts";
import { hollowNodesReady } from "./up/wait-hollow.ts";

/** Starts all nodes, also those that were stopped or killed individually. */
export async function startAll(context: Context, startup: Startup): Promise<void> {
  const { cluster, deps, host } = context;
  await host.warnAboutHost(cluster, deps, startup.steps);
  cluster.state.down = [];
  if (isDuringDrill(context)) return powerOnForDrill(context, startup.steps);
  const restoreManifestsOn = cluster.all().map(({ name }) => name);
  await bringUp(context, { ...startup, restoreManifestsOn });
}

/** Starts one real or hollow node, and waits until it is Ready. */
export async function startNode(context: Context, name: string, startup: Startup): Promise<void> {
  const { cluster, deps, host } = context;
  const { steps, timeoutMs, signal } = startup;
  await finishPending(context, startup);
  if (cluster.hollow.has(name)) return startHollowNode(context, name, startup);

  const node = cluster.requireNode(name);
  cluster.setDown(name, false);
  if (isDuringDrill(context)) {
    await powerOnForDrill(context, steps);
    return node.start(); // throws the reason if the node can't start
  }
  saveDesiredState(cluster, "running");

  const infoOnly = new Steps(deps.clock, ({ state, message }) => {
    if (state === Progress_State.INFO) steps.info(message);
  });
  await steps.step("start", `Starting ${name}`, async () => {
    await cluster.launch({ steps: infoOnly, restoreManifestsOn: [name] });
    await cluster.hollow.start();
    await node.start(); // throws the reason if the node can't start

    const disabled = await node.startServices();
    for (const message of disabled) steps.info(message);
    if (disabled.length === 0) {
      await host.waitForNode(cluster, name, { clock: deps.clock, timeoutMs, signal });
    }
  });
}

function startHollowNode(
  { cluster, deps: { clock } }: Context,
  name: string,
  { steps, timeoutMs, signal }: Startup,
): Promise<void> {
  if (cluster.state.desired !== "running" || !cluster.isPrepared) {
    throw new UsageError("the cluster is not running; start it with: flotilla start");
  }
  return steps.step("start", `Starting ${name}`, async () => {
    await cluster.hollow.setPower([name], "running");
    await hollowNodesReady(cluster, { clock, signal }, clock.monotonic() + timeoutMs);
  });
}

/** Shuts one real or hollow node down. It stays down until it is started explicitly. */
export function stopNode({ cluster }: Context, name: string, steps: Steps): Promise<void> {
  const { hollow } = cluster;
  if (hollow.has(name)) {
    return steps.step("stop", `Stopping ${name}`, () => hollow.setPower([name], "dead"));
  }
  const node = cluster.requireNode(name);
  cluster.setDown(name, true);
  return steps.step("stop", `Stopping ${name}`, () => node.powerOff(PowerRequest_Action.SHUT_DOWN));
}

/** Stops the whole cluster, and then flotillad. */
export async function stopAll(context: Context, steps: Steps): Promise<void> {
  const { cluster, deps } = context;
  await stopFaults(context);
  saveDesiredState(cluster, "stopped");
  await deps.watchdog?.stop(0);
  await steps.step("stop", "Stopping all nodes", () => cluster.stop());
  deps.exit();
}
