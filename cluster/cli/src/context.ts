import { dirname } from "node:path";
import { acceptsConnections } from "@flotilla/process/unix-socket.ts";
import { Channel } from "@flotilla/rpc";
import type { ClusterConfig } from "@flotilla/rpc/control";
import type { CommandContext, CommandSession } from "./command-context.ts";
import { Control } from "./control.ts";
import { clusterExists, connectDaemon } from "./daemon.ts";
import { meantNamespace } from "./namespace.ts";
import { realPath } from "./real-path.ts";
import { clustersIn } from "./select-cluster.ts";
import { type CommonOptions, checkStatePath, type Settings, type Surroundings, settingsOf } from "./settings.ts";

/** The environment of commands on a real machine. */
export interface Context extends CommandContext {
  around: Surroundings;
}

export interface Session extends CommandSession {
  settings: Settings;
}

export class NoClusterError extends Error {
  override name = "NoClusterError";
}

/**
 * Runs `work` with a connection to the cluster's flotillad. @throws NoClusterError if the cluster doesn't exist, unless `create`
 * is true
 */
export async function withControl<T>(
  context: Context,
  options: CommonOptions,
  work: (session: Session) => Promise<T>,
  create = false,
): Promise<T> {
  const settings = settingsOf(options, context.around);
  if (!create && (await meansHostCluster(options, settings))) return withDesk(context, settings, work);
  context.meant.cluster = settings.name;
  checkStatePath(settings);
  if (!create && !clusterExists(settings)) {
    const others = options.name ? [] : clustersIn(dirname(settings.stateDir));
    const choose = others.length > 0 ? `choose another with --name (${others.join(", ")}), or ` : "";
    throw new NoClusterError(`there is no cluster "${settings.name}"; ${choose}create it with: flotilla up`);
  }
  const control = await connectDaemon(settings, context.around, context.clock);
  try {
    return await work({ settings, control, meantNamespace: (given) => meantNamespace(control, settings, given) });
  } finally {
    control.close();
  }
}

/** Where the keeper of a control plane's host answers (`cluster/bootstrap/src/control`), and where it has the kubeconfig. */
const HOST_SOCKET = "/run/flotilla/control.sock";
const HOST_FOLDER = "/var/lib/flotilla/cluster";

/** Whether a cluster over several hosts is meant, and not one of `flotilla up`. */
export const isOverHosts = ({ stateDir }: Settings): boolean => stateDir === HOST_FOLDER || stateDir === realPath(HOST_FOLDER);

/** On a host of a control plane that `flotilla init` or `join` has made, its cluster is meant. Those of `flotilla up` need --name there. */
export async function meansHostCluster(options: CommonOptions, settings: Settings): Promise<boolean> {
  return (isOverHosts(settings) || (!options.name && !options.stateDir)) && (await acceptsConnections(HOST_SOCKET));
}

/** Does the same with the cluster over several hosts to which this host belongs. */
async function withDesk<T>(context: Context, found: Settings, work: (session: Session) => Promise<T>): Promise<T> {
  const settings = { ...found, stateDir: HOST_FOLDER, controlSocket: HOST_SOCKET };
  const control = new Control(new Channel(`unix://${HOST_SOCKET}`, { clock: context.clock }));
  try {
    return await work({ settings, control, meantNamespace: (given) => meantNamespace(control, settings, given) });
  } finally {
    control.close();
  }
}

export type { ClusterConfig };
