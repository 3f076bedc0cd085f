// `npm test` runs everything, even on a fresh machine. `npm test -- --only unit,e2e` runs only these stages.
// `npm test -- services/etcd` runs the quick tests in this folder, and `npm run test:changed` those that the latest changes concern.
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { availableParallelism, cpus } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { installSystemPackages, onPath } from "../apps/cli/bin/system-packages.mjs";
import { changedTests } from "./changed.mjs";
import { ensureDocker, NODE, npmInstall, openTun, ROOT, run, systemPackages } from "./prepare.mjs";
import { processorTime, summary } from "./results.mjs";
import { runJobs } from "./run-jobs.mjs";
import { jobsOf, quickOnly } from "./test-jobs.mjs";

const TESTS = {
  architecture: ["tests/architecture/*.test.ts"],
  unit: [
    "packages/*/src/**/*.test.ts",
    "services/*/src/**/*.test.ts",
    "apps/*/src/**/*.test.ts",
    "tests/{bench,conformance,kubectl,referee,simulation,soak/leaks,soak/tab,support}/*.test.ts",
  ],
  e2e: ["tests/{compose,e2e}/*.test.ts"],
};
/** The programs of the stages without tests. */
const CHECKS = {
  types: ["npm", "run", "--silent", "types"],
  lint: [NODE, "node_modules/@biomejs/biome/bin/biome", "check", "."],
  build: [NODE, "scripts/build.mjs"],
};
const STAGES = [...Object.keys(CHECKS), ...Object.keys(TESTS)];
const started = Date.now();
const say = (text) => console.log(`\n=== ${text}`);
function stop(why) {
  console.error(why);
  process.exit(2);
}

const { values: options, positionals: paths } = parseArgs({
  options: { only: { type: "string" }, changed: { type: "boolean" } },
  allowPositionals: true,
});
const only = options.only?.split(",");
const unknown = only?.filter((stage) => !STAGES.includes(stage)) ?? [];
if (unknown.length > 0) stop(`unknown stage: ${unknown.join(", ")}; the stages are ${STAGES.join(", ")}`);

npmInstall(say);
const files = Object.fromEntries(Object.entries(TESTS).map(([stage, patterns]) => [stage, find(patterns)]));
const isPart = paths.length > 0 || options.changed === true;
if (isPart) choose();
const wanted = STAGES.filter((stage) => (only ? only.includes(stage) : !isPart || files[stage]?.length > 0));

/** Keeps only the tests that the command line asks for. */
function choose() {
  const below = (path) => (file) => file === path || file.startsWith(`${path.replace(/\/+$/, "")}/`);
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

let stopDocker;
if (wanted.some((s) => ["unit", "e2e"].includes(s))) {
  systemPackages(say, {
    dockerd: "docker.io",
    docker: "docker.io",
    "docker-compose": "docker-compose",
    unzip: "unzip",
    etcdctl: "etcd-client",
    etcd: "etcd-server",
    chromium: "chromium",
    "firefox-esr": "firefox-esr",
    busybox: "busybox-static",
    slirp4netns: "slirp4netns",
  });
  // Not every distribution has this faster Chromium. Tests use the complete one then, and the tests of one room don't wait for apt to say so.
  if (!isPart) installSystemPackages(say, { "chromium-headless-shell": () => onPath("chromium-headless-shell") });
  say("installing the kubectls that tests play, unless they are there");
  run(NODE, ["packages/testing/src/clients.ts"]);
  openTun(say);
  stopDocker = await ensureDocker(say);
}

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
const stages = wanted.filter((stage) => stage in TESTS);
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
  const jobs = stages.toReversed().flatMap((stage) => jobsOf(stage, files[stage]));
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
