import { existsSync } from "node:fs";
import { dirname, join as joinPath } from "node:path";
import { hasLength } from "@flotilla/base";
import { loadKubeconfig } from "@flotilla/client";
import type { Context } from "@flotilla/cluster-client/context.ts";
import { UsageError } from "@flotilla/cluster-client/errors.ts";
import { clustersIn } from "@flotilla/cluster-client/select-cluster.ts";
import { type CommonOptions, readSettings } from "@flotilla/cluster-client/settings.ts";
import { withApi, withKubeconfig } from "@flotilla/cluster-client/why/with-api.ts";
import { common } from "@flotilla/portable-commands/common.ts";
import { readOptionalJson } from "@flotilla/process/optional-json.ts";
import { readUserText } from "@flotilla/process/read-input.ts";
import type { Command } from "commander";
import { join, removeAccess, unjoin } from "../federation/membership.ts";

interface MemberOptions extends CommonOptions {
  clusterKubeconfig?: string;
  clusterContext?: string;
  clusterProvider?: string;
  clusterRegion?: string;
  clusterZones?: string[];
}

/** Returns the state directory of the federation selected by --name, or of the only one. */
function federationDir(options: CommonOptions, context: Context): string {
  if (options.name) return readSettings(options, context.hostEnv).stateDir;
  const { stateDir } = readSettings({ ...options, name: "any" }, context.hostEnv);
  const dir = dirname(stateDir);
  const found = clustersIn(dir).filter((name) => {
    const file = joinPath(dir, name, "cluster.json");
    const { spec } = readOptionalJson<{ spec?: { federation?: true } }>(file) ?? {};
    return spec?.federation;
  });
  if (hasLength(found, 1)) return joinPath(dir, found[0]);
  if (found.length > 1) {
    throw new UsageError(
      `there are several federations: ${found.join(", ")}; choose one with --name`,
    );
  }
  throw new UsageError(
    "there is no federation; create one with: flotilla up --name fleet --federation",
  );
}

/**
 * Returns a member's kubeconfig: --cluster-kubeconfig if set, or else the kubeconfig of the local
 * cluster with this name.
 */
function memberFile(name: string, options: MemberOptions, federation: string): string {
  if (options.clusterKubeconfig) return options.clusterKubeconfig;
  const file = joinPath(dirname(federation), name, "admin.conf");
  if (existsSync(file)) return file;
  throw new UsageError(
    `there is no cluster "${name}" on this host; --cluster-kubeconfig names the kubeconfig of another one`,
  );
}

/** Adds the options that locate a member cluster, as in karmadactl. */
const memberOptions = (command: Command): Command =>
  common(command)
    .option(
      "--cluster-kubeconfig <file>",
      "kubeconfig of the cluster (default: that of the cluster with this name on this host)",
    )
    .option("--cluster-context <name>", "context in that file (default: the current one)");

/** Adds the commands federation join and federation unjoin. */
export function federationCommands(program: Command, context: Context): void {
  const { clock, print, printErr } = context;
  const federation = program
    .command("federation")
    .summary("Manage several clusters through one API (up --federation; experimental)");

  memberOptions(federation.command("join <cluster>"))
    .summary("add a cluster to the federation")
    .option("--cluster-provider <name>", "provider of the cluster; placements can select it")
    .option("--cluster-region <name>", "region of the cluster; placements can select it")
    .option(
      "--cluster-zones <names>",
      "zones of the cluster, separated by commas",
      (text: string) => text.split(","),
    )
    .action(async (name: string, options: MemberOptions) => {
      const dir = federationDir(options, context);
      const file = memberFile(name, options, dir);
      const server = loadKubeconfig(file, readUserText, options.clusterContext).server;
      const { clusterProvider: provider, clusterRegion: region, clusterZones: zones } = options;
      const location = {
        ...(provider ? { provider } : {}),
        ...(region ? { region } : {}),
        ...(zones ? { zones } : {}),
      };

      const problem = await withApi(clock, dir, ({ api }) =>
        withKubeconfig(clock, file, options.clusterContext, (member) =>
          join(clock, api, { api: member.api, server }, { name, ...location }),
        ),
      );
      if (problem) {
        throw new Error(
          `cluster(${name}) has joined, but the federation can't use it yet: ${problem}`,
        );
      }
      print(`cluster(${name}) is joined successfully\n`);
    });

  memberOptions(federation.command("unjoin <cluster>"))
    .summary(
      "remove a cluster from the federation, and delete the objects that the federation created in it",
    )
    .action(async (name: string, options: MemberOptions) => {
      const dir = federationDir(options, context);
      const isRemoved = await withApi(clock, dir, ({ api }) => unjoin(clock, api, name));
      if (!isRemoved) {
        throw new Error(
          `cluster(${name}) is leaving, but still has objects of the federation: kubectl get works -n karmada-es-${name}`,
        );
      }

      try {
        await withKubeconfig(
          clock,
          memberFile(name, options, dir),
          options.clusterContext,
          ({ api }) => removeAccess(api, name),
        );
      } catch (error) {
        printErr(
          `The account karmada-${name} may still be in the cluster: ${(error as Error).message}\n`,
        );
      }
      print(`cluster(${name}) is unjoined successfully\n`);
    });
}
