// Compares the write outage after a SIGKILL of the leader: Flotilla's etcd by default and with
// `--failover fast`, and the etcd on the PATH. Each has three members on loopback. The argument is
// the number of kills for each (default: 10).
import { failoverArgs } from "@flotilla/cluster-spec";
import { EtcdClient, waitForLeader } from "../../../services/etcd/src/testing/client.ts";
import {
  EtcdCluster,
  hasRealEtcd,
  type Kind,
  realEtcdVersion,
} from "../../../services/etcd/src/testing/processes.ts";
import { killLeaderMs } from "./etcd-failover.ts";
import { median, round } from "./measure.ts";

interface Sample {
  /** Until a client succeeds that retries every 200 ms. */
  outageMs: number;
  /** Until a single write that was sent right after the kill succeeds or fails. */
  pendingWriteMs: number;
  /** "ok", or the error of that write. */
  pendingWrite: string;
}

async function sample(cluster: EtcdCluster, clients: EtcdClient[]): Promise<Sample> {
  const pending: Promise<Omit<Sample, "outageMs">>[] = [];
  const outageMs = await killLeaderMs(cluster, clients, (follower) => {
    const sinceMs = performance.now();
    const done = (pendingWrite: string) => ({
      pendingWrite,
      pendingWriteMs: performance.now() - sinceMs,
    });
    pending.push(
      follower.put("pending", "x").then(
        () => done("ok"),
        (error: Error) => done(error.message),
      ),
    );
  });
  return { outageMs, ...(await Promise.any(pending)) };
}

async function measure(
  kind: Kind,
  flags: readonly string[],
  kills: number,
): Promise<Record<string, unknown>> {
  const cluster = await EtcdCluster.start(kind, 3, flags);
  const clients = cluster.members.map((member) => new EtcdClient(member.clientUrl));
  try {
    await waitForLeader(clients);
    const samples: Sample[] = [];
    for (let kill = 0; kill < kills; kill++) samples.push(await sample(cluster, clients));
    const outagesMs = samples.map(({ outageMs }) => round(outageMs, 0)).sort((a, b) => a - b);
    return {
      outageMs: median(outagesMs),
      outageAllMs: outagesMs,
      pendingWriteMs: round(median(samples.map(({ pendingWriteMs }) => pendingWriteMs)), 0),
      pendingWrite: [...new Set(samples.map(({ pendingWrite }) => pendingWrite))],
    };
  } finally {
    for (const client of clients) client.close();
    await cluster.destroy();
  }
}

export default async function bench(args: string[]): Promise<Record<string, unknown>> {
  const kills = Number(args[0] ?? 10);
  // The clusters mostly wait for timers, so they run side by side and see the same load on the
  // host.
  const [ours, fast, etcd] = await Promise.all([
    measure("bundle", [], kills),
    measure("bundle", failoverArgs({ failover: "fast" }, "etcd"), kills),
    // kubeadm's etcd has pre-vote, which is only the default since 3.5.
    hasRealEtcd() ? measure("etcd", ["--pre-vote=true"], kills) : undefined,
  ]);
  return {
    kills,
    default: ours,
    fast,
    reference: etcd ? `etcd ${realEtcdVersion()}` : "etcd is not installed",
    etcd,
  };
}
