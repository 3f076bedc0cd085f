import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Deployments } from "@flotilla/api";
import { parseDuration, table } from "@flotilla/base";
import type { RunOptions } from "@flotilla/chaos-runner/commands";
import { type ApiClient, createClient, loadKubeconfig } from "@flotilla/client";
import { type Context, withControl } from "@flotilla/cluster-client/context.ts";
import { getAdminKubeconfig } from "@flotilla/cluster-client/context-files.ts";
import {
  getExamplesDirectory,
  getRunningDirectory,
} from "@flotilla/cluster-client/experiment-paths.ts";
import type { Settings } from "@flotilla/cluster-client/settings.ts";
import { faultCommands } from "@flotilla/portable-commands";
import {
  common,
  count,
  DISCARD_HELP,
  parseInteger,
  temporaryClusterOptions,
} from "@flotilla/portable-commands/common.ts";
import { readProcessRecords } from "@flotilla/process/process-records.ts";
import { type ActiveFault, ControlService } from "@flotilla/rpc/control";
import { type Command, InvalidArgumentError } from "commander";
import { chaosObjects, waitForKinds } from "../chaos/objects.ts";
import { EXIT_POLICIES, runAndExit } from "../run-and-exit.ts";

const importCommands = () => import("@flotilla/chaos-runner/commands");

/** Adds `flotilla chaos` with its subcommands. */
export function chaosCommands(program: Command, context: Context): void {
  const chaos = program
    .command("chaos")
    .summary("Run chaos experiments and measure how the cluster recovers");
  runCommands(chaos, context);
  exploreCommand(chaos, context);
  authoringCommands(chaos, context);
  reportCommands(chaos, context);
  objectCommands(chaos, context);
  faultCommands(chaos, context);
}

const ALLOW_HOST_COMMANDS = [
  "--allow-host-commands",
  "trust the experiment to run commands on this host and to read its files",
] as const;

function positiveDuration(text: string): string {
  if ((parseDuration(text) ?? 0) <= 0) {
    throw new InvalidArgumentError("Use a duration such as 10m or 1h.");
  }
  return text;
}

function runCommands(chaos: Command, context: Context): void {
  const withRunOptions = (command: Command) =>
    common(command)
      .option(...ALLOW_HOST_COMMANDS)
      .option("--runs <n>", "number of runs per experiment", count(1, 1_000))
      .option("--seed <n>", "random seed, to repeat the choices of an earlier run", parseInteger)
      .option(
        "--report <dir>",
        "directory for reports (default: .reports next to the cluster directories)",
      );
  const run = async (options: RunOptions) => {
    const { runExperiments } = await importCommands();
    await runAndExit(context, EXIT_POLICIES.experiment, (context) =>
      runExperiments(context, options),
    );
  };

  withRunOptions(chaos.command("run <files...>"))
    .summary("Run experiments and report a verdict")
    .option("--discard", DISCARD_HELP)
    .description(
      "Runs experiments and reports a verdict for each. An argument is a file, a directory of files, or the name of a built-in experiment such as etcd-leader. The exit code is 0 for passed, 1 for failed, 2 for inconclusive and 3 for aborted.",
    )
    .action((files: string[], options) => run({ ...options, files }));

  withRunOptions(chaos.command("suite"))
    .summary("Run all built-in experiments")
    .description(
      "Runs all built-in experiments: the control plane experiments, and the DockerCoins experiments if it is running in the default namespace.",
    )
    .action((options) =>
      withControl(context, options, async ({ settings }) => {
        const onCluster = getExamplesDirectory(context.hostEnv);
        const onApplication = join(onCluster, "dockercoins");
        const hasApplication = await withApi(settings, context, async (api) =>
          (await api.list(Deployments, { namespace: "default" })).items.some(
            ({ metadata }) => metadata.name === "webui",
          ),
        );
        if (!hasApplication) {
          context.printErr(
            "DockerCoins is not running, so its experiments are skipped. See examples/dockercoins/README.md\n",
          );
        }
        await run({ ...options, files: hasApplication ? [onCluster, onApplication] : [onCluster] });
      }),
    );
}

function exploreCommand(chaos: Command, context: Context): void {
  temporaryClusterOptions(common(chaos.command("explore <file>")))
    .summary("Search for faults that fail an experiment")
    .description(
      "Draws fault schedules for the roles and targets of an experiment file, and runs them in a temporary clone of the cluster, which itself is only paused while it is copied. It shrinks the first schedule that fails, writes it as an experiment file, and reports how often that reproduces. The exit code is 0 if none failed, 1 if one did, 2 if all were inconclusive or a failure stayed unconfirmed, and 3 for aborted.",
    )
    .option(
      "--for <duration>",
      "how long to search; shrinking and repeating a failure take additional time",
      positiveDuration,
      "10m",
    )
    .option("--seed <n>", "random seed, to draw the schedules of an earlier search", parseInteger)
    .option(
      "--runs <n>",
      "how often to repeat the smallest failing schedule (default: 5)",
      count(1, 100),
    )
    .option(
      "--parallel <n>",
      "number of copies that run schedules at once; 1 makes none",
      count(1, 8),
      4,
    )
    .option("--save <file>", "the experiment file to write (default: NAME-SEED.yaml)")
    .option(...ALLOW_HOST_COMMANDS)
    .option("--verbose", "print the events of each run")
    .option(
      "--report <dir>",
      "directory for reports (default: .reports next to the cluster directories)",
    )
    .action(async (file: string, options) => {
      const { explore } = await import("@flotilla/check");
      await runAndExit(context, EXIT_POLICIES.temporaryCluster, (context) =>
        explore(context, { ...options, file }),
      );
    });
}

function authoringCommands(chaos: Command, context: Context): void {
  common(chaos.command("new [file]"))
    .summary("Create an experiment about the cluster's components")
    .description(
      "Prompts for a target, a fault and expectations, then writes an experiment file. In scripts, pass the values as flags. For your own application, `flotilla check` writes the experiments.",
    )
    .option("--target <target>", "fault target, such as etcd-leader")
    .option("--action <action>", "fault to inject, such as kill")
    .option("--for <duration>", "duration of the fault")
    .option("--load <load>", "load to generate during the experiment: writes or etcd")
    .option("--recovery <duration>", "maximum recovery time")
    .option("--experiment <name>", "the name of the experiment")
    .action(async (file: string | undefined, options) => {
      const { createExperiment } = await import("@flotilla/check");
      await createExperiment(context, { ...options, file });
    });

  chaos
    .command("schema")
    .summary("Print the JSON Schema of experiment files")
    .description(
      "Prints the JSON Schema of experiment files, with which editors complete and check their fields.",
    )
    .action(async () => {
      const { printSchema } = await importCommands();
      printSchema(context);
    });
}

function reportCommands(chaos: Command, context: Context): void {
  common(chaos.command("report [experiment]"))
    .summary("List previous reports")
    .description(
      "Lists the reports of all experiments, or shows how the results of one have changed over time.",
    )
    .option(
      "--report <dir>",
      "directory of the reports (default: .reports next to the cluster directories)",
    )
    .option("--open", "open the latest HTML report in the browser")
    .action(async (experiment: string | undefined, options) => {
      const { showReports } = await importCommands();
      await showReports(context, { ...options, experiment });
    });

  common(chaos.command("compare <a> <b>"))
    .summary("Compare two reports")
    .description(
      "Compares two JSON reports, such as those of two versions, and shows the differences that are larger than the noise.",
    )
    .option(
      "--report <dir>",
      "directory for the HTML comparison (default: .reports next to the cluster directories)",
    )
    .action(async (a: string, b: string, options) => {
      const { compareReports } = await importCommands();
      compareReports(context, { ...options, files: [a, b] });
    });
}

function objectCommands(chaos: Command, context: Context): void {
  common(chaos.command("install"))
    .summary("Install the Chaos Mesh CRDs and controller")
    .action((options) =>
      withControl(context, options, async ({ control, settings }) => {
        await control.call(ControlService.installChaos, {});
        await withApi(settings, context, (api) => waitForKinds(api, context.clock));
        context.print(
          "The Chaos Mesh CRDs are installed; see them with: kubectl api-resources --api-group=chaos-mesh.org\n",
        );
      }),
    );

  common(chaos.command("ls"))
    .summary("List running experiments, active faults and Chaos Mesh objects")
    .action((options) =>
      withControl(context, options, async ({ control, settings }) => {
        const { faults } = await control.call(ControlService.listFaults, {});
        const experiments = readProcessRecords<{ experiment: string; since: string }>(
          getRunningDirectory(settings),
        );
        // Faults can be listed and healed even if the API server is down.
        const objects = await withApi(settings, context, chaosObjects).catch((error: Error) => {
          context.printErr(`Objects can't be listed: ${error.message}\n`);
          return [];
        });

        if (settings.output === "json") {
          return context.print(`${JSON.stringify({ experiments, faults, objects }, null, 2)}\n`);
        }

        const sections = [
          experiments.length > 0
            ? table([
                ["EXPERIMENT", "SINCE"],
                ...experiments.map((each) => [each.experiment, each.since]),
              ])
            : [],
          faults.length > 0
            ? table([["ID", "OWNER", "EFFECT"], ...faults.map(row)])
            : "No faults.\n",
          objects.length > 0
            ? table([
                ["KIND", "OBJECT", "STATE"],
                ...objects.map(({ kind, name, state }) => [kind, name, state]),
              ])
            : [],
        ];
        context.print(sections.flat().join("\n"));
      }),
    );
}

const row = ({ id, owner, effect }: ActiveFault): string[] => [id, owner, effect];

/** Runs `use` with an admin client for the cluster. */
async function withApi<T>(
  settings: Settings,
  { clock, random, log }: Context,
  use: (api: ApiClient) => Promise<T>,
): Promise<T> {
  const readFile = (path: string) => readFileSync(path, "utf8");
  const deps = { clock, random, log, readFile };
  const api = createClient(deps, loadKubeconfig(getAdminKubeconfig(settings), readFile));
  return use(api).finally(() => api.close());
}
