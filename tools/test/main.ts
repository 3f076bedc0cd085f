// `npm test`. It installs what the selected tests need, so it also works on a fresh machine. See USAGE.
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { availableParallelism, cpus } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { changedTests } from "./changed.mjs";
import { NODE, npmInstall, ROOT } from "./prepare.mjs";
import { processorTime, summary } from "./results.mjs";
import { runJobs } from "./run-jobs.mjs";
import { jobsOf, quickOnly } from "./test-jobs.mjs";
import { prepareHost } from "./test-needs.mjs";
import { directoryOf, patternOf, SUITES, smokeTestOf } from "./test-suites.mjs";
import { workspaces } from "./workspaces.mjs";

const TESTS = {
  architecture: ["tests/architecture/*.test.ts"],
  unit: [
    ...workspaces().map(({ directory }) => `${directory}/src/**/*.test.ts`),
    "tests/{perf/{bench,soak/leaks,soak/tab},simulation,support,upstream/{api-fuzzer,conformance,kubectl}}/*.test.ts",
  ],
  e2e: ["tests/e2e/cluster/*.test.ts", ...Object.keys(SUITES).map(smokeTestOf)],
};
/** The programs of the stages without tests. */
const CHECKS = {
  types: ["npm", "run", "--silent", "types"],
  lint: [NODE, "node_modules/@biomejs/biome/bin/biome", "check", "."],
  build: [NODE, "tools/build.mjs"],
};
const STAGES = [...Object.keys(CHECKS), ...Object.keys(TESTS)];
const USAGE = `Usage:
  npm test                        everything but the suites, of which only the smoke tests run
  npm test -- PATH...             the quick tests in these directories, or these test files
  npm test -- --changed           the tests that the changes since main affect
  npm test -- --only STAGE,...    some stages: ${STAGES.join(", ")}
  npm test -- --suite NAME,...    the other tests of these suites, or of all with --suite all

Suites:
${Object.entries(SUITES)
  .map(([name, covers]) => `  ${name.padEnd(12)}${covers}`)
  .join("\n")}`;
const started = Date.now();
const say = (text) => console.log(`\n=== ${text}`);
function stop(why) {
  console.error(why);
  process.exit(2);
}

const { values: options, positionals: paths } = parseCommandLine();
if (options.help) {
  console.log(USAGE);
  process.exit(0);
}
const only = listOf("stage", options.only, STAGES);
const suites = listOf("suite", options.suite === "all" ? Object.keys(SUITES).join() : options.suite, Object.keys(SUITES));
const isPart = paths.length > 0 || options.changed === true;
if (suites && (only || isPart)) stop("--suite can't be combined with --only, --changed or paths");

npmInstall(say);
/** The test files of each stage. With --suite, each suite is a stage. */
const files = Object.fromEntries(
  suites
    ? suites.map((suite) => [suite, filesOfSuite(suite).filter((file) => file !== smokeTestOf(suite))])
    : Object.entries(TESTS).map(([stage, patterns]) => [stage, find(patterns)]),
);
if (isPart) choose();
const wanted = suites ? ["build", ...suites] : STAGES.filter(isWanted);

function isWanted(stage) {
  if (only) return only.includes(stage);
  if (!isPart) return true;
  // Clusters run the bundles, which must be as new as the sources.
  return files[stage === "build" ? "e2e" : stage]?.length > 0;
}

function parseCommandLine() {
  const options = { only: { type: "string" }, suite: { type: "string" }, changed: { type: "boolean" }, help: { type: "boolean" } };
  try {
    return parseArgs({ options, allowPositionals: true });
  } catch (error) {
    return stop(`${error.message}\n\n${USAGE}`);
  }
}

/** Splits a comma-separated list, and exits if it has an unknown name. */
function listOf(kind, text, known) {
  const names = text?.split(",");
  const unknown = names?.filter((name) => !known.includes(name)) ?? [];
  if (unknown.length > 0) stop(`unknown ${kind}: ${unknown.join(", ")}; the ${kind}s are ${known.join(", ")}`);
  return names;
}

function filesOfSuite(suite) {
  const found = find([patternOf(suite)]).sort();
  if (found.every((file) => file === smokeTestOf(suite))) stop(`the suite ${suite} has no test files`);
  return found;
}

/** Keeps only the tests that the command line asks for. */
function choose() {
  const below = (path) => (file) => file === path || file.startsWith(`${path.replace(/\/+$/, "")}/`);
  // A path inside a suite selects from all of its tests, not only its smoke test.
  const inSuites = Object.keys(SUITES).filter((suite) => paths.some(below(directoryOf(suite))));
  files.e2e = [...new Set([...files.e2e, ...inSuites.flatMap(filesOfSuite)])];
  for (const path of paths) if (!Object.values(files).flat().some(below(path))) stop(`there are no tests at ${path}`);
  for (const [stage, list] of Object.entries(files)) files[stage] = list.filter((file) => paths.some((path) => below(path)(file)));
  if (options.changed) files.unit = [...new Set([...files.unit, ...changedTests(find(TESTS.unit))])];
  const { quick, left } = quickOnly(files.unit, paths);
  files.unit = quick;
  for (const folder of left) say(`left out, because they take longer: npm test -- ${folder}`);
  if (Object.values(files).flat().length === 0) say("no tests are concerned");
}

const failed = [];
/** Prints how a stage has ended. */
function end(stage, passed, took_ms) {
  if (!passed) failed.push(stage);
  console.log(`--- ${stage}: ${passed ? "ok" : "FAILED"} in ${(took_ms / 1000).toFixed(1)} s`);
}

/** Starts a check, which runs beside everything that follows. Returns a function that waits for its end, and tells whether it has passed. */
function begin(stage) {
  const [program, ...args] = CHECKS[stage];
  const at = Date.now();
  const child = spawn(program, args, { cwd: ROOT, stdio: ["ignore", "pipe", "pipe"] });
  const output = [];
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (data) => output.push(data));
  const ended = once(child, "close").then(([code]) => ({ passed: code === 0, took_ms: Date.now() - at }));
  return async () => {
    const { passed, took_ms } = await ended;
    say(stage);
    process.stdout.write(Buffer.concat(output));
    end(stage, passed, took_ms);
    return passed;
  };
}
const checks = wanted.filter((stage) => stage in CHECKS).map((stage) => [stage, begin(stage)]);

const stopDocker = await prepareHost(
  wanted.flatMap((stage) => files[stage] ?? []),
  say,
);

function find(patterns) {
  const script = `console.log(${JSON.stringify(patterns)}.flatMap((pattern) => require("fs").globSync(pattern)).join("\\n"))`;
  return spawnSync(NODE, ["-e", script], { cwd: ROOT, encoding: "utf8" }).stdout.split("\n").filter(Boolean);
}

/** Returns for how long the processors of this machine have been busy, in seconds. */
function busy_s() {
  return cpus().reduce((sum, { times }) => sum + times.user + times.nice + times.sys + times.irq, 0) / 1000;
}

let isBuilt = false;
for (const [stage, finish] of checks) {
  const passed = await finish();
  if (stage === "build") isBuilt = passed;
}

const results = [];
const stages = wanted.filter((stage) => stage in files);
if (stages.length > 0) {
  // The tests of all stages run side by side: those with clusters mostly wait, and the others use the processors meanwhile.
  say(stages.join(", "));
  const env = {
    ...process.env,
    // Node keeps what it has compiled of each source file here, so that the next test process need not compile it again.
    NODE_COMPILE_CACHE: join(ROOT, "node_modules", ".cache", "tests"),
    // Tests start the components that were built, which takes a fraction of the time.
    ...(isBuilt && { FLOTILLA_TEST_BUILT: "1" }),
  };
  const [at, before_s] = [Date.now(), busy_s()];
  const jobs = (suites ?? stages.toReversed()).flatMap((stage) => jobsOf(stage, files[stage]));
  const ends_ms = {};
  await runJobs(jobs, env, ({ stage }, some) => {
    results.push(...some.map((result) => ({ ...result, stage })));
    ends_ms[stage] = Date.now();
  });
  for (const stage of stages) {
    const passed = !results.some((result) => result.stage === stage && result.outcome === "failed");
    end(stage, passed, (ends_ms[stage] ?? at) - at);
  }
  const possible_s = ((Date.now() - at) / 1000) * availableParallelism();
  const used_s = busy_s() - before_s;
  console.log(`During the tests, the processors were busy for ${used_s.toFixed(0)} of ${possible_s.toFixed(0)} s:`);
  console.log(processorTime(results, used_s));
}
await stopDocker?.();
console.log(`\n${failed.length ? `failed: ${failed.join(", ")}` : "all stages passed"} in ${((Date.now() - started) / 1000).toFixed(0)} s`);
console.log(summary(results));
process.exit(failed.length ? 1 : 0);
