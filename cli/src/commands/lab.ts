import { resolve } from "node:path";
import { containerCommands } from "@flotilla/cluster-client/container-hints.ts";
import { type Context, isMultiHost, withControl } from "@flotilla/cluster-client/context.ts";
import { UsageError } from "@flotilla/cluster-client/errors.ts";
import { checkLearnerContext } from "@flotilla/cluster-client/learner-context.ts";
import { common, count } from "@flotilla/portable-commands/common.ts";
import type { Command, OptionValues } from "commander";
import { spawnRunner } from "../spawn-runner.ts";

interface LabCommand {
  usage: string;
  summary: string;
  /** Whether the command works without a cluster. */
  offline?: true;
}

const COMMANDS: LabCommand[] = [
  {
    usage: "ls",
    summary: "list the labs in the suggested order, with your progress",
    offline: true,
  },
  { usage: "start <lab>", summary: "set up and start a lab, given its number, name or directory" },
  { usage: "check", summary: "show your progress and the next step" },
  { usage: "answer <answers...>", summary: "answer questions: leader=cp2 seconds=1" },
  { usage: "hint", summary: "show the next hint for this step" },
  { usage: "reset", summary: "restart the current lab" },
  { usage: "stop", summary: "stop the lab and revert its changes" },
  { usage: "follow", summary: "for integrations: list and run labs over JSON Lines" },
  {
    usage: "results",
    summary: "export your results of labs and drills to a file for your teacher",
    offline: true,
  },
  {
    usage: "verify <files...>",
    summary: "for teachers: verify the result files of a class",
    offline: true,
  },
  {
    usage: "test [labs...]",
    summary: "for authors: run the solutions, and fail if a check is wrong",
  },
];

/** Adds `flotilla lab`. Its subcommands delegate to the lab runner, a separate binary. */
export function labCommands(program: Command, context: Context): void {
  const lab = program
    .command("lab")
    .summary("Learn with guided labs: predict, break, observe, explain");

  for (const { usage, summary, offline } of COMMANDS) {
    const command = common(lab.command(usage))
      .summary(summary)
      .description(`${summary.charAt(0).toUpperCase()}${summary.slice(1)}.`)
      .option(
        "--student <name>",
        "your name, which determines the values in your labs (default: the last name used, or your user name)",
      )
      .option("--language <language>", "en or es (default: from your locale)");
    const name = command.name();
    if (name === "ls") command.alias("list");
    if (name === "check") command.option("-w, --watch", "keep checking until the lab is done");
    if (name === "results") {
      command.option(
        "--file <file>",
        "output file (default: labs-NAME.json in the current directory)",
      );
    }
    if (name === "test") {
      command.option(
        "--timeout <seconds>",
        "timeout for each step after its solution has run",
        count(1, 86_400),
        60,
      );
    }

    command.action(async (...actionArgs) => {
      const options = actionArgs.at(-2);
      const args = [actionArgs.slice(0, -2)]
        .flat(2)
        .filter((word) => word !== undefined) as string[];
      const run = async () => {
        process.exitCode = await spawnLabRunner(context, name, args, options);
      };

      const hints = containerCommands(context.hostEnv, "");
      if (name === "start" && hints) {
        context.printErr(
          `In a shell of the container, commands are shorter, and kubectl knows the lab's namespace: ${hints.shell}\n\n`,
        );
      }

      if (offline) return run();
      return withControl(context, options, ({ settings }) => {
        if (isMultiHost(settings)) {
          throw new UsageError(
            "labs need a cluster created by `flotilla up`: specify one with --name",
          );
        }
        checkLearnerContext(context, settings, name);
        return run();
      });
    });
  }
}

const spawnLabRunner = (
  context: Context,
  command: string,
  args: readonly string[],
  options: OptionValues,
): Promise<number> =>
  spawnRunner(context, "lab-runner", options, {
    command,
    args: JSON.stringify(args),
    watch: options["watch"] === true,
    file: options["file"] ? resolve(options["file"]) : "",
    limit: `${options["timeout"] ?? 60}s`,
  });
