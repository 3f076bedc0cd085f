import type { Sample } from "@flotilla/chaos-runner";
import { classifyFailure } from "../model/application.ts";
import { defineDiagnosis, type Evidence } from "./diagnosis.ts";

/** The counts of rare failures have a Poisson distribution. This many deviations are chance. */
const DEVIATIONS = 3;
/** A flaw fails its requests in a burst, so their frequency is also tested over this time. */
const BURST_MS = 2000;

const countLargestBurst = (failures: readonly Sample[]): number =>
  Math.max(
    ...[...Map.groupBy(failures, ({ startMs }) => Math.floor(startMs / BURST_MS)).values()].map(
      ({ length }) => length,
    ),
  );

/** Takes the failures that are like those of the control run, and not significantly more frequent. */
export const background = defineDiagnosis({
  name: "background",
  isUnavoidable: true,
  explain({ baseline, requests }, all) {
    const control = Map.groupBy(baseline.failures, classifyFailure);

    const failures = [...Map.groupBy(all, classifyFailure)].flatMap(([kind, same]) => {
      const { length: count } = control.get(kind) ?? [];
      /** Returns how many of so many requests may fail by chance. The control's count is uncertain too. */
      const getLimit = (sent: number) => {
        const scale = sent / baseline.requests;
        return count * scale + DEVIATIONS * Math.sqrt(count * scale * (1 + scale));
      };
      const isSpread =
        countLargestBurst(same) <= 1 + getLimit((baseline.perSecond * BURST_MS) / 1000);
      return same.length <= getLimit(requests) && isSpread ? same : [];
    });

    const text = `${baseline.failures.length} of ${baseline.requests} requests fail like that without any fault`;
    return failures.length > 0 ? [{ failures, text }] : [];
  },
});

/** Returns the failures that the control run doesn't explain, for diagnoses that only match times. */
export function omitBackground(evidence: Evidence, failures: readonly Sample[]): Sample[] {
  const usual = new Set(background.explain(evidence, failures).flatMap((each) => each.failures));
  return failures.filter((failure) => !usual.has(failure));
}
