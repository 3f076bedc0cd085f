import { basename, dirname, isAbsolute, resolve } from "node:path";
import type { Experiment } from "@flotilla/chaos-experiment";
import type { Install } from "@flotilla/cluster-spec";
import { hostCpus } from "@flotilla/process";
import { readUserBytes } from "@flotilla/process/read-input.ts";
import type { SourceFile } from "./report/conditions.ts";
import { LiveReport } from "./report/live.ts";
import type { lastView } from "./run/last-view.ts";
import { type Outcome, type RunAllDeps, runAll } from "./run/run-all.ts";
import type { ClientWorkloadHost } from "./workloads/client-pods.ts";
import { spawnOnNode } from "./workloads/node-exec.ts";

export interface ExperimentFile {
  /** The path of the experiment file. The paths of a workload's files are relative to it. */
  path: string;
  text: string;
  experiment: Experiment;
}

export interface FileOutcome {
  outcome: Outcome;
  /** The experiment file, and the files of its workloads. */
  sources: SourceFile[];
}

interface Deps extends Omit<RunAllDeps, "workloadHost" | "cpuStats" | "onStart"> {
  install: Install;
  showInDashboard: ReturnType<typeof lastView>;
}

/** Runs an experiment on this host, and shows it in the dashboard meanwhile. */
export async function runFile(
  { path, text, experiment }: ExperimentFile,
  deps: Deps,
): Promise<FileOutcome> {
  const { clock, control, install } = deps;
  const live = new LiveReport(clock, experiment, deps.showInDashboard);
  const sources = new Map([[basename(path), text]]);

  const workloadHost: ClientWorkloadHost = {
    install,
    readFile(file) {
      const content = readUserBytes(resolve(dirname(path), file));
      sources.set(isAbsolute(file) ? basename(file) : file, content.toString());
      return content;
    },
    spawnOnNode: async (node, command, output) =>
      spawnOnNode(clock, await control.agentSocket(node), command, output),
  };

  try {
    const outcome = await runAll(experiment, {
      ...deps,
      workloadHost,
      cpuStats: hostCpus,
      onStart: live.follow,
    });
    live.showVerdict(outcome);
    return { outcome, sources: [...sources].map(([name, text]) => ({ name, text })) };
  } finally {
    live.stop();
  }
}
