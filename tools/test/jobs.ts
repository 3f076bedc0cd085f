// Decides which test files share a process. Loading the modules that a test imports takes longer
// than most tests, so quick tests share one.
import { availableParallelism } from "node:os";
import { type Job, MAX_PROCESSES_PER_CPU } from "./scheduler.ts";
import { getSuiteDirectory, SUITES } from "./suites.ts";

/** Tests in these directories start processes or simulate clusters. */
const SLOW_DIRECTORY = /\/(integration|simulation|leaks)(?=\/)/;
const BROWSER_FILES = [
  "learn/playground/src/browser.test.ts",
  "learn/dashboard/src/screenshots.test.ts",
  "learn/dashboard/src/page.test.ts",
  "learn/dashboard/src/access.test.ts",
];
/** These files start browsers, many containers, many processes or many simulated clusters. */
const SLOW_FILES = [
  ...BROWSER_FILES,
  "learn/playground/src/labs/labs.test.ts",
  "services/apiserver/src/integration/kubectl.test.ts",
  "services/apiserver/src/integration/security-hostile.test.ts",
  "services/container-runtime/src/docker/docker.test.ts",
  "services/container-runtime/src/docker/image-volumes.test.ts",
  "services/container-runtime/src/hostile.test.ts",
  "services/container-runtime/src/process/pods.test.ts",
  "services/etcd/src/integration/etcdctl.test.ts",
];
export const isSlow = (file: string) => SLOW_DIRECTORY.test(file) || SLOW_FILES.includes(file);
/** These tests start servers. */
const INTEGRATION = /\/integration\//;
/** These tests run in virtual time, so they can wait for a CPU as long as necessary. */
const SIMULATION = /\/simulation\/|^tests\/e2e\/drills\/sample\./;
/** These take longest among their kind. If they started last, they would end up running alone. */
const LONGEST = /^(learn\/playground\/src\/browser\.test|services\/kubelet\/)/;
/** With more quick files per process, the last process would run alone for a long time. */
const MAX_QUICK_FILES_PER_PROCESS = 60;
/** Integration tests mostly wait, so a few can share a process. */
const INTEGRATION_FILES_PER_PROCESS = 4;
/**
 * A run with more quick files than this covers several workspaces. Adjacent files then share a
 * process, since they load the same modules.
 */
const MAX_FILES_PER_WORKSPACE = 200;

/**
 * Removes the slow tests, except those that one of the paths selects specifically.
 * @returns the remaining files, and the directories and files that were skipped
 */
export function withoutSlowTests(
  files: string[],
  paths: string[],
): { quick: string[]; skipped: string[] } {
  const isSelected = (file: string) =>
    paths.some(
      (path) => file === path || (file.startsWith(path) && SLOW_DIRECTORY.test(`${path}/`)),
    );
  const slow = files.filter((file) => isSlow(file) && !isSelected(file));
  const selectingPath = (file: string) => {
    const match = SLOW_DIRECTORY.exec(file);
    return match ? file.slice(0, match.index + match[0].length) : file;
  };
  return {
    quick: files.filter((file) => !slow.includes(file)),
    skipped: [...new Set(slow.map(selectingPath))],
  };
}

/**
 * Distributes test files over processes. Returns the files of each process, in the order in which
 * the processes should start.
 */
function groupFiles(files: string[]): string[][] {
  const isIntegration = (file: string) => INTEGRATION.test(file) && !SLOW_FILES.includes(file);
  // The slowest start first.
  const isolated = files
    .filter((file) => isSlow(file) && !isIntegration(file))
    .map((file) => [file]);
  const quick = files.filter((file) => !isSlow(file)).sort();
  const parallelism = availableParallelism() * MAX_PROCESSES_PER_CPU;
  const chunkSize = Math.min(MAX_QUICK_FILES_PER_PROCESS, Math.ceil(quick.length / parallelism));
  // The few tests of a single workspace should also keep all CPUs busy.
  const groups =
    quick.length > MAX_FILES_PER_WORKSPACE
      ? chunks(quick, chunkSize)
      : roundRobin(quick, parallelism);

  const rank = (group: string[]) => (group.some((file) => LONGEST.test(file)) ? 0 : 1);
  return [
    ...isolated,
    ...chunks(files.filter(isIntegration).sort(), INTEGRATION_FILES_PER_PROCESS),
    ...groups,
  ].sort((a, b) => rank(a) - rank(b));
}

/**
 * Deals a list into at most `count` groups. Adjacent files often take similarly long, and this
 * separates them.
 */
const roundRobin = (list: string[], count: number) =>
  list.slice(0, count).map((_, first) => list.filter((_, i) => i % count === first));

/** Splits a list into groups of this size. The last one may be smaller. */
const chunks = (list: string[], size: number) =>
  Array.from({ length: Math.ceil(list.length / size) }, (_, i) =>
    list.slice(i * size, (i + 1) * size),
  );

/** The timeout of each test file. Simulations may have to wait for a CPU for a long time. */
const TIMEOUTS_SECONDS = {
  quick: 300,
  default: 1200,
  e2e: 1800,
  simulation: 3600,
  vm: 10_800,
  manyCases: 7200,
  repeated: 3600,
};
/** FLOTILLA_TEST_RUNS repeats their tests. */
const REPEATED = /^tests\/e2e\/(databases\/|chaos\/check\.)/;
/** These run dozens of drills or checks each. */
const MANY_CASES = /^tests\/e2e\/(drills\/(real|simulated)|bug-reports\/cases)/;
/** These have the largest clusters. They take longest, so they start first. */
const LARGE = [
  "tests/e2e/cluster/docker-cluster.test.ts",
  "tests/e2e/cluster/transcripts.test.ts",
  "tests/e2e/cluster/process-cluster.test.ts",
];
/** These compare timings with a recording. They start last, when few other tests are left. */
const TIMED = ["tests/e2e/failures/smoke.test.ts"];
/** These start no cluster, so they needn't wait until no other cluster runs. */
const NO_CLUSTER =
  /^tests\/(e2e\/cluster\/etcd-|e2e\/drills\/s|(e2e\/(browsers|envtest|getting-started)|packaging\/(image|packages))\/smoke)/;

function getEndToEndKind(file: string): Job["kind"] {
  if (SIMULATION.test(file)) return "simulation";
  return NO_CLUSTER.test(file) ? "default" : "cluster";
}

function getTimeoutSeconds(file: string): number {
  if (file.startsWith(`${getSuiteDirectory("vm")}/`)) return TIMEOUTS_SECONDS.vm;
  if (MANY_CASES.test(file)) return TIMEOUTS_SECONDS.manyCases;
  if (REPEATED.test(file)) {
    return TIMEOUTS_SECONDS.repeated * (Number(process.env["FLOTILLA_TEST_RUNS"]) || 1);
  }
  return TIMEOUTS_SECONDS.e2e;
}

/**
 * Returns the jobs for the test files of a stage, in the order in which they should start.
 * @param failFast whether quick tests get short timeouts, because somebody waits for the result
 */
export function planJobs(stage: string, files: string[], failFast: boolean): Job[] {
  if (stage === "e2e" || stage in SUITES) {
    const sorted = [
      ...LARGE.filter((file) => files.includes(file)),
      ...files.filter((file) => !LARGE.includes(file) && !TIMED.includes(file)),
      ...TIMED.filter((file) => files.includes(file)),
    ];
    return sorted.map((file) => ({
      stage,
      files: [file],
      timeoutSeconds: getTimeoutSeconds(file),
      kind: getEndToEndKind(file),
    }));
  }
  return groupFiles(files).map((group) => {
    if (group.every((file) => SIMULATION.test(file))) {
      return {
        stage,
        files: group,
        timeoutSeconds: TIMEOUTS_SECONDS.simulation,
        kind: "simulation",
      };
    }
    const kind = group.some((file) => BROWSER_FILES.includes(file)) ? "browser" : "default";
    if (failFast && !group.some(isSlow)) {
      return { stage, files: group, timeoutSeconds: TIMEOUTS_SECONDS.quick, kind, failFast };
    }
    return { stage, files: group, timeoutSeconds: TIMEOUTS_SECONDS.default, kind };
  });
}
