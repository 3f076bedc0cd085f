// What happens to the writes that a data store has acknowledged.
import type { Weakness } from "../model/data-store.ts";
import { PRIMARY_SCENARIO_TYPES, type ScenarioType } from "../model/scenario.ts";
import { defineDiagnosis, type Evidence, type Explanation } from "./diagnosis.ts";
import { formatSeconds } from "./evidence.ts";
import { explainsStuckPods } from "./restarts.ts";

/** The scenarios that can lose a write, by the place where it is. */
const LOST_IN: Record<Weakness["place"], readonly ScenarioType[]> = {
  process: ["primary-crash", "primary-power-failure"],
  pageCache: ["primary-power-failure"],
  primary: PRIMARY_SCENARIO_TYPES,
};

const GENERAL_ADVICE =
  "Check that the data is on a volume, and that a write waits for the disk and for a replica.";

const listAnomalies = ({ writes }: Evidence, isOfKind: (kind: string) => boolean) =>
  writes?.anomalies.filter(({ kind }) => isOfKind(kind)) ?? [];

/** Returns what the explanations of all anomalies share. A checker has seen them directly. */
const describe = ({ scenario }: Evidence, text: string): Explanation => ({
  workload: scenario.target,
  failures: [],
  isObserved: true,
  text,
});

export const lostWrites = defineDiagnosis({
  name: "lost-writes",
  explain(evidence) {
    const [loss] = listAnomalies(evidence, (kind) => kind === "lost");
    if (!loss) return [];
    const weakness = evidence.store?.weaknesses?.find(({ place }) =>
      LOST_IN[place].includes(evidence.scenario.type),
    );
    const { summary, period } = loss;
    const extent = period
      ? `${summary}; they were written within ${formatSeconds(period.toMs - period.fromMs)}`
      : summary;
    if (!weakness) {
      const advice = `No setting in the manifests is known to permit this. ${GENERAL_ADVICE}`;
      return [{ ...describe(evidence, extent), advice }];
    }

    const { text, advice, cure } = weakness;
    const found = describe(evidence, `${extent}; ${text}`);
    if (!cure) return [{ ...found, advice }];
    // The loss was measured, so it remains a fact if the cure fails.
    return [{ ...found, advice: GENERAL_ADVICE, hypotheses: [{ ...cure, advice }] }];
  },
});

export const twoPrimaries = defineDiagnosis({
  name: "two-primaries",
  explain: (evidence) =>
    listAnomalies(evidence, (kind) => kind === "two-primaries").map(({ summary }) => ({
      ...describe(evidence, summary),
      advice:
        "A primary must stop acknowledging writes before another is promoted. Let its writes wait for a replica, or let it give up its role sooner.",
    })),
});

export const wrongData = defineDiagnosis({
  name: "wrong-data",
  explain(evidence) {
    const anomalies = listAnomalies(
      evidence,
      (kind) => kind !== "lost" && kind !== "two-primaries",
    );
    if (anomalies.length === 0) return [];
    const text = anomalies.map(({ summary }) => summary).join(", and ");
    const advice =
      "Look for a replica that hasn't rejoined, and for a proxy or a client that repeats writes.";
    return [{ ...describe(evidence, text), advice }];
  },
});

export const writesDontResume = defineDiagnosis({
  name: "writes-dont-resume",
  explain(evidence) {
    const { store, writes, hasRecovered, endMs, faultEndMs } = evidence;
    const last = writes?.history.findLast(({ final }) => !final);
    if (!store || hasRecovered || !last?.error || explainsStuckPods(evidence)) return [];
    return [
      {
        ...describe(
          evidence,
          `writes still failed ${formatSeconds(endMs - faultEndMs)} after the fault had ended, with "${last.error}"`,
        ),
        advice: `Look at the logs of ${store.id} in the HTML report. If it is only slow, raise limits.recovery.`,
      },
    ];
  },
});
