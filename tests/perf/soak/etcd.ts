// Runs real etcd members under load and all fault types, in many runs with different seeds. Checks
// the client histories and watch streams, and writes a report with a timeline of every run.
import { writeFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { formatReport } from "../../../services/etcd/src/integration/report.ts";
import { type HistoryOutcome, runHistory } from "../../../services/etcd/src/integration/run.ts";

const RUN_MS = 40_000;

export default async function soak(argv: string[]): Promise<number> {
  const { values } = parseArgs({
    args: argv,
    options: {
      minutes: { type: "string", default: "10" },
      /**
       * Seed of the first run; later runs increment it. On the same host, a seed gives the same
       * faults at about the same times.
       */
      seed: { type: "string", default: "1" },
      /** With 0, runs with three and five members alternate. */
      members: { type: "string", default: "0" },
      clients: { type: "string", default: "10" },
      seconds: { type: "string", default: String(RUN_MS / 1000) },
      faults: { type: "string" },
      report: { type: "string", default: "soak-etcd.md" },
    },
  });

  const until = performance.now() + Number(values.minutes) * 60_000;
  const outcomes: HistoryOutcome[] = [];
  for (let seed = Number(values.seed); outcomes.length === 0 || performance.now() < until; seed++) {
    const members = Number(values.members) || (seed % 2 === 0 ? 5 : 3);
    const lengthMs = Number(values.seconds) * 1000;
    const outcome = await runHistory({
      seed,
      members,
      clients: Number(values.clients),
      lengthMs,
      faults: values.faults?.split(","),
    });
    outcomes.push(outcome);

    const { operations } = outcome.recorder;
    const verdict =
      outcome.violations.length > 0 ? "VIOLATION" : (outcome.undecided ?? "linearizable");
    console.log(
      `seed ${seed}: ${members} members, ${operations.length} operations, ${outcome.events} events: ${verdict}`,
    );
    for (const v of outcome.violations) console.log(v);
    writeFileSync(values.report, formatReport(outcomes));
  }

  console.log(`report: ${values.report}`);
  return outcomes.some((o) => o.violations.length > 0) ? 1 : 0;
}
