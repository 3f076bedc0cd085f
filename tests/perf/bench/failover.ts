// Measures how long writes fail after the etcd leader, or the API server in use, is killed with
// SIGKILL. Writes take the same path as kubectl's (load balancer, REST over TLS), with
// `--failover fast`.
import type { StatusReply } from "@flotilla/rpc/control";
import { TestCluster } from "../../support/cluster.ts";
import { ApiAccess } from "./api-access.ts";
import { median, round } from "./measure.ts";

type Component = StatusReply["components"][number];

const pause = (delayMs: number) => new Promise((resolve) => setTimeout(resolve, delayMs));

async function untilWrittenSeconds(api: ApiAccess, since: number): Promise<number> {
  for (let i = 0; ; i++) {
    try {
      await api.write(`after-${since.toFixed(0)}-${i}`);
      return (performance.now() - since) / 1000;
    } catch (error) {
      if (performance.now() - since > 60_000) throw error;
      await pause(10);
    }
  }
}

async function components(cluster: TestCluster, prefix: string): Promise<Component[]> {
  return (await cluster.status()).components.filter((c) => c.name.startsWith(prefix));
}

async function etcdLeaderSeconds(cluster: TestCluster): Promise<number> {
  const api = new ApiAccess(cluster.kubeconfig);
  const leader = (await components(cluster, "etcd")).find((c) => c.leader);
  if (!leader) throw new Error("etcd has no leader");
  await api.write(`before-${leader.pid}`);
  process.kill(leader.pid, "SIGKILL");
  const took = await untilWrittenSeconds(api, performance.now());
  api.close();
  return took;
}

/** Kills one API server after another until it was the one that served our connection. */
async function apiServerSeconds(cluster: TestCluster): Promise<number> {
  const api = new ApiAccess(cluster.kubeconfig);
  for (const index of [0, 1, 2]) {
    await waitUntilHealthy(cluster);
    const victim = (await components(cluster, "kube-apiserver"))[index]!;
    await api.write(`before-${victim.pid}`);
    const socket = api.idleSocket();
    const since = performance.now();
    process.kill(victim.pid, "SIGKILL");
    const hit = await new Promise<boolean>((resolve) => {
      socket?.once("close", () => resolve(true));
      setTimeout(() => resolve(false), 100);
    });
    const took = await untilWrittenSeconds(api, since);
    if (hit) {
      api.close();
      return took;
    }
  }
  api.close();
  throw new Error("no API server was the one that served us");
}

async function waitUntilHealthy(cluster: TestCluster): Promise<void> {
  for (let i = 0; i < 60; i++) {
    const { components: all } = await cluster.status();
    if (
      all.every((c) => c.state === "running") &&
      all.some((c) => c.name.startsWith("etcd") && c.leader)
    ) {
      break;
    }
    await pause(500);
  }
  await pause(3000);
}

export default async function failover(args: string[]): Promise<Record<string, unknown>> {
  const runs = Number(args[0] ?? 5);
  const cluster = new TestCluster("bench-failover");
  try {
    await cluster.flotilla(["up", "--failover", "fast"]);
    const etcd: number[] = [];
    const api: number[] = [];
    for (let i = 0; i < runs; i++) {
      await waitUntilHealthy(cluster);
      etcd.push(await etcdLeaderSeconds(cluster));
      api.push(await apiServerSeconds(cluster));
    }
    const rounded = (values: number[]) => values.map((s) => round(s, 3));
    return {
      runs,
      etcdLeaderSeconds: round(median(etcd), 3),
      etcdLeaderSecondsAll: rounded(etcd),
      apiServerSeconds: round(median(api), 3),
      apiServerSecondsAll: rounded(api),
    };
  } finally {
    await cluster.destroy();
  }
}
