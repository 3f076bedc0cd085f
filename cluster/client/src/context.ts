import { dirname } from "node:path";
import type { BaseDeps } from "@flotilla/process";
import { realPath } from "@flotilla/process/real-path.ts";
import { requireNodeFormat } from "@flotilla/process/state-format.ts";
import { acceptsConnections } from "@flotilla/process/unix-socket.ts";
import { Channel } from "@flotilla/rpc";
import type { CommandContext, CommandSession } from "./command-context.ts";
import { Control } from "./control.ts";
import { clusterExists, connectDaemon } from "./daemon.ts";
import { resolveNamespace } from "./namespace.ts";
import { clustersIn } from "./select-cluster.ts";
import {
  type CommonOptions,
  checkStatePath,
  type HostEnvironment,
  readSettings,
  type Settings,
} from "./settings.ts";

/** The environment of commands on the host. */
export interface Context extends CommandContext, BaseDeps {
  hostEnv: HostEnvironment;
  /** Interrupts a check, an experiment, a lab or a drill, as Ctrl-C does. */
  signal: AbortSignal;
}

export interface Session extends CommandSession {
  settings: Settings;
}

export class NoClusterError extends Error {
  override name = "NoClusterError";
}

/**
 * Runs `action` with a connection to the cluster's flotillad.
 * @throws NoClusterError if the cluster doesn't exist, unless `create` is true
 */
export async function withControl<T>(
  context: Context,
  options: CommonOptions,
  action: (session: Session) => Promise<T>,
  { create = false } = {},
): Promise<T> {
  const settings = readSettings(options, context.hostEnv);
  if (!create && (await targetsHostCluster(options, settings))) {
    return withHostControl(context, settings, action);
  }
  context.selected.flags = settings.selectionFlags;
  checkStatePath(settings);
  if (!create && !clusterExists(settings)) {
    const others = options.name ? [] : clustersIn(dirname(settings.stateDir));
    const choose =
      others.length > 0 ? `choose another with --name (${others.join(", ")}), or ` : "";
    throw new NoClusterError(
      `there is no cluster "${settings.name}"; ${choose}create it with: flotilla up`,
    );
  }
  const control = await connectDaemon(settings, context.hostEnv, context.clock);
  try {
    return await action({
      settings,
      control,
      resolveNamespace: (requested) => resolveNamespace(control, settings, requested),
    });
  } finally {
    control.close();
  }
}

/**
 * The control socket of a control plane host's supervisor (`cluster/bootstrap/src/control`), the
 * directory with its kubeconfig, and the file that describes its node.
 */
const HOST_SOCKET = "/run/flotilla/control.sock";
const HOST_STATE_DIR = "/var/lib/flotilla/cluster";
const HOST_NODE_FILE = "/var/lib/flotilla/node.json";

/**
 * Returns whether the settings refer to a multi-host cluster rather than a `flotilla up` cluster.
 */
export const isMultiHost = ({ stateDir }: Settings): boolean =>
  stateDir === HOST_STATE_DIR || stateDir === realPath(HOST_STATE_DIR);

/**
 * Returns whether a command is meant for this host's multi-host cluster. On a control plane host
 * set up by `flotilla init` or `join`, its cluster is the default. `flotilla up` clusters need
 * --name there.
 */
export async function targetsHostCluster(
  options: CommonOptions,
  settings: Settings,
): Promise<boolean> {
  return (
    (isMultiHost(settings) || (!options.name && !options.stateDir)) &&
    (await acceptsConnections(HOST_SOCKET))
  );
}

/** Runs `action` with a connection to the multi-host cluster that this host belongs to. */
async function withHostControl<T>(
  context: Context,
  found: Settings,
  action: (session: Session) => Promise<T>,
): Promise<T> {
  requireNodeFormat(HOST_NODE_FILE);
  const settings = { ...found, stateDir: HOST_STATE_DIR, controlSocket: HOST_SOCKET };
  const control = new Control(new Channel(`unix://${HOST_SOCKET}`, { clock: context.clock }));
  try {
    return await action({
      settings,
      control,
      resolveNamespace: (requested) => resolveNamespace(control, settings, requested),
    });
  } finally {
    control.close();
  }
}
