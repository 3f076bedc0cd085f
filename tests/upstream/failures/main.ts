// Causes the same failures in upstream's components and in Flotilla's, and compares what clients see.
import { readFileSync, writeFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { table } from "@flotilla/base";
import { TestCluster } from "../../support/cluster.ts";
import { compareRuns, type Observation } from "./compare.ts";
import { SCENARIOS, type Scenario } from "./scenarios.ts";
import { observe, setUp } from "./testbed.ts";

const USAGE = `Usage, as root and after npm run build: npm run compare -- failures [FLAG...] [WORD...]

Runs the scenarios whose names contain one of the words, and exits with 1 if anything differs.

  --upstream VERSION|DIRECTORY   measure and record upstream's side, instead of using the recording
  --failover fast                turn on Flotilla's shortcuts, which the comparison should catch
  --runs N                       runs of each scenario (default: 5)

Scenarios: ${Object.keys(SCENARIOS).join(", ")}`;

const RECORDING = new URL("upstream.json", import.meta.url);

type Results = Record<string, { distribution: string; runs: Observation[] }>;

interface Plan {
  scenarios: [name: string, Scenario][];
  runCount: number;
  interrupted: AbortSignal;
}

/** Returns the exit code. */
export default async function main(args: string[]): Promise<number> {
  const { values, positionals: words } = parseArgs({
    args,
    allowPositionals: true,
    options: {
      upstream: { type: "string" },
      failover: { type: "string", default: "default" },
      runs: { type: "string", default: "5" },
      help: { type: "boolean" },
    },
  });
  const scenarios = Object.entries(SCENARIOS).filter(
    ([name]) => words.length === 0 || words.some((word) => name.includes(word)),
  );
  const runCount = Number(values.runs);
  if (values.help || scenarios.length === 0 || !(runCount >= 1) || process.getuid?.() !== 0) {
    console.error(USAGE);
    return values.help ? 0 : 2;
  }

  // The cluster must be deleted, so Ctrl-C only takes effect after the current run.
  const interrupt = new AbortController();
  process.on("SIGINT", () => interrupt.abort());
  const plan = { scenarios, runCount, interrupted: interrupt.signal };

  const upstream: Results = JSON.parse(readFileSync(RECORDING, "utf8"));
  if (values.upstream) {
    Object.assign(upstream, await measure(`--upstream=${values.upstream}`, plan));
    writeFileSync(RECORDING, `${JSON.stringify(upstream, null, 2)}\n`);
  }

  return report(upstream, await measure(`--failover=${values.failover}`, plan)) ? 0 : 1;
}

async function measure(flag: string, { scenarios, runCount, interrupted }: Plan): Promise<Results> {
  const cluster = new TestCluster("failures");
  const results: Results = {};
  try {
    await setUp(cluster, [flag]);
    const { distribution } = JSON.parse(await cluster.flotilla(["status", "-o", "json"]));

    for (const [name, scenario] of scenarios) {
      console.error(`${name} with ${flag}`);
      const runs: Observation[] = [];
      while (runs.length < runCount) {
        interrupted.throwIfAborted();
        runs.push(await observe(cluster, scenario));
      }
      results[name] = { distribution, runs };
    }
  } finally {
    await cluster.destroy();
  }
  return results;
}

/** Prints a table for each scenario. Returns whether everything is alike. */
function report(upstream: Results, flotilla: Results): boolean {
  let isAlike = true;
  for (const [name, { runs }] of Object.entries(flotilla)) {
    const reference = upstream[name];
    if (!reference) throw new Error(`${name} has not been recorded; add --upstream`);

    const rows = compareRuns(reference.runs, runs);
    const cells = rows.map((row) => [
      row.name,
      row.upstream,
      row.flotilla,
      row.isAlike ? "" : "DIFFERS",
    ]);
    console.log(table([[name, "UPSTREAM", "FLOTILLA", ""], ...cells]));
    isAlike &&= rows.every((row) => row.isAlike);
  }
  return isAlike;
}
