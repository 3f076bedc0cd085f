// Injects random faults into a cluster that runs DockerCoins and a Redis StatefulSet. The cluster
// must recover, and no write that Redis acknowledged may be lost.
import { mkdirSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { eventually } from "@flotilla/testing";
import { deployDockercoins, hashes } from "../../e2e/cluster/suites/dockercoins.ts";
import { TestCluster } from "../../support/cluster.ts";
import { ok, ROOT } from "../../support/run.ts";
import { randomExperiment } from "./cluster/experiment.ts";
import { LEDGER, LedgerClient } from "./cluster/ledger.ts";

const NODES = { controlPlanes: ["cp1", "cp2", "cp3"], workers: ["worker1", "worker2"] };
const IMAGES = join(ROOT, "examples/dockercoins/dist/rootfs");
const EXPERIMENT_TIMEOUT_MS = 15 * 60_000;
/** The kubelet's restart backoff is up to five minutes. */
const HEALTHY_TIMEOUT_MS = 6 * 60_000;
const SEEDS = 1_000_000;
/**
 * The exit codes of an experiment whose fault had no target or no effect, for example because another
 * fault had powered off its node.
 */
const NO_VERDICT = [2, 3];

export default async function soak(argv: string[]): Promise<number> {
  const { values } = parseArgs({
    args: argv,
    options: {
      minutes: { type: "string", default: "60" },
      /** Seed of the first experiment; each further one uses the next number. */
      seed: { type: "string", default: String(Math.floor(Math.random() * SEEDS)) },
      /** Directory for the experiment reports. */
      report: { type: "string", default: "soak-cluster" },
      /** Leaves the cluster as it is if something went wrong. */
      keep: { type: "boolean", default: false },
    },
  });

  const cluster = new TestCluster("soak");
  const dir = resolve(values.report);
  mkdirSync(dir, { recursive: true });

  let problems = ["the test itself has failed"];
  try {
    const ledger = await prepare(cluster);
    ledger.start();
    const until = performance.now() + Number(values.minutes) * 60_000;
    problems = [];
    let [runs, verdicts] = [0, 0];
    do {
      const seed = Number(values.seed) + runs++;
      const code = await runExperiment(cluster, seed, dir);
      if (!NO_VERDICT.includes(code)) {
        verdicts++;
        if (code !== 0) problems.push(`seed ${seed}: the experiment has failed with ${code}`);
      }
      await healthy(cluster);
    } while (performance.now() < until);

    console.log(`${verdicts} of ${runs} experiments had a verdict`);
    if (verdicts === 0) problems.push("no experiment had a verdict, so nothing is proved");

    await ledger.stop();
    const lost = await eventually("Redis responds", async () => ({ numbers: await ledger.lost() }));
    if (lost.numbers.length > 0) {
      problems.push(
        `Redis has lost ${lost.numbers.length} acknowledged writes: ${lost.numbers.slice(0, 20)}`,
      );
    }
    console.log(
      `Redis: ${ledger.acknowledged.length} acknowledged writes, ${lost.numbers.length} lost; ${ledger.failures} writes failed`,
    );
  } catch (error) {
    problems.push((error as Error).message);
  } finally {
    if (values.keep && problems.length > 0) {
      cluster.keep();
    } else {
      await cluster.destroy();
    }
  }

  console.log(problems.length > 0 ? `PROBLEMS\n${problems.join("\n")}` : "HEALTHY, with all data");
  console.log(`reports: ${dir}`);
  return problems.length > 0 ? 1 : 0;
}

/** Starts the cluster with both applications. */
async function prepare(cluster: TestCluster): Promise<LedgerClient> {
  await ok("sh", ["examples/dockercoins/build.sh", "--no-docker"], { timeoutMs: 300_000 });
  const size = [
    "--control-planes",
    String(NODES.controlPlanes.length),
    "--workers",
    String(NODES.workers.length),
  ];
  await cluster.flotilla(["up", "--runtime", "process", "--failover", "fast", ...size]);

  const add = (name: string, ...command: string[]) =>
    cluster.flotilla([
      "image",
      "add",
      `dockercoins/${name}:v0.1`,
      "--path",
      join(IMAGES, name),
      ...command.flatMap((c) => ["--cmd", c]),
    ]);
  for (const name of ["rng", "hasher", "worker", "webui"]) {
    await add(name, "/bin/node", `/app/${name}/${name}.ts`);
  }
  await add("redis", "/bin/redis-server", "/etc/redis.conf");

  await cluster.apply(LEDGER);
  await deployDockercoins(cluster);
  await cluster.kubectl("rollout", "status", "statefulset/ledger", "--timeout=90s");

  const { hostname, port } = new URL(
    (await cluster.flotilla(["service", "ledger", "--url"])).trim(),
  );
  return new LedgerClient(hostname, Number(port));
}

/** Runs the experiment of a seed. Resolves to its exit code. */
async function runExperiment(cluster: TestCluster, seed: number, dir: string): Promise<number> {
  const file = join(dir, `soak-${seed}.yaml`);
  writeFileSync(file, JSON.stringify(randomExperiment(seed, NODES), null, 2));
  console.log(`seed ${seed}`);
  const { code, stdout, stderr } = await cluster.tryFlotilla(
    ["chaos", "run", file, "--report", dir],
    {
      timeoutMs: EXPERIMENT_TIMEOUT_MS,
    },
  );
  console.log(stdout + stderr);
  return code;
}

/**
 * Waits until everything works again.
 * @throws Error that says what doesn't
 */
async function healthy(cluster: TestCluster): Promise<void> {
  const faults = await cluster.flotilla(["chaos", "ls"]);
  if (!faults.includes("No faults")) throw new Error(`faults have stayed behind:\n${faults}`);

  await cluster.kubectl(
    "wait",
    "--for=condition=Ready",
    "nodes",
    "--all",
    `--timeout=${HEALTHY_TIMEOUT_MS / 1000}s`,
  );
  for (const workload of [
    "deploy/redis",
    "deploy/rng",
    "deploy/hasher",
    "deploy/worker",
    "deploy/webui",
    "statefulset/ledger",
  ]) {
    await cluster.kubectl("rollout", "status", workload, `--timeout=${HEALTHY_TIMEOUT_MS / 1000}s`);
  }

  const url = (await cluster.flotilla(["service", "webui", "--url"])).trim();
  const before = await eventually("the page of DockerCoins responds", async () => ({
    hashes: await hashes(url),
  }));
  await eventually("DockerCoins mines", async () => (await hashes(url)) !== before.hashes);
}
