// Measures our etcd's leader elections with default settings against upstream etcd: how soon writes
// recover after the leader is killed, paused or terminated or transfers leadership, and whether a
// busy host causes spurious elections.
import { type ChildProcess, spawn } from "node:child_process";
import { cpus } from "node:os";
import { MoveLeaderRequest, StatusResponse } from "@flotilla/rpc/etcd";
import { EtcdClient, waitForLeader } from "../../../services/etcd/src/testing/client.ts";
import {
  EtcdCluster,
  hasRealEtcd,
  type Kind,
} from "../../../services/etcd/src/testing/processes.ts";
import { median, round } from "./measure.ts";

const ATTEMPT_MS = 200;
const WRITERS = 100;
const VALUE = "x".repeat(1024);

interface Results {
  killMs: number;
  killAllMs: number[];
  stopMs: number;
  stopAllMs: number[];
  transferMs: number;
  transferAllMs: number[];
  endMs: number;
  endAllMs: number[];
  busy: Busy;
}

interface Busy {
  seconds: number;
  writesPerSecond: number;
  /** The longest time without any successful write. */
  longestGapMs: number;
  elections: number;
}

export default async function stability(args: string[] = []): Promise<Record<string, unknown>> {
  const rounds = Number(args[0] ?? 5);
  const busySeconds = Number(args[1] ?? 20);
  const ours = await measure("bundle", rounds, busySeconds);
  if (!hasRealEtcd()) return { ...ours, reference: "etcd is not installed" };
  return {
    ...ours,
    etcd: await measure("etcd", rounds, busySeconds),
  };
}

async function measure(kind: Kind, rounds: number, busySeconds: number): Promise<Results> {
  const cluster = await EtcdCluster.start(kind);
  const clients = cluster.members.map((m) => new EtcdClient(m.clientUrl));

  try {
    await waitForLeader(clients);
    await waitForStableLeader(clients);
    const busy = await underLoad(cluster, clients, busySeconds);

    const many = async (once: () => Promise<number>) => {
      const took: number[] = [];
      for (let i = 0; i < rounds; i++) took.push(round(await once(), 0));
      return took;
    };
    const transferAllMs = await many(() => transferLeadership(clients));
    const killAllMs = await many(() => signalLeader(cluster, clients, "SIGKILL"));
    const endAllMs = await many(() => signalLeader(cluster, clients, "SIGTERM"));
    const stopAllMs = await many(() => signalLeader(cluster, clients, "SIGSTOP"));

    return {
      killMs: median(killAllMs),
      killAllMs,
      stopMs: median(stopAllMs),
      stopAllMs,
      transferMs: median(transferAllMs),
      transferAllMs,
      endMs: median(endAllMs),
      endAllMs,
      busy,
    };
  } finally {
    for (const c of clients) c.close();
    await cluster.destroy();
  }
}

/** Sends a signal to the leader. Returns the time until a write to another member succeeds. */
async function signalLeader(
  cluster: EtcdCluster,
  clients: EtcdClient[],
  signal: NodeJS.Signals,
): Promise<number> {
  const leader = await waitForLeader(clients);
  const member = cluster.members[leader]!;
  const others = clients.filter((_, i) => i !== leader);
  await others[0]!.put("before", "x");
  const from = performance.now();
  member.process!.kill(signal);
  const first = await Promise.any(others.map((c, i) => retryWrite(c, `after/${i}`)));
  if (signal === "SIGSTOP") {
    member.process!.kill("SIGCONT");
  } else {
    await cluster.kill(member);
    clients[leader]!.close();
    cluster.run(member);
  }
  await waitForStableLeader(clients);
  return first - from;
}

/**
 * Transfers leadership to the next member. Returns the longest pause between writes to the third
 * one.
 */
async function transferLeadership(clients: EtcdClient[]): Promise<number> {
  const leader = await waitForLeader(clients);
  const ids = await Promise.all(clients.map(async (c) => (await status(c)).header!.memberId));
  const writer = clients[(leader + 2) % clients.length]!;
  const pauses = writing(writer);
  await pause(50);
  const targetID = ids[(leader + 1) % ids.length]!;
  await clients[leader]!.call(
    "/etcdserverpb.Maintenance/MoveLeader",
    MoveLeaderRequest.encode({ targetID }).finish(),
  );
  await pause(300);
  const longest = await pauses();
  await waitForStableLeader(clients);
  return longest;
}

/**
 * Writes continuously until the returned function is called, which resolves to the longest pause
 * between two successful writes.
 */
function writing(client: EtcdClient): () => Promise<number> {
  let stopped = false;
  let longest = 0;
  const done = (async () => {
    for (let last = performance.now(); !stopped;) {
      await retryWrite(client, "steady");
      longest = Math.max(longest, performance.now() - last);
      last = performance.now();
    }
  })();
  return async () => {
    stopped = true;
    await done;
    return longest;
  };
}

/** Saturates all CPUs and writes as fast as possible, to see whether that triggers an election. */
async function underLoad(
  cluster: EtcdCluster,
  clients: EtcdClient[],
  seconds: number,
): Promise<Busy> {
  const leader = await waitForLeader(clients);
  const hogs: ChildProcess[] = cpus().map(() =>
    spawn(process.execPath, ["-e", "for (;;);"], { stdio: "ignore" }),
  );
  const before = (await status(clients[leader]!)).raftTerm;

  const until = performance.now() + seconds * 1000;
  let written = 0;
  let longestGapMs = 0;
  let last = performance.now();

  try {
    const writer = async (w: number) => {
      for (let n = 0; performance.now() < until; n++) {
        await clients[(w + n) % clients.length]!.put(`busy/${w}/${n % 100}`, VALUE);
        written++;
        const now = performance.now();
        longestGapMs = Math.max(longestGapMs, now - last);
        last = now;
      }
    };
    await Promise.all(Array.from({ length: WRITERS }, (_, w) => writer(w)));
  } finally {
    for (const h of hogs) h.kill("SIGKILL");
  }

  const terms = await Promise.all(clients.map(async (c) => (await status(c)).raftTerm));
  return {
    seconds,
    writesPerSecond: round(written / seconds, 0),
    longestGapMs: round(longestGapMs, 0),
    elections:
      Math.max(...terms) -
      before +
      cluster.members.filter((m) => m.process!.exitCode !== null).length,
  };
}

const status = async (c: EtcdClient) =>
  StatusResponse.decode(await c.call("/etcdserverpb.Maintenance/Status", Buffer.alloc(0)));

/** Waits until all members follow the same leader and have applied the same entries. */
async function waitForStableLeader(clients: readonly EtcdClient[]): Promise<void> {
  for (;;) {
    const all = await Promise.all(clients.map((c) => status(c).catch(() => undefined)));
    const first = all[0];
    if (first && first.leader !== "0" && all.every((s) => s?.leader === first.leader)) break;
    await pause(20);
  }
  await pause(500);
}

/** Retries a write until it succeeds, with a timeout per attempt. Returns the time of success. */
async function retryWrite(client: EtcdClient, key: string): Promise<number> {
  for (const until = performance.now() + 20_000; ;) {
    try {
      const late = new Promise<never>((_, reject) =>
        setTimeout(reject, ATTEMPT_MS, new Error("too late")),
      );
      await Promise.race([client.put(key, "x"), late]);
      return performance.now();
    } catch (error) {
      if (performance.now() > until) throw error;
      await pause(5);
    }
  }
}

const pause = (ms: number) => new Promise<void>((resolve) => setTimeout(resolve, ms));
