import { mkdirSync, mkdtempSync, readdirSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { formatFileHint, WORKSPACE } from "@flotilla/cluster-client/container-hints.ts";
import { type Context, targetsHostCluster } from "@flotilla/cluster-client/context.ts";
import { runDoctor } from "@flotilla/cluster-client/daemon.ts";
import { UsageError } from "@flotilla/cluster-client/errors.ts";
import { readSettings } from "@flotilla/cluster-client/settings.ts";
import { common } from "@flotilla/portable-commands/common.ts";
import type { Command } from "commander";
import { exportLogs, hasClusterFiles } from "../export-logs/bundle.ts";
import { buildClusterRequest } from "./cluster-request.ts";

/** Adds the command `export logs`. */
export function exportCommands(program: Command, context: Context): void {
  const group = program.command("export").summary("Export logs for a bug report");

  common(group.command("logs [dir]"))
    .summary("Write the cluster's logs and state to a directory")
    .description(
      "Writes the logs, configuration and state of a cluster to an empty directory (default: a new temporary one), without keys, tokens, Secrets, or the logs of your own pods. It also works if the cluster is stopped or damaged.",
    )
    .action(async (requestedDir: string | undefined, options) => {
      const { hostEnv, clock } = context;
      const settings = readSettings(options, hostEnv);
      if (await targetsHostCluster(options, settings)) {
        throw new UsageError("this command is not supported on multi-host clusters yet");
      }

      context.selected.flags = settings.selectionFlags;
      if (!hasClusterFiles(settings.stateDir)) {
        throw new Error(
          `there is no cluster "${settings.name}". If you can't create one, check this host with: flotilla doctor`,
        );
      }

      const dir =
        requestedDir === undefined
          ? mkdtempSync(join(hostEnv.hostWorkspace ? WORKSPACE : tmpdir(), "flotilla-logs-"))
          : emptyDirectory(requestedDir);
      const doctor = async () =>
        (
          await runDoctor(
            { ...settings, output: "text" },
            hostEnv,
            buildClusterRequest(context, { name: settings.name }),
          )
        ).report;
      const { files, missing, checkedForSecrets } = await exportLogs(settings.stateDir, dir, {
        clock,
        doctor,
        proxies: Object.values(hostEnv.proxies),
      });

      if (!checkedForSecrets) {
        context.printErr(
          "Warning: without the API, the components' logs and manifests were not searched for the values of Secrets.\n",
        );
      }
      if (settings.output === "json") {
        return context.print(`${JSON.stringify({ dir, files, missing }, null, 2)}\n`);
      }

      for (const line of missing) context.printErr(`Not exported: ${line}\n`);
      context.printErr(`Exported ${files} files of cluster "${settings.name}" to:\n`);
      context.print(`${dir}\n`);
      context.printErr(formatFileHint(hostEnv, dir));
    });
}

/**
 * Creates the directory if needed.
 * @throws UsageError if it has files, which would be overwritten or end up in the bug report
 */
function emptyDirectory(path: string): string {
  mkdirSync(path, { recursive: true, mode: 0o700 });
  if (readdirSync(path).length > 0) {
    throw new UsageError(`${path} is not empty; choose another directory`);
  }
  return resolve(path);
}
