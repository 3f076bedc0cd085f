// What the CLI does differently while a drill is open.
import { appendFileSync, existsSync } from "node:fs";
import type { Action } from "@flotilla/recording/drill-api.ts";
import { getCommandLog, getLockFile } from "@flotilla/recording/drill-api.ts";
import { DrillLockedError } from "./errors.ts";
import type { Settings } from "./settings.ts";

type Cluster = Pick<Settings, "stateDir">;

export const isLocked = ({ stateDir }: Cluster): boolean => existsSync(getLockFile(stateDir));

/**
 * Checks that no drill has locked the cluster.
 * @throws DrillLockedError
 */
export function checkUnlocked(cluster: Cluster): void {
  if (isLocked(cluster)) throw new DrillLockedError();
}

/** Notes a command for the debrief, because no audit log has it. */
export function noteCommand(cluster: Cluster, action: Action): void {
  if (isLocked(cluster)) {
    appendFileSync(getCommandLog(cluster.stateDir), `${JSON.stringify(action)}\n`);
  }
}
