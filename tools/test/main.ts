// `npm test`. It installs what the selected tests need, so it also works on a fresh host. See
// USAGE.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { availableParallelism, cpus } from "node:os";
import { join, relative, resolve } from "node:path";
import { parseArgs } from "node:util";
import { exitWithUsage, flushAndExit, formatError, type Log } from "../lib/command.ts";
import { ROOT, readCommit } from "../lib/repository.ts";
import { findAffectedTests, listChangedFiles } from "./changed.ts";
import { findUnrunnable, listRequirements } from "./declarations.ts";
import { planJobs, withoutSlowTests } from "./jobs.ts";
import { testDrills, testLabs } from "./labs.ts";
import { PassedFiles } from "./passed-files.ts";
import { addRemedy, prepareHost } from "./requirements.ts";
import { cpuBreakdown, type Result, summary } from "./results.ts";
import { runJobs } from "./scheduler.ts";
import { getSuiteDirectory, SUITES } from "./suites.ts";
import { listSuite, listTests, listTier, type TestFiles } from "./tiers.ts";

/** The stages without test files, each with its script and arguments. */
const CHECKS: Record<string, string[]> = {
  types: ["tools/check.ts", "types"],
  lint: ["tools/check.ts", "lint"],
  build: ["tools/build/main.ts"],
};
const STAGES = [...Object.keys(CHECKS), "architecture", "unit", "e2e"];
const USAGE = `Usage:
  npm test                        tier 1: types, lint, unit tests, short simulations and one cluster
  npm test -- --tier 2            integration, browser and cluster tests, and the suites' smoke tests
  npm test -- --tier all          both tiers at once, which is faster than one after the other
  npm test -- PATH...             the quick tests in these directories, or these test files
  npm test -- --changed           the tests that the changes since main affect
  npm test -- --only STAGE,...    some stages: ${STAGES.join(", ")}
  npm test -- --suite NAME,...    these suites, or all with --suite all
  npm test -- --labs [--in-docker | --in-browser [--chromium | --firefox]] [LAB...]
                                  play all labs, or these
  npm test -- --drills [CAUSE | TOPIC...] [--seed N] [--only solution | shortcuts] [--combinations N]
                                  the proofs of all causes that need no real node, or of these

Options:
  --no-install    install nothing on this host
  --strict        for CI: don't skip tests for lack of something installable, and never fail fast
  --resume        with --suite: skip the files whose last run has passed, at whatever commit
  --list          print the selected test files instead of running them

Suites:
${Object.entries(SUITES)
  .map(([name, covers]) => `  ${name.padEnd(17)}${covers}`)
  .join("\n")}`;

const log: Log = (line) => console.log(`\n=== ${line}`);

const passedFiles = new PassedFiles(join(ROOT, "node_modules", ".cache", "suites.log"));

/** What one invocation runs. */
interface Plan {
  checks: string[];
  /**
   * The test files of each stage, in the order in which the stages should start. With --suite, each
   * suite is a stage.
   */
  tests: Map<string, string[]>;
  /** The files that --resume skips, each with the commit at which it has passed. */
  passedBefore?: Map<string, string>;
}

function parseCommandLine(args: string[]) {
  try {
    return parseArgs({
      args,
      options: {
        only: { type: "string" },
        suite: { type: "string" },
        resume: { type: "boolean" },
        changed: { type: "boolean" },
        tier: { type: "string" },
        strict: { type: "boolean", default: false },
        list: { type: "boolean" },
        "no-install": { type: "boolean" },
      },
      allowPositionals: true,
    });
  } catch (error) {
    return exitWithUsage(`${formatError(error)}\n\n${USAGE}`);
  }
}

/** Splits a comma-separated list, and exits if it has an unknown name. */
function parseList(kind: string, text: string, known: string[]): string[] {
  const names = text.split(",");
  const unknown = names.filter((name) => !known.includes(name));
  if (unknown.length > 0) {
    exitWithUsage(`unknown ${kind}: ${unknown.join(", ")}; the ${kind}s are ${known.join(", ")}`);
  }
  return names;
}

function planRun({ values, positionals }: ReturnType<typeof parseCommandLine>): Plan {
  const paths = positionals.map((path) => relative(ROOT, resolve(path)));
  const isPartial = paths.length > 0 || values.changed === true;
  const tier = values.tier ?? "1";
  if (!["1", "2", "all"].includes(tier)) exitWithUsage("--tier must be 1, 2 or all");
  if (values.tier !== undefined && (isPartial || values.suite !== undefined)) {
    exitWithUsage("--tier can't be combined with --suite, --changed or paths");
  }
  if (values.resume && values.suite === undefined) exitWithUsage("--resume needs --suite");

  if (values.suite !== undefined) {
    const suites =
      values.suite === "all"
        ? Object.keys(SUITES)
        : parseList("suite", values.suite, Object.keys(SUITES));
    if (values.only !== undefined || isPartial) {
      exitWithUsage("--suite can't be combined with --only, --changed or paths");
    }
    return planSuites(suites, values.resume === true);
  }

  const only = values.only === undefined ? undefined : parseList("stage", values.only, STAGES);
  const selected = isPartial ? selectTests(paths, values.changed === true) : selectTier(tier);

  // Clusters run the bundles, which must be as new as the sources.
  const isNeeded = (check: string) =>
    (!isPartial && tier !== "2") || (check === "build" && selected.e2e.length > 0);
  return {
    checks: Object.keys(CHECKS).filter((check) => only?.includes(check) ?? isNeeded(check)),
    tests: new Map(
      Object.entries(selected).filter(
        ([stage, files]) => only?.includes(stage) ?? files.length > 0,
      ),
    ),
  };
}

function selectTier(tier: string): TestFiles {
  if (tier === "all") return listTests();
  return listTier(tier === "1" ? 1 : 2);
}

function planSuites(suites: string[], resume: boolean): Plan {
  const files = suites.flatMap(listSuite);
  const passedBefore = new Map(
    [...passedFiles.read()].filter(([file]) => resume && files.includes(file)),
  );
  const listRemaining = (suite: string) =>
    listSuite(suite).filter((file) => !passedBefore.has(file));
  return {
    checks: ["build"],
    tests: new Map(suites.map((suite) => [suite, listRemaining(suite)])),
    passedBefore,
  };
}

/** Returns the tests below these paths and, with `changed`, those that the changes affect. */
function selectTests(paths: string[], changed: boolean): TestFiles {
  const all = listTests();
  const isBelow = (file: string, path: string) => file === path || file.startsWith(`${path}/`);
  const matching = (files: string[]) =>
    files.filter((file) => paths.some((path) => isBelow(file, path)));
  // A path inside a suite selects from all of its tests, not only its smoke test.
  const suites = Object.keys(SUITES).filter((suite) =>
    paths.some((path) => isBelow(path, getSuiteDirectory(suite))),
  );
  const e2e = [...new Set([...all.e2e, ...suites.flatMap(listSuite)])].filter(
    (file) => !all.unit.includes(file),
  );
  const candidates = [...e2e, ...all.unit, ...all.architecture];
  for (const path of paths) {
    if (!candidates.some((file) => isBelow(file, path))) {
      exitWithUsage(`there are no tests at ${path}`);
    }
  }

  const changes = changed ? listChangedFiles() : [];
  const unit = new Set([...matching(all.unit), ...findAffectedTests(all.unit, changes)]);
  const { quick, skipped } = withoutSlowTests([...unit], paths);
  for (const path of skipped) log(`skipped because they are slow: npm test -- ${path}`);

  // The architecture tests read the whole repository, including the documentation.
  const architecture = changes.length > 0 ? all.architecture : matching(all.architecture);
  const selected = { e2e: matching(e2e), unit: quick, architecture };
  if (Object.values(selected).flat().length === 0) log("no tests are affected");
  return selected;
}

const failedStages: string[] = [];

function reportStage(stage: string, passed: boolean, durationMs: number): void {
  if (!passed) failedStages.push(stage);
  console.log(`--- ${stage}: ${passed ? "ok" : "FAILED"} in ${(durationMs / 1000).toFixed(1)} s`);
}

/**
 * Starts a check in the background. Returns a function that waits for it and reports its result.
 */
function startCheck(stage: string): () => Promise<void> {
  const startMs = Date.now();
  const child = spawn(process.execPath, CHECKS[stage] ?? [], {
    cwd: ROOT,
    stdio: ["ignore", "pipe", "pipe"],
  });
  const output: Buffer[] = [];
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (data) => output.push(data));
  const duration = once(child, "close").then(() => Date.now() - startMs);
  return async () => {
    const durationMs = await duration;
    log(stage);
    process.stdout.write(Buffer.concat(output));
    reportStage(stage, child.exitCode === 0, durationMs);
  };
}

function describeCommit(): string {
  const head = readCommit();
  if (!head) return "an unknown commit";
  return `${head.commit.slice(0, 9)}${head.clean ? "" : " with uncommitted changes"}`;
}

/** Returns the CPU time that the whole host has used since it booted. */
const hostCpuTimeSeconds = () =>
  cpus().reduce((sum, { times }) => sum + times.user + times.nice + times.sys + times.irq, 0) /
  1000;

/**
 * Runs the tests of all stages in parallel: cluster tests mostly wait, and the others use the CPUs
 * meanwhile.
 */
async function runTests(
  tests: Plan["tests"],
  { isBuilt, isStrict }: { isBuilt: boolean; isStrict: boolean },
): Promise<Result[]> {
  log([...tests.keys()].join(", "));
  const env = {
    ...process.env,
    // Test processes share V8's compiled code for each source file.
    NODE_COMPILE_CACHE: join(ROOT, "node_modules", ".cache", "tests"),
    // Tests start the bundled components, which is several times as fast as loading their sources.
    ...(isBuilt && { FLOTILLA_TEST_BUILT: "1" }),
  };

  const startMs = Date.now();
  const cpuAtStartSeconds = hostCpuTimeSeconds();

  const jobs = [...tests].flatMap(([stage, files]) => planJobs(stage, files, !isStrict));
  const finished: { stage: string; results: Result[]; elapsedMs: number }[] = [];
  const commit = describeCommit();
  await runJobs(jobs, env, ({ stage, files }, results) => {
    finished.push({ stage, results, elapsedMs: Date.now() - startMs });
    if (stage in SUITES) passedFiles.record(files, results, commit);
  });

  for (const stage of tests.keys()) {
    const ofStage = finished.filter((job) => job.stage === stage);
    const passed = ofStage.every(({ results }) =>
      results.every(({ outcome }) => outcome !== "failed"),
    );
    reportStage(stage, passed, ofStage.at(-1)?.elapsedMs ?? 0);
  }
  const results = finished.flatMap((job) => job.results);

  const availableSeconds = ((Date.now() - startMs) / 1000) * availableParallelism();
  const usedSeconds = hostCpuTimeSeconds() - cpuAtStartSeconds;
  console.log(
    `During the tests, the CPUs were busy for ${usedSeconds.toFixed(0)} of ${availableSeconds.toFixed(0)} s:`,
  );
  console.log(cpuBreakdown(results, usedSeconds));
  return results;
}

/** Returns the exit code. */
async function main(args: string[]): Promise<number> {
  if (args.includes("--help")) {
    console.log(USAGE);
    return 0;
  }
  if (args[0] === "--labs") return testLabs(args.slice(1), log);
  if (args[0] === "--drills") return testDrills(args.slice(1));

  const startMs = Date.now();
  const commandLine = parseCommandLine(args);
  const { list, strict: isStrict, "no-install": noInstall } = commandLine.values;
  if (noInstall) process.env["FLOTILLA_NO_INSTALL"] = "1"; // also for the clusters that tests start
  const { checks, tests, passedBefore = [] } = planRun(commandLine);
  const files = [...tests.values()].flat();
  if (list) {
    console.log(files.join("\n"));
    return 0;
  }

  if (commandLine.values.suite !== undefined) passedFiles.forget(files);

  const pendingChecks = checks.map(startCheck);
  const host = await prepareHost(listRequirements(files), log);
  for (const finish of pendingChecks) await finish();

  const results = findUnrunnable(files, host.missing, isStrict);
  if (results.some(({ outcome }) => outcome === "failed")) failedStages.push("requirements");
  const canRun = (file: string) => !results.some((result) => result.file === file);
  for (const [stage, stageFiles] of tests) tests.set(stage, stageFiles.filter(canRun));

  const isBuilt = checks.includes("build") && !failedStages.includes("build");
  if (tests.size > 0) results.push(...(await runTests(tests, { isBuilt, isStrict })));
  await host.stop();

  for (const [file, commit] of passedBefore) console.log(`not rerun: ${file} passed at ${commit}`);

  const verdict =
    failedStages.length > 0 ? `failed: ${failedStages.join(", ")}` : "all stages passed";
  console.log(`\n${verdict} in ${((Date.now() - startMs) / 1000).toFixed(0)} s`);
  console.log(summary(results, addRemedy));
  return failedStages.length > 0 ? 1 : 0;
}

flushAndExit(await main(process.argv.slice(2)));
