import assert from "node:assert/strict";
import { test } from "node:test";
import { until } from "@flotilla/testing";
import { EtcdClient, waitForEachMember, waitForLeader } from "./testing/client.ts";
import { EtcdCluster } from "./testing/processes.ts";

const WRITERS = 12;
const KILLS = 3;
const KILL_EVERY_MS = 1200;
/** The load continues until this many writes were acknowledged. */
const MIN_WRITES = 200;

/**
 * For one key, the last value whose write was acknowledged and the newest value that a client has
 * tried to write.
 */
interface Written {
  acknowledged: number;
  tried: number;
}

test("no acknowledged write is lost while first leaders and then all members are killed", async () => {
  const cluster = await EtcdCluster.start("source");
  const clients = cluster.members.map((m) => new EtcdClient(m.clientUrl));
  try {
    await waitForEachMember(clients);
    const keys = new Map<string, Written>();
    let acknowledged = 0;
    let isOver = false;
    const writer = async (w: number) => {
      const key = `writer/${w}`;
      const state: Written = { acknowledged: 0, tried: 0 };
      keys.set(key, state);
      for (let n = w; !isOver; n++) {
        const client = clients[n % clients.length]!;
        state.tried++;
        const ok = await attempt(client, key, String(state.tried));
        if (!ok) continue;
        state.acknowledged = state.tried;
        acknowledged++;
      }
    };
    const killer = async () => {
      for (let n = 0; n < KILLS; n++) {
        await pause(KILL_EVERY_MS);
        const leader = await waitForLeader(clients);
        await cluster.kill(cluster.members[leader]!);
        clients[leader]!.close();
        cluster.run(cluster.members[leader]!);
        // Two of three members must not be down at the same time, so this waits until the member is
        // back.
        await until(() => clients[leader]!.leads().then(() => true));
      }
      await pause(KILL_EVERY_MS);
      await until(() => acknowledged > MIN_WRITES);
    };
    const killing = killer().finally(() => {
      isOver = true;
    });
    await Promise.all([...Array.from({ length: WRITERS }, (_, w) => writer(w)), killing]);

    await Promise.all(cluster.members.map((m) => cluster.kill(m)));
    for (const c of clients) c.close();
    for (const m of cluster.members) cluster.run(m);
    await waitForLeader(clients);
    for (const [key, { acknowledged: floor, tried }] of keys) {
      // A failed attempt may still have taken effect, but no value may be older than the last
      // acknowledged one.
      for (const client of clients) {
        const value = Number((await until(() => client.value(key))) ?? 0);
        assert.ok(
          value >= floor && value <= tried,
          `${key}: ${floor} was acknowledged, but ${value} was read`,
        );
      }
    }
    const hashes = await Promise.all(clients.map((c) => until(() => c.hash())));
    assert.equal(new Set(hashes).size, 1, `all members have the same hash: ${hashes}`);
  } finally {
    for (const c of clients) c.close();
    await cluster.destroy();
  }
});

/**
 * Attempts one write. It has no short timeout, because an in-flight write could take effect after a
 * later one of the same writer.
 */
async function attempt(client: EtcdClient, key: string, value: string): Promise<boolean> {
  try {
    await client.put(key, value);
    return true;
  } catch {
    await pause(5);
    return false;
  }
}

const pause = (ms: number) => new Promise<void>((resolve) => setTimeout(resolve, ms));
