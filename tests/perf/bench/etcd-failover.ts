// Measures how long etcd is unavailable after its leader is killed, after a leadership transfer,
// and while a member with a large data set restarts.
import { EtcdClient, waitForLeader } from "../../../services/etcd/src/testing/client.ts";
import { EtcdCluster, type Kind } from "../../../services/etcd/src/testing/processes.ts";
import { memberId, moveLeader, putMany } from "./etcd-requests.ts";

const ATTEMPT_MS = 200;
const pause = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

/**
 * Kills the leader while clients write to the other members, and restarts it afterwards.
 * @param onKilled called right after the kill, with the client of a follower
 */
export async function killLeaderMs(
  cluster: EtcdCluster,
  clients: EtcdClient[],
  onKilled?: (follower: EtcdClient) => void,
): Promise<number> {
  const leader = await waitForLeader(clients);
  const others = clients.filter((_, i) => i !== leader);
  await retry(others[0]!, "failover/before");
  const killed = performance.now();
  await cluster.kill(cluster.members[leader]!);
  onKilled?.(others[0]!);
  const first = await Promise.any(others.map(async (c, i) => retry(c, `failover/${i}`)));
  const took = first - killed;
  clients[leader]!.close();
  cluster.run(cluster.members[leader]!);
  await retry(clients[leader]!, "failover/back");
  await pause(500);
  return took;
}

/**
 * Returns the longest wait of a client that writes continuously to another member during a
 * leadership transfer.
 */
export async function transferMs(clients: EtcdClient[]): Promise<number> {
  const leader = await waitForLeader(clients);
  const target = (leader + 1) % clients.length;
  let running = true;
  let longestMs = 0;
  const writer = (async () => {
    for (let last = performance.now(); running;) {
      last = performance.now();
      await retry(clients[target]!, "transfer");
      longestMs = Math.max(longestMs, performance.now() - last);
    }
  })();
  await pause(300);
  longestMs = 0;
  const id = await memberId(clients[target]!);
  // The leader may have just changed. If the transfer fails, that shows in the longest wait.
  await moveLeader(clients[leader]!, id).catch(async () =>
    moveLeader(clients[await waitForLeader(clients)]!, id).catch(() => {}),
  );
  await pause(300);
  running = false;
  await writer;
  return longestMs;
}

const KEYS = 200_000;
const KEYS_PER_TXN = 100;
const VALUE = "v".repeat(256);

/** Returns the time from the restart of a killed follower until it serves all 200,000 keys. */
export async function restartSeconds(cluster: EtcdCluster, clients: EtcdClient[]): Promise<number> {
  const leader = await waitForLeader(clients);
  let next = 0;
  const fill = async () => {
    while (next < KEYS) {
      const from = next;
      next += KEYS_PER_TXN;
      const keys = Array.from(
        { length: KEYS_PER_TXN },
        (_, i) => `restart/${String(from + i).padStart(8, "0")}`,
      );
      await putMany(clients[leader]!, keys, VALUE);
    }
  };
  await Promise.all(Array.from({ length: 8 }, fill));

  const victim = (leader + 1) % clients.length;
  await cluster.kill(cluster.members[victim]!);
  clients[victim]!.close();
  await retry(clients[leader]!, "restart/last");

  const started = performance.now();
  cluster.run(cluster.members[victim]!);
  const client = new EtcdClient(cluster.members[victim]!.clientUrl);
  try {
    // A serializable read is served locally, without contacting the leader.
    while ((await client.value("restart/last", true).catch(() => undefined)) !== "x") {
      await pause(10);
    }
    return (performance.now() - started) / 1000;
  } finally {
    client.close();
  }
}

const EARLIER_WRITES = 50_000;
const EARLIER_VALUE = "x".repeat(1024);

/**
 * Measures the same restart in a new cluster, after a fixed number of single writes. The other
 * phases run for a fixed time, so the faster implementation ends up with more data.
 */
export async function restartWithSameDataSeconds(kind: Kind): Promise<number> {
  const cluster = await EtcdCluster.start(kind);
  const clients = cluster.members.map((m) => new EtcdClient(m.clientUrl));
  try {
    const leader = clients[await waitForLeader(clients)]!;
    let written = 0;
    const write = async () => {
      while (written < EARLIER_WRITES) await leader.put(`earlier/${written++}`, EARLIER_VALUE);
    };
    await Promise.all(Array.from({ length: 100 }, write));
    return await restartSeconds(cluster, clients);
  } finally {
    for (const c of clients) c.close();
    await cluster.destroy();
  }
}

/** Retries a write until it succeeds, with a timeout per attempt. Returns the time of success. */
async function retry(client: EtcdClient, key: string): Promise<number> {
  const until = performance.now() + 20_000;
  for (;;) {
    let timer: NodeJS.Timeout | undefined;
    try {
      const late = new Promise<never>((_, reject) => {
        timer = setTimeout(reject, ATTEMPT_MS, new Error("too late"));
      });
      await Promise.race([client.put(key, "x"), late]);
      return performance.now();
    } catch (error) {
      if (performance.now() > until) throw error;
      await pause(5);
    } finally {
      clearTimeout(timer);
    }
  }
}
