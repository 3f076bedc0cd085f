import { UsageError } from "@flotilla/cluster-client/errors.ts";
import type { DrillCommand } from "@flotilla/recording/drill-api.ts";
import { TOPICS } from "@flotilla/recording/drill-api.ts";
import { type Command, Option, type OptionValues } from "commander";
import { common, count, DISCARD_HELP } from "./common.ts";

const MAX_SEED = 2 ** 31 - 1;
const FORCE = "start the drill although it may disrupt your own objects in the cluster";

export const seedOption = (description: string): Option =>
  new Option("--seed <seed>", description).argParser(count(0, MAX_SEED));

/** Adds a subcommand of `flotilla drill` with the options that all of them have. */
export const drillSubcommand = (
  drill: Command,
  usage: string,
  summary: string,
  { isDefault = false } = {},
): Command =>
  common(drill.command(usage, { isDefault }))
    .summary(summary)
    .description(`${summary}.`)
    .option(
      "--student <name>",
      "your name in the results (default: the last name used, or your user name)",
    )
    .option("--language <language>", "en or es (default: from your locale)");

/**
 * Adds `flotilla drill` with the subcommands for learners, and returns it.
 * @param run executes a command, prints its result, and sets the exit code
 */
export function drillCommands(
  program: Command,
  run: (command: DrillCommand, options: OptionValues) => Promise<void>,
): Command {
  const drill = program
    .command("drill")
    .summary("Troubleshoot a cluster that is broken on purpose")
    .description(
      "Breaks a healthy cluster with one to three hidden causes, and gives you a ticket. Without a subcommand, it runs `start`:\n\n  flotilla drill [--topic TOPIC] [--level 1-3] [--seed SEED]\n  flotilla drill --exam",
    );

  drillSubcommand(drill, "start", "Break the cluster and print the ticket", { isDefault: true })
    .addOption(
      new Option("--topic <topic>", "take the causes from one topic, or get a task").choices(
        Object.keys(TOPICS),
      ),
    )
    .option(
      "--level <level>",
      "1 (one plain cause), 2 (one or two) or 3 (two or three, and harder ones) (default: 1)",
      count(1, 3),
    )
    .addOption(seedOption("the same seed, level and topic give the same drill (default: random)"))
    .addOption(
      new Option(
        "--exam",
        "take 20 tasks and repairs in two hours, without hints; with --topic, five drills in one hour",
      ).conflicts("level"),
    )
    .addOption(
      new Option("--cause <name...>", "use these causes instead of random ones").conflicts([
        "topic",
        "level",
        "exam",
      ]),
    )
    .option("--force", FORCE)
    .option("--discard", DISCARD_HELP)
    .allowExcessArguments()
    .action((options, { args: [word] }: Command) => {
      if (word !== undefined) {
        throw new UsageError(
          `unknown command "${word}"; list the commands with: flotilla drill --help`,
        );
      }
      const { topic, level, seed, exam, cause, force, discard } = options;
      return run(
        { action: "start", topic, level, seed, exam, causes: cause, force, discard },
        options,
      );
    });

  const add = (action: "status" | "hint" | "give-up" | "topics", summary: string) =>
    drillSubcommand(drill, action, summary).action((options) => run({ action }, options));
  const addReplacing = (action: "next" | "reset" | "stop", summary: string) =>
    drillSubcommand(drill, action, summary)
      .option("--discard", DISCARD_HELP)
      .action((options) =>
        run({ action, force: options.force, discard: options.discard }, options),
      );

  add("status", "Show the ticket, your hints and your points, or the debrief").alias("ticket");
  add("hint", "Buy the next hint for 10 points");
  drillSubcommand(drill, "submit", "Grade your repair, and exit with 1 if it fails").action(
    (options) => run({ action: "check" }, options),
  );
  drillSubcommand(
    drill,
    "answer <numbers...>",
    "Name the causes, once your repair has passed",
  ).action((words: string[], options) => {
    const numbers = words.flatMap((word) => word.split(",")).filter((word) => word !== "");
    if (!numbers.every((number) => /^\d+$/.test(number))) {
      throw new UsageError("use the numbers of the causes; see them with: flotilla drill status");
    }
    return run({ action: "answer", choices: numbers.map(Number) }, options);
  });
  add("give-up", "Show the causes and their solutions, for no points");
  addReplacing("next", "Start the exam's next drill, or another drill like this one").option(
    "--force",
    FORCE,
  );
  addReplacing("reset", "Redeploy the application and break the cluster again in the same way");
  addReplacing("stop", "End the drill and revert its changes to the cluster");
  add("topics", "List the topics, with your progress").alias("ls");
  return drill;
}
