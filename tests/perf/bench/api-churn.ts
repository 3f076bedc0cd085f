// Creates, updates and deletes objects for an hour (or the given number of minutes) while clients
// watch them. The memory of the API server and etcd must not grow. The arguments are the minutes
// and the concurrency:
//   npm run bench -- api-churn 60 8
import { eventually } from "@flotilla/testing";
import { Pool } from "./api-client.ts";
import { memoryMb } from "./api-load.ts";
import { BenchApiServer } from "./api-server.ts";
import { watchDelays } from "./api-watchers.ts";
import { median, round } from "./measure.ts";

const PATH = "/api/v1/namespaces/default/configmaps";
const OBJECTS = 2_000;
const WATCHERS = 10;
const SAMPLE_MS = 5_000;
const PAYLOAD = "x".repeat(900);
const MERGE = "application/merge-patch+json";

/** Records the resident memory of a process over time. */
class Memory {
  private readonly pid: number;
  private readonly samplesMb: number[] = [];

  constructor(pid: number) {
    this.pid = pid;
  }

  sample(): void {
    this.samplesMb.push(memoryMb(this.pid));
  }

  /**
   * Returns the statistics without the first quarter, in which caches and the heap grow to their
   * normal size.
   */
  stats(): Record<string, number> {
    const { samplesMb } = this;
    const quarter = Math.ceil(samplesMb.length / 4);
    const second = samplesMb.slice(quarter, 2 * quarter);
    const last = samplesMb.slice(-quarter);
    return {
      secondQuarterMb: round(median(second), 0),
      lastQuarterMb: round(median(last), 0),
      maxMb: round(Math.max(...samplesMb), 0),
      growthMb: round(median(last) - median(second), 0),
    };
  }
}

export default async function churn(args: string[]): Promise<Record<string, unknown>> {
  const minutes = Number(args[0] ?? 60);
  const workers = Number(args[1] ?? 8);
  const server = await BenchApiServer.start({ flags: ["--etcd-compaction-interval=1m"] });
  const memories = {
    apiServer: new Memory(server.pids[0]!),
    store: new Memory(server.etcdPids[0]!),
  };
  const pool = await Pool.open(server.ports, server.identity, workers);
  // By default, the server ends a watch after 30 to 60 minutes, which would free what it has leaked.
  const watchPath = `${PATH}?watch=true&timeoutSeconds=${Math.ceil(minutes + 5) * 60}`;
  const watchers = await watchDelays(server.ports, server.identity, watchPath, WATCHERS);
  const sampler = setInterval(
    () => Object.values(memories).forEach((memory) => void memory.sample()),
    SAMPLE_MS,
  );

  const end = performance.now() + minutes * 60_000;
  let calls = 0;

  const worker = async (offset: number) => {
    for (let n = offset; performance.now() < end; n += workers) {
      const name = `c-${n % OBJECTS}`;
      await pool.send("POST", PATH, {
        metadata: { name, labels: { round: String(Math.floor(n / OBJECTS)) } },
        data: { payload: PAYLOAD },
      });
      await pool.send("PATCH", `${PATH}/${name}`, { data: { n: String(n) } }, MERGE);
      await pool.send("GET", `${PATH}/${name}`);
      await pool.send("DELETE", `${PATH}/${name}`);
      calls += 4;
    }
  };

  try {
    await Promise.all(Array.from({ length: workers }, (_, i) => worker(i)));

    const annotations = { sent: String(performance.now()) };
    await pool.send("POST", PATH, { metadata: { name: "o-0", annotations } });
    await eventually("all watches are still open", () => watchers.delaysMs.length === WATCHERS);

    return {
      minutes,
      calls,
      perSecond: round(calls / (minutes * 60), 0),
      apiServer: memories.apiServer.stats(),
      store: memories.store.stats(),
    };
  } finally {
    clearInterval(sampler);
    watchers.stop();
    pool.close();
    await server.stop();
  }
}
