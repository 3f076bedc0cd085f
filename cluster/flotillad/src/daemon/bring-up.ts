// What `flotilla up`, `start` and a restore do once the cluster's spec is saved. Each step checks
// what exists already, so all of them can be repeated.

import type { LaunchOptions } from "../cluster/index.ts";
import { listRestoreWarnings } from "../config/index.ts";
import { type Context, saveDesiredState, startChaosController, startServices } from "./context.ts";
import { finishPending } from "./pending.ts";
import { checkContainers } from "./up/container-checks.ts";
import { markStarting } from "./up/starting-file.ts";
import { waitForHollowNodes } from "./up/wait-hollow.ts";
import type { ReadyOptions } from "./up/wait-ready.ts";

type BringUpOptions = ReadyOptions & LaunchOptions;
type Step<Options> = (context: Context, options: Options) => void | Promise<void>;

/** The steps that start processes. When flotillad restarts, it runs only these steps. */
const LAUNCH_STEPS: readonly Step<LaunchOptions>[] = [
  startWatchdog,
  finishPending,
  startChaosController,
  launchNodes,
];

const STEPS: readonly Step<BringUpOptions>[] = [
  ...LAUNCH_STEPS,
  warnAboutFailedRestore,
  checkNodeContainers,
  startStoppedServices,
  openHostPorts,
  waitForRealNodes,
  waitForHollow,
];

/** Starts whatever isn't running, and waits until the cluster is usable. */
export async function bringUp(context: Context, options: BringUpOptions): Promise<void> {
  saveDesiredState(context.cluster, "running");
  using _starting = markStarting(context.cluster.layout);
  for (const step of STEPS) await step(context, options);
}

/** Starts whatever isn't running, without waiting for it. */
export async function launch(context: Context, options: LaunchOptions): Promise<void> {
  for (const step of LAUNCH_STEPS) await step(context, options);
}

function startWatchdog({ deps }: Context): void {
  deps.watchdog?.start();
}

function launchNodes({ cluster }: Context, options: LaunchOptions): Promise<void> {
  return cluster.launch(options);
}

function warnAboutFailedRestore({ cluster }: Context, { steps }: LaunchOptions): void {
  for (const warning of listRestoreWarnings(cluster.state)) steps.info(`Warning: ${warning}`);
}

async function checkNodeContainers({ cluster, deps }: Context): Promise<void> {
  if (!deps.driver.capabilities.managesNodes) await checkContainers(cluster);
}

async function startStoppedServices({ cluster }: Context, options: LaunchOptions): Promise<void> {
  // On blank nodes, kubeadm stops and starts the kubelets. Only `flotilla start` overrides that.
  if (!cluster.spec.blank || options.restoreManifestsOn) {
    await startServices(cluster, options.steps);
  }
}

async function openHostPorts({ cluster }: Context, { steps }: LaunchOptions): Promise<void> {
  await cluster.openPorts();
  const { registryPort } = cluster.spec;
  if (registryPort) {
    steps.info(
      `Registry: push images to localhost:${registryPort}/NAME, and use the same name in pods`,
    );
  }
}

/**
 * Waits until the real nodes are Ready, and then starts the hollow nodes, even if the wait has
 * failed. Hollow nodes start last because thousands of registrations would delay the real nodes.
 */
function waitForRealNodes({ cluster, deps, host }: Context, options: ReadyOptions): Promise<void> {
  return host.waitUntilReady(cluster, deps, options).finally(() => cluster.hollow.start());
}

function waitForHollow({ cluster, deps }: Context, options: ReadyOptions): Promise<void> {
  return waitForHollowNodes(cluster, deps.clock, options);
}
