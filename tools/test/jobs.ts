// Decides which test files run in one process, and what each process needs. A process loads the sources that its tests need, which takes
// longer than most tests, so short tests share one.
import { availableParallelism } from "node:os";
import { PER_PROCESSOR } from "./run-jobs.mjs";
import { SUITES } from "./test-suites.mjs";

/** Tests in these folders start programs or simulate clusters. */
const LONG_FOLDER = /\/(integration|simulation|leaks)(?=\/)/;
/** These files start browsers, many containers, many programs or many simulated clusters. */
const LONG_FILES = [
  "learn/playground/src/labs/labs.test.ts",
  "learn/playground/src/site.test.ts",
  "learn/dashboard/src/page.test.ts",
  "learn/dashboard/src/pictures.test.ts",
  "services/apiserver/src/integration/kubectl.test.ts",
  "services/apiserver/src/integration/security-hostile.test.ts",
  "services/container-runtime/src/docker/docker.test.ts",
  "services/container-runtime/src/hostile.test.ts",
  "services/container-runtime/src/process/pods.test.ts",
  "services/etcd/src/integration/etcdctl.test.ts",
];
const isLong = (file) => LONG_FOLDER.test(file) || LONG_FILES.includes(file);
/** These tests start servers, which is why they take long. */
const INTEGRATION = /\/integration\//;
/** These tests only compute, with a time of their own. So they may wait for a processor as long as necessary. */
const COMPUTES = /\/simulation\//;
/** So many short files share a process at most. With more, the last process would run alone for long. */
const TOGETHER = 60;
/** A run with more short files than this tests several rooms. It puts neighbouring files into one process, since they load the same sources. */
const ROOM_FILES_MAX = 200;
/** So many files of a folder `integration` share a process. They mostly wait, but with more, the last process would run alone for long. */
const INTEGRATION_TOGETHER = 4;

/**
 * Leaves out the tests that take long, unless one of the paths leads to them alone.
 * @returns the other test files, and the folders and files that were left out
 */
export function quickOnly(files, paths) {
  const isNamed = (file) => paths.some((path) => file === path || (file.startsWith(path) && LONG_FOLDER.test(`${path}/`)));
  const long = files.filter((file) => isLong(file) && !isNamed(file));
  const place = (file) => {
    const folder = LONG_FOLDER.exec(file);
    return folder ? file.slice(0, folder.index + folder[0].length) : file;
  };
  return { quick: files.filter((file) => !long.includes(file)), left: [...new Set(long.map(place))] };
}

/** Distributes test files over processes. Returns the files of each process, in the order in which the processes should start. */
function processesOf(files) {
  const shares = (file) => INTEGRATION.test(file) && !LONG_FILES.includes(file);
  // Those that take longest begin first.
  const alone = files.filter((file) => isLong(file) && !shares(file)).map((file) => [file]);
  const short = files.filter((file) => !isLong(file)).sort();
  const atOnce = availableParallelism() * PER_PROCESSOR;
  const together = Math.min(TOGETHER, Math.ceil(short.length / atOnce));
  // The tests of a single room are few, and should keep all processors busy, too.
  const groups = short.length > ROOM_FILES_MAX ? inGroups(short, together) : inTurn(short, atOnce);
  return [...alone, ...inGroups(files.filter(shares).sort(), INTEGRATION_TOGETHER), ...groups];
}

/** Divides a list among so many groups at most, in turn. Neighbouring files often take similarly long, and this separates them. */
const inTurn = (list, count) => list.slice(0, count).map((_, first) => list.filter((_, at) => at % count === first));

/** Divides a list into groups of this size. The last one may be smaller. */
const inGroups = (list, size) => Array.from({ length: Math.ceil(list.length / size) }, (_, at) => list.slice(at * size, (at + 1) * size));

/** A test file of this kind may take so long. Simulations may have to wait for a processor for long. */
const LIMITS_S = { tests: 1200, clusters: 1800, simulations: 3600 };
/** These have the largest clusters. They take longest, so they begin first. */
const LARGE = [
  "tests/e2e/cluster/docker-cluster.test.ts",
  "tests/e2e/cluster/transcripts.test.ts",
  "tests/e2e/cluster/process-cluster.test.ts",
];
/** These start no cluster, so they needn't wait until no other cluster runs. */
const NO_CLUSTER = /^tests\/(e2e\/cluster\/store-|(e2e\/browsers|packaging\/(image|packages))\/smoke)/;

/**
 * Returns the processes for test files, see `runJobs`, in the order in which they should start.
 * @param stage is noted in each job
 */
export function jobsOf(stage, files) {
  if (stage === "e2e" || stage in SUITES) {
    const sorted = [...LARGE.filter((file) => files.includes(file)), ...files.filter((file) => !LARGE.includes(file))];
    return sorted.map((file) => ({ stage, files: [file], limit_s: LIMITS_S.clusters, hasCluster: !NO_CLUSTER.test(file) }));
  }
  return processesOf(files).map((some) => {
    const computes = some.every((file) => COMPUTES.test(file));
    return { stage, files: some, limit_s: computes ? LIMITS_S.simulations : LIMITS_S.tests, computes };
  });
}
