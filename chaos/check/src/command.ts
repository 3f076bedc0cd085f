import { existsSync, writeFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { isAbsolute } from "node:path";
import { raceAbort, shellQuote } from "@flotilla/base";
import { type ClusterAccess, EXIT_CODES, escapeUnprintable } from "@flotilla/chaos-runner";
import { getOwnInstall } from "@flotilla/cluster-client/cluster-build.ts";
import { formatFileHint } from "@flotilla/cluster-client/container-hints.ts";
import { type Context, withControl } from "@flotilla/cluster-client/context.ts";
import { getAdminKubeconfig } from "@flotilla/cluster-client/context-files.ts";
import { clusterExists } from "@flotilla/cluster-client/daemon.ts";
import { isLocked } from "@flotilla/cluster-client/drill-lock.ts";
import { DrillLockedError, UsageError } from "@flotilla/cluster-client/errors.ts";
import {
  getReportDirectory,
  getRunningDirectory,
} from "@flotilla/cluster-client/experiment-paths.ts";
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
import { nodeEnvironment } from "@flotilla/cluster-tools/kubectl/environment.ts";
import { createTerminalLogger, describeError } from "@flotilla/process/terminal.ts";
import { writeCheckFile } from "./adapt/check-file.ts";
import type { Adaptation } from "./adapt/index.ts";
import {
  type AppDeps,
  type CheckRequest,
  checkOnCluster,
  formatSubstitutions,
  readInput,
} from "./app.ts";
import { K6_IMAGE } from "./input/config.ts";
import { listImages } from "./input/references.ts";

const MAX_DEFAULT_LANES = 4;
const DEFAULT_TIMEOUT_SECONDS = 300;
const DEFAULT_CHECK_FILE = "check.yaml";

/** The argument and the flags of `flotilla check`. */
export interface CheckOptions extends CommonOptions, TemporaryClusterFlags {
  path?: string;
  recursive?: boolean;
  init?: boolean;
  dryRun?: boolean;
  namespace?: string;
  values?: string[];
  set?: string[];
  from?: string;
  fromSet?: string[];
  with?: string[];
  request?: string[];
  k6?: string;
  config?: string;
  scenario?: string[];
  parallel?: number;
  proof?: boolean;
  timeout?: number;
  report?: string;
  upstream?: string;
  loadImage?: string[];
}

/** Runs `flotilla check`, and resolves to its exit code once the temporary cluster is deleted. */
export async function check(context: Context, options: CheckOptions): Promise<number> {
  const { hostEnv, signal } = context;
  const deps = buildDeps(context);
  // The leading newline terminates the line on which the terminal echoed ^C.
  const noteInterruption = () => deps.printErr("\nInterrupted: cleaning up before exiting.\n");
  signal.addEventListener("abort", noteInterruption);

  try {
    validateOptions(options);
    const settings = readSettings(options, hostEnv);
    const source = await raceAbort(signal, findSource(context, options, settings));
    const request = buildRequest(options, settings, source);

    // The input is read first, so that no cluster is created if the input is invalid.
    const input = await raceAbort(signal, readInput(request, deps));
    (options.dryRun && !request.isJson ? deps.print : deps.printErr)(formatSubstitutions(input));
    if (options.init) return initialize(options.config ?? DEFAULT_CHECK_FILE, input, deps);

    await using cluster = await createCluster(context, options, settings, input);

    const { controlSocket, kubeconfig } = cluster;
    const access = { controlSocket, kubeconfig, running: getRunningDirectory(cluster.settings) };
    const code = await checkOnCluster(request, access, input, deps);
    if (code !== EXIT_CODES.aborted && !options.dryRun) {
      context.printErr(formatFileHint(hostEnv, request.reports));
    }
    return code;
  } catch (error) {
    deps.printErr(`ABORTED: ${signal.aborted ? "interrupted" : describeError(error)}\n`);
    return EXIT_CODES.aborted;
  } finally {
    signal.removeEventListener("abort", noteInterruption);
  }
}

/** Writes a check file, for `--init`. */
function initialize(file: string, adaptation: Adaptation, { print }: AppDeps): number {
  writeFileSync(file, writeCheckFile(adaptation), { flag: "wx" });
  print(`Wrote ${file}. Correct its values, and run the check with --config ${shellQuote(file)}\n`);
  return 0;
}

function buildDeps(context: Context): AppDeps {
  const { hostEnv, clock, random, signal } = context;
  const base = { clock, random, signal };
  const printErr = (text: string) => context.printErr(escapeUnprintable(text));
  return {
    ...base,
    log: createTerminalLogger(printErr),
    print: (text) => context.print(escapeUnprintable(text)),
    printErr,
    kubectl: nodeEnvironment({ ...base, home: hostEnv.home, kubeconfig: undefined, editor: "" }),
    variables: hostEnv.variables,
    install: getOwnInstall(hostEnv),
  };
}

/**
 * Checks that the options name an application, fit together, and refer to files that exist.
 * @throws UsageError if they don't
 */
function validateOptions({
  path,
  namespace,
  values,
  set,
  from,
  fromSet,
  config,
  init,
  dryRun,
  loadImage = [],
}: CheckOptions): void {
  if (!path && !namespace) {
    throw new UsageError("give the path of the manifests, or a namespace of the cluster with -n");
  }
  if (!path && (values || set)) {
    throw new UsageError("--values and --set need the path of a Helm chart");
  }
  if (from !== undefined && !path) throw new UsageError("--from needs the path of the new version");
  if (from === "") throw new UsageError("--from needs a Git revision, a directory or a chart");
  if (fromSet && !from) {
    throw new UsageError(
      `--from-set needs --from. If only the values differ, add: --from ${path ?? "CHART"}`,
    );
  }
  if (init && dryRun) throw new UsageError("--init and --dry-run can't be combined");
  if (init && existsSync(config ?? DEFAULT_CHECK_FILE)) {
    throw new UsageError(
      `${config ?? DEFAULT_CHECK_FILE} already exists; name a new file with --config`,
    );
  }
  const missing = [init ? undefined : config, ...loadImage].find(
    (file) => file && !existsSync(file),
  );
  if (missing) throw new UsageError(`${missing}: no such file`);
}

/**
 * Returns the control socket and the kubeconfig of the user's cluster. For a check of manifests, it
 * returns undefined if there is no such cluster, or if a drill has locked it.
 * @throws NoClusterError or DrillLockedError if the command needs that cluster
 */
async function findSource(
  context: Context,
  options: CheckOptions,
  local: Settings,
): Promise<ClusterAccess | undefined> {
  const getFiles = (settings: Settings) => ({
    controlSocket: settings.controlSocket,
    kubeconfig: getAdminKubeconfig(settings),
  });

  if (options.path && clusterExists(local)) return isLocked(local) ? undefined : getFiles(local);
  if (options.path && !options.name) return undefined;
  return withControl(context, options, async ({ settings }) => {
    if (isLocked(settings)) throw new DrillLockedError();
    return getFiles(settings);
  });
}

/** Creates the temporary cluster for a check, with the nodes and images that it needs. */
function createCluster(
  context: Context,
  { upstream: source, loadImage, keep, allowEgress, dryRun }: CheckOptions,
  userSettings: Settings,
  { objects, supporting, upgrade, cluster, config }: Awaited<ReturnType<typeof readInput>>,
): Promise<TemporaryCluster> {
  const { workers, capacity, cloudZones } = cluster;
  const versions = [...(upgrade?.oldObjects ?? []), ...(upgrade?.newObjects ?? [])];
  const images = listImages([...objects, ...supporting, ...versions]);
  if (config.load) images.push(config.load.image ?? K6_IMAGE);
  const upstream = source ? resolveSource(source, ".") : undefined;
  const isRelease = upstream !== undefined && !isAbsolute(upstream);
  const componentImages = isRelease
    ? DISTRIBUTED_COMPONENTS.map((name) => getOfficialImage(name, upstream))
    : [];

  // Upstream's kubelet can only report what the host has.
  const resources = Object.entries(upstream ? {} : capacity).map((pair) => pair.join("="));
  const kubelet = resources.length > 0 ? { "node-capacity": resources.join() } : undefined;

  return createTemporaryCluster(context, {
    purpose: "check",
    userSettings,
    config: {
      controlPlanes: 1,
      workers: workers.length,
      cloud: cloudZones && { zones: cloudZones, nodeGroups: [] },
      upstream,
      flags: { kubeProxy: { "proxy-mode": "nftables" }, kubelet },
    },
    images: [...(dryRun ? [] : images), ...componentImages],
    imageArchives: loadImage,
    keep,
    allowEgress,
    signal: context.signal,
  });
}

function buildRequest(
  options: CheckOptions,
  settings: Settings,
  source: ClusterAccess | undefined,
): CheckRequest {
  const { path, values = [], set = [], from, fromSet = [] } = options;
  return {
    path,
    recursive: options.recursive ?? false,
    namespace: options.namespace,
    source,
    helmArgs: [...values.map((file) => `--values=${file}`), ...set.map((pair) => `--set=${pair}`)],
    oldVersion: from === undefined ? undefined : { from, set: fromSet },
    supportingPaths: options.with ?? [],
    k6: options.k6,
    configFile: options.init ? undefined : options.config,
    requests: options.request ?? [],
    scenarios: (options.scenario ?? []).flatMap((list) => list.split(",")),
    maxLanes: options.parallel ?? Math.min(MAX_DEFAULT_LANES, availableParallelism() + 1),
    availableMemoryBytes: process.availableMemory(),
    provesFixes: options.proof ?? true,
    isDryRun: options.dryRun ?? false,
    timeoutMs: (options.timeout ?? DEFAULT_TIMEOUT_SECONDS) * 1000,
    reports: getReportDirectory(settings, options.report),
    isJson: settings.output === "json",
  };
}
