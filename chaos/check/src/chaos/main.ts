import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { createInterface } from "node:readline/promises";
import { fileURLToPath } from "node:url";
import { hasLength, rfc3339 } from "@flotilla/base";
import { createChaosController } from "@flotilla/chaos-controller";
import { durationToMs, experimentJsonSchema } from "@flotilla/chaos-experiment";
import {
  compare,
  comparePage,
  connectApi,
  createChaos,
  EXIT_CODES,
  listReports,
  readReport,
  readReports,
  summarizeReport,
  trend,
} from "@flotilla/chaos-runner";
import type { Clone, CloneRequest } from "@flotilla/cluster-client/explore-messages.ts";
import { type BaseDeps, createTerminalMain, runMain } from "@flotilla/process";
import { describeError } from "@flotilla/process/terminal.ts";
import { createExplorer } from "../explore/app.ts";
import { AnswerError } from "../wizard/answer-error.ts";
import { findApps } from "../wizard/app.ts";
import { create, type FlagValues, type Prompt } from "../wizard/wizard.ts";

const environment = Object.fromEntries(
  Object.entries(process.env).flatMap(([name, value]) =>
    value === undefined ? [] : [[name, value]],
  ),
);
const print = (text: string) => void process.stdout.write(text);

/**
 * Resolves to "" at the end of the input. Without `terminal: false`, Ctrl-C wouldn't interrupt the
 * process.
 */
async function promptOnce(question: string, signal: AbortSignal): Promise<string> {
  print(question);
  for await (const line of createInterface({ input: process.stdin, terminal: false, signal })) {
    return line;
  }
  return "";
}

/** Asks the CLI, which has started this process, for a clone of the user's cluster. */
async function cloneCluster(request: CloneRequest): Promise<Clone> {
  if (!process.send) throw new Error("--explore only works through: flotilla chaos explore");
  process.send(request);
  const [clone] = await once(process, "message");
  return clone;
}

/** Compares two reports, and writes the HTML comparison to `dir`. */
function compareReports(files: readonly string[], dir: string, { clock }: BaseDeps): void {
  if (!hasLength(files, 2)) throw new AnswerError("--compare needs exactly two reports");
  const results = [readReport(files[0]), readReport(files[1])] as const;
  const names = [basename(files[0], ".json"), basename(files[1], ".json")] as const;
  const page = join(dir, `compare-${rfc3339(clock.now()).replaceAll(/[-:]/g, "")}.html`);
  mkdirSync(dir, { recursive: true });
  writeFileSync(page, comparePage(results, names));
  print(`${compare(results, names)}Page: ${page}\n`);
}

/**
 * Lists all reports, or shows those of one experiment over time.
 * @param open whether to show the newest page in the browser
 */
async function showReports(
  dir: string,
  experiment: string,
  open: boolean,
  json: boolean,
): Promise<void> {
  const warn = (reason: string) => void process.stderr.write(`Skipped: ${reason}\n`);
  const reports = readReports(dir, warn).filter(
    (report) => experiment === "" || report.experiment === experiment,
  );
  const newest = reports.sort((a, b) => (a.date < b.date ? -1 : 1)).at(-1);
  if (json) {
    print(`${JSON.stringify(reports.map(summarizeReport), null, 2)}\n`);
  } else if (experiment && newest) {
    print(`${trend(reports)}Latest report: ${newest.page}\n`);
  } else {
    print(experiment ? `No report of ${experiment}.\n` : listReports(reports));
  }
  if (!open || !newest) return;
  const browser = spawn("xdg-open", [newest.page], { stdio: "ignore", detached: true });
  await new Promise<void>((resolve, reject) => {
    browser.once("spawn", resolve);
    browser.once("error", () =>
      reject(new AnswerError(`xdg-open is not installed; open this file yourself: ${newest.page}`)),
    );
  });
}

/** Prompts for the values that no flag provides, and writes the experiment file. */
async function createExperiment(
  file: string,
  provided: FlagValues,
  kubeconfig: string,
  command: string,
  { clock }: BaseDeps,
): Promise<void> {
  const terminal = process.stdin.isTTY
    ? createInterface({ input: process.stdin, output: process.stdout })
    : undefined;
  const prompt: Prompt = terminal && ((question) => terminal.question(question));

  const apps = (namespace: string) => {
    if (!existsSync(kubeconfig)) {
      const up = `${environment["FLOTILLA_COMMAND"] ?? "flotilla"} up`;
      throw new AnswerError(
        `a cluster is required to look up your application; create one with: ${up}`,
      );
    }

    const api = connectApi(clock, kubeconfig);
    const fail = (error: Error) =>
      Promise.reject(
        new AnswerError(`failed to list the cluster's applications: ${error.message}`),
      );
    return findApps(api, namespace)
      .catch(fail)
      .finally(() => api.close());
  };

  const { name, text, note } = await create(provided, prompt, apps).finally(() =>
    terminal?.close(),
  );

  const path = file || `${name}.yaml`;
  if (existsSync(path)) throw new AnswerError(`${path} already exists`);
  writeFileSync(path, text, { flag: "wx" });
  print(`${note}Wrote ${path}. Run it with: ${command} ${path}\n`);
}

/** The schema is larger than a pipe's buffer, so the process must not exit before it is written. */
const printSchema = () =>
  new Promise<void>((resolve) => process.stdout.write(experimentJsonSchema(), () => resolve()));

/** Runs a command that needs no cluster, and exits. */
async function runAndExit(task: () => void | Promise<void>): Promise<never> {
  try {
    await task();
    process.exit(0);
  } catch (error) {
    process.stderr.write(`${describeError(error)}\n`);
    process.exit(1);
  }
}

// The controller writes to a log file, and everything else to the user's terminal.
const run = process.argv.includes("--controller")
  ? runMain
  : createTerminalMain(EXIT_CODES.aborted);

await run(
  "flotilla-chaos",
  "Runs experiments: injects faults into a Flotilla cluster, measures how it recovers, and reports a verdict.",
  {
    file: { type: "list", default: [], help: "experiment files" },
    "allow-host-commands": {
      type: "bool",
      default: false,
      help: "don't ask before an experiment runs commands on the host",
    },
    controller: {
      type: "bool",
      default: false,
      help: "run the controller for Chaos Mesh objects until stopped",
    },
    compare: {
      type: "list",
      default: [],
      help: "two JSON reports to compare instead of running experiments",
    },
    "list-reports": {
      type: "bool",
      default: false,
      help: "list previous reports instead of running experiments",
    },
    open: {
      type: "bool",
      default: false,
      help: "with --list-reports: open the latest HTML report in the browser",
    },
    json: { type: "bool", default: false, help: "with --list-reports: print them as JSON" },
    schema: {
      type: "bool",
      default: false,
      help: "print the JSON Schema of experiment files instead of running one",
    },
    new: { type: "bool", default: false, help: "create an experiment file instead of running one" },
    explore: {
      type: "string",
      default: "",
      help: "an experiment file for which to search for failing faults, instead of running it",
    },
    parallel: {
      type: "int",
      default: 1,
      help: "with --explore: how many schedules may run at once",
    },
    verbose: { type: "bool", default: false, help: "with --explore: print the events of each run" },
    experiment: {
      type: "string",
      default: "",
      help: "with --list-reports and --new: the name of the experiment",
    },
    output: { type: "string", default: "", help: "with --new and --explore: the file to write" },
    target: { type: "string", default: "", help: "with --new: fault target" },
    action: { type: "string", default: "", help: "with --new: fault to inject" },
    for: {
      type: "string",
      default: "",
      help: "with --new: duration of the fault; with --explore: of the search",
    },
    load: {
      type: "string",
      default: "",
      help: "with --new: load to generate during the experiment",
    },
    recovery: { type: "string", default: "", help: "with --new: maximum recovery time" },
    namespace: {
      type: "string",
      default: "",
      help: "with --new: the namespace of the application to break",
    },
    app: { type: "string", default: "", help: "with --new: the name of its Service or workload" },
    path: { type: "string", default: "", help: "with --new: HTTP path to request" },
    gap: {
      type: "string",
      default: "",
      help: "with --new: longest acceptable outage for its clients",
    },
    system: {
      type: "string",
      default: "",
      help: "with --new: the database or message broker in it, or none",
    },
    service: {
      type: "string",
      default: "",
      help: "with --new: the Service to which its clients connect",
    },
    secret: {
      type: "string",
      default: "",
      help: "with --new: NAME/KEY of the Secret with its password, or none",
    },
    "control-socket": {
      type: "string",
      default: "",
      help: "the socket of the cluster's flotillad",
    },
    kubeconfig: { type: "string", default: "", help: "a kubeconfig for the cluster" },
    "report-dir": { type: "string", default: "", help: "directory for reports" },
    "running-dir": {
      type: "string",
      default: "",
      help: "directory in which running experiments are listed",
    },
    discard: {
      type: "bool",
      default: false,
      help: "restore snapshots without first saving what they replace",
    },
    program: {
      type: "string",
      default: "flotilla",
      help: "the command that runs the CLI for this cluster",
    },
    runs: { type: "int", help: "number of runs per experiment (overrides the file)" },
    seed: { type: "int", help: "random seed of the first run (overrides the file)" },
    command: {
      type: "string",
      default: "flotilla chaos run",
      help: "with --new and --explore: the command that runs an experiment",
    },
  },
  async (flags, deps) => {
    if (flags.compare.length > 0) {
      return runAndExit(() => compareReports(flags.compare, flags["report-dir"], deps));
    }
    if (flags["list-reports"]) {
      return runAndExit(() =>
        showReports(flags["report-dir"], flags.experiment, flags.open, flags.json),
      );
    }
    if (flags.schema) return runAndExit(printSchema);

    if (flags.new) {
      const {
        experiment: name,
        target,
        action,
        for: duration,
        load,
        recovery,
        namespace,
        app,
        path,
        gap,
        system,
        service,
        secret,
      } = flags;
      const answers = {
        name,
        target,
        action,
        duration,
        load,
        recovery,
        namespace,
        app,
        path,
        gap,
        system,
        service,
        secret,
      };
      const provided = Object.fromEntries(
        Object.entries(answers).filter(([, value]) => value !== ""),
      );
      return runAndExit(() =>
        createExperiment(flags.output, provided, flags.kubeconfig, flags.command, deps),
      );
    }

    const cluster = { controlSocket: flags["control-socket"], kubeconfig: flags.kubeconfig };
    if (flags.controller) return createChaosController(deps, cluster);

    const prompt = process.stdin.isTTY && process.stdout.isTTY ? promptOnce : undefined;
    const chaosDeps = { ...deps, print, prompt, exit: (code: number) => process.exit(code) };
    const config = {
      ...cluster,
      reports: flags["report-dir"],
      running: flags["running-dir"],
      undo: { discard: flags.discard, program: flags.program },
      runs: flags.runs,
      seed: flags.seed,
      env: environment,
      allowHostCommands: flags["allow-host-commands"],
      install: {
        node: process.execPath,
        dist: dirname(fileURLToPath(import.meta.url)),
        path: environment["PATH"] ?? "",
      },
    };
    if (!flags.explore) return createChaos(chaosDeps, { ...config, files: flags.file });

    const search = {
      file: flags.explore,
      output: flags.output,
      durationMs: durationToMs(flags.for),
      maxLanes: flags.parallel,
      isVerbose: flags.verbose,
      command: flags.command,
    };
    // Without the CLI, the clone is being deleted.
    process.once("disconnect", () => process.exit(EXIT_CODES.aborted));
    return createExplorer({ ...chaosDeps, cloneCluster }, { ...config, ...search });
  },
);
