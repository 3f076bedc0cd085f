import { table } from "@flotilla/base";
import type { Outcome } from "../run/run-all.ts";
import { fidelity, findCaveat } from "./conditions.ts";
import { figures } from "./figures.ts";
import { historyLine } from "./history.ts";
import { latencyText } from "./latency.ts";
import { outputsText } from "./outputs.ts";
import { roleLines } from "./roles.ts";
import { buildStory, runLines } from "./story.ts";
import { anomaliesText, workloadLine } from "./workloads.ts";
import { formatFacts } from "./writers/text.ts";

/** Formats the end of what `flotilla chaos run` prints: the verdict, why, and the metrics. */
export function summary(outcome: Outcome): string {
  const { verdict, runs } = outcome;
  const story = buildStory(outcome);
  const rows = figures(outcome).map(({ label, limit, median, runs, kept }) => {
    return [label, limit || "-", median, `${runs.join(", ")}${kept ? "" : "  <- over the limit"}`];
  });
  const histories = runs.flatMap((run, i) =>
    [...run.workloads.map(workloadLine), ...run.histories.map(historyLine)].map((line) =>
      runs.length > 1 ? `${line} in run ${i + 1}` : line,
    ),
  );
  const caveat = findCaveat(outcome);
  return [
    `${verdict.toUpperCase()}: ${story.headline}\n`,
    caveat ? `  ${caveat}\n` : "",
    ...[...story.others, ...runLines(story), ...histories, ...roleLines(runs)].map(
      (line) => `  ${line}\n`,
    ),
    formatFacts(fidelity(outcome)),
    anomaliesText([story.featured.run]),
    outputsText(runs),
    rows.length > 0 ? table([["", "LIMIT", "MEDIAN", "EACH RUN"], ...rows], "  ") : "",
    latencyText(runs),
  ].join("");
}
