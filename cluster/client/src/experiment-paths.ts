import { readlinkSync } from "node:fs";
import { join, resolve } from "node:path";
import { unlessErrorCode } from "@flotilla/base";
import type { HostEnvironment, Settings } from "./settings.ts";

/**
 * Returns the directory for reports. All clusters share one report directory, so that their reports
 * can be compared.
 */
export function getReportDirectory({ stateDir }: Settings, dir?: string): string {
  if (dir !== undefined) return resolve(dir);

  // Under Docker Compose it is a link into the workspace, whose target may not exist yet.
  const target = unlessErrorCode(["ENOENT", "EINVAL"], () =>
    readlinkSync(join(stateDir, "../.reports")),
  );
  return resolve(stateDir, "..", target ?? ".reports");
}

/** Returns the directory in which a cluster's running experiments are listed. */
export const getRunningDirectory = ({ stateDir }: Settings): string =>
  join(stateDir, "run/experiments");

/** Returns the directory with the built-in experiments. */
export const getExamplesDirectory = ({ dist }: HostEnvironment): string =>
  join(dist, "../examples/chaos");
