/**
 * A small etcd client for tests and benchmarks. It avoids overhead, so that it doesn't distort what
 * it measures.
 */

import { waitFor } from "@flotilla/base";
import { Reader } from "@flotilla/base/protobuf/reader.ts";
import { MemberClient } from "@flotilla/checkers";
import { Writer } from "@flotilla/rpc/transport";
import { realClock } from "@flotilla/testing/real-clock.ts";

const POLL_INTERVAL_MS = 10;

export class EtcdClient extends MemberClient {
  /** @throws Error if the member is unreachable or returns an error */
  async put(key: string, value: string): Promise<void> {
    await this.call(
      "/etcdserverpb.KV/Put",
      new Writer(value.length + 64).latin1(0x0a, key).latin1(0x12, value).finish(),
    );
  }

  async get(key: string, end = "", serializable = false): Promise<Buffer> {
    const w = new Writer().latin1(0x0a, key).latin1(0x12, end).bool(0x38, serializable);
    return this.call("/etcdserverpb.KV/Range", w.finish());
  }

  /** Returns the value of one key, or undefined if the key doesn't exist. */
  async value(key: string, serializable = false): Promise<string | undefined> {
    const r = new Reader(await this.get(key, "", serializable));
    for (let tag = r.tag(); tag !== 0; tag = r.tag()) {
      if (tag !== 0x12) {
        r.skip(tag);
        continue;
      }
      const kv = r.message();
      for (let field = kv.tag(); field !== 0; field = kv.tag()) {
        if (field === 0x2a) return kv.latin1();
        kv.skip(field);
      }
      return "";
    }
    return undefined;
  }

  /** Returns whether this member is the leader. */
  async leads(): Promise<boolean> {
    const r = new Reader(await this.call("/etcdserverpb.Maintenance/Status", Buffer.alloc(0)));
    let leader = "0";
    let self = "0";
    for (let tag = r.tag(); tag !== 0; tag = r.tag()) {
      if (tag === 0x0a) {
        const header = r.message();
        for (let field = header.tag(); field !== 0; field = header.tag()) {
          if (field === 0x10) {
            self = header.uid();
          } else {
            header.skip(field);
          }
        }
      } else if (tag === 0x20) {
        leader = r.uid();
      } else {
        r.skip(tag);
      }
    }
    return leader !== "0" && leader === self;
  }

  /** Returns a checksum of all visible keys, which tests use to compare members. */
  async hash(): Promise<number> {
    const r = new Reader(await this.call("/etcdserverpb.Maintenance/HashKV", Buffer.alloc(0)));
    for (let tag = r.tag(); tag !== 0; tag = r.tag()) {
      if (tag === 0x10) return r.int();
      r.skip(tag);
    }
    return 0;
  }
}

/**
 * Waits until one of the members is the leader. Returns its position in the list.
 * @throws Error after `timeoutMs`
 */
export async function waitForLeader(
  clients: readonly EtcdClient[],
  timeoutMs = 180_000,
): Promise<number> {
  const leader = await waitFor(realClock, { intervalMs: POLL_INTERVAL_MS, timeoutMs }, async () => {
    for (const [index, client] of clients.entries()) {
      if (await client.leads().catch(() => false)) return index;
    }
    return undefined;
  });
  if (leader === undefined) throw new Error("no leader");
  return leader;
}

/**
 * Waits until every member serves a linearizable read, and returns the leader's index in the list.
 * A test that calls each member needs this, because a quorum can elect a leader while the other
 * members are still starting.
 * @throws Error after `timeoutMs`
 */
export async function waitForEachMember(
  clients: readonly EtcdClient[],
  timeoutMs = 180_000,
): Promise<number> {
  const deadlineMs = realClock.monotonic() + timeoutMs;
  const remainingMs = () => Math.max(0, deadlineMs - realClock.monotonic());
  for (const client of clients) {
    const options = { intervalMs: POLL_INTERVAL_MS, timeoutMs: remainingMs() };
    const reply = await waitFor(realClock, options, () => client.get("-").catch(() => undefined));
    if (!reply) throw new Error(`${client.url} does not respond`);
  }
  return waitForLeader(clients, remainingMs());
}
