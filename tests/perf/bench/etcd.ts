// Compares our etcd with upstream etcd in the same run, each with three members and the same flags and clients. `--quick` skips `etcdctl
// check perf`, which takes a minute per load and implementation, and cuts the run from ten minutes to four.
import { spawnSync } from "node:child_process";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { EtcdClient, waitForLeader } from "../../../services/etcd/src/testing/client.ts";
import { EtcdCluster, hasRealEtcd, type Kind, realEtcdVersion } from "../../../services/etcd/src/testing/processes.ts";
import { killLeader_ms, restart_s, restartWithSameData_s, transfer_ms } from "./etcd-failover.ts";
import { clientLoad, type LoadMetrics } from "./etcd-load.ts";
import { checkPerf, type PerfLoad, type PerfMetrics } from "./etcd-perf.ts";
import { median, medians, round } from "./measure.ts";

const ROOT = join(dirname(fileURLToPath(import.meta.url)), "../../..");
const LOAD_S = 2;
/** Each metric but those of `check perf` is the median of this many runs. */
const RUNS = 3;
const LOADS: PerfLoad[] = ["m", "l", "xl"];

interface Metrics extends LoadMetrics {
  firstLeader_ms: number;
  killLeader_ms: number;
  killLeader_all_ms: number[];
  transfer_ms: number;
  restart200k_s: number;
  restartSameData_s: number;
  checkPerf: Partial<Record<PerfLoad, PerfMetrics>>;
}

export default async function bench(args: string[] = []): Promise<Record<string, unknown>> {
  const quick = args.includes("--quick");
  spawnSync(process.execPath, [join(ROOT, "tools/build/main.ts"), "etcd"], { stdio: ["ignore", "ignore", "inherit"] });
  const kinds: Kind[] = hasRealEtcd() ? ["bundle", "etcd"] : ["bundle"];
  const perf: Partial<Record<Kind, Metrics["checkPerf"]>> = { bundle: {}, etcd: {} };
  // The two implementations alternate for each load, so that other work on the host affects both equally.
  for (const load of quick ? [] : LOADS) for (const kind of kinds) perf[kind]![load] = await checkPerf(kind, load);
  const runs: Partial<Record<Kind, Omit<Metrics, "checkPerf">[]>> = { bundle: [], etcd: [] };
  for (let run = 0; run < RUNS; run++)
    for (const kind of kinds) runs[kind]!.push({ ...(await measure(kind)), restartSameData_s: round(await restartWithSameData_s(kind)) });
  const ours: Metrics = { ...medians(runs.bundle!), checkPerf: perf.bundle! };
  if (kinds.length === 1) return { ...ours, reference: "etcd is not installed" };
  const etcd: Metrics = { ...medians(runs.etcd!), checkPerf: perf.etcd! };
  return { reference: `etcd ${realEtcdVersion()}`, ratio: ratios(ours, etcd), goal: GOALS, ours, etcd };
}

const GOALS = {
  writes: ">= 1",
  writeP99: "<= 1",
  reads: ">= 0.7",
  ranges500: ">= 1",
  kubernetesTxns: ">= 1",
  watchEvents: ">= 1",
  sequentialWriteP50: "<= 1.2",
  memoryAfterXl: "<= 0.5",
  killLeader: "about 1",
  transfer_ms: "<= 30",
  restart200k: "<= 1",
  restartSameData: "<= 1",
  restart200k_s: "<= 3",
  elections: 0,
};

/** Returns our metrics divided by etcd's. */
function ratios(ours: Metrics, etcd: Metrics): Record<string, number | undefined> {
  const of = (pick: (f: Metrics) => number | undefined) => {
    const a = pick(ours);
    const b = pick(etcd);
    return a === undefined || b === undefined ? undefined : round(a / b);
  };
  return {
    checkPerfM: of((f) => f.checkPerf.m?.writes_per_s),
    checkPerfL: of((f) => f.checkPerf.l?.writes_per_s),
    checkPerfXl: of((f) => f.checkPerf.xl?.writes_per_s),
    slowestM: of((f) => f.checkPerf.m?.slowest_s),
    slowestL: of((f) => f.checkPerf.l?.slowest_s),
    slowestXl: of((f) => f.checkPerf.xl?.slowest_s),
    memoryAfterXl: of((f) => f.checkPerf.xl?.memory_mb),
    cpuPerWriteXl: of((f) => f.checkPerf.xl?.cpu_us_per_write),
    writes: of((f) => f.writes.per_s),
    writeP99: of((f) => f.writes.p99_ms),
    reads: of((f) => f.reads.per_s),
    serializableReads: of((f) => f.serializableReads.per_s),
    mixed: of((f) => f.mixed.per_s),
    ranges500: of((f) => f.ranges500.per_s),
    kubernetesTxns: of((f) => f.kubernetesTxns.per_s),
    watchEvents: of((f) => f.watchEvents_per_s),
    sequentialWriteP50: of((f) => f.sequentialWrite.p50_ms),
    killLeader: of((f) => f.killLeader_ms),
    transfer: of((f) => f.transfer_ms),
    restart200k: of((f) => f.restart200k_s),
    restartSameData: of((f) => f.restartSameData_s),
  };
}

async function measure(kind: Kind): Promise<Omit<Metrics, "checkPerf" | "restartSameData_s">> {
  const started = performance.now();
  const cluster = await EtcdCluster.start(kind);
  const clients = cluster.members.map((m) => new EtcdClient(m.clientUrl));
  try {
    const leader = await waitForLeader(clients);
    const firstLeader_ms = performance.now() - started;
    const metrics = await clientLoad(cluster.members[leader]!.clientUrl, LOAD_S);
    const kills = await series(3, () => killLeader_ms(cluster, clients));
    const transfers = await series(3, () => transfer_ms(clients));
    const restart = await restart_s(cluster, clients);
    return {
      ...metrics,
      firstLeader_ms: round(firstLeader_ms, 0),
      killLeader_ms: round(median(kills), 0),
      killLeader_all_ms: kills.map((ms) => round(ms, 0)),
      transfer_ms: round(median(transfers), 1),
      restart200k_s: round(restart),
    };
  } finally {
    for (const c of clients) c.close();
    await cluster.destroy();
  }
}

async function series(count: number, run: () => Promise<number>): Promise<number[]> {
  const out: number[] = [];
  for (let i = 0; i < count; i++) out.push(await run());
  return out;
}
