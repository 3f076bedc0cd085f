import { background } from "./background.ts";
import {
  budgetBlocksDrain,
  operationBlocked,
  quotaExceeded,
  unschedulable,
  volumeAttachedElsewhere,
} from "./blocked.ts";
import { lostWrites, twoPrimaries, writesDontResume, wrongData } from "./data.ts";
import {
  dependencyUnavailable,
  exitsWithoutDependency,
  livenessChecksDependency,
  livenessProbeBlocked,
  noClientTimeout,
  readinessChecksDependency,
} from "./dependencies.ts";
import type { Evidence, Explanation } from "./diagnosis.ts";
import { noFailover } from "./failover.ts";
import {
  noBudget,
  replicasInOneZone,
  replicasOnOneNode,
  rolloutStrategy,
  singleReplica,
  staleConntrackEntry,
  undetectedCrash,
  undetectedNode,
} from "./outages.ts";
import { connectionLeak, noReconnection, noRecovery, slowReconnection } from "./reconnection.ts";
import { outOfMemory, starvedOfCpu } from "./resources.ts";
import { crashLoop, livenessKillsStartup, startupDeadlock, startupHangs } from "./restarts.ts";
import { sessionsLost } from "./sessions.ts";
import {
  containerExitsEarly,
  errorsAfterSigterm,
  gracePeriodTooShort,
  idleConnectionClosed,
  keepAlivePinsPod,
  noPreStop,
  requestsCutOff,
  sigtermIgnored,
  webSocketsCut,
} from "./shutdown.ts";
import { staleAddresses } from "./stale-addresses.ts";
import { staleConnections } from "./stale-connections.ts";
import {
  noReadinessProbe,
  readyTooEarly,
  startupDisruptsOthers,
  unreadyPodsPublished,
} from "./startup.ts";
import { unknown } from "./unknown.ts";
import {
  changedSelector,
  changedService,
  changeRejected,
  hookFails,
  immutableField,
  migrationBreaksOldPods,
  recreatedHook,
  rollbackFails,
  upgradeFails,
  versionSkew,
  workloadReplaced,
} from "./upgrade.ts";
import { crashLosesJobs, duplicatedJobs, lostJobs, shutdownLosesJobs } from "./work.ts";

const BETWEEN_VERSIONS = [
  changedSelector,
  immutableField,
  changeRejected,
  hookFails,
  recreatedHook,
  migrationBreaksOldPods,
  changedService,
  workloadReplaced,
  upgradeFails,
  rollbackFails,
];

/**
 * Each diagnosis gets the failed requests that those before it haven't explained. So a cause comes
 * before its symptoms: the only replica of a workload also refuses connections while it terminates.
 */
const DIAGNOSES = [
  shutdownLosesJobs,
  crashLosesJobs,
  lostJobs,
  duplicatedJobs,
  lostWrites,
  twoPrimaries,
  wrongData,
  writesDontResume,
  sessionsLost,
  webSocketsCut,
  starvedOfCpu,

  ...BETWEEN_VERSIONS,

  budgetBlocksDrain,
  unschedulable,
  quotaExceeded,
  volumeAttachedElsewhere,
  livenessKillsStartup,
  crashLoop,
  startupDeadlock,
  startupHangs,
  operationBlocked,

  staleAddresses,
  readinessChecksDependency,
  noClientTimeout,
  livenessChecksDependency,
  livenessProbeBlocked,
  exitsWithoutDependency,
  connectionLeak,
  noReconnection,
  noRecovery,
  slowReconnection,
  dependencyUnavailable,

  rolloutStrategy,
  singleReplica,
  replicasOnOneNode,
  replicasInOneZone,
  noBudget,
  undetectedNode,

  unreadyPodsPublished,
  noReadinessProbe,
  undetectedCrash,
  outOfMemory,
  versionSkew,
  noFailover,
  startupDisruptsOthers,
  readyTooEarly,

  gracePeriodTooShort,
  sigtermIgnored,
  noPreStop,
  containerExitsEarly,
  staleConnections,
  keepAlivePinsPod,
  requestsCutOff,
  idleConnectionClosed,
  errorsAfterSigterm,

  staleConntrackEntry,
  background,
  unknown,
];

export type CauseName = (typeof DIAGNOSES)[number]["name"];

/** The causes that a single version can't have. */
export const UPGRADE_CAUSES: CauseName[] = [...BETWEEN_VERSIONS, versionSkew].map(
  ({ name }) => name,
);

/** The causes that are reported as findings. */
export const FINDING_NAMES = DIAGNOSES.filter(({ isUnavoidable }) => !isUnavoidable).map(
  ({ name }) => name,
);

export interface Cause extends Explanation {
  name: CauseName;
  isUnavoidable: boolean;
  isBlocking?: true | undefined;
}

/** Explains every failed request of a run, and finds the flaws that have failed none. Pure. */
export function diagnose(evidence: Evidence): Cause[] {
  let unexplained = evidence.failures.toSorted((a, b) => a.startMs - b.startMs);

  return DIAGNOSES.flatMap(({ name, isUnavoidable = false, isBlocking, explain }) => {
    const explanations = explain(evidence, unexplained);
    const explained = new Set(explanations.flatMap((explanation) => explanation.failures));
    unexplained = unexplained.filter((failure) => !explained.has(failure));
    return explanations.map((explanation) => ({ ...explanation, name, isUnavoidable, isBlocking }));
  });
}
