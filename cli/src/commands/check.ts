import type { Context } from "@flotilla/cluster-client/context.ts";
import {
  collect,
  common,
  count,
  temporaryClusterOptions,
} from "@flotilla/portable-commands/common.ts";
import type { Command } from "commander";
import { EXIT_POLICIES, runAndExit } from "../run-and-exit.ts";

/** Adds `flotilla check`. */
export function checkCommand(program: Command, context: Context): void {
  temporaryClusterOptions(common(program.command("check [path]")))
    .summary("Find out whether an application survives upgrades, rollouts, drains and failures")
    .description(
      "Creates a temporary cluster that reaches nothing outside, and deploys a copy of an application there: from a manifest, a directory of them, a kustomization or a Helm chart, or from a namespace of your cluster, which is only read. It adapts production's manifests, runs ordinary operations and failures under load, tests the patches that could explain the failed requests, and says what it didn't check. The exit code is 0 for passed, 1 for failed, 2 for inconclusive, 3 for aborted, and 4 for passed in part.",
    )
    .option(
      "-n, --namespace <namespace>",
      "the namespace to copy; with a path, that of the objects that name none",
    )
    .option("-R, --recursive", "also read the manifests in the directory's subdirectories")
    .option("-f, --values <file>", "values for a Helm chart; can be repeated", collect)
    .option("--set <key=value>", "a value for a Helm chart; can be repeated", collect)
    .option(
      "--from <revision|path>",
      "also check the upgrade from this version and the rollback: a Git revision, a directory or a chart",
    )
    .option(
      "--from-set <key=value>",
      "a value or a placeholder that the old version has instead; can be repeated",
      collect,
    )
    .option(
      "--request <request>",
      'a request to send, such as /cart or "POST web:8080/cart"; can be repeated',
      collect,
    )
    .option("--k6 <script>", "take the requests from k6, which runs this script in a pod")
    .option(
      "--with <path>",
      "install an operator or another prerequisite first, which isn't checked; can be repeated",
      collect,
    )
    .option(
      "--config <file>",
      "a file with requests, limits, accepted findings, and what the manifests lack",
    )
    .option("--init", "only write that file, with everything that is missing (default: check.yaml)")
    .option(
      "--dry-run",
      "only show the adaptation and the plan, and start the pods without their images",
    )
    .option(
      "--scenario <name>",
      "run only this scenario or type, such as rollout-web or drain, or primary for those of data stores; can be repeated",
      collect,
    )
    .option(
      "--parallel <n>",
      "number of copies that run scenarios at once (default: CPUs + 1, at most 4)",
      count(1, 8),
    )
    .option("--no-proof", "don't repeat scenarios with patches, and write none")
    .option("--timeout <seconds>", "how long to wait for the application", count(1, 86_400), 300)
    .option(
      "--report <dir>",
      "directory for reports (default: .reports next to the cluster directories)",
    )
    .option(
      "--upstream <version|directory>",
      "run upstream's components in the temporary cluster, as in `up`",
    )
    .option(
      "--load-image <archive>",
      "load an archive of `docker save` into the temporary cluster; can be repeated",
      collect,
    )
    .action(async (path: string | undefined, options) => {
      const { check } = await import("@flotilla/check");
      await runAndExit(context, EXIT_POLICIES.temporaryCluster, (context) =>
        check(context, { ...options, path }),
      );
    });
}
