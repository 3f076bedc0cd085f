// Runs the search of `flotilla chaos explore` on a temporary clone. The search isn't told the
// control socket of the user's cluster, so it can neither inject faults there nor restore it.

import { dirname } from "node:path";
import { errorMessage } from "@flotilla/base";
import { durationToMs } from "@flotilla/chaos-experiment";
import {
  buildChaosDeps,
  buildRunConfig,
  type ExperimentOptions,
  formatRunCommand,
} from "@flotilla/chaos-runner/commands";
import { display } from "@flotilla/cluster-client/command-context.ts";
import { formatFileHint } from "@flotilla/cluster-client/container-hints.ts";
import {
  type Context,
  isMultiHost,
  type Session,
  withControl,
} from "@flotilla/cluster-client/context.ts";
import { checkUnlocked } from "@flotilla/cluster-client/drill-lock.ts";
import { UsageError } from "@flotilla/cluster-client/errors.ts";
import { getRunningDirectory } from "@flotilla/cluster-client/experiment-paths.ts";
import {
  createTemporaryCluster,
  type TemporaryCluster,
  type TemporaryClusterFlags,
} from "@flotilla/cluster-client/temporary-cluster.ts";
import { ControlService } from "@flotilla/rpc/control";
import { type Clone, type CloneRequest, exploreClone } from "./app.ts";

export interface ExploreOptions extends ExperimentOptions, TemporaryClusterFlags {
  file: string;
  /** How long to search, such as "10m". */
  for: string;
  /** How many schedules may run at once. */
  parallel: number;
  save?: string;
  verbose?: boolean;
}

/**
 * Runs `flotilla chaos explore`, and resolves to its exit code once the clone is deleted.
 * @throws NoClusterError, DrillLockedError or UsageError if the cluster can't be cloned
 */
export function explore(context: Context, options: ExploreOptions): Promise<number> {
  const { hostEnv } = context;

  return withControl(context, options, async (session) => {
    const { settings } = session;
    if (isMultiHost(settings)) throw new UsageError("a multi-host cluster can't be cloned");
    checkUnlocked(settings);

    await using cleanup = new AsyncDisposableStack();
    const cloneCluster = (request: CloneRequest): Promise<Clone> => {
      const creation = createClone(context, session, request, options);
      // An interrupted search doesn't wait for its clone. A failed creation has deleted it already.
      cleanup.defer(async () => {
        const cluster = await creation.catch(() => undefined);
        await cluster?.[Symbol.asyncDispose]();
      });
      return creation.then(describeClone, (cause) => {
        throw new Error(`ABORTED: ${errorMessage(cause)}`, { cause });
      });
    };

    const config = {
      ...buildRunConfig(hostEnv, settings, options),
      file: options.file,
      output: options.save ?? "",
      durationMs: durationToMs(options.for),
      maxLanes: options.parallel,
      isVerbose: options.verbose ?? false,
      command: formatRunCommand(hostEnv, settings),
    };
    const code = await exploreClone({ ...buildChaosDeps(context), cloneCluster }, config);
    context.printErr(formatFileHint(hostEnv, config.reports));
    return code;
  });
}

const describeClone = ({ controlSocket, kubeconfig, settings }: TemporaryCluster): Clone => ({
  controlSocket,
  kubeconfig,
  running: getRunningDirectory(settings),
  home: dirname(settings.stateDir),
});

function createClone(
  context: Context,
  { control, settings }: Session,
  { snapshot, proxyMode, images }: CloneRequest,
  { keep, allowEgress }: TemporaryClusterFlags,
): Promise<TemporaryCluster> {
  const write = async (path: string): Promise<string[]> => {
    // This cancels the export, which would go on writing to a directory that is being deleted.
    context.signal.addEventListener("abort", () => control.close());
    context.printErr(
      `Copying ${snapshot ? `the snapshot ${snapshot} of ` : ""}the cluster ${settings.name}\n`,
    );

    const steps = display(context);
    let exportedImages: string[] = [];
    try {
      const replies = control.replies(ControlService.exportForTemporary, { snapshot, path });
      for await (const { progress, images } of replies) {
        if (progress) {
          steps.show(progress);
        } else {
          exportedImages = images;
        }
      }
    } finally {
      steps.close();
    }
    return exportedImages;
  };

  const flags = proxyMode ? { kubeProxy: { "proxy-mode": proxyMode } } : {};
  return createTemporaryCluster(context, {
    keep,
    allowEgress,
    signal: context.signal,
    purpose: "explore",
    userSettings: settings,
    config: { flags },
    images,
    // The export itself says so if the original denies access to the host.
    cloneFrom: { write, allowHostAccess: true },
  });
}
