import { accessSync, constants, existsSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, relative, resolve } from "node:path";
import { Pods } from "@flotilla/api";
import { errorMessage, randomInt, rfc3339, untilAborted } from "@flotilla/base";
import type { Outcome, RestorePolicy } from "@flotilla/chaos-runner";
import {
  type ChaosConfig,
  type ChaosDeps,
  type ClusterConnection,
  connectApi,
  connectCluster,
  describeBlockedEgress,
  EXIT_CODES,
  escapeUnprintable,
  type FileOutcome,
  fidelity,
  findCaveat,
  formatCount,
  LeasedFault,
  lastLog,
  lastView,
  requireConsent,
  runFile,
  SEEDS,
  untilInterrupted,
  writeReport,
} from "@flotilla/chaos-runner";
import { publishProcessRecord } from "@flotilla/process/process-records.ts";
import { readUserText } from "@flotilla/process/read-input.ts";
import { replaceFile } from "@flotilla/process/replace-file.ts";
import { VolumeFault } from "@flotilla/rpc/control";
import { buildCatalog, type CatalogFault, touchesNodes } from "./catalog.ts";
import { readSource, type Source } from "./experiment-file.ts";
import { findHostAddresses } from "./host-addresses.ts";
import { Lanes, type LanesDeps } from "./lanes.ts";
import { search } from "./search.ts";
import { findTargetGroups, type TargetGroup } from "./targets.ts";

export interface ExploreConfig
  extends Omit<ChaosConfig, "files" | "controlSocket" | "running" | "undo"> {
  /** The kubeconfig of the user's cluster, whose pods are listed to ask for consent. */
  kubeconfig: string;
  file: string;
  /**
   * The experiment file to write, or "" for one in the current directory that is named after the
   * seed.
   */
  output: string;
  durationMs: number;
  /** How many schedules may run at once. */
  maxLanes: number;
  /** Whether to print the events of each run. */
  isVerbose: boolean;
  /** The command that runs an experiment, without the file. */
  command: string;
}

export interface CloneRequest {
  /** The name of the snapshot to clone, or "" for the cluster as it is now. */
  snapshot: string;
  /** The proxy mode that the experiment needs, if any. */
  proxyMode: string | undefined;
  /** The images of the experiment's own pods. */
  images: string[];
}

export interface Clone {
  controlSocket: string;
  kubeconfig: string;
  /** The directory in which running experiments are listed. */
  running: string;
  /**
   * The value of FLOTILLA_HOME with which commands find the clone, and none of the user's clusters.
   */
  home: string;
}

export interface ExploreDeps extends ChaosDeps {
  /** Resolves when a temporary clone of the user's cluster is ready. Its creator deletes it. */
  cloneCluster: (request: CloneRequest) => Promise<Clone>;
}

const DEFAULT_REPEATS = 5;
/** The clone's snapshot from which runs start. */
const START_SNAPSHOT = "explore-start";
/** A restore may discard the clone's state, because the user's cluster has the original. */
const DISCARD: RestorePolicy = { discard: true, onSaved() {} };

/**
 * Searches a clone of the user's cluster for a fault schedule that fails an experiment, and
 * resolves to the exit code of the verdict.
 */
export function exploreClone(deps: ExploreDeps, config: ExploreConfig): Promise<number> {
  const { signal } = deps;
  const print = (text: string) => deps.print(escapeUnprintable(text));

  return untilInterrupted({ ...deps, print }, async () => {
    const exploration = await readExploration({ ...deps, print }, config);
    const request = buildCloneRequest(exploration.source);
    const clone = await Promise.race([deps.cloneCluster(request), untilAborted(signal)]);
    if (!clone) return EXIT_CODES.aborted;

    // The experiment's own commands get the clone too, whether they run kubectl or flotilla.
    const env = { ...config.env, KUBECONFIG: clone.kubeconfig, FLOTILLA_HOME: clone.home };
    const cluster = connectCluster(deps.clock, clone, env, DISCARD);
    const searchDeps = {
      ...deps,
      ...cluster,
      clone,
      print: lastLog(clone.running, deps.print),
    };
    return searchAndReport(exploration, searchDeps, config).finally(cluster.close);
  });
}

interface Exploration {
  source: Source;
  seed: number;
  /** The file that gets a failing schedule. */
  output: string;
  privilegedRoles: Awaited<ReturnType<typeof requireConsent>>;
}

/**
 * Reads and checks the experiment file, gets the user's consent, and chooses the seed and the
 * output file.
 * @throws Error for whatever can be refused without a clone, which takes a while to create
 */
async function readExploration(deps: ChaosDeps, config: ExploreConfig): Promise<Exploration> {
  const { file } = config;
  if (!existsSync(file)) throw new Error(`${file}: no such file`);
  const outputDir = resolve(dirname(config.output));
  const source = readSource(readUserText(file), basename(file), (path) =>
    relative(outputDir, resolve(dirname(file), path)),
  );
  const { metadata, spec } = source.experiment;

  const fields = findHostAddresses(spec);
  if (fields.length > 0) {
    throw new Error(
      `ABORTED: the search runs on a clone of your cluster, and these addresses wouldn't lead there: ${fields.join(", ")}. ` +
        "Use `service`, or a URL such as http://NAME.NAMESPACE.svc",
    );
  }

  const api = connectApi(deps.clock, config.kubeconfig);
  const privilegedRoles = await requireConsent(file, source.experiment, config, {
    ...deps,
    api,
  }).finally(() => api.close());

  const seed = config.seed ?? spec.seed ?? randomInt(deps.random, SEEDS);
  const output = config.output || `${metadata.name}-${seed}.yaml`;
  if (existsSync(output)) {
    throw new Error(`${output} already exists; choose another file with --save`);
  }
  accessSync(outputDir, constants.W_OK);
  deps.print(
    `Exploring ${metadata.name} with seed ${seed}${spec.faults ? ". Its own faults are not used" : ""}\n`,
  );
  return { source, seed, output, privilegedRoles };
}

function buildCloneRequest({ experiment: { spec } }: Source): CloneRequest {
  const jobContainers = spec.checks.flatMap(({ job }) => {
    const { containers = [], initContainers = [] } = job?.spec.template?.spec ?? {};
    return [...containers, ...initContainers];
  });
  const images = [...spec.workloads, ...jobContainers]
    .map(({ image }) => image)
    .filter((image) => image !== undefined);
  return { snapshot: spec.snapshot ?? "", proxyMode: spec.proxyMode, images };
}

/** The dependencies of a search, which are connected to the clone. */
type Deps = ChaosDeps & ClusterConnection & { clone: Clone };

async function searchAndReport(
  { source, seed, output, privilegedRoles }: Exploration,
  deps: Deps,
  config: ExploreConfig,
): Promise<number> {
  const { clock, clone, control, print, signal } = deps;
  const { metadata } = source.experiment;

  const catalog = await findFaults(source, deps);
  // The snapshot that the clone was created from lacks its addons, so restoring that would reboot
  // it.
  await control.saveSnapshot(START_SNAPSHOT, signal);

  let failed: FileOutcome | undefined;
  let first: Outcome | undefined;
  const printEvents = config.isVerbose ? (text: string) => print(`          ${text}`) : () => {};
  const runDeps = {
    ...deps,
    install: config.install,
    showInDashboard: lastView(clone.running, deps.log),
    print: printEvents,
    privilegedRoles,
  };

  // Each experiment follows the logs of its pods, which would use up one client's connections.
  const runOnCopy: LanesDeps["run"] = async (lane, experiment, text) => {
    const own = connectCluster(clock, clone, {});
    const print = (line: string) => printEvents(`[${lane}] ${line}`);
    const showInDashboard = lane === 1 ? runDeps.showInDashboard : () => {};
    const file = { path: output, text, experiment };
    const result = await runFile(file, { ...runDeps, ...own, print, showInDashboard }).finally(
      own.close,
    );
    first ??= result.outcome;
    return result;
  };
  const lanes = await openLanes(source, catalog, config, {
    ...deps,
    run: runOnCopy,
    readFile: (path) => readFileSync(resolve(dirname(output), path), "utf8"),
  });

  const unregister = publishProcessRecord(clone.running, {
    experiment: metadata.name,
    since: rfc3339(clock.now()),
  });
  const verdict = await search(
    {
      source,
      catalog,
      snapshot: START_SNAPSHOT,
      seed,
      durationMs: config.durationMs,
      repeats: config.runs ?? DEFAULT_REPEATS,
    },
    {
      ...deps,
      lanes,
      async run(experiment, text) {
        const result = await runFile({ path: output, text, experiment }, runDeps);
        first ??= result.outcome;
        return result;
      },
      keep(text, result) {
        // Another search may have taken the name since this one began.
        if (failed) {
          replaceFile(output, text);
        } else {
          writeFileSync(output, text, { flag: "wx" });
        }
        if (!failed) {
          print(
            `          Saved it as ${output}. Ctrl-C keeps the smallest schedule that has failed.\n`,
          );
        }
        failed = result;
      },
    },
  ).finally(() => {
    lanes?.close();
    unregister();
  });
  if (first) printConditions(first, print);
  // The result of the search must not get lost if the clone's flotillad has failed.
  const blockedEgress = await control
    .listBlockedEgress()
    .then(
      describeBlockedEgress,
      (error) => `It is unknown which connections were blocked: ${errorMessage(error)}`,
    );
  if (blockedEgress) print(`  ${blockedEgress}\n`);

  if (failed) {
    const outcome = { ...failed.outcome, blockedEgress };
    print(
      `Report: ${writeReport(config.reports, outcome, failed.sources, rfc3339(clock.now()))}\n`,
    );
    print(`Wrote ${output}. Run it with: ${config.command} ${output}\n`);
  }
  return EXIT_CODES[verdict];
}

async function openLanes(
  { experiment }: Source,
  catalog: readonly CatalogFault[],
  { maxLanes }: ExploreConfig,
  deps: LanesDeps & Pick<Deps, "print">,
): Promise<Lanes | undefined> {
  if (maxLanes === 1 || catalog.every(touchesNodes)) return undefined;

  try {
    const lanes = await Lanes.open(experiment, maxLanes, deps);
    deps.print(
      `Deploying ${lanes.count} copies of the application with empty volumes, to run schedules in parallel\n`,
    );
    return lanes;
  } catch (error) {
    deps.print(`Running one schedule at a time, because ${errorMessage(error)}\n`);
    return undefined;
  }
}

/** Prints what holds for all runs, and so leaves out what one of them has measured. */
function printConditions(outcome: Outcome, print: Deps["print"]): void {
  const caveat = findCaveat(outcome);
  if (caveat) print(`  ${caveat}\n`);
  for (const [label, text] of fidelity({ ...outcome, runs: [] })) print(`  ${label}: ${text}\n`);
}

/**
 * Builds the catalog of faults that apply to the experiment's targets, and prints a summary.
 * @throws Error if there are none
 */
async function findFaults({ experiment: { spec } }: Source, deps: Deps): Promise<CatalogFault[]> {
  const { api, control, print } = deps;
  const [pods, { components }] = await Promise.all([api.list(Pods), control.status()]);
  const groups = findTargetGroups(spec, pods.items, components);
  for (const { name, size, nodes } of groups) {
    print(`Target ${name}: ${formatCount(size, "pod")} on ${nodes.join(", ")}\n`);
  }
  const catalog = buildCatalog(await omitUnusableVolumes(groups, deps), spec.explore.actions);
  if (catalog.length === 0) {
    throw new Error("none of spec.explore.actions applies to these targets");
  }
  print(
    `Drawing from ${formatCount(catalog.length, "fault")}: ${[...new Set(catalog.map(({ action }) => action))].join(", ")}\n`,
  );
  return catalog;
}

/** Asks a node whether it can inject disk faults, by preparing the volume of no container. */
async function omitUnusableVolumes(
  groups: TargetGroup[],
  { clock, control, print }: Deps,
): Promise<TargetGroup[]> {
  const [node] = groups.find(({ volumes }) => volumes.length > 0)?.nodes ?? [];
  if (!node) return groups;

  try {
    const fault = { kind: { $case: "volume", value: VolumeFault.create({ node }) } } as const;
    await (await LeasedFault.begin(control, clock, fault, "explore")).release();
    return groups;
  } catch (error) {
    print(`Drawing no disk faults, because ${errorMessage(error)}\n`);
    return groups.map((group) => ({ ...group, volumes: [] }));
  }
}
