// Compares our etcd with upstream etcd in the same run, each with three members and the same flags
// and clients. `--quick` skips `etcdctl check perf`, which takes a minute per load and
// implementation, and cuts the run from ten minutes to four.
import { spawnSync } from "node:child_process";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { EtcdClient, waitForLeader } from "../../../services/etcd/src/testing/client.ts";
import {
  EtcdCluster,
  hasRealEtcd,
  type Kind,
  realEtcdVersion,
} from "../../../services/etcd/src/testing/processes.ts";
import {
  killLeaderMs,
  restartSeconds,
  restartWithSameDataSeconds,
  transferMs,
} from "./etcd-failover.ts";
import { clientLoad, type LoadMetrics } from "./etcd-load.ts";
import { checkPerf, type PerfLoad, type PerfMetrics } from "./etcd-perf.ts";
import { median, medians, round } from "./measure.ts";

const ROOT = join(dirname(fileURLToPath(import.meta.url)), "../../..");
const LOAD_SECONDS = 2;
/** Each metric but those of `check perf` is the median of this many runs. */
const RUNS = 3;
const LOADS: PerfLoad[] = ["m", "l", "xl"];

interface Metrics extends LoadMetrics {
  firstLeaderMs: number;
  killLeaderMs: number;
  killLeaderAllMs: number[];
  transferMs: number;
  restart200kSeconds: number;
  restartSameDataSeconds: number;
  checkPerf: Partial<Record<PerfLoad, PerfMetrics>>;
}

export default async function bench(args: string[] = []): Promise<Record<string, unknown>> {
  const quick = args.includes("--quick");
  spawnSync(process.execPath, [join(ROOT, "tools/build/main.ts"), "etcd"], {
    stdio: ["ignore", "ignore", "inherit"],
  });
  const kinds: Kind[] = hasRealEtcd() ? ["bundle", "etcd"] : ["bundle"];

  const perf: Partial<Record<Kind, Metrics["checkPerf"]>> = { bundle: {}, etcd: {} };
  // The two implementations alternate for each load, so that other work on the host affects both
  // equally.
  for (const load of quick ? [] : LOADS) {
    for (const kind of kinds) perf[kind]![load] = await checkPerf(kind, load);
  }

  const runs: Partial<Record<Kind, Omit<Metrics, "checkPerf">[]>> = { bundle: [], etcd: [] };
  for (let run = 0; run < RUNS; run++) {
    for (const kind of kinds) {
      runs[kind]!.push({
        ...(await measure(kind)),
        restartSameDataSeconds: round(await restartWithSameDataSeconds(kind)),
      });
    }
  }

  const ours: Metrics = { ...medians(runs.bundle!), checkPerf: perf.bundle! };
  if (kinds.length === 1) return { ...ours, reference: "etcd is not installed" };
  const etcd: Metrics = { ...medians(runs.etcd!), checkPerf: perf.etcd! };
  return {
    reference: `etcd ${realEtcdVersion()}`,
    ratio: ratios(ours, etcd),
    ours,
    etcd,
  };
}

/** Returns our metrics divided by etcd's. */
function ratios(ours: Metrics, etcd: Metrics): Record<string, number | undefined> {
  const of = (pick: (f: Metrics) => number | undefined) => {
    const a = pick(ours);
    const b = pick(etcd);
    return a === undefined || b === undefined ? undefined : round(a / b);
  };

  return {
    checkPerfM: of((f) => f.checkPerf.m?.writesPerSecond),
    checkPerfL: of((f) => f.checkPerf.l?.writesPerSecond),
    checkPerfXl: of((f) => f.checkPerf.xl?.writesPerSecond),
    slowestM: of((f) => f.checkPerf.m?.slowestSeconds),
    slowestL: of((f) => f.checkPerf.l?.slowestSeconds),
    slowestXl: of((f) => f.checkPerf.xl?.slowestSeconds),
    memoryAfterXl: of((f) => f.checkPerf.xl?.memoryMb),
    cpuPerWriteXl: of((f) => f.checkPerf.xl?.cpuUsPerWrite),
    writes: of((f) => f.writes.perSecond),
    writeP99: of((f) => f.writes.p99Ms),
    reads: of((f) => f.reads.perSecond),
    serializableReads: of((f) => f.serializableReads.perSecond),
    mixed: of((f) => f.mixed.perSecond),
    ranges500: of((f) => f.ranges500.perSecond),
    kubernetesTxns: of((f) => f.kubernetesTxns.perSecond),
    watchEvents: of((f) => f.watchEventsPerSecond),
    sequentialWriteP50: of((f) => f.sequentialWrite.p50Ms),
    killLeader: of((f) => f.killLeaderMs),
    transfer: of((f) => f.transferMs),
    restart200k: of((f) => f.restart200kSeconds),
    restartSameData: of((f) => f.restartSameDataSeconds),
  };
}

async function measure(kind: Kind): Promise<Omit<Metrics, "checkPerf" | "restartSameDataSeconds">> {
  const started = performance.now();
  const cluster = await EtcdCluster.start(kind);
  const clients = cluster.members.map((m) => new EtcdClient(m.clientUrl));
  try {
    const leader = await waitForLeader(clients);
    const firstLeaderMs = performance.now() - started;
    const metrics = await clientLoad(cluster.members[leader]!.clientUrl, LOAD_SECONDS);
    const kills = await series(3, () => killLeaderMs(cluster, clients));
    const transfers = await series(3, () => transferMs(clients));
    const restart = await restartSeconds(cluster, clients);
    return {
      ...metrics,
      firstLeaderMs: round(firstLeaderMs, 0),
      killLeaderMs: round(median(kills), 0),
      killLeaderAllMs: kills.map((ms) => round(ms, 0)),
      transferMs: round(median(transfers), 1),
      restart200kSeconds: round(restart),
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
