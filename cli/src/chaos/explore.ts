// Runs the search of `flotilla chaos explore` on a temporary clone. The runner isn't told the
// control socket of the user's cluster, so it can neither inject faults there nor restore it.

import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { dirname, join } from "node:path";
import { display } from "@flotilla/cluster-client/command-context.ts";
import type { Context, Session } from "@flotilla/cluster-client/context.ts";
import type { Clone, CloneRequest } from "@flotilla/cluster-client/explore-messages.ts";
import {
  createTemporaryCluster,
  type TemporaryCluster,
  type TemporaryClusterFlags,
} from "@flotilla/cluster-client/temporary-cluster.ts";
import { describeError } from "@flotilla/process/terminal.ts";
import { ControlService } from "@flotilla/rpc/control";

/** The exit codes 1 and 2 are verdicts. */
const ABORTED = 3;

/**
 * Starts the runner, gives it the clone that it asks for, and deletes that when it has exited.
 * @param args the runner's flags
 * @returns the exit code
 */
export async function exploreOnClone(
  context: Context,
  session: Session,
  args: readonly string[],
  flags: TemporaryClusterFlags,
): Promise<number> {
  const runner = spawn(process.execPath, [join(context.hostEnv.dist, "chaos.mjs"), ...args], {
    stdio: ["inherit", "inherit", "inherit", "ipc"],
  });
  const ended = new AbortController();
  const exitCode = once(runner, "exit").then(([code]): number => {
    ended.abort();
    return code ?? ABORTED;
  });
  forwardSignals(runner);

  try {
    const [request] = await once(runner, "message", { signal: ended.signal });
    await using cluster = await createClone(context, session, request, {
      ...flags,
      signal: ended.signal,
    });

    const { controlSocket, kubeconfig, settings } = cluster;
    const home = dirname(settings.stateDir);
    const clone: Clone = {
      controlSocket,
      kubeconfig,
      running: join(settings.stateDir, "run/experiments"),
      home,
    };
    // Sending only fails if the runner has exited.
    runner.send(clone, () => {});
    return await exitCode;
  } catch (error) {
    // The runner has said why it exited.
    if (ended.signal.aborted) return exitCode;

    context.printErr(`ABORTED: ${describeError(error)}\n`);
    if (runner.connected) runner.disconnect();
    await exitCode;
    return ABORTED;
  }
}

/** Keeps this process alive until the runner has written its results, and the clone is deleted. */
function forwardSignals(runner: ChildProcess): void {
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
    process.on(signal, () => runner.kill("SIGTERM"));
  }
}

function createClone(
  context: Context,
  { control, settings }: Session,
  { snapshot, proxyMode, images }: CloneRequest,
  options: TemporaryClusterFlags & { signal: AbortSignal },
): Promise<TemporaryCluster> {
  const write = async (path: string): Promise<string[]> => {
    // This cancels the export, which would go on writing to a directory that is being deleted.
    options.signal.addEventListener("abort", () => control.close());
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
    ...options,
    purpose: "explore",
    userSettings: settings,
    config: { flags },
    images,
    // The export itself says so if the original denies access to the host.
    cloneFrom: { write, allowHostAccess: true },
  });
}
