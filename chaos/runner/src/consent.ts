// An experiment file may come from anyone. Every way to run one passes through here before anything
// happens to the host or the cluster.
import { realpathSync } from "node:fs";
import { join } from "node:path";
import { Pods } from "@flotilla/api";
import { isWithin } from "@flotilla/base";
import type { ExperimentWithoutFaults } from "@flotilla/chaos-experiment";
import { findHostAccess } from "@flotilla/chaos-experiment";
import type { ApiClient } from "@flotilla/client";
import type { Install } from "@flotilla/cluster-spec";

export interface ConsentDeps {
  api: Pick<ApiClient, "list">;
  /** Prints text for the user. It must escape control characters. */
  print: (text: string) => void;
  /** Asks the user a question. Undefined without a terminal. */
  prompt?: ((question: string, signal: AbortSignal) => Promise<string>) | undefined;
  signal: AbortSignal;
}

export interface ConsentConfig {
  allowHostCommands: boolean;
  install: Pick<Install, "dist">;
}

/**
 * Shows what an experiment would do on the host, and asks for consent. The examples of this
 * installation are as trusted as its code.
 * @returns the names of the roles whose command may run in pods with access to the host
 * @throws Error without consent
 */
export async function requireConsent(
  path: string,
  experiment: ExperimentWithoutFaults,
  { allowHostCommands, install }: ConsentConfig,
  { api, print, prompt, signal }: ConsentDeps,
): Promise<string[]> {
  const access = await findHostAccess(experiment, path, async ({ namespace, labelSelector }) => {
    return (await api.list(Pods, { namespace, labelSelector, signal })).items;
  });
  const isTrusted =
    allowHostCommands || isWithin(realpathSync(path), join(install.dist, "../examples"));
  const privilegedRoles = experiment.spec.roles
    .filter((_, i) => isTrusted || access.some(({ field }) => field === `spec.roles[${i}]`))
    .map(({ name }) => name);
  if (access.length === 0) return privilegedRoles;

  const lines = access.map(
    ({ field, effect, detail }) => `  ${field} ${effect}: ${JSON.stringify(detail)}\n`,
  );
  print(`${experiment.metadata.name}: this experiment has access to the host\n${lines.join("")}`);
  if (isTrusted) return privilegedRoles;

  const answer = (await prompt?.("Allow this? [y/N] ", signal)) ?? "";
  if (/^y(es)?$/i.test(answer.trim())) return privilegedRoles;
  throw new Error(
    `ABORTED: nothing was run. If you trust ${JSON.stringify(path)}, run it from the command line with --allow-host-commands`,
  );
}
