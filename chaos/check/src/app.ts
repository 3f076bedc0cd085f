import { basename, resolve } from "node:path";
import { isApiError, type KubeObject, Nodes } from "@flotilla/api";
import { assert, errorMessage, raceAbort, retry, rfc3339, withTimeout } from "@flotilla/base";
import {
  type ClusterAccess,
  type ClusterConnection,
  connectCluster,
  describeBlockedEgress,
  EXIT_CODES,
  findServedKind,
  formatFacts,
  lastLog,
  runFile,
} from "@flotilla/chaos-runner";
import type { ApiClient } from "@flotilla/client";
import type { ServedKind } from "@flotilla/client/rest/discovery.ts";
import type { Install } from "@flotilla/cluster-spec";
import type { Environment } from "@flotilla/kubectl";
import type { BaseDeps } from "@flotilla/process";
import { publishProcessRecord } from "@flotilla/process/process-records.ts";
import { readUserText } from "@flotilla/process/read-input.ts";
import { type Adaptation, adapt, adaptSupporting, describeSubstitution } from "./adapt/index.ts";
import { adaptUpgrade } from "./adapt/upgrade.ts";
import { type CheckDeps, runCheck } from "./check.ts";
import { describeObject } from "./copies/relocate.ts";
import { runDry } from "./dry-run.ts";
import { describeCommit } from "./input/commit.ts";
import { readConfig } from "./input/config.ts";
import { type Manifest, readManifests } from "./input/manifests.ts";
import { readNamespace } from "./input/namespace.ts";
import { readPrerequisites } from "./input/references.ts";
import {
  describeValues,
  type OldVersion,
  readUpgrade,
  type UpgradeManifests,
} from "./input/versions.ts";
import { SCENARIO_TYPES } from "./model/scenario.ts";
import { writeCheckReport } from "./report/files.ts";
import { toJson } from "./report/machine-readable.ts";
import { isPartial } from "./report/report.ts";
import { toText } from "./report/text.ts";

/** The exit code of a pass that has left something unchecked. */
const PARTIAL_EXIT_CODE = 4;
/** Helm's limit for the name of a release. */
const MAX_NAME_LENGTH = 53;
/** How long a check of manifests waits for the user's cluster before it runs without it. */
const SOURCE_TIMEOUT_MS = 5000;
/** How long to wait for a CustomResourceDefinition to be served. */
const DISCOVERY_RETRY = { timeoutMs: 15_000, intervalMs: 200 };

/** The temporary cluster in which the check runs. */
interface CheckCluster extends ClusterAccess {
  /** The directory in which running experiments are listed. */
  running: string;
}

/** The options of a check, with their defaults and with the paths of the user's cluster. */
export interface CheckRequest {
  /** The path of the manifests. If it is undefined, `namespace` is read from `source`. */
  path: string | undefined;
  recursive: boolean;
  namespace: string | undefined;
  /** The user's cluster, if there is one. It is only read. */
  source: ClusterAccess | undefined;
  helmArgs: string[];
  /** The version to upgrade from, if there is one. */
  oldVersion: OldVersion | undefined;
  /** The paths of what is installed first, and isn't checked. */
  supportingPaths: string[];
  configFile: string | undefined;
  /** The path of a script for k6. */
  k6: string | undefined;
  requests: string[];
  scenarios: string[];
  maxLanes: number;
  availableMemoryBytes: number;
  provesFixes: boolean;
  isDryRun: boolean;
  timeoutMs: number;
  /** The parent directory of the new report's directory. */
  reports: string;
  isJson: boolean;
}

export interface AppDeps extends BaseDeps {
  /** Prints the report. */
  print: (text: string) => void;
  /** Prints progress and errors. */
  printErr: (text: string) => void;
  /** The environment of the built-in kubectl, which reads the manifests. */
  kubectl: Environment;
  /** The user's environment variables. */
  variables: Readonly<Record<string, string>>;
  install: Install;
  signal: AbortSignal;
}

/** Names the application after its directory, file or namespace. */
function chooseName({ path, namespace = "" }: Partial<CheckRequest>): string {
  const stem = path
    ? basename(resolve(path)).replace(/(-[\d.]+)?\.(ya?ml|json|tgz)$/, "")
    : namespace;
  const label = stem
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, "-")
    .slice(0, MAX_NAME_LENGTH);
  return label.replace(/^[-0-9]+|-+$/g, "") || "app";
}

/** Reads the check's configuration and the application's objects, and adapts them. */
export async function readInput(options: CheckRequest, deps: AppDeps) {
  const { path, namespace, configFile } = options;
  const name = chooseName(options);
  const file = configFile ? { name: configFile, text: readUserText(configFile) } : undefined;
  const config = readConfig(file, options.requests, options.k6);

  const unknown = options.scenarios.find(
    (word) =>
      word !== "primary" &&
      !SCENARIO_TYPES.some((type) => word === type || word.startsWith(`${type}-`)),
  );
  if (unknown !== undefined) {
    throw new Error(`--scenario ${unknown}: use one of ${SCENARIO_TYPES.join(", ")}`);
  }

  const needsOld = options.scenarios.find((word) => word === "upgrade" || word === "rollback");
  if (needsOld && !options.oldVersion) throw new Error(`--scenario ${needsOld} needs --from`);

  const { versions, ...read } = await readObjects(options, name, deps);
  const env = { nowMs: deps.clock.now(), random: deps.random };
  const manifests = await readSupporting(options.supportingPaths, deps);
  const supporting = manifests.length > 0 ? adaptSupporting({ manifests, config }, env) : undefined;
  const losesZone = options.scenarios.includes("zone-failure");
  const input = { ...read, namespace, config, supporting, losesZone };
  const adaptation = versions
    ? adaptUpgrade(input, versions, env)
    : { ...adapt(input, env), upgrade: undefined };
  return { ...adaptation, name, config, commit: path && (await describeCommit(path)) };
}

/** Reads what `--with` names. A chart gets its default values. */
async function readSupporting(paths: readonly string[], { variables, kubectl }: AppDeps) {
  const lists = paths.map((path) =>
    readManifests(
      { path, namespace: "default", release: chooseName({ path }), helmArgs: [], variables },
      kubectl,
    ),
  );
  return (await Promise.all(lists)).flat();
}

/**
 * Reads the application's objects. If the user has a cluster, it also reads their prerequisites
 * from there, such as CRDs.
 */
async function readObjects(
  { path, recursive, namespace = "default", helmArgs, oldVersion, source }: CheckRequest,
  release: string,
  deps: AppDeps,
): Promise<{ manifests: Manifest[]; prerequisites: KubeObject[]; versions?: UpgradeManifests }> {
  if (source && !path) {
    const { objects, prerequisites } = await readSource(source, deps, (api, kinds) =>
      readApplication(api, kinds, namespace),
    );
    return {
      manifests: objects.map((object) => ({ source: `the namespace ${namespace}`, object })),
      prerequisites,
    };
  }

  const { variables, kubectl } = deps;
  const files = { path: path ?? "", recursive, namespace, release, helmArgs, variables };
  const manifests = await readManifests(files, kubectl);
  const versions = oldVersion && (await readUpgrade(files, manifests, oldVersion, kubectl));
  if (!source) return { manifests, versions, prerequisites: [] };
  try {
    const objects = [...manifests, ...(versions?.old ?? [])].map(({ object }) => object);
    const read = () => readSource(source, deps, async () => objects);
    const { prerequisites } = await withTimeout(deps.clock, SOURCE_TIMEOUT_MS, (signal) =>
      raceAbort(signal, read()),
    );
    return { manifests, versions, prerequisites };
  } catch (error) {
    deps.printErr(
      `Your cluster can't be read, so the check runs without its classes and CRDs: ${errorMessage(error)}\n`,
    );
    return { manifests, versions, prerequisites: [] };
  }
}

export const formatSubstitutions = ({ substitutions }: Adaptation): string =>
  formatFacts(
    substitutions.map((each) => ["Adapted", describeSubstitution(each)]),
    "",
  );

async function readApplication(
  api: ApiClient,
  kinds: ServedKind[],
  namespace: string,
): Promise<KubeObject[]> {
  const objects = await readNamespace(api, kinds, namespace);
  if (objects.every(({ kind }) => kind === "Namespace" || kind === "ServiceAccount")) {
    throw new Error(`the namespace ${namespace} has no application`);
  }
  return objects;
}

/** Reads objects from the user's cluster. The check has no other connection to that API server. */
async function readSource(
  source: ClusterAccess,
  { clock }: AppDeps,
  readObjects: (api: ApiClient, kinds: ServedKind[]) => Promise<KubeObject[]>,
) {
  const { api, requests, close } = connectCluster(clock, source, {});
  try {
    const kinds = await requests.discoverKinds();
    const objects = await readObjects(api, kinds);
    return { objects, prerequisites: await readPrerequisites(api, kinds, objects) };
  } finally {
    close();
  }
}

/** Labels the workers, and creates the objects that the cluster lacks. */
async function prepareCluster(
  { prerequisites, cluster }: Adaptation,
  { api, requests }: ClusterConnection,
  { clock }: AppDeps,
): Promise<void> {
  for (const [i, labels] of cluster.workers.entries()) {
    await api.patch(Nodes, `worker${i + 1}`, { type: "merge", body: { metadata: { labels } } });
  }

  const builtin = await requests.discoverKinds();
  for (const object of prerequisites) {
    const type = findServedKind(builtin, object);
    assert(type, "prerequisites have built-in kinds");
    await api.create(type, object).catch((error) => {
      if (isApiError(error, "AlreadyExists")) return;
      throw new Error(`${describeObject(object)}: ${errorMessage(error)}`, { cause: error });
    });
  }

  const definitions = prerequisites.filter(({ kind }) => kind === "CustomResourceDefinition");
  await retry(clock, DISCOVERY_RETRY, async () => {
    const kinds = await requests.discoverKinds();
    const served = kinds.map(({ resource, group }) => `${resource}.${group}`);
    const missing = definitions.find(({ metadata }) => !served.includes(metadata.name ?? ""));
    if (missing) throw new Error(`${describeObject(missing)} isn't served`);
  });
}

/** Runs the check in a temporary cluster, writes its report, and resolves to the exit code. */
export async function checkOnCluster(
  options: CheckRequest,
  access: CheckCluster,
  input: Awaited<ReturnType<typeof readInput>>,
  deps: AppDeps,
): Promise<number> {
  const { clock } = deps;
  const connect = () => connectCluster(clock, access, {});
  const cluster = connect();
  using cleanup = new DisposableStack();
  cleanup.defer(() => cluster.close());
  await prepareCluster(input, cluster, deps);

  // Each experiment gets its own client. It follows the logs of its pods, which would use up the
  // connections of a shared one.
  const runExperiment: CheckDeps["runExperiment"] = async (
    { experiment, text, applyManifests, onAcknowledged },
    signal,
  ) => {
    const connection = connect();
    const quiet = { print() {}, showInDashboard() {} };
    const requests = { ...connection.requests, onAcknowledged };
    const path = `${experiment.metadata.name}.yaml`;
    const { outcome } = await runFile(
      { path, text, experiment },
      { ...deps, ...connection, ...quiet, requests, applyManifests, signal },
    ).finally(connection.close);
    return outcome;
  };

  const print = lastLog(access.running, deps.printErr);
  const record = { experiment: `check-${input.name}`, since: rfc3339(clock.now()) };
  const unregister = publishProcessRecord(access.running, record);
  try {
    const values = describeValues(options.helmArgs, options.oldVersion);
    const checkInput = { ...options, ...input, ...access, values };
    const checkDeps = { ...deps, ...cluster, runExperiment, print };
    if (options.isDryRun) {
      const { plan, summary } = await runDry(checkInput, checkDeps);
      const json = { substitutions: input.substitutions, plan: Object.fromEntries(plan), summary };
      deps.print(
        options.isJson
          ? `${JSON.stringify(json, null, 2)}\n`
          : `${formatFacts(plan, "")}${summary}\n`,
      );
      return 0;
    }

    const report = await runCheck(checkInput, checkDeps);
    const directory = writeCheckReport(options.reports, report);
    deps.print(options.isJson ? toJson(report) : toText(report, directory));
    if (options.isJson) print(`Report: ${directory}/report.html\n`);
    return isPartial(report) ? PARTIAL_EXIT_CODE : EXIT_CODES[report.verdict];
  } catch (error) {
    // A blocked destination is a likely reason why an application doesn't start or respond.
    const blocked = await cluster.control
      .listBlockedEgress()
      .then(describeBlockedEgress, () => undefined);
    if (!blocked) throw error;
    throw new Error(`${errorMessage(error)}\n${blocked}`, { cause: error });
  } finally {
    unregister();
  }
}
