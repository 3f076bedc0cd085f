// A temporary cluster is where a command runs copies of the user's workloads.
//
// Invariants:
// 1. The user's cluster is only read. The temporary one has its own images, and so always uses the
//    process runtime: Docker's images and pulls are shared with everything else on the host.
// 2. No other command selects it, because it is in a directory of its own. It enters no kubeconfig,
//    and takes none of the ports and CIDRs that the user's clusters prefer.
// 3. It doesn't outlive its command, unless the user keeps it. A waiting process deletes it if the
//    command is killed. If that dies too, as in a reboot, the cluster's owner lock is free, and
//    `removeAbandonedClusters` deletes it.

import { existsSync, readdirSync, renameSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { errorMessage, raceAbort, randomName, shellQuote, unlessErrorCode } from "@flotilla/base";
import { type ClusterPatch, clusterLayout, getTemporaryDirectory } from "@flotilla/cluster-spec";
import { systemRandom } from "@flotilla/process";
import { CLUSTER_DIRECTORY } from "@flotilla/process/cluster-directory.ts";
import { tryLock } from "@flotilla/process/file-lock.ts";
import { claimDirectory } from "@flotilla/process/owned-directory.ts";
import { ControlService } from "@flotilla/rpc/control";
import { display } from "./command-context.ts";
import { kubectlCommand } from "./container-hints.ts";
import type { Context } from "./context.ts";
import type { Control } from "./control.ts";
import { connectDaemon, removeAfterExit, runRemoval } from "./daemon.ts";
import { dockerEndpoint } from "./docker-context.ts";
import { UsageError } from "./errors.ts";
import { clustersIn } from "./select-cluster.ts";
import { checkStatePath, readSettings, type Settings } from "./settings.ts";

/** The file in a cluster's directory that its command keeps locked. A kept cluster has none. */
const OWNER_LOCK = "owner.lock";
/** The first ports that are tried on 127.0.0.1. */
const PORTS = { apiServerPort: 16443, servicesPort: 17080 };
const START_TIMEOUT_MS = 300_000;

/** The values of the flags that `temporaryClusterOptions` adds. */
export interface TemporaryClusterFlags {
  keep?: boolean;
  allowEgress?: string[];
}

export interface TemporaryClusterOptions extends TemporaryClusterFlags {
  /** The beginning of the cluster's name, such as "check". */
  purpose: string;
  /** The user's cluster, which need not exist. It provides images and registry settings. */
  userSettings: Settings;
  /** What differs from the defaults of `flotilla up`. */
  config?: Pick<
    ClusterPatch,
    "controlPlanes" | "workers" | "upstream" | "failover" | "flags" | "cloud"
  >;
  /** Creates the cluster from an exported snapshot, as `flotilla up --from` does. */
  cloneFrom?: {
    /**
     * Writes the archive. The path is in the cluster's directory, and is deleted with it.
     * @returns the images that the archive's pods use, which are added to `images`
     */
    write: (file: string) => Promise<string[]>;
    allowHostAccess: boolean;
  };
  /** How long to wait until the cluster is ready. */
  timeoutMs?: number;
  /** The images that pods will use. Those that the user has are copied instead of pulled. */
  images?: readonly string[];
  /** Archives of `docker save` to load. */
  imageArchives?: readonly string[];
  /** Cancels the creation. */
  signal?: AbortSignal;
}

/** A running temporary cluster. Disposing of it deletes the cluster, unless the user keeps it. */
export interface TemporaryCluster extends AsyncDisposable {
  settings: Settings;
  /** The connection to the cluster's flotillad. */
  control: Control;
  controlSocket: string;
  /** The path of the administrator's kubeconfig. */
  kubeconfig: string;
  dashboardUrl: string;
}

/**
 * Creates a temporary cluster, waits until it is ready, and prints the URL of its dashboard. If
 * that fails, nothing remains, unless the user keeps the cluster.
 * @throws ControlError, UsageError, or the reason of `options.signal`
 */
export async function createTemporaryCluster(
  context: Context,
  options: TemporaryClusterOptions,
): Promise<TemporaryCluster> {
  const { purpose, userSettings, keep, signal } = options;
  const settings = getTemporarySettings(
    context,
    userSettings,
    `${purpose}-${randomName(systemRandom)}`,
  );
  const { adminKubeconfig } = clusterLayout(settings.stateDir);
  checkStatePath(settings);
  await removeAbandonedClusters(context, userSettings);
  signal?.throwIfAborted();

  context.printErr(`Creating the temporary cluster ${settings.name}\n`);
  await using cleanup = new AsyncDisposableStack();
  if (keep) {
    // A command that crashes or is killed never gets to its final message.
    const down = formatCommand(context, settings, "down");
    context.printErr(`It will be kept. To delete it afterwards, run\n  ${down}\n`);
    cleanup.defer(() => context.printErr(describeKept(context, settings)));
  } else {
    cleanup.use(ownCluster(context, settings));
  }

  const control = await connectDaemon(settings, context.hostEnv, context.clock);
  cleanup.defer(() => control.close());
  const started = bringUp(context, control, settings, options);
  await (signal ? raceAbort(signal, started) : started);

  const { url: dashboardUrl } = await control.call(ControlService.dashboard, { once: false });
  context.printErr(`Watch it at ${dashboardUrl}\n`);

  const resources = cleanup.move();
  return {
    settings,
    control,
    controlSocket: settings.controlSocket,
    kubeconfig: adminKubeconfig,
    dashboardUrl,
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  };
}

/** Deletes the temporary clusters whose commands have ended. Failures are printed as warnings. */
export async function removeAbandonedClusters(
  context: Context,
  userSettings: Settings,
): Promise<void> {
  const directory = getTemporaryDirectory(clusterLayout(userSettings.stateDir).home);
  const names =
    unlessErrorCode(["ENOENT", "ENOTDIR", "EACCES"], () => readdirSync(directory)) ?? [];

  for (const name of names) {
    const lockFile = join(directory, name, OWNER_LOCK);
    try {
      const unlock = existsSync(lockFile) ? tryLock(lockFile, "exclusive") : undefined;
      if (!unlock) continue;
      await remove(context, getTemporarySettings(context, userSettings, name));
      unlock();
    } catch (error) {
      // Another process may be deleting the cluster.
      if (existsSync(lockFile)) context.printErr(`Warning: ${lockFile}: ${errorMessage(error)}\n`);
    }
  }
}

/** Returns the directories of the temporary clusters that the user has kept. */
export function listKeptClusters(userSettings: Settings): string[] {
  const directory = getTemporaryDirectory(clusterLayout(userSettings.stateDir).home);
  return clustersIn(directory)
    .map((name) => join(directory, name))
    .filter((path) => !existsSync(join(path, OWNER_LOCK)));
}

function getTemporarySettings(
  { hostEnv }: Context,
  userSettings: Settings,
  name: string,
): Settings {
  const stateDir = getTemporaryDirectory(clusterLayout(userSettings.stateDir).home);
  const kubeconfig = clusterLayout(join(stateDir, name)).adminKubeconfig;
  return readSettings({ name, stateDir, kubeconfig, output: userSettings.output }, hostEnv);
}

/** Creates the cluster's directory, and ties it to this process. Disposing deletes the cluster. */
function ownCluster(context: Context, settings: Settings): AsyncDisposable {
  const cancelRemoval = removeAfterExit(settings, context.hostEnv);
  claimDirectory(settings.stateDir, CLUSTER_DIRECTORY);

  // The file only gets its name once it is locked, so the cluster never looks abandoned.
  const lockFile = join(settings.stateDir, OWNER_LOCK);
  const unlock = tryLock(`${lockFile}.new`, "exclusive");
  renameSync(`${lockFile}.new`, lockFile);

  return {
    async [Symbol.asyncDispose]() {
      // After a failure, the waiting process gets another try.
      if (await remove(context, settings)) cancelRemoval();
      unlock?.();
    },
  };
}

async function bringUp(
  context: Context,
  control: Control,
  { name, stateDir }: Settings,
  options: TemporaryClusterOptions,
): Promise<void> {
  const { userSettings, cloneFrom, imageArchives = [] } = options;
  const path = join(stateDir, "snapshot.tar.zst");
  const images = [...(options.images ?? []), ...((await cloneFrom?.write(path)) ?? [])];

  const imageSources = {
    sourceStateDir: userSettings.stateDir,
    dockerEndpoint: findDockerEndpoint(context),
    names: images,
    archives: imageArchives.map((archive) => resolve(archive)),
  };
  await control.callWithProgress(ControlService.copyImages, imageSources, display(context));

  const patch: ClusterPatch = {
    ...options.config,
    name,
    networking: PORTS,
    runtime: "process",
    isolation: { allowedEgress: options.allowEgress ?? [] },
  };
  const cluster = {
    patch: JSON.stringify(patch),
    noInstall: context.hostEnv.noInstall,
    allowHostAccess: cloneFrom?.allowHostAccess,
  };
  const request = { cluster, timeoutMs: options.timeoutMs ?? START_TIMEOUT_MS };
  if (!cloneFrom) return control.callWithProgress(ControlService.up, request, display(context));

  const clone = { ...request, path };
  await control.callWithProgress(ControlService.clone, clone, display(context));
  rmSync(path);
}

/**
 * Returns "" if the user's Docker context doesn't exist, since Docker is only a source of images.
 */
function findDockerEndpoint({ hostEnv }: Context): string {
  try {
    return dockerEndpoint(hostEnv);
  } catch (error) {
    if (error instanceof UsageError) return "";
    throw error;
  }
}

/**
 * Deletes a temporary cluster. Resolves to whether the cluster is gone. A failure doesn't change
 * the command's result.
 */
async function remove(context: Context, settings: Settings): Promise<boolean> {
  try {
    for (const warning of await runRemoval(settings, context.hostEnv)) {
      context.printErr(`Warning: ${warning}\n`);
    }
    return true;
  } catch (error) {
    if (!existsSync(settings.stateDir)) return true;
    const command = formatCommand(context, settings, "down");
    context.printErr(`Warning: ${errorMessage(error)}. To try again, run\n  ${command}\n`);
    return false;
  }
}

function describeKept(context: Context, settings: Settings): string {
  const { adminKubeconfig } = clusterLayout(settings.stateDir);
  const kubectl = kubectlCommand(context.hostEnv);
  return [
    `The temporary cluster ${settings.name} was kept. To inspect it, run`,
    `  ${kubectl} --kubeconfig ${shellQuote(adminKubeconfig)} get pods -A`,
    `  ${formatCommand(context, settings, "status")}`,
    "To delete it, run",
    `  ${formatCommand(context, settings, "down")}`,
    "",
  ].join("\n");
}

function formatCommand({ hostEnv }: Context, { name, stateDir }: Settings, verb: string): string {
  const directory = getTemporaryDirectory(clusterLayout(stateDir).home);
  return `${hostEnv.command} ${verb} --name ${name} --state-dir ${shellQuote(directory)}`;
}
