import { existsSync, readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { type Clock, raceAbort, rfc3339, untilAborted, withTimeout } from "@flotilla/base";
import { filesIn, readExperiment } from "@flotilla/chaos-experiment";
import { type ApiClient, loadKubeconfig } from "@flotilla/client";
import { createRestClient } from "@flotilla/client/rest/api-client.ts";
import { restDeps } from "@flotilla/client/rest/call.ts";
import { discoverKinds } from "@flotilla/client/rest/discovery.ts";
import { createNodeHttp } from "@flotilla/client/rest/node-http.ts";
import type { Install } from "@flotilla/cluster-spec";
import type { BaseDeps } from "@flotilla/process";
import { publishProcessRecord } from "@flotilla/process/process-records.ts";
import { readUserText } from "@flotilla/process/read-input.ts";
import { describeError } from "@flotilla/process/terminal.ts";
import { type ConsentDeps, requireConsent } from "./consent.ts";
import { EXIT_CODES } from "./measure/verdict.ts";
import { writeReport } from "./report/files.ts";
import { summary } from "./report/text.ts";
import { type Control, connectControl, type RestorePolicy } from "./run/control.ts";
import { lastLog } from "./run/last-log.ts";
import { lastView } from "./run/last-view.ts";
import { type UndoConfig, UndoSnapshot } from "./run/undo-snapshot.ts";
import { runFile } from "./run-file.ts";
import type { RequestDeps } from "./watch/attempt.ts";
import { createHttpConnection } from "./watch/http-connection.ts";

/** The endpoints and credentials of a cluster. */
export interface ClusterAccess {
  /** Socket of the cluster's flotillad. */
  controlSocket: string;
  kubeconfig: string;
}

export interface ChaosConfig extends ClusterAccess {
  /** Paths of experiment files or directories. */
  files: string[];
  /** Directory for reports. */
  reports: string;
  /**
   * Directory in which running experiments are listed. Its `last.log` has the output of the latest
   * one, for the dashboard.
   */
  running: string;
  undo: UndoConfig;
  /** The number of runs, which overrides the experiment files. */
  runs: number | undefined;
  seed: number | undefined;
  /** Environment of the commands in probes. */
  env: Record<string, string>;
  /** Where the built-in clients of workloads are. */
  install: Install;
  /** Whether the user has consented in advance to what the experiments do on the host. */
  allowHostCommands: boolean;
}

const LOG_TIMEOUT_MS = 10_000;
/** The kubelet's default `containerLogMaxSize`. A log can grow far beyond it between rotations. */
const MAX_LOG_BYTES = 10 * 1024 * 1024;
/** How long an interrupted experiment may take to finish. The CLI exits after ten seconds. */
const STOP_TIMEOUT_MS = 9000;

export interface ChaosDeps extends BaseDeps, Pick<ConsentDeps, "prompt"> {
  print: (text: string) => void;
  /** Aborts when the user interrupts the command. */
  signal: AbortSignal;
}

const readFile = (path: string) => readFileSync(path, "utf8");

/** Reads a body to its end, and returns its last `MAX_LOG_BYTES` as text. */
async function readTail(body: AsyncIterable<Uint8Array>): Promise<string> {
  let chunks: Uint8Array[] = [];
  let sizeBytes = 0;
  const joinTail = () => Buffer.concat(chunks).subarray(-MAX_LOG_BYTES);

  for await (const chunk of body) {
    chunks.push(chunk);
    sizeBytes += chunk.length;
    if (sizeBytes > 2 * MAX_LOG_BYTES) {
      chunks = [joinTail()];
      sizeBytes = MAX_LOG_BYTES;
    }
  }

  return joinTail().toString("utf8");
}

/**
 * Returns a source of IDs with 15 digits, which fit the integers of databases and of JavaScript.
 * They begin with the time, so that they differ from those of earlier runs.
 */
function createIdSequence(clock: Clock): () => string {
  let id = (1e9 + (Math.floor(clock.now()) % 1e9)) * 1e5;
  return () => String(id++);
}

/** Connects to one API server. */
export function connectApi(clock: Clock, kubeconfig: string, socket?: string): ApiClient {
  const config = loadKubeconfig(kubeconfig, readFile);
  return createRestClient(
    { clock, readFile, http: createNodeHttp(config.server, config.tls, socket) },
    config,
  );
}

/**
 * Connects to a cluster. The clients of loads neither retry nor fail over, so that every failure is
 * counted. Observers use the relay's socket for tools, which multi-host clusters don't have.
 */
export function connectCluster(
  clock: Clock,
  { controlSocket, kubeconfig }: ClusterAccess,
  env: Record<string, string>,
  restores?: RestorePolicy,
): ClusterConnection {
  const config = loadKubeconfig(kubeconfig, readFile);
  const connect = () => connectApi(clock, kubeconfig);
  const socket = join(dirname(controlSocket), "api.sock");
  const observer = connectApi(clock, kubeconfig, existsSync(socket) ? socket : undefined);
  const api = connect();
  const control = connectControl(controlSocket, clock, restores);
  const logs = createNodeHttp(config.server, config.tls);
  const { serviceUrls, openTunnel } = control;

  const openLog = async (
    namespace: string,
    pod: string,
    query: Record<string, string>,
    limits: { timeoutMs: number; signal?: AbortSignal },
  ) => {
    const path = `/api/v1/namespaces/${namespace}/pods/${pod}/log?${new URLSearchParams(query)}`;
    const { status, body } = await logs.request({ method: "GET", path, headers: {}, ...limits });
    if (status !== 200) throw new Error(`HTTP ${status}: ${await readTail(body)}`);
    return body;
  };

  const readLog: RequestDeps["readLog"] = async (namespace, pod, container, options) => {
    const query = { container, previous: `${options?.previous ?? false}` };
    return readTail(await openLog(namespace, pod, query, { timeoutMs: LOG_TIMEOUT_MS }));
  };

  const streamLog: RequestDeps["streamLog"] = (
    { namespace, pod, container, previous, follow, sinceTime },
    signal,
  ) =>
    openLog(
      namespace,
      pod,
      { container, previous: `${previous}`, follow: `${follow}`, sinceTime, timestamps: "true" },
      { timeoutMs: 0, signal },
    );

  return {
    api: observer,
    control,
    requests: {
      api,
      connectApi: connect,
      discoverKinds: () => discoverKinds(restDeps({ clock, readFile, http: logs }, config)),
      connectHttp: createHttpConnection,
      serviceUrls,
      openTunnel,
      readLog,
      streamLog,
      createId: createIdSequence(clock),
      env,
    },
    close() {
      observer.close();
      api.close();
      control.close();
      logs.close();
    },
  };
}

export interface ClusterConnection {
  api: ApiClient;
  control: Control;
  requests: RequestDeps;
  close: () => void;
}

/**
 * Runs experiments one after another, writes their reports, and resolves to the exit code of the
 * worst verdict.
 */
export async function runFiles(deps: ChaosDeps, config: ChaosConfig): Promise<number> {
  const { clock, signal } = deps;
  const print = lastLog(config.running, deps.print);
  const showInDashboard = lastView(config.running, deps.log);
  const undo = new UndoSnapshot(config.undo, print);
  const cluster = connectCluster(
    clock,
    config,
    { ...config.env, KUBECONFIG: config.kubeconfig },
    undo,
  );
  const run = async () => {
    // Parse all files first, so that an error in the last one doesn't surface after half an hour.
    const files = config.files.flatMap(filesIn);
    const experiments = files.map((file) => {
      const text = readUserText(file);
      return { file, text, experiment: readExperiment(text, basename(file)) };
    });
    const privilegedRoles = new Map<string, string[]>();
    for (const { file, experiment } of experiments) {
      privilegedRoles.set(
        file,
        await requireConsent(file, experiment, config, { ...deps, ...cluster, print, signal }),
      );
    }

    const verdicts: string[] = [];
    let code = 0;
    for (const { file, text, experiment } of experiments) {
      if (signal.aborted) {
        code = EXIT_CODES.aborted;
        break;
      }
      const unregister = publishProcessRecord(config.running, {
        experiment: experiment.metadata.name,
        since: rfc3339(clock.now()),
      });
      if (config.runs !== undefined) experiment.spec.runs = config.runs;
      if (config.seed !== undefined) experiment.spec.seed = config.seed;
      try {
        const { outcome, sources } = await runFile(
          { path: file, text, experiment },
          {
            ...deps,
            ...cluster,
            install: config.install,
            showInDashboard,
            print,
            signal,
            privilegedRoles: privilegedRoles.get(file),
          },
        );
        const report = writeReport(config.reports, outcome, sources, rfc3339(clock.now()));
        print(`${summary(outcome)}Report: ${report}\n`);
        verdicts.push(`  ${outcome.verdict.padEnd(14)}${experiment.metadata.name}\n`);
        code = Math.max(code, EXIT_CODES[outcome.verdict]);
      } finally {
        unregister(); // the dashboard reads the verdict as soon as the experiment has finished
      }
    }
    if (verdicts.length > 1) print(`\nAll experiments:\n${verdicts.join("")}`);
    undo.printSummary();
    return code;
  };
  return untilInterrupted({ ...deps, print }, run).finally(cluster.close);
}

/**
 * Resolves to the exit code of `run`, and prints its error if it fails. After an interruption, it
 * waits for at most `STOP_TIMEOUT_MS`.
 */
export async function untilInterrupted(
  { clock, print, signal }: ChaosDeps,
  run: () => Promise<number>,
): Promise<number> {
  const running = run().catch((error) => {
    print(`${describeError(error)}\n`);
    return EXIT_CODES.aborted;
  });
  await Promise.race([running, untilAborted(signal)]);
  if (!signal.aborted) return running;

  // The leading newline terminates the line on which the terminal echoed ^C.
  print("\nInterrupted: healing the injected faults before exiting.\n");
  return withTimeout(clock, STOP_TIMEOUT_MS, (timeout) => raceAbort(timeout, running)).catch(() => {
    print(
      "No report was written because the cluster did not respond. Remaining faults are healed within ten seconds.\n",
    );
    return EXIT_CODES.aborted;
  });
}
