import type { Context } from "@flotilla/cluster-client/context.ts";
import type { RunnerCommand } from "@flotilla/exercise-runner/drills";
import { drillCommands, drillSubcommand, seedOption } from "@flotilla/portable-commands";
import { count, DISCARD_HELP } from "@flotilla/portable-commands/common.ts";
import { type Command, Option, type OptionValues } from "commander";
import { EXIT_POLICIES, runAndExit } from "../run-and-exit.ts";

/** Adds `flotilla drill` for real clusters. */
export function hostDrillCommands(program: Command, context: Context): void {
  const run = async (command: RunnerCommand, options: OptionValues) => {
    const { runDrill } = await import("@flotilla/exercise-runner/drills");
    await runAndExit(context, EXIT_POLICIES.exercise, (context) =>
      runDrill(context, { ...options, command }),
    );
  };
  const drill = drillCommands(program, run);

  drillSubcommand(drill, "follow", "For integrations: run drills over JSON Lines").action(
    (options) => run({ action: "follow" }, options),
  );

  drillSubcommand(
    drill,
    "test [causes...]",
    "For authors: prove that causes or topics break the cluster, and that only a real repair passes",
  )
    .addOption(seedOption("draws the names, nodes and values").default(1))
    .addOption(
      new Option("--only <part>", "run half of each proof").choices(["solution", "shortcuts"]),
    )
    .option(
      "--combinations <count>",
      "instead, solve this many random drills with several causes",
      count(1, 100_000),
    )
    .option(
      "--timeout <seconds>",
      "how long a check that must fail gets to pass",
      count(1, 3600),
      5,
    )
    .option("--discard", DISCARD_HELP)
    .action((names: string[], options) => {
      const { seed, only, combinations, timeout, discard } = options;
      return run(
        {
          action: "test",
          names,
          seed,
          only,
          combinations,
          discard,
          symptomTimeoutMs: timeout * 1000,
        },
        options,
      );
    });
}
