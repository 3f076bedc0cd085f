// Measures what the nodes' Docker engines cost under Docker Compose: the time of the start, memory,
// and idle CPU. The reference is the same cluster with the process runtime.
//   npm run bench -- compose [RUNS]
import { setTimeout as sleep } from "node:timers/promises";
import {
  buildImage,
  compose,
  IMAGE,
  removeCluster,
  startCluster,
} from "../../e2e/compose/cluster.ts";
import { ok } from "../../support/run.ts";
import { medians, round } from "./measure.ts";
import { readUsage, total, type Usage } from "./usage.ts";

const SETTLE_MS = 15_000;
const IDLE_SECONDS = 20;

interface Footprint {
  upSeconds: number;
  memoryMb: number;
  idleMillicores: number;
}

export default async function composeRuntimes([runs = "3"]: string[]) {
  if (!/^[1-9]\d*$/.test(runs)) throw new Error("usage: npm run bench -- compose [RUNS]");

  await buildImage();
  const dockerRuns: Footprint[] = [];
  const processRuns: Footprint[] = [];
  for (let i = 0; i < Number(runs); i++) {
    dockerRuns.push(await measure("docker"));
    processRuns.push(await measure("process"));
  }

  const docker = medians(dockerRuns);
  const reference = medians(processRuns);
  return {
    runs: Number(runs),
    docker,
    process: reference,
    upRatio: round(docker.upSeconds / reference.upSeconds),
    extraMemoryMb: docker.memoryMb - reference.memoryMb,
  };
}

async function measure(runtime: string): Promise<Footprint> {
  try {
    await startCluster({
      FLOTILLA_IMAGE: IMAGE,
      FLOTILLA_RUNTIME: runtime,
      FLOTILLA_FAILOVER: "default",
    });
    const upSeconds = Number(/is up after ([\d.]+) s/.exec(await compose("logs", "flotilla"))?.[1]);

    await sleep(SETTLE_MS);
    const before = await readClusterUsage();
    await sleep(IDLE_SECONDS * 1000);
    const after = await readClusterUsage();
    const cpuSeconds = total(after, "cpuSeconds") - total(before, "cpuSeconds");
    return {
      upSeconds,
      memoryMb: Math.round(total(after, "memoryMb")),
      idleMillicores: Math.round((1000 * cpuSeconds) / IDLE_SECONDS),
    };
  } finally {
    await removeCluster();
  }
}

/** Returns the usage of all processes in the project's containers. */
async function readClusterUsage(): Promise<Usage[]> {
  const pids: string[] = [];
  for (const id of (await compose("ps", "-q")).trim().split("\n")) {
    const pid = await ok("docker", ["inspect", "--format={{.State.Pid}}", id]);
    pids.push(...(await listDescendants(pid.trim())));
  }
  return pids.map(readUsage).filter((usage) => usage !== undefined);
}

/** Lists a process and its descendants. `docker top` would omit those in nested cgroups. */
async function listDescendants(root: string): Promise<string[]> {
  const rows = (await ok("ps", ["-e", "-o", "pid=,ppid="])).trim().split("\n");
  const processes = rows.map((row) => row.trim().split(/\s+/));
  const found = [root];
  for (const parent of found) {
    for (const [pid, ppid] of processes) if (pid && ppid === parent) found.push(pid);
  }
  return found;
}
