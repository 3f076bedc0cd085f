// etcd requests in the form that its clients send, in particular kube-apiserver.

import { Reader } from "@flotilla/base/protobuf/reader.ts";
import { frame, Writer } from "@flotilla/rpc/transport";
import type { EtcdClient } from "../../../services/etcd/src/testing/client.ts";

const COMPARE_MOD = 2;

/**
 * The result of a conditional write. If the condition was not met, `revision` is that of the
 * existing value.
 */
export interface Guarded {
  readonly succeeded: boolean;
  readonly revision: number;
}

/**
 * Writes a key like Kubernetes' create and update: if the key's mod revision is `mod` (0 if it must
 * not exist), it is written, otherwise its current value is read.
 */
export async function guardedPut(
  client: EtcdClient,
  key: string,
  value: string,
  mod: number,
): Promise<Guarded> {
  const w = new Writer(value.length + 256);
  w.message(0x0a, () => void w.int(0x10, COMPARE_MOD).latin1(0x1a, key).varint(0x30).varint(mod));
  w.message(0x12, () => void w.message(0x12, () => void w.latin1(0x0a, key).latin1(0x12, value)));
  w.message(0x1a, () => void w.message(0x0a, () => void w.latin1(0x0a, key)));
  const r = new Reader(await client.call("/etcdserverpb.KV/Txn", w.finish()));
  let succeeded = false;
  let revision = 0;
  for (let tag = r.tag(); tag !== 0; tag = r.tag()) {
    if (tag === 0x0a) {
      revision = decodeRevision(r.message());
    } else if (tag === 0x10) {
      succeeded = r.bool();
    } else {
      r.skip(tag);
    }
  }
  return { succeeded, revision };
}

/** Reads one page of a list: up to `limit` keys that begin with `prefix`, starting at `key`. */
export function page(
  client: EtcdClient,
  key: string,
  prefix: string,
  limit: number,
): Promise<Buffer> {
  const end = prefix.slice(0, -1) + String.fromCharCode(prefix.charCodeAt(prefix.length - 1) + 1);
  return client.call(
    "/etcdserverpb.KV/Range",
    new Writer().latin1(0x0a, key).latin1(0x12, end).int(0x18, limit).finish(),
  );
}

/** Writes many keys in one transaction, to fill a store quickly. */
export async function putMany(
  client: EtcdClient,
  keys: readonly string[],
  value: string,
): Promise<void> {
  const w = new Writer(keys.length * (value.length + 64));
  for (const key of keys) {
    w.message(0x12, () => void w.message(0x12, () => void w.latin1(0x0a, key).latin1(0x12, value)));
  }
  await client.call("/etcdserverpb.KV/Txn", w.finish());
}

/**
 * Watches a prefix and calls `onEvents` with the number of events in each response. Resolves when
 * the watch is active.
 */
export async function watchPrefix(
  client: EtcdClient,
  prefix: string,
  onEvents: (count: number) => void,
): Promise<() => void> {
  const { promise, resolve } = Promise.withResolvers<void>();

  const onMessage = (message: Buffer) => {
    const r = new Reader(message);
    let events = 0;
    for (let tag = r.tag(); tag !== 0; tag = r.tag()) {
      if (tag === 0x18 && r.bool()) {
        resolve();
      } else if (tag === 0x5a) {
        events++;
        r.skip(tag);
      } else if (tag !== 0x18) {
        r.skip(tag);
      }
    }
    if (events > 0) onEvents(events);
  };

  const call = client.connection.call(
    { path: "/etcdserverpb.Watch/Watch", metadata: {} },
    {
      onMessage,
      onClose() {},
    },
  );

  const end = prefix.slice(0, -1) + String.fromCharCode(prefix.charCodeAt(prefix.length - 1) + 1);
  const w = new Writer();
  w.message(0x0a, () => void w.latin1(0x0a, prefix).latin1(0x12, end));
  call.write(frame(w.finish()), false);
  await promise;
  return () => call.cancel();
}

/** Asks the leader to transfer leadership to another member. */
export const moveLeader = (leader: EtcdClient, target: string) =>
  leader.call("/etcdserverpb.Maintenance/MoveLeader", new Writer().id(0x08, target).finish());

export async function memberId(client: EtcdClient): Promise<string> {
  const r = new Reader(await client.call("/etcdserverpb.Maintenance/Status", Buffer.alloc(0)));
  for (let tag = r.tag(); tag !== 0; tag = r.tag()) {
    if (tag !== 0x0a) {
      r.skip(tag);
      continue;
    }
    const header = r.message();
    for (let field = header.tag(); field !== 0; field = header.tag()) {
      if (field === 0x10) return header.uid();
      header.skip(field);
    }
  }
  throw new Error("a member without an id");
}

/** Returns the current Raft term. If it has changed, there was an election. */
export async function readTerm(client: EtcdClient): Promise<number> {
  const r = new Reader(await client.call("/etcdserverpb.Maintenance/Status", Buffer.alloc(0)));
  for (let tag = r.tag(); tag !== 0; tag = r.tag()) {
    if (tag === 0x30) return r.int();
    r.skip(tag);
  }
  return 0;
}

function decodeRevision(header: Reader): number {
  for (let field = header.tag(); field !== 0; field = header.tag()) {
    if (field === 0x18) return header.int();
    header.skip(field);
  }
  return 0;
}
