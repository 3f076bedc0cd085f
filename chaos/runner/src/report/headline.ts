import { correctnessFailures } from "../measure/verdict.ts";
import type { Outcome } from "../run/run-all.ts";

/** Splits the reasons for a verdict into the first failure of correctness, if there is one, and all others. */
export function headlineOf({ verdict, reasons, runs }: Outcome): { headline: string | undefined; others: string[] } {
  const [headline] = verdict === "failed" ? runs.flatMap(correctnessFailures) : [];
  return { headline, others: reasons.filter((reason) => reason !== headline) };
}
