import { readFileSync } from "node:fs";
import { basename, dirname, resolve } from "node:path";
import { type Clock, rfc3339, sleep } from "@flotilla/base";
import { type ApiClient, loadKubeconfig } from "@flotilla/client";
import { createRestClient } from "@flotilla/client/rest/api-client.ts";
import { createNodeHttp } from "@flotilla/client/rest/node-http.ts";
import type { Install } from "@flotilla/cluster-spec";
import { type BaseDeps, type Component, hostCpus } from "@flotilla/process";
import { publishProcessRecord } from "@flotilla/process/process-records.ts";
import { filesIn } from "./experiment/files.ts";
import { readExperiment } from "./experiment/read.ts";
import { EXIT_CODES } from "./measure/verdict.ts";
import { createControllers } from "./objects/app.ts";
import { summary } from "./report/text.ts";
import { writeReport } from "./reports/files.ts";
import { type Control, connectControl } from "./run/control.ts";
import { lastLog } from "./run/last-log.ts";
import { runAll } from "./run/run-all.ts";
import type { RequestDeps } from "./watch/attempt.ts";
import type { WorkloadHost } from "./workloads/client-pods.ts";
import { spawnOnNode } from "./workloads/node-exec.ts";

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
  /** Directory in which running experiments are listed. Its `last.log` has the output of the latest one, for the dashboard. */
  running: string;
  /** Overrides the experiment files. */
  runs: number | undefined;
  seed: number | undefined;
  /** The command that runs an experiment, without the file. */
  command: string;
  /** Environment of the commands in probes. */
  env: Record<string, string>;
  /** Where the built-in clients of workloads are. */
  install: Install;
}

const LOG_TIMEOUT_MS = 10_000;
/** Below the ten-second shutdown timeout, after which the process would exit with the code for a failure. */
const STOP_TIMEOUT_MS = 9000;

export interface ChaosDeps extends BaseDeps {
  print: (text: string) => void;
  exit: (code: number) => void;
}

const readFile = (path: string) => readFileSync(path, "utf8");

/** Connects to one API server. */
export function connectApi(clock: Clock, kubeconfig: string): ApiClient {
  const config = loadKubeconfig(kubeconfig, readFile);
  return createRestClient({ clock, readFile, http: createNodeHttp(config.server, config.tls) }, config);
}

/** Connects to a cluster. The client neither retries nor fails over, so that every failure is counted. */
function connectCluster(clock: Clock, { controlSocket, kubeconfig }: ClusterAccess, env: Record<string, string>): ClusterConnection {
  const config = loadKubeconfig(kubeconfig, readFile);
  const connect = () => connectApi(clock, kubeconfig);
  const api = connect();
  const control = connectControl(controlSocket, clock);
  const logs = createNodeHttp(config.server, config.tls);
  const { serviceUrls, openTunnel } = control;
  const readLog = async (namespace: string, pod: string, container: string) => {
    const path = `/api/v1/namespaces/${namespace}/pods/${pod}/log?container=${encodeURIComponent(container)}`;
    const response = await logs.request({ method: "GET", path, headers: {}, timeout_ms: LOG_TIMEOUT_MS });
    const chunks: Uint8Array[] = [];
    for await (const chunk of response.body) chunks.push(chunk);
    const text = Buffer.concat(chunks).toString("utf8");
    if (response.status !== 200) throw new Error(`HTTP ${response.status}: ${text}`);
    return text;
  };
  return {
    api,
    control,
    requests: { api, connectApi: connect, connectHttp: createNodeHttp, serviceUrls, openTunnel, readLog, env },
    close() {
      api.close();
      control.close();
      logs.close();
    },
  };
}

interface ClusterConnection {
  api: ApiClient;
  control: Control;
  requests: RequestDeps;
  close: () => void;
}

/** Runs the controllers for the Chaos Mesh CRDs until stopped. */
export async function createChaosController(deps: BaseDeps, access: ClusterAccess): Promise<Component> {
  return createControllers({ ...deps, ...connectCluster(deps.clock, access, {}) });
}

/** Runs experiments one after another, writes their reports, and exits with the code of the worst verdict. */
export async function createChaos(deps: ChaosDeps, config: ChaosConfig): Promise<Component> {
  const { clock } = deps;
  const print = lastLog(config.running, deps.print);
  const cluster = connectCluster(clock, config, { ...config.env, KUBECONFIG: config.kubeconfig });
  const stopped = new AbortController();
  const run = async () => {
    // Parse all files first, so that an error in the last one doesn't surface after half an hour.
    const files = config.files.flatMap(filesIn);
    const experiments = files.map((file) => ({ file, experiment: readExperiment(readFileSync(file, "utf8"), basename(file)) }));
    const verdicts: string[] = [];
    let code = 0;
    for (const { file, experiment } of experiments) {
      if (stopped.signal.aborted) {
        code = EXIT_CODES.aborted;
        break;
      }
      const unregister = publishProcessRecord(config.running, { experiment: experiment.metadata.name, since: rfc3339(clock.now()) });
      if (config.runs !== undefined) experiment.spec.runs = config.runs;
      if (config.seed !== undefined) experiment.spec.seed = config.seed;
      try {
        const workloadHost: WorkloadHost = {
          install: config.install,
          readFile: (path) => readFileSync(resolve(dirname(file), path)),
          spawnOnNode: async (node, command, output) => spawnOnNode(clock, await cluster.control.agentSocket(node), command, output),
        };
        const outcome = await runAll(experiment, { ...deps, ...cluster, workloadHost, cpuStats: hostCpus, print, signal: stopped.signal });
        const seed = outcome.runs[0]?.seed ?? 0;
        const replay = `${config.command} ${file} --seed ${seed} --runs ${experiment.spec.runs}`;
        print(`${summary(outcome)}Report: ${writeReport(config.reports, outcome, replay, rfc3339(clock.now()))}\n`);
        verdicts.push(`  ${outcome.verdict.padEnd(14)}${experiment.metadata.name}\n`);
        code = Math.max(code, EXIT_CODES[outcome.verdict]);
      } finally {
        unregister(); // the dashboard reads the verdict as soon as the experiment has finished
      }
    }
    if (verdicts.length > 1) print(`\nAll experiments:\n${verdicts.join("")}`);
    cluster.close();
    return code;
  };
  const running = run();
  running.then(deps.exit, (error) => {
    print(`${(error as Error).message}\n`);
    deps.exit(EXIT_CODES.aborted);
  });
  return {
    reportsShutdown: true,
    async stop() {
      // The leading newline terminates the line on which the terminal echoed ^C.
      print("\nInterrupted: healing the injected faults before exiting.\n");
      stopped.abort();
      const timedOut = sleep(clock, STOP_TIMEOUT_MS).then(() => {
        print("No report was written because the cluster did not respond. Remaining faults are healed within ten seconds.\n");
        deps.exit(EXIT_CODES.aborted);
      });
      // An error of `running` is printed above.
      await Promise.race([Promise.allSettled([running]), timedOut]);
    },
  };
}
