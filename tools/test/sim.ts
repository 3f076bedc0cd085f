// npm run sim: simulates clusters in virtual time with faults of every kind, one run per seed.
//   npm run sim -- --seeds 20000          takes a night, and prints the seeds that fail
//   npm run sim -- --seed 4711            one seed with its whole trace
//   npm run sim -- --cluster --seed 4711  the whole control plane instead of the store alone
//   npm run sim -- --scenario LINK        what happens in a cluster that somebody opens by this link, for --seconds N (60)
//   npm run sim -- --core --seeds 20000   only the Raft core, which is a hundred times as fast
//   --from N is the first seed (1), --jobs N the number of processes (one per processor)
import { spawn } from "node:child_process";
import { availableParallelism } from "node:os";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";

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
    /** Only for the processes started by this script: each one runs every `stride`-th seed. */
    stride: { type: "string", default: "0" },
  },
});
const number = (name) => {
  const n = Number(values[name]);
  if (Number.isSafeInteger(n) && n >= 0) return n;
  console.error(`--${name} must be a whole number, not "${values[name]}"`);
  process.exit(2);
};

/** Runs one simulation. @throws Error that describes the violated guarantee */
const simulate = values.core ? await core() : values.cluster ? await cluster() : await store();
/** The option that chooses the same simulation in another call of this script. */
const kind = values.core ? ["--core"] : values.cluster ? ["--cluster"] : [];

async function store() {
  const { simulateStore } = await import("../services/etcd/src/simulation/simulate.ts");
  return async (seed, print) => {
    const { answered, operations, revisions, terms } = await simulateStore({ seed, print });
    return `${operations} operations, ${answered} answered; ${revisions} revisions, ${terms} terms`;
  };
}

async function cluster() {
  const { simulateCluster } = await import("../tests/simulation/simulate.ts");
  return async (seed, print) => {
    const { acknowledged, containers, revisions, converged_ms, fingerprint } = await simulateCluster({ seed, print });
    const work = `${acknowledged} writes confirmed, ${containers} containers started, ${revisions} revisions`;
    return `${work}; all was done ${converged_ms / 1000} s after the last fault; run ${fingerprint}`;
  };
}

async function core() {
  const { simulate: run } = await import("../packages/raft/src/testing/cluster.ts");
  // The seed selects ordinary faults, repeated failures of the leader, or changes of the membership.
  const kinds = [{}, { storm: true }, { membershipChanges: true }];
  return async (seed, print) => {
    const { acknowledged, terms } = run({ seed, steps: 1500, print, ...kinds[seed % kinds.length] });
    return `${acknowledged} entries committed, ${terms} terms`;
  };
}

/** Runs a scenario of the site. With the same seed, a browser ends in the same states. */
async function scenario(link) {
  const { readScenario } = await import("../learn/playground/src/scenario/scenario.ts");
  const { openCluster } = await import("../learn/playground/src/page/open.ts");
  const found = await readScenario(decodeURIComponent(link.split("#scenario=").at(-1)));
  const seed = values.seed === undefined ? (found.seed ?? 1) : number("seed");
  const { simulator, states, happened } = openCluster({ scenario: { ...found, seed }, seed, now_ms: 0, speed: () => 1 });
  happened.catch((error) => {
    console.error(error.message);
    process.exitCode = 1;
  });
  console.log(`seed ${seed}`);
  for (let told = 0; simulator.now_ms < number("seconds") * 1000; told = states.length) {
    await simulator.run(1000, () => {});
    for (const state of states.slice(told)) console.log(state);
  }
}

if (values.scenario !== undefined) await scenario(values.scenario);
else if (values.seed !== undefined) await one(number("seed"));
else if (number("stride") > 0) await worker(number("from"), number("seeds"), number("stride"));
else await all(number("from"), number("seeds"), Math.max(1, number("jobs")));

async function one(seed) {
  try {
    console.log(`seed ${seed}: nothing is wrong. ${await simulate(seed, (line) => console.log(line))}`);
  } catch (error) {
    console.error(`\n${String(error.message).split("\n")[0]}\n${error.cause ?? error.stack}`);
    process.exitCode = 1;
  }
}

async function worker(from, seeds, stride) {
  for (let seed = from; seed < from + seeds * stride; seed += stride) {
    try {
      await simulate(seed);
      process.send({ seed });
    } catch (error) {
      process.send({ seed, wrong: String(error.message).split("\n")[0] });
    }
  }
  process.disconnect();
}

async function all(from, seeds, jobs) {
  const started = performance.now();
  let done = 0;
  const failed = [];
  const rate = () => `${done} of ${seeds} seeds in ${((performance.now() - started) / 1000).toFixed(0)} s`;
  const progress = setInterval(() => console.log(`${rate()}, ${failed.length} failed`), 30_000);
  const children = Array.from({ length: Math.min(jobs, seeds) }, (_, i) => {
    const share = Math.floor(seeds / jobs) + (i < seeds % jobs ? 1 : 0);
    const args = ["--from", from + i, "--seeds", share, "--stride", jobs, ...kind].map(String);
    const child = spawn(process.execPath, [fileURLToPath(import.meta.url), ...args], { stdio: ["ignore", "inherit", "inherit", "ipc"] });
    child.on("message", ({ seed, wrong }) => {
      done++;
      if (!wrong) return;
      failed.push(seed);
      console.log(`seed ${seed} FAILED: ${wrong}\n  replay: npm run sim -- ${kind.map((option) => `${option} `).join("")}--seed ${seed}`);
    });
    return new Promise((resolve) => child.on("exit", resolve));
  });
  const codes = await Promise.all(children);
  clearInterval(progress);
  console.log(`${rate()}, ${failed.length} failed${failed.length > 0 ? `: ${failed.sort((a, b) => a - b).join(", ")}` : ""}`);
  if (failed.length > 0 || done < seeds || codes.some((code) => code !== 0)) process.exitCode = 1;
}
