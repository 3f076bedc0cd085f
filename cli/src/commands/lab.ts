import type { Context } from "@flotilla/cluster-client/context.ts";
import type { LabOptions } from "@flotilla/exercise-runner/labs";
import { common, count } from "@flotilla/portable-commands/common.ts";
import type { Command } from "commander";
import { EXIT_POLICIES, runAndExit } from "../run-and-exit.ts";

interface LabCommand {
  usage: string;
  summary: string;
  hidden?: boolean;
}

const COMMANDS: LabCommand[] = [
  {
    usage: "ls",
    summary: "list the labs in the suggested order, with your progress",
  },
  { usage: "start <lab>", summary: "set up and start a lab, given its number, name or directory" },
  { usage: "status", summary: "show your progress and the next step" },
  { usage: "answer <answers...>", summary: "answer questions: leader=cp2 seconds=1" },
  { usage: "hint", summary: "show the next hint for this step" },
  { usage: "reset", summary: "restart the current lab" },
  { usage: "stop", summary: "stop the lab and revert its changes" },
  { usage: "follow", summary: "for integrations: list and run labs over JSON Lines" },
  { usage: "observe", summary: "record the progress of the current lab", hidden: true },
  {
    usage: "results",
    summary: "export your results of labs and drills to a file for your teacher",
  },
  {
    usage: "verify <files...>",
    summary: "for teachers: verify the result files of a class",
  },
  {
    usage: "test [labs...]",
    summary: "for authors: play labs from their texts, and fail if a check is wrong",
  },
];

/** Adds `flotilla lab` with its subcommands. */
export function labCommands(program: Command, context: Context): void {
  const lab = program
    .command("lab")
    .summary("Learn with guided labs: predict, break, observe, explain");

  for (const { usage, summary, hidden = false } of COMMANDS) {
    const command = common(lab.command(usage, { hidden }))
      .summary(summary)
      .description(`${summary.charAt(0).toUpperCase()}${summary.slice(1)}.`)
      .option(
        "--student <name>",
        "your name, which determines the values in your labs (default: the last name used, or your user name)",
      )
      .option("--language <language>", "en or es (default: from your locale)");
    const name = command.name() as LabOptions["subcommand"];
    if (name === "ls") command.alias("list");
    if (name === "status") {
      command.option("-w, --watch", "follow your progress until the lab is done");
    }
    if (name === "results") {
      command.option(
        "--file <file>",
        "output file (default: labs-NAME.json in the current directory)",
      );
    }
    if (name === "test") {
      command.option(
        "--timeout <seconds>",
        "timeout for each step after its last command",
        count(1, 86_400),
        120,
      );
      command.option(
        "--record",
        "save what a cluster of upstream's components does, for later comparisons",
      );
    }

    command.action(async () => {
      const { runLab } = await import("@flotilla/exercise-runner/labs");
      const options = { ...command.opts(), subcommand: name, args: command.args };
      const policy = name === "test" ? EXIT_POLICIES.labTest : EXIT_POLICIES.exercise;
      await runAndExit(context, policy, (context) => runLab(context, options));
    });
  }
}
