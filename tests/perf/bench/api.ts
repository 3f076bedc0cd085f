// Measures the API server with 32 TLS connections, 1 KB objects and a single etcd member: the
// performance of one server, scaling to three, and the cost of 5,000 idle watches. If upstream's
// kube-apiserver is installed (or set in KUBE_APISERVER), it is measured in the same run on
// upstream etcd.
//   npm run bench -- api [etcd] [create get patch list labels delete alone scale idle]
import { realEtcdVersion } from "../../../services/etcd/src/testing/processes.ts";
import { type Identity, Pool } from "./api-client.ts";
import { figures, type Load, load, type Measured, memoryMb } from "./api-load.ts";
import { BenchApiServer, type BenchOptions, type Program, upstreamVersion } from "./api-server.ts";
import { idleConnections, idleStreams, watchDelays } from "./api-watchers.ts";
import { medians, percentile, round } from "./measure.ts";

const CONNECTIONS = 32;
const WATCHERS = 20;
const SECONDS = 3;
/** Runs per server, alternating between the two. Each result is the median. */
const RUNS = 3;
const LISTED = 500;
/** Among the first 2,000 objects, every twentieth has the label that the requests select. */
const LABELLED_AMONG = 2_000;
const LABELLED_EVERY = 20;
const IDLE_WATCHES = 5_000;
const STREAMS_PER_CONNECTION = 100;
/** Lists are large, so few parallel callers are used to measure the time of a single one. */
const LISTERS_FEW = 4;
const REPLICAS = 3;
const NAMESPACE = "/api/v1/namespaces/default/configmaps";
/**
 * Where objects are created for the second time. It is empty before, so watchers there get nothing
 * but the new objects.
 */
const AGAIN = "/api/v1/namespaces/kube-node-lease/configmaps";
const DATA = { payload: "x".repeat(900) };
const MERGE = "application/merge-patch+json";

export default async function api(args: string[] = []): Promise<Record<string, unknown>> {
  const store = args[0] === "etcd" ? "etcd" : "bundle";
  const phases = args.filter((arg) => arg !== "etcd");
  const isSelected = (phase: string) => phases.length === 0 || phases.includes(phase);
  const single = ["create", "get", "patch", "list", "labels", "delete", "alone"].some(isSelected);
  const version = upstreamVersion();

  const runs: Record<Program, Metrics[]> = { ours: [], upstream: [] };
  for (let run = 0; single && run < RUNS; run++) {
    runs.ours.push(await oneServer({ store }, isSelected));
    if (version) {
      runs.upstream.push(await oneServer({ program: "upstream", store: "etcd" }, isSelected));
    }
  }

  const ours = single ? medians(runs.ours) : {};
  const upstream = runs.upstream.length > 0 ? medians(runs.upstream) : undefined;
  return {
    ...ours,
    ...(upstream
      ? {
          reference: { version, etcd: realEtcdVersion(), ...upstream },
          ratios: ratios(ours, upstream),
        }
      : {}),
    ...(isSelected("scale") ? { scale: await scale(store) } : {}),
    ...(isSelected("idle") ? { idleWatches: await idle(store) } : {}),
  };
}

type Metrics = { [name: string]: unknown };

/**
 * Returns how much better our metrics are than upstream's. Above 1, we do more per second or need
 * less time or memory.
 */
function ratios(ours: Metrics, upstream: Metrics): Metrics {
  const out: Metrics = {};
  for (const [name, flotillaValue] of Object.entries(ours)) {
    const other = upstream[name];
    if (typeof flotillaValue === "object") {
      out[name] = ratios(flotillaValue as Metrics, other as Metrics);
    } else if (name.endsWith("PerSecond") || name === "perSecond") {
      out[name] = round(Number(flotillaValue) / Number(other));
    } else if (name.endsWith("Ms") || name.endsWith("Mb")) {
      out[name] = round(Number(other) / Number(flotillaValue));
    }
  }
  return out;
}

const object = (name: string, labels?: Record<string, string>) => ({
  metadata: {
    name,
    ...(labels ? { labels } : {}),
    annotations: { sent: String(performance.now()) },
  },
  data: DATA,
});

async function oneServer(
  which: BenchOptions,
  isSelected: (phase: string) => boolean,
): Promise<Record<string, unknown>> {
  const server = await BenchApiServer.start(which);
  const { ports, pids, identity } = server;
  const options: Load = { workers: CONNECTIONS, seconds: SECONDS, pids };
  const out: Record<string, unknown> = { readyMs: round(server.readyMs, 0) };
  const pool = await Pool.open(ports, identity, CONNECTIONS);

  try {
    if (isSelected("list")) {
      for (let i = 0; i < LISTED; i++) await pool.send("POST", NAMESPACE, object(`listed-${i}`));
      const list = () => pool.send("GET", `${NAMESPACE}?limit=${LISTED}`);
      out["list500"] = figures(await load(list, options));
      out["list500by4"] = figures(await load(list, { ...options, workers: LISTERS_FEW }));
    }
    if (isSelected("labels")) out["labels"] = figures(await listByLabel(pool, options));

    const created = await createAndWatch(pool, ports, identity, options);
    out["create"] = figures(created.measured);
    out["watchDelay"] = created.delay;

    const name = (n: number) => `${NAMESPACE}/o-${n % created.measured.count}`;
    if (isSelected("get")) {
      out["get"] = figures(await load((n) => pool.send("GET", name(n)), options));
    }
    if (isSelected("patch")) {
      out["patch"] = figures(
        await load((n) => pool.send("PATCH", name(n), { data: { n: String(n) } }, MERGE), options),
      );
    }

    // A new server is slow until V8 has compiled what a create needs. Here it has, because many
    // clients have created objects before.
    if (isSelected("alone")) {
      out["createAlone"] = figures(
        await load((n) => pool.send("POST", NAMESPACE, object(`alone-${n}`)), {
          ...options,
          workers: 1,
          seconds: 2,
        }),
      );
    }
    if (isSelected("delete")) {
      out["delete"] = figures(
        await load((n) => pool.send("DELETE", name(n)), {
          ...options,
          calls: created.measured.count,
        }),
      );
    }

    out["memoryMb"] = round(memoryMb(pids[0]!), 0);
    // During the first creates, V8 still compiles. This is the rate of a server that has run for a
    // while.
    if (isSelected("create")) {
      out["createAgain"] = figures(
        (await createAndWatch(pool, ports, identity, options, AGAIN)).measured,
      );
    }
    return out;
  } finally {
    pool.close();
    await server.stop();
  }
}

async function listByLabel(pool: Pool, options: Load): Promise<Measured> {
  const collection = "/api/v1/namespaces/kube-public/configmaps";
  const create = (n: number) =>
    pool.send(
      "POST",
      collection,
      object(`l-${n}`, { part: n % LABELLED_EVERY === 0 ? "asked" : "other" }),
    );
  await load(create, { ...options, seconds: 60, calls: LABELLED_AMONG });
  return load(() => pool.send("GET", `${collection}?labelSelector=part%3Dasked`), options);
}

async function createAndWatch(
  pool: Pool,
  ports: readonly number[],
  identity: Identity,
  options: Load,
  collection = NAMESPACE,
) {
  const watchers = await watchDelays(
    ports,
    identity,
    `${collection}?watch=true&resourceVersion=0`,
    WATCHERS,
  );
  const measured = await load((n) => pool.send("POST", collection, object(`o-${n}`)), options);
  await new Promise((resolve) => setTimeout(resolve, 200));
  watchers.stop();
  const { delaysMs } = watchers;
  const delay = {
    events: delaysMs.length,
    missed: measured.count * WATCHERS - delaysMs.length,
    p50Ms: round(percentile([...delaysMs], 0.5)),
    p99Ms: round(percentile([...delaysMs], 0.99)),
  };
  return { measured, delay };
}

/**
 * Measures the same reads and writes with one server and with three. On a host with few cores, only
 * CPU time is meaningful.
 */
async function scale(store: "etcd" | "bundle"): Promise<Record<string, unknown>> {
  const out: Record<string, unknown> = {};
  for (const replicas of [1, REPLICAS]) {
    const server = await BenchApiServer.start({ store, replicas });
    const pool = await Pool.open(server.ports, server.identity, CONNECTIONS);
    const options: Load = { workers: CONNECTIONS, seconds: SECONDS, pids: server.pids };
    try {
      const create = await load((n) => pool.send("POST", NAMESPACE, object(`o-${n}`)), options);
      const get = await load(
        (n) => pool.send("GET", `${NAMESPACE}/o-${n % create.count}`),
        options,
      );
      out[`servers${replicas}`] = { create: figures(create), get: figures(get) };
    } finally {
      pool.close();
      await server.stop();
    }
  }
  return out;
}

/**
 * Measures how much idle watches increase the server's memory, with many watches per connection and
 * with one connection for each.
 */
async function idle(store: "etcd" | "bundle"): Promise<Record<string, unknown>> {
  const path = `${NAMESPACE}?watch=true`;
  return {
    watches: IDLE_WATCHES,
    http2Mb: await growth(store, ({ ports, identity }) =>
      idleStreams(ports[0]!, identity, path, IDLE_WATCHES, STREAMS_PER_CONNECTION),
    ),
    connectionsMb: await growth(store, ({ ports, identity }) =>
      idleConnections(ports[0]!, identity, path, IDLE_WATCHES),
    ),
  };
}

async function growth(
  store: "etcd" | "bundle",
  open: (server: BenchApiServer) => Promise<() => void>,
): Promise<number> {
  const server = await BenchApiServer.start({ store });
  try {
    const beforeMb = memoryMb(server.pids[0]!);
    const close = await open(server);
    await new Promise((resolve) => setTimeout(resolve, 2_000));
    const afterMb = memoryMb(server.pids[0]!);
    close();
    return round(afterMb - beforeMb, 0);
  } finally {
    await server.stop();
  }
}
