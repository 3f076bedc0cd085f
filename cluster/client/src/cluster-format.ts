import { join } from "node:path";
import { readOptionalJson } from "@flotilla/process/optional-json.ts";
import { requireStateFormat, StateFormatError } from "@flotilla/process/state-format.ts";
import { UsageError } from "./errors.ts";
import { isCluster } from "./select-cluster.ts";
import type { HostEnvironment, Settings } from "./settings.ts";

/**
 * Refuses a cluster whose state has another format. Its flotillad wouldn't notice, because it runs
 * from the build that has created the cluster.
 * @throws UsageError, since a retry can't succeed
 */
export function requireClusterFormat({ name, stateDir }: Settings, hostEnv: HostEnvironment): void {
  if (!isCluster(stateDir)) return;

  const saved = readOptionalJson<{ format?: unknown }>(join(stateDir, "cluster.json")) ?? {};
  // If the file is missing or damaged, flotillad reports that.
  if (Object.keys(saved).length === 0) return;

  const isCompose = hostEnv.daemonFlags?.["FLOTILLAD_COMPOSE_CLUSTER"] === name;
  const removal = isCompose ? "docker compose down -v" : `flotilla down --name ${name}`;
  try {
    requireStateFormat(saved.format, {
      subject: `cluster "${name}"`,
      remedy: `delete the cluster with: ${removal}`,
    });
  } catch (error) {
    throw error instanceof StateFormatError
      ? new UsageError(error.message, { cause: error })
      : error;
  }
}
