// Causes the same failures in upstream's components and in Flotilla's, and compares what clients see.
import { parseArgs } from "node:util";
import { table } from "@flotilla/base";
import { TestCluster } from "../../support/cluster.ts";
import { compareRuns } from "./compare.ts";
import { buildWithKubeadm } from "./kubeadm.ts";
import { writePage } from "./page.ts";
import { type Run, readRuns, writeRuns } from "./recordings.ts";
import { getScenario, NO_BACKOFF, SCENARIOS } from "./scenarios.ts";
import { findEvidence, listShortcutFlags, WITNESSES } from "./shortcuts.ts";
import { type Build, observe, setUp } from "./testbed.ts";

const USAGE = `Usage, as root and after npm run build: npm run compare -- failures [FLAG...] [WORD...]

Runs the scenarios whose names contain one of the words, and exits with 1 if anything differs.
One run of all scenarios takes about 20 minutes on each side.

  --upstream VERSION|DIRECTORY   measure upstream's side too, instead of using its recording
  --kubeadm DIRECTORY            compare the kubelets instead: upstream's, in a cluster that its
                                 kubeadm builds, and Flotilla's under upstream's control plane
  --proxy-mode MODE              of Flotilla's kube-proxy: userspace (default) or nftables
  --shortcuts                    turn on one failover shortcut at a time, and exit with 1 unless
                                 each is caught; the words select shortcuts
  --runs N                       runs of each scenario (default: 5)
  --record                       save the results, and update docs/results/tables/failures.md
  --resume                       keep the recorded runs, and only add the missing ones

Scenarios: ${Object.keys(SCENARIOS).join(", ")}`;

interface Options {
  runCount: number;
  record: boolean;
  resume: boolean;
  interrupted: AbortSignal;
  build?: Build;
}

/** Returns the exit code. */
export default async function main(args: string[]): Promise<number> {
  const { values, positionals: words } = parseArgs({
    args,
    allowPositionals: true,
    options: {
      upstream: { type: "string" },
      kubeadm: { type: "string" },
      "proxy-mode": { type: "string", default: "userspace" },
      shortcuts: { type: "boolean" },
      runs: { type: "string", default: "5" },
      record: { type: "boolean", default: false },
      resume: { type: "boolean", default: false },
      help: { type: "boolean" },
    },
  });
  const names = Object.keys(values.shortcuts ? WITNESSES : SCENARIOS).filter(
    (name) => words.length === 0 || words.some((word) => name.includes(word)),
  );
  const runCount = Number(values.runs);
  if (values.help || names.length === 0 || !(runCount >= 1) || process.getuid?.() !== 0) {
    console.error(USAGE);
    return values.help ? 0 : 2;
  }

  // The cluster must be deleted, so Ctrl-C only takes effect after the current run.
  const interrupt = new AbortController();
  process.on("SIGINT", () => interrupt.abort());
  const options = { ...values, runCount, interrupted: interrupt.signal };

  const scenarios = [...new Set(names.map((name) => WITNESSES[name]?.scenario ?? name))];
  const upstream = values.upstream
    ? await measure("upstream", [`--upstream=${values.upstream}`], scenarios, options)
    : readRuns("upstream");
  const missing = scenarios.find((name) => !upstream.some(({ scenario }) => scenario === name));
  if (missing) throw new Error(`${missing} has not been recorded; add --upstream`);

  const { kubeadm: directory } = values;
  if (directory) {
    const build: Build = (cluster, flags) => buildWithKubeadm(cluster, directory, flags);
    const reference = await measure("kubeadm", [], scenarios, { ...options, build });
    return report(
      reference,
      upstream.filter(({ scenario }) => scenarios.includes(scenario)),
    )
      ? 0
      : 1;
  }

  const mode = values["proxy-mode"];
  const hasPassed = values.shortcuts
    ? await catchShortcuts(names, upstream, options)
    : report(upstream, await measure(mode, [`--proxy-mode=${mode}`], scenarios, options));
  if (values.record) writePage();
  return hasPassed ? 0 : 1;
}

/** Runs scenarios on one side. Those with the same flags share a cluster. */
async function measure(
  side: string,
  flags: string[],
  names: string[],
  options: Options,
): Promise<Run[]> {
  const runs = options.resume ? names.flatMap((name) => readRuns(side, name)) : [];
  const listRuns = (name: string) => runs.filter(({ scenario }) => scenario === name);
  const needsRun = (name: string) => listRuns(name).length < options.runCount;
  const groups = Map.groupBy(names.filter(needsRun), (name) => getScenario(name).flags);

  for (const [scenarioFlags = [NO_BACKOFF], group] of groups) {
    const cluster = new TestCluster("failures");
    try {
      await setUp(cluster, [...scenarioFlags, ...flags], options.build);
      const { distribution } = await cluster.status();

      for (const scenario of group) {
        while (needsRun(scenario)) {
          options.interrupted.throwIfAborted();
          console.error(`${scenario}, ${side}, run ${listRuns(scenario).length + 1}`);
          runs.push({ scenario, distribution, ...(await observe(cluster, getScenario(scenario))) });
          if (options.record) writeRuns(side, scenario, listRuns(scenario));
        }
      }
    } finally {
      await cluster.destroy();
    }
  }
  return runs;
}

/** Prints a table for each scenario. Returns whether everything is alike. */
function report(upstream: Run[], flotilla: Run[]): boolean {
  let isAlike = true;
  for (const [name, runs] of Map.groupBy(flotilla, ({ scenario }) => scenario)) {
    const reference = upstream.filter(({ scenario }) => scenario === name);
    const rows = compareRuns(reference, runs);
    const cells = rows.map((row) => [
      row.isAlike ? "" : "DIFFERS",
      row.upstream,
      row.flotilla,
      row.name,
    ]);
    console.log(table([["", "UPSTREAM", "FLOTILLA", name], ...cells]));
    isAlike &&= rows.every((row) => row.isAlike);
  }
  return isAlike;
}

/** Resolves to whether the comparison has caught all of these shortcuts. */
async function catchShortcuts(
  names: string[],
  upstream: Run[],
  options: Options,
): Promise<boolean> {
  let hasCaughtAll = true;
  for (const [name, witness] of Object.entries(WITNESSES)) {
    if (!names.includes(name)) continue;

    const runs = await measure(name, listShortcutFlags(name), [witness.scenario], options);
    const row = findEvidence(witness, upstream, runs);
    const verdict = row.isAlike ? "MISSED" : "caught";
    console.log(`${verdict} ${name}: ${row.name}: ${row.flotilla}, upstream ${row.upstream}`);
    hasCaughtAll &&= !row.isAlike;
  }
  return hasCaughtAll;
}
