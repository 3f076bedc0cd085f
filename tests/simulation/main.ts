// npm run sim: deterministic simulation of clusters in virtual time, with faults of every kind.
// Each seed is one run.
//   npm run sim -- --seeds 20000          takes a night, and prints the seeds that fail
//   npm run sim -- --seed 4711            one seed with its whole trace
//   npm run sim -- --cluster --seed 4711  the whole control plane instead of only etcd
//   npm run sim -- --scenario LINK        the playground scenario in this link, for --seconds N (60)
//   npm run sim -- --core --seeds 20000   only the Raft state machine, which is a hundred times as fast
//   --from N is the first seed (1), --jobs N the number of processes (one per CPU)
import { spawn } from "node:child_process";
import { once } from "node:events";
import { availableParallelism } from "node:os";
import { parseArgs } from "node:util";
import { exitWithUsage, formatError } from "../../tools/lib/command.ts";

const { values } = parseArgs({
  options: {
    seeds: { type: "string", default: "300" },
    from: { type: "string", default: "1" },
    jobs: { type: "string", default: String(availableParallelism()) },
    seed: { type: "string" },
    core: { type: "boolean", default: false },
    cluster: { type: "boolean", default: false },
    scenario: { type: "string" },
    seconds: { type: "string", default: "60" },
    /** Only for this script's child processes: each one runs every `stride`-th seed. */
    stride: { type: "string", default: "0" },
  },
});

function integerFlag(name: "seeds" | "from" | "jobs" | "seed" | "seconds" | "stride"): number {
  const value = Number(values[name]);
  return Number.isSafeInteger(value) && value >= 0
    ? value
    : exitWithUsage(`--${name} must be an integer, not "${values[name]}"`);
}

/**
 * Runs one seed and returns a summary.
 * @throws Error that describes the violated invariant
 */
type Simulation = (seed: number, print?: (line: string) => void) => Promise<string>;

/** What a child process reports about each seed. */
interface SeedResult {
  seed: number;
  violation?: string;
}

const simulate = values.core
  ? await raftSimulation()
  : values.cluster
    ? await clusterSimulation()
    : await etcdSimulation();
/** The flags that select the same simulation in another invocation. */
const modeFlags = values.core ? ["--core"] : values.cluster ? ["--cluster"] : [];
const firstLine = (error: unknown) => formatError(error).split("\n")[0];

async function etcdSimulation(): Promise<Simulation> {
  const { simulateEtcd } = await import("../../services/etcd/src/simulation/simulate.ts");
  return async (seed, print) => {
    const { completed, operations, revisions, terms } = await simulateEtcd({ seed, print });
    return `${operations} operations, ${completed} completed; ${revisions} revisions, ${terms} terms`;
  };
}

async function clusterSimulation(): Promise<Simulation> {
  const { simulateCluster } = await import("./simulate.ts");
  return async (seed, print) => {
    const { acknowledged, containers, revisions, convergedMs, fingerprint } = await simulateCluster(
      { seed, print },
    );
    const work = `${acknowledged} writes acknowledged, ${containers} containers started, ${revisions} revisions`;
    return `${work}; converged ${convergedMs / 1000} s after the last fault; run ${fingerprint}`;
  };
}

async function raftSimulation(): Promise<Simulation> {
  const { simulate: run } = await import("../../packages/raft/src/testing/cluster.ts");
  // The seed selects ordinary faults, repeated leader failures, or membership changes.
  const variants = [{}, { storm: true }, { membershipChanges: true }];
  return async (seed, print) => {
    const { acknowledged, terms } = run({
      seed,
      steps: 1500,
      print,
      ...variants[seed % variants.length],
    });
    return `${acknowledged} entries committed, ${terms} terms`;
  };
}

/** Runs a playground scenario. With the same seed, a browser goes through the same states. */
async function runScenario(link: string): Promise<void> {
  const { readScenario } = await import("../../learn/playground/src/scenario/scenario.ts");
  const { openCluster } = await import("../../learn/playground/src/dashboard/open.ts");
  const scenario = await readScenario(decodeURIComponent(link.replace(/^.*#scenario=/s, "")));
  const seed = values.seed === undefined ? (scenario.seed ?? 1) : integerFlag("seed");
  const { simulator, states, scenarioDone } = openCluster({
    scenario: { ...scenario, seed },
    seed,
    nowMs: 0,
    speed: () => 1,
  });
  scenarioDone.catch((error: unknown) => {
    console.error(formatError(error));
    process.exitCode = 1;
  });
  console.log(`seed ${seed}`);
  for (let printed = 0; simulator.nowMs < integerFlag("seconds") * 1000; printed = states.length) {
    await simulator.run(1000, () => {});
    for (const state of states.slice(printed)) console.log(state);
  }
}

if (values.scenario !== undefined) {
  await runScenario(values.scenario);
} else if (values.seed !== undefined) {
  await runWithTrace(integerFlag("seed"));
} else if (integerFlag("stride") > 0) {
  await runAsChild(integerFlag("from"), integerFlag("seeds"), integerFlag("stride"));
} else {
  await runInParallel(integerFlag("from"), integerFlag("seeds"), Math.max(1, integerFlag("jobs")));
}

async function runWithTrace(seed: number): Promise<void> {
  try {
    console.log(
      `seed ${seed}: no violations. ${await simulate(seed, (line) => console.log(line))}`,
    );
  } catch (error) {
    console.error(
      `\n${firstLine(error)}\n${error instanceof Error ? (error.cause ?? error.stack) : ""}`,
    );
    process.exitCode = 1;
  }
}

async function runAsChild(from: number, seeds: number, stride: number): Promise<void> {
  for (let seed = from; seed < from + seeds * stride; seed += stride) {
    const result: SeedResult = {
      seed,
      violation: await simulate(seed).then(() => undefined, firstLine),
    };
    process.send?.(result);
  }
  process.disconnect?.();
}

async function runInParallel(from: number, seeds: number, jobs: number): Promise<void> {
  const startMs = performance.now();
  let done = 0;
  const failed: number[] = [];

  const progress = () =>
    `${done} of ${seeds} seeds in ${((performance.now() - startMs) / 1000).toFixed(0)} s, ${failed.length} failed`;
  const timer = setInterval(() => console.log(progress()), 30_000);

  const children = Array.from({ length: Math.min(jobs, seeds) }, (_, i) => {
    const share = Math.floor(seeds / jobs) + (i < seeds % jobs ? 1 : 0);
    const args = ["--from", from + i, "--seeds", share, "--stride", jobs, ...modeFlags].map(String);
    const child = spawn(process.execPath, [import.meta.filename, ...args], {
      stdio: ["ignore", "inherit", "inherit", "ipc"],
    });
    child.on("message", ({ seed, violation }: SeedResult) => {
      done++;
      if (violation === undefined) return;
      failed.push(seed);
      console.log(
        `seed ${seed} FAILED: ${violation}\n  replay: npm run sim -- ${[...modeFlags, "--seed", seed].join(" ")}`,
      );
    });
    return child;
  });

  await Promise.all(children.map((child) => once(child, "exit")));
  clearInterval(timer);
  console.log(
    `${progress()}${failed.length > 0 ? `: ${failed.sort((a, b) => a - b).join(", ")}` : ""}`,
  );
  if (failed.length > 0 || done < seeds || children.some(({ exitCode }) => exitCode !== 0)) {
    process.exitCode = 1;
  }
}
