// Runs upstream's `etcdctl check perf` against three members and measures their memory and CPU
// time.
import { spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { EtcdClient, waitForLeader } from "../../../services/etcd/src/testing/client.ts";
import { EtcdCluster, type Kind } from "../../../services/etcd/src/testing/processes.ts";
import { readTerm } from "./etcd-requests.ts";
import { median, round } from "./measure.ts";

export type PerfLoad = "m" | "l" | "xl";

export interface PerfMetrics {
  readonly writesPerSecond: number;
  readonly slowestSeconds: number;
  readonly stddevSeconds: number;
  /** Median of the three members' memory (proportional set size), two seconds after the load. */
  readonly memoryMb: number;
  readonly leaderMemoryMb: number;
  /** Total CPU time of the three members. */
  readonly cpuUsPerWrite: number;
  /** Number of elections during the load. There should be none. */
  readonly elections: number;
}

export async function checkPerf(kind: Kind, load: PerfLoad): Promise<PerfMetrics> {
  const cluster = await EtcdCluster.start(kind);
  const clients = cluster.members.map((m) => new EtcdClient(m.clientUrl));

  try {
    const leader = await waitForLeader(clients);
    const pids = cluster.members.map((m) => m.process!.pid!);
    const term = await readTerm(clients[leader]!);
    const cpu = pids.map(cpuMs);
    const output = await etcdctl(
      cluster.members.map((m) => m.clientUrl),
      load,
    );
    const usedMs = pids.map(cpuMs).reduce((sum, ms, i) => sum + ms - cpu[i]!, 0);

    await new Promise((resolve) => setTimeout(resolve, 2000));
    const memory = pids.map(pssMb);
    const writesPerSecond = parseMetric(output, /Throughput (?:is|too low:) (\d+) writes\/s/);
    return {
      writesPerSecond,
      slowestSeconds: parseMetric(output, /Slowest request took (?:too long: )?([\d.]+)s/),
      stddevSeconds: parseMetric(output, /Stddev (?:is|too high:) ([\d.]+)s/),
      memoryMb: round(median(memory), 0),
      leaderMemoryMb: round(memory[leader]!, 0),
      cpuUsPerWrite: round((usedMs * 1000) / (writesPerSecond * 60), 0),
      elections: (await readTerm(clients[leader]!)) - term,
    };
  } finally {
    for (const c of clients) c.close();
    await cluster.destroy();
  }
}

function etcdctl(endpoints: readonly string[], load: PerfLoad): Promise<string> {
  return new Promise((resolve, reject) => {
    const child = spawn(
      "etcdctl",
      ["--endpoints", endpoints.join(), "check", "perf", `--load=${load}`],
      {
        env: { ...process.env, ETCDCTL_API: "3" },
        stdio: ["ignore", "pipe", "pipe"],
      },
    );
    let text = "";
    child.stdout.on("data", (d) => (text += d));
    child.stderr.on("data", (d) => (text += d));
    child.once("error", reject);
    // The program exits with 1 if the throughput is below what it expects of large servers.
    child.once("exit", () => resolve(text));
  });
}

function parseMetric(text: string, pattern: RegExp): number {
  const found = pattern.exec(text);
  if (!found) throw new Error(`etcdctl check perf says no ${pattern}: ${text.slice(-500)}`);
  return Number(found[1]);
}

const TICK_MS = 10;

function cpuMs(pid: number): number {
  const fields = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ")[1]!.split(" ");
  return (Number(fields[11]) + Number(fields[12])) * TICK_MS;
}

/**
 * Returns the proportional set size: the process's own memory plus its share of the memory that it
 * shares with others.
 */
function pssMb(pid: number): number {
  return (
    Number(/^Pss:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/smaps_rollup`, "utf8"))![1]) / 1024
  );
}
