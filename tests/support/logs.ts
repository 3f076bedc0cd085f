// Keeps the logs of a test's cluster, which would otherwise be deleted with it. `npm test` deletes
// them if no test has failed.
import { appendFileSync } from "node:fs";
import type { Result } from "./run.ts";

/** The file for the logs of this test process. It is set by tools/test/scheduler.ts. */
const FILE = process.env["FLOTILLA_TEST_LOGS"];
const MAX_LINES = 5000;
/** Prints the tail of each flotillad, node and pod log, below its path. */
const PRINT_LOGS = `cd "$FLOTILLA_HOME" && find */logs */nodes/*/var/log -type f -exec tail -v -n ${MAX_LINES} {} +`;

/**
 * Appends a cluster's logs to the file. It never rejects, because the cluster must be deleted in
 * any case.
 * @param runInCluster runs a command with FLOTILLA_HOME set to the cluster's state directory
 */
export async function keepLogs(
  runInCluster: (program: string, args: string[]) => Promise<Result>,
): Promise<void> {
  if (FILE === undefined) return;
  try {
    const { stdout } = await runInCluster("sh", ["-c", PRINT_LOGS]);
    if (stdout !== "") appendFileSync(FILE, stdout);
  } catch (error) {
    console.error(`the cluster's logs could not be kept: ${error}`);
  }
}
