// Runs upstream's end-to-end suite on a Flotilla cluster. docs/results/conformance.md explains the
// usage.
import { readFileSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { TestCluster } from "../../support/cluster.ts";
import { makeImages, registryList } from "./images.ts";
import { serveLayout } from "./layout.ts";
import { findBinaries, listImages, type Programs } from "./programs.ts";
import { intoPage, summary } from "./report.ts";
import { publish, ResultFile, type Results, readPublished } from "./results.ts";
import { runAll } from "./run-all.ts";
import { countSkipped, formatCount, skipReason } from "./skipped.ts";
import { addSnapshots } from "./snapshots.ts";
import { listSpecs, type Spec, type Suite } from "./suite.ts";

const HELP = `usage: npm run conformance -- [FOCUS] [options]
Runs the Conformance specs of Kubernetes whose name matches the regular expression FOCUS; without it, all of them.

  --programs DIR       where e2e.test is (default: CONFORMANCE_PROGRAMS, or ~/.cache/flotilla/conformance)
  --runtime RUNTIME    docker, process or containerd: what runs the containers of the new cluster (default: docker).
                       With compose, it is the cluster of docker-compose.yml, whose nodes have their own Docker engines
  --workers N          how many workers the new cluster has (default: 2)
  --kubeconfig FILE    a running cluster, instead of a new one
  --all                also specs that are no part of Conformance, if a cluster without a cloud can run them
  --skip REGEXP        leaves out specs whose name matches
  --resume             leaves out what has passed before, also on other hosts; the rest runs (again)
  --minutes N          starts no more specs after N minutes
  --processes N        specs at a time (default: 4); those named [Serial] run afterwards, one at a time
  --results DIR        keeps the results and a log for each spec (default: conformance-results)
  --page FILE          runs nothing, but writes the results so far into this Markdown page, and into
                       tests/upstream/conformance/results.jsonl, with which other hosts can continue
  --list               only prints the names`;

const CACHE = join(homedir(), ".cache/flotilla/conformance");
const PUBLISHED = join(import.meta.dirname, "results.jsonl");
const RUNTIMES = ["docker", "process", "containerd", "compose"];
/** Where the images are served, if the port is free. */
const REGISTRY_PORT = 5136;
/**
 * Specs that are no part of Conformance expect these settings, which upstream's clusters for tests
 * have, too.
 */
const FLAGS_FOR_ALL = [
  "--kubelet-flag=enable-system-log-query=true",
  "--controller-manager-flag=terminated-pod-gc-threshold=100",
];

interface ClusterOptions {
  runtime: string;
  workers: string;
  /** Whether specs that are no part of Conformance will run. */
  isForAll: boolean;
}

type RunSuite = (suite: Pick<Suite, "kubeconfig" | "environment">) => Promise<void>;
type ResultFileOf = (runtime: string, published: readonly Results[]) => ResultFile;

export default async function conformance(argv: string[]): Promise<number> {
  const { values, positionals } = parseArgs({
    args: argv,
    allowPositionals: true,
    options: {
      programs: { type: "string", default: process.env["CONFORMANCE_PROGRAMS"] ?? CACHE },
      runtime: { type: "string" },
      workers: { type: "string" },
      kubeconfig: { type: "string" },
      all: { type: "boolean", default: false },
      skip: { type: "string" },
      resume: { type: "boolean", default: false },
      minutes: { type: "string" },
      processes: { type: "string", default: "4" },
      results: { type: "string", default: "conformance-results" },
      page: { type: "string" },
      list: { type: "boolean", default: false },
      help: { type: "boolean", short: "h", default: false },
    },
  });
  if (values.help) {
    console.log(HELP);
    return 0;
  }
  const { runtime = "docker", workers = "2" } = values;
  if (!RUNTIMES.includes(runtime)) {
    throw new Error(`--runtime ${runtime}: choose ${RUNTIMES.join(", ")}`);
  }
  const forNew = (["runtime", "workers"] as const).find((option) => values[option] !== undefined);
  if (forNew && values.kubeconfig !== undefined) {
    throw new Error(
      `--${forNew} is for a new cluster, and --kubeconfig names one that already runs: give only one of them`,
    );
  }
  if (runtime === "compose" && values.all) {
    throw new Error("--all needs a dual-stack cluster, which docker-compose.yml doesn't create");
  }
  const programs = await findBinaries(resolve(values.programs));
  const dir = resolve(values.results);
  const all = await listSpecs(programs, CACHE);
  const resultFile: ResultFileOf = (name, published) =>
    new ResultFile(join(dir, `${name}.json`), programs.version, name, published);
  if (values.page !== undefined) {
    writePage(values.page, all, programs.version, resultFile);
    return 0;
  }

  const focus = new RegExp(positionals.join(" "));
  const skip = values.skip === undefined ? undefined : new RegExp(values.skip);
  const named = all.filter(
    ({ name, conformance }) => (conformance || values.all) && focus.test(name) && !skip?.test(name),
  );
  const chosen = named.filter((spec) => skipReason(spec) === undefined);
  for (const [reason, count] of countSkipped(named)) {
    console.error(`left out: ${formatCount(count)}. ${reason}`);
  }
  if (chosen.length === 0) throw new Error(`no spec matches ${focus}`);
  const name = values.kubeconfig === undefined ? runtime : "other";
  const file = resultFile(name, values.resume ? readPublished(PUBLISHED) : []);
  const isDone = ({ name }: Spec) =>
    ["passed", "skipped"].includes(file.results.specs[name]?.state ?? "");
  const specs = chosen.filter((spec) => !(values.resume && isDone(spec)));
  if (values.list) {
    console.log(specs.map((spec) => spec.name).join("\n"));
    return 0;
  }

  const minutes = values.minutes === undefined ? Number.POSITIVE_INFINITY : Number(values.minutes);
  const untilMs = performance.now() + minutes * 60_000;
  const interruption = new AbortController();
  for (const signal of ["SIGINT", "SIGTERM"] as const) {
    process.on(signal, () => interruption.abort());
  }
  const run = (suite: Omit<Suite, "programs" | "logs">) =>
    runAll({ programs, logs: join(dir, name), ...suite }, specs, file, {
      processes: Number(values.processes),
      untilMs,
      interrupted: interruption.signal,
    });
  if (values.kubeconfig !== undefined) {
    await run({ kubeconfig: resolve(values.kubeconfig), environment: {} });
  } else if (specs.length > 0) {
    await onNewCluster(
      { runtime, workers, isForAll: values.all },
      programs,
      resolve(values.programs),
      run,
    );
  }
  console.log(summary(chosen, file.results, join(dir, name)));
  return chosen.some((spec) => file.results.specs[spec.name]?.state === "failed") ? 1 : 0;
}

/**
 * Starts a cluster and, if the suite's images can be made here, a registry from which it pulls
 * them.
 */
async function onNewCluster(
  options: ClusterOptions,
  programs: Programs,
  dir: string,
  run: RunSuite,
): Promise<void> {
  const images = programs.hasImages
    ? await makeImages(dir, CACHE, await listImages(programs), console.error)
    : undefined;
  const registry = images === undefined ? undefined : await serveLayout(images, REGISTRY_PORT);

  try {
    if (options.runtime === "compose") {
      const { onComposeCluster } = await import("./compose.ts");
      await onComposeCluster(options.workers, registry?.host, (kubeconfig) =>
        run({ kubeconfig, environment: {} }),
      );
    } else {
      await onHostCluster(options, registry?.host, dir, run);
    }
  } finally {
    registry?.close();
  }
}

/**
 * Calls `run` while a cluster of `flotilla up` is up.
 * @param registry the `host:port` of a registry that has the suite's images
 */
async function onHostCluster(
  { runtime, workers, isForAll }: ClusterOptions,
  registry: string | undefined,
  dir: string,
  run: RunSuite,
): Promise<void> {
  const cluster = new TestCluster("conformance-run");
  let stopSnapshots = () => {};

  try {
    const environment: Record<string, string> = {};
    if (registry) {
      environment["KUBE_TEST_REPO_LIST"] = join(cluster.home, "registries.yaml");
      writeFileSync(environment["KUBE_TEST_REPO_LIST"], registryList(registry));
    }

    console.error(`starting a cluster with the runtime ${runtime}`);
    // Many specs that are no part of Conformance are about Services with IPv4 and IPv6 addresses.
    const stdin = `kind: Cluster\napiVersion: flotilla.dev/v1alpha1\nnetworking: {ipFamily: ${isForAll ? "dual" : "ipv4"}}\n`;
    const size = ["--control-planes", "1", "--workers", workers];
    await cluster.flotilla(
      ["up", ...size, "--runtime", runtime, ...(isForAll ? FLAGS_FOR_ALL : []), "--config", "-"],
      { stdin },
    );

    stopSnapshots = await addSnapshots(dir, cluster);
    await run({ kubeconfig: cluster.kubeconfig, environment });
  } finally {
    stopSnapshots();
    await cluster.destroy();
  }
}

/**
 * Merges this host's results with the published ones, and writes them to the page and the published
 * file.
 */
function writePage(
  page: string,
  specs: readonly Spec[],
  version: string,
  resultFile: ResultFileOf,
): void {
  const published = readPublished(PUBLISHED);
  const known = [...RUNTIMES, "other"].map((name) => resultFile(name, published).results);
  const results = known.filter((each) => Object.keys(each.specs).length > 0);
  publish(PUBLISHED, version, results);
  writeFileSync(page, intoPage(readFileSync(page, "utf8"), specs, results));
}
