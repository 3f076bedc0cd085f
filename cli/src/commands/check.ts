import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { availableParallelism } from "node:os";
import { isAbsolute, join } from "node:path";
import type {
  CheckCluster,
  CheckOptions,
  ClusterFiles,
  ClusterRequest,
} from "@flotilla/cluster-client/check-options.ts";
import { formatFileHint } from "@flotilla/cluster-client/container-hints.ts";
import { type Context, withControl } from "@flotilla/cluster-client/context.ts";
import { clusterExists } from "@flotilla/cluster-client/daemon.ts";
import { isLocked } from "@flotilla/cluster-client/drill-lock.ts";
import { DrillLockedError, UsageError } from "@flotilla/cluster-client/errors.ts";
import {
  type CommonOptions,
  readSettings,
  type Settings,
} from "@flotilla/cluster-client/settings.ts";
import {
  createTemporaryCluster,
  type TemporaryCluster,
  type TemporaryClusterFlags,
} from "@flotilla/cluster-client/temporary-cluster.ts";
import { DISTRIBUTED_COMPONENTS } from "@flotilla/cluster-spec";
import { getOfficialImage, resolveSource } from "@flotilla/cluster-spec/releases.ts";
import {
  collect,
  common,
  count,
  temporaryClusterOptions,
} from "@flotilla/portable-commands/common.ts";
import { describeError } from "@flotilla/process/terminal.ts";
import type { Command } from "commander";
import { kubeconfigOf, reportsOf, runningOf } from "./chaos.ts";

/** The exit codes 1 and 2 are verdicts here. */
const ABORTED = 3;
const MAX_DEFAULT_LANES = 4;

interface Flags extends CommonOptions, TemporaryClusterFlags {
  namespace?: string;
  values?: string[];
  set?: string[];
  request?: string[];
  config?: string;
  scenario?: string[];
  parallel?: number;
  proof: boolean;
  timeout: number;
  report?: string;
  upstream?: string;
  loadImage?: string[];
}

/** Adds `flotilla check`. */
export function checkCommand(program: Command, context: Context): void {
  temporaryClusterOptions(common(program.command("check [path]")))
    .summary("Find out whether an application survives rollouts, drains and failures")
    .description(
      "Creates a temporary cluster that reaches nothing outside, and deploys a copy of an application there: from a manifest, a directory of them, a kustomization or a Helm chart, or from a namespace of your cluster, which is only read. It runs ordinary operations and failures under load, names the cause of each failed request, and proves the patches that it proposes. The exit code is 0 for passed, 1 for failed, 2 for inconclusive and 3 for aborted.",
    )
    .option(
      "-n, --namespace <namespace>",
      "the namespace to copy; with a path, that of the objects that name none",
    )
    .option("-f, --values <file>", "values for a Helm chart; can be repeated", collect)
    .option("--set <key=value>", "a value for a Helm chart; can be repeated", collect)
    .option(
      "--request <request>",
      'a request to send, such as /cart or "POST web:8080/cart"; can be repeated',
      collect,
    )
    .option("--config <file>", "a file with requests, limits and accepted findings")
    .option(
      "--scenario <name>",
      "run only this scenario or type, such as rollout-web or drain; can be repeated",
      collect,
    )
    .option(
      "--parallel <n>",
      "number of copies that run scenarios at once (default: CPUs + 1, at most 4)",
      count(1, 8),
    )
    .option("--no-proof", "don't repeat scenarios with patches, and write none")
    .option("--timeout <seconds>", "how long to wait for the application", count(1, 86_400), 300)
    .option(
      "--report <dir>",
      "directory for reports (default: .reports next to the cluster directories)",
    )
    .option(
      "--upstream <version|directory>",
      "run upstream's components in the temporary cluster, as in `up`",
      (source: string) => resolveSource(source, "."),
    )
    .option(
      "--load-image <archive>",
      "load an archive of `docker save` into the temporary cluster; can be repeated",
      collect,
    )
    .action(async (path: string | undefined, flags: Flags) => {
      process.exitCode = await check(context, path, flags).catch((error) => {
        context.printErr(`ABORTED: ${describeError(error)}\n`);
        return ABORTED;
      });
    });
}

async function check(context: Context, path: string | undefined, flags: Flags): Promise<number> {
  if (!path && !flags.namespace) {
    throw new UsageError("give the path of the manifests, or a namespace of the cluster with -n");
  }
  if (!path && (flags.values || flags.set)) {
    throw new UsageError("--values and --set need the path of a Helm chart");
  }
  const missing = [flags.config ?? [], flags.loadImage ?? []]
    .flat()
    .find((file) => !existsSync(file));
  if (missing) throw new UsageError(`${missing}: no such file`);

  const settings = readSettings(flags, context.hostEnv);
  const options = buildOptions(
    path,
    flags,
    settings,
    await findSource(context, path, flags, settings),
  );
  const signal = trapSignals();
  const runner = spawn(
    process.execPath,
    [join(context.hostEnv.dist, "check.mjs"), JSON.stringify(options)],
    {
      stdio: ["inherit", "inherit", "inherit", "ipc"],
    },
  );
  signal.addEventListener("abort", () => runner.kill("SIGTERM"));
  const exited = once(runner, "exit").then(([code]): number => code ?? ABORTED);

  // The runner reads its input first, because a mistake there shouldn't cost a cluster.
  const request = await Promise.race([
    once(runner, "message").then(([message]) => message as ClusterRequest),
    exited.then(() => undefined),
  ]);
  if (!request) return ABORTED;

  try {
    await using cluster = await createCluster(context, flags, settings, request, signal);
    const { controlSocket, kubeconfig } = cluster;
    const reply: CheckCluster = { controlSocket, kubeconfig, running: runningOf(cluster.settings) };
    runner.send(reply, () => {}); // if the runner has exited, its exit code tells

    const code = await exited;
    if (code !== ABORTED) context.printErr(formatFileHint(context.hostEnv, options.reports));
    return code;
  } catch (error) {
    if (signal.aborted) return ABORTED; // the runner has reported the interruption
    throw error;
  } finally {
    if (runner.connected) runner.disconnect();
  }
}

/**
 * Returns the files with which to read the user's cluster, or undefined if there is none.
 * @throws NoClusterError or DrillLockedError if the command needs that cluster
 */
async function findSource(
  context: Context,
  path: string | undefined,
  flags: Flags,
  local: Settings,
): Promise<ClusterFiles | undefined> {
  const getFiles = (settings: Settings) => ({
    controlSocket: settings.controlSocket,
    kubeconfig: kubeconfigOf(settings),
  });

  if (path && clusterExists(local)) return isLocked(local) ? undefined : getFiles(local);
  if (path && !flags.name) return undefined;
  return withControl(context, flags, async ({ settings }) => {
    if (isLocked(settings)) throw new DrillLockedError();
    return getFiles(settings);
  });
}

function createCluster(
  context: Context,
  { upstream = "", loadImage, keep, allowEgress }: Flags,
  userSettings: Settings,
  { images }: ClusterRequest,
  signal: AbortSignal,
): Promise<TemporaryCluster> {
  const isRelease = upstream !== "" && !isAbsolute(upstream);
  const componentImages = isRelease
    ? DISTRIBUTED_COMPONENTS.map((name) => getOfficialImage(name, upstream))
    : [];

  return createTemporaryCluster(context, {
    purpose: "check",
    userSettings,
    config: {
      controlPlanes: 1,
      workers: 3,
      upstream: upstream || undefined,
      flags: { kubeProxy: { "proxy-mode": "nftables" } },
    },
    images: [...images, ...componentImages],
    imageArchives: loadImage,
    keep,
    allowEgress,
    signal,
  });
}

function buildOptions(
  path: string | undefined,
  flags: Flags,
  settings: Settings,
  source: ClusterFiles | undefined,
): CheckOptions {
  const { values = [], set = [] } = flags;
  return {
    path,
    namespace: flags.namespace,
    source,
    helmArgs: [...values.map((file) => `--values=${file}`), ...set.map((pair) => `--set=${pair}`)],
    configFile: flags.config,
    requests: flags.request ?? [],
    scenarios: (flags.scenario ?? []).flatMap((list) => list.split(",")),
    maxLanes: flags.parallel ?? Math.min(MAX_DEFAULT_LANES, availableParallelism() + 1),
    provesFixes: flags.proof,
    timeoutMs: flags.timeout * 1000,
    reports: reportsOf(settings, flags.report),
    isJson: settings.output === "json",
  };
}

/** Keeps signals and a closed output from ending this process before the report and the cleanup. */
function trapSignals(): AbortSignal {
  const interrupted = new AbortController();
  for (const name of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
    process.on(name, () => interrupted.abort());
  }
  process.stdout.removeAllListeners("error");
  for (const stream of [process.stdout, process.stderr]) stream.on("error", () => {});
  return interrupted.signal;
}
