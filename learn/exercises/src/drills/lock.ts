// Files through which a real cluster's drill is known to the CLI, the lab runner and the
// dashboard's server, which don't load the drill runner.

/** The directory of a cluster's drill. */
export const getDrillDir = (stateDir: string): string => `${stateDir}/drill`;

/** This file exists from the beginning of a drill's setup until its teardown. */
export const getActiveFile = (stateDir: string): string => `${getDrillDir(stateDir)}/active.json`;

/**
 * This file exists while `flotilla why` and the timeline are locked, because they would give the
 * causes away.
 */
export const getLockFile = (stateDir: string): string => `${getDrillDir(stateDir)}/locked`;

/**
 * While the lock file exists, the CLI appends an `Action` to this file, as a line of JSON, for each
 * `flotilla ssh` and `flotilla etcdctl`.
 */
export const getCommandLog = (stateDir: string): string =>
  `${getDrillDir(stateDir)}/commands.jsonl`;
