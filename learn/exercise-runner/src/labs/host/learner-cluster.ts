import { type Context, isMultiHost, withControl } from "@flotilla/cluster-client/context.ts";
import { UsageError } from "@flotilla/cluster-client/errors.ts";
import { checkLearnerContext } from "@flotilla/cluster-client/learner-context.ts";
import type { CommonOptions } from "@flotilla/cluster-client/settings.ts";

/**
 * Checks that a subcommand can run on the selected cluster, and starts its flotillad if necessary.
 * @throws NoClusterError or UsageError
 */
export function checkLearnerCluster(
  context: Context,
  options: CommonOptions,
  exercises: "labs" | "drills",
  subcommand: string,
): Promise<void> {
  return withControl(context, options, async ({ settings }) => {
    if (isMultiHost(settings)) {
      throw new UsageError(
        `${exercises} need a cluster created by \`flotilla up\`: specify one with --name`,
      );
    }
    checkLearnerContext(context, settings, subcommand);
  });
}
