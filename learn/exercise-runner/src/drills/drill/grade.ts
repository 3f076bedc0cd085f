// Grades a repair by the cluster's behavior. It never looks at how the learner got there.
import {
  type Bound,
  type Check,
  type CheckResult,
  type Drill,
  deletedSince,
  type Fixture,
  fillText,
  type Inventory,
  isTask,
  type Localized,
  promotedSince,
  type Stage,
} from "@flotilla/exercises/drills";
import { localize } from "../messages.ts";
import { takeInventory } from "./cluster.ts";
import type { DrillEnvironment } from "./environment.ts";
import { DrillScripts, type OwnedCheck } from "./scripts.ts";

/**
 * Timeout for a safeguard. A working cluster passes at once, so it only allows for a request that
 * fails by chance.
 */
const SAFEGUARD_TIMEOUT_MS = 5_000;
/**
 * Minimum number of attempts at a check. On a busy host, the first may use up the whole timeout,
 * and that alone must not cost points.
 */
const MIN_ATTEMPTS = 2;

export type Finding = CheckResult & { output: string };

export interface Grade {
  /**
   * The stage that has failed, after which no other has run. Undefined if the repair has passed.
   */
  failed: Stage | undefined;
  findings: Finding[];
}

const owned = (owner: Bound<Fixture>, checks: readonly Check[]): OwnedCheck[] =>
  checks.map((check) => ({ owner, check }));

/** Returns the checks that pass exactly if the application works and no symptom shows. */
export const getHealthChecks = ({ symptoms, application, causes }: Drill): OwnedCheck[] => [
  ...symptoms.flatMap((symptom) => owned(symptom, [symptom.check])),
  ...[application, ...causes].flatMap((owner) => owned(owner, owner.checks)),
];

/** Returns whether a repair of this drill involves the files of nodes. */
export const touchesNodes = ({ causes }: Drill): boolean =>
  causes.some(({ layer }) => layer === "node" || layer === "control-plane");

export const getRecoveryTimeout = ({ causes }: Drill): number =>
  1000 * Math.max(...causes.map(({ recoverySeconds }) => recoverySeconds));

/**
 * Runs the stages of grading until one fails.
 * @param healthy the inventory before the causes were injected
 * @param symptomTimeoutMs how long the symptoms may take to disappear
 */
export async function grade(
  env: DrillEnvironment,
  drill: Drill,
  healthy: Inventory,
  symptomTimeoutMs: number,
): Promise<Grade> {
  const scripts = new DrillScripts(env, drill);
  const fixtures = [...drill.causes.toReversed(), drill.application];

  const runChecks = (
    stage: Stage,
    checks: readonly OwnedCheck[],
    timeoutMs: number,
  ): Promise<Finding[]> =>
    Promise.all(
      checks.map(async (each) => {
        const text = localize((_, language) =>
          fillText(each.check[language], each.owner.variables),
        );
        return {
          stage,
          text,
          ...(await scripts.until(
            each,
            "passes",
            timeoutMs,
            stage === "symptoms" ? 1 : MIN_ATTEMPTS,
          )),
        };
      }),
    );

  const afterRestart = async (): Promise<Finding[]> => {
    for (const fixture of fixtures) {
      const outcome = await scripts.run(fixture, fixture.restart);
      if (!outcome.passed) {
        return [{ stage: "restart", text: localize((messages) => messages.restarts), ...outcome }];
      }
    }
    return runChecks("restart", getHealthChecks(drill), getRecoveryTimeout(drill));
  };

  // A repaired control plane serves again while some of its components are still in their backoff.
  const isRecovering = async (owner: Bound<Fixture>): Promise<boolean> => {
    const cause = drill.causes.find((each) => each === owner);
    if (cause?.layer !== "control-plane" || isTask(cause)) return false;
    return !(await scripts.attempt(cause, cause.detect)).passed;
  };

  const safeguards = async (): Promise<Finding[]> => {
    const recoveryMs = getRecoveryTimeout(drill);
    const findings = await Promise.all(
      fixtures.toReversed().map(async (owner) => {
        const timeoutMs = (await isRecovering(owner)) ? recoveryMs : SAFEGUARD_TIMEOUT_MS;
        return runChecks("safeguards", owned(owner, owner.safeguards), timeoutMs);
      }),
    );
    const { application } = drill;
    const onNodes = owned(application, touchesNodes(drill) ? application.nodeSafeguards : []);
    findings.push(await runChecks("safeguards", onNodes, SAFEGUARD_TIMEOUT_MS));
    return [...findings.flat(), ...compare(healthy, await takeInventory(env.lab, recoveryMs))];
  };

  const findings: Finding[] = [];
  for (const stage of [
    () => runChecks("symptoms", getHealthChecks(drill), symptomTimeoutMs),
    afterRestart,
    safeguards,
  ]) {
    findings.push(...(await stage()));
    const failed = findings.find(({ passed }) => !passed)?.stage;
    if (failed) return { failed, findings };
  }
  return { failed: undefined, findings };
}

/** Checks the safeguards that every drill has, by comparing two inventories. */
function compare(healthy: Inventory, now: Inventory): Finding[] {
  const finding = (text: Localized, offenders: readonly string[]): Finding => ({
    stage: "safeguards",
    text: localize((_, language) =>
      offenders.length === 0 ? text[language] : `${text[language]} (\`${offenders.join("`, `")}\`)`,
    ),
    passed: offenders.length === 0,
    output: "",
  });
  return [
    finding(
      localize((messages) => messages.nothingDeleted),
      deletedSince(healthy, now),
    ),
    finding(
      localize((messages) => messages.nobodyPromoted),
      promotedSince(healthy, now),
    ),
  ];
}
