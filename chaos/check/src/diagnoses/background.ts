import { classifyFailure } from "../model/application.ts";
import { defineDiagnosis } from "./diagnosis.ts";

/** The counts of rare failures have a Poisson distribution. This many deviations are chance. */
const DEVIATIONS = 3;

/** Takes the failures that are like those of the control run, and not significantly more frequent. */
export const background = defineDiagnosis({
  name: "background",
  isUnavoidable: true,
  explain({ baseline, requests }, all) {
    const control = Map.groupBy(baseline.failures, classifyFailure);

    const failures = [...Map.groupBy(all, classifyFailure)].flatMap(([kind, same]) => {
      const { length: count } = control.get(kind) ?? [];
      const scale = requests / baseline.requests;
      // The control run is short, so its own count is uncertain too.
      const deviation = Math.sqrt(count * scale * (1 + scale));
      return same.length <= count * scale + DEVIATIONS * deviation ? same : [];
    });

    const text = `${baseline.failures.length} of ${baseline.requests} requests fail like that without any fault`;
    return failures.length > 0 ? [{ failures, text }] : [];
  },
});
