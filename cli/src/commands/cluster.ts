import { dirname } from "node:path";
import { display } from "@flotilla/cluster-client/command-context.ts";
import { type Context, targetsHostCluster } from "@flotilla/cluster-client/context.ts";
import { addContext, removeContexts } from "@flotilla/cluster-client/context-files.ts";
import { clusterExists, runRemoval, waitForDaemonExit } from "@flotilla/cluster-client/daemon.ts";
import { UsageError } from "@flotilla/cluster-client/errors.ts";
import {
  currentContextIn,
  findContextFile,
  readKubeconfig,
} from "@flotilla/cluster-client/kubeconfig-file.ts";
import { clustersIn, isCluster } from "@flotilla/cluster-client/select-cluster.ts";
import {
  type CommonOptions,
  readSettings,
  type Settings,
} from "@flotilla/cluster-client/settings.ts";
import {
  listKeptClusters,
  removeAbandonedClusters,
} from "@flotilla/cluster-client/temporary-cluster.ts";
import { resolveSource } from "@flotilla/cluster-spec/releases.ts";
import { powerCommands } from "@flotilla/portable-commands";
import { common, count, DISCARD_HELP } from "@flotilla/portable-commands/common.ts";
import { CLUSTER_DIRECTORY } from "@flotilla/process/cluster-directory.ts";
import { ForeignDirectoryError, readOwnership } from "@flotilla/process/owned-directory.ts";
import { ControlService } from "@flotilla/rpc/control";
import type { Command } from "commander";
import { upCommand } from "./up.ts";

/** Adds the cluster lifecycle commands: up, upgrade, down, start and stop. */
export function clusterCommands(program: Command, context: Context): void {
  upCommand(program, context);

  common(program.command("upgrade <version|directory>"))
    .summary("Upgrade a cluster that was created with --upstream")
    .description(
      "Upgrades etcd, the API server, the controller manager and the scheduler of one node after another, and then kube-proxy. It refuses to skip or undo a minor version. Repeat the command to resume an interrupted upgrade.",
    )
    .option("--discard", DISCARD_HELP)
    .option("--timeout <seconds>", "how long to wait for each component", count(1, 86_400), 300)
    .action((source: string, options) =>
      context.withCluster(options, ({ control }) => {
        const request = {
          source: resolveSource(source, "."),
          timeoutMs: options.timeout * 1000,
          discard: options.discard,
        };
        return control.callWithProgress(ControlService.upgrade, request, display(context));
      }),
    );

  common(program.command("down"))
    .summary("Delete a cluster and its data")
    .description(
      "Deletes every process, container, namespace and file of a cluster, and its kubeconfig context, and restores the previous context and the host's settings. It also works if the cluster is damaged, and refuses a directory that Flotilla did not create.",
    )
    .action((options) => down(context, options));

  powerCommands(program, context, {
    stopped: async (options) => {
      const settings = readSettings(options, context.hostEnv);
      await waitForDaemonExit(settings, context.clock);
      return settings.stateDir;
    },
    started: async (options, kubeconfig) => {
      const settings = readSettings(options, context.hostEnv);
      await addContext(context, settings, kubeconfig, "never");
      await removeAbandonedClusters(context, settings);
    },
  });
}

/** Runs `flotilla down`, which deletes a cluster and its data. */
export async function down(context: Context, options: CommonOptions): Promise<void> {
  const settings = readSettings(options, context.hostEnv);
  const clusters = clustersIn(dirname(settings.stateDir));

  // Refuse to delete the cluster from inside its container, which would keep running without it.
  if (!options.name && context.hostEnv.removal) {
    throw new UsageError(
      `this cluster is in a container. Remove both, outside of it, with: ${context.hostEnv.removal}`,
    );
  }
  context.selected.flags = settings.selectionFlags;
  if (!options.name && clusters.length > 1) {
    throw new UsageError(
      `there are several clusters (${clusters.join(", ")}); specify which one to delete: flotilla down --name ${settings.name}`,
    );
  }
  const other = options.name || options.stateDir ? undefined : describeOtherCluster(settings);
  if (other && clusterExists(settings)) {
    throw new UsageError(
      `${other}. To delete the cluster in ${settings.stateDir} nevertheless, run: flotilla down --name ${settings.name}`,
    );
  }
  if (await targetsHostCluster(options, settings)) {
    throw new UsageError(
      "this host belongs to a multi-host cluster; leave it with `flotilla reset`. To delete a local cluster, specify its --name",
    );
  }

  await removeAbandonedClusters(context, settings);
  const ownership = readOwnership(settings.stateDir, CLUSTER_DIRECTORY);
  if (ownership === "foreign") {
    throw new ForeignDirectoryError(settings.stateDir, CLUSTER_DIRECTORY);
  }

  const existed = clusterExists(settings);
  const warnings = await removeContexts(context, settings);
  if (existed) context.printErr(" • Deleting nodes, containers and data\n");
  if (ownership === "owned") warnings.push(...(await runRemoval(settings, context.hostEnv)));

  for (const warning of warnings) context.printErr(`Warning: ${warning}\n`);
  context.printErr(
    existed
      ? `Cluster "${settings.name}" deleted.\n`
      : `There is no cluster "${settings.name}"; nothing to do.\n`,
  );
}

/** Describes a cluster in another directory that the user may mean, if there is one. */
function describeOtherCluster(settings: Settings): string | undefined {
  const [kept] = listKeptClusters(settings);
  if (kept) return `there is also a kept temporary cluster, in ${kept}`;

  const files = settings.kubeconfigFiles;
  const current = currentContextIn(files) ?? "";
  const file = findContextFile(files, current);
  const directory = file && readKubeconfig(file).getRecord(current)?.stateDir;
  if (!directory || directory === settings.stateDir || !isCluster(directory)) return undefined;
  return `kubectl's current context is the cluster in ${directory}`;
}
