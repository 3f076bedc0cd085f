import { Reader } from "@flotilla/base/protobuf/reader.ts";
import type { SlabFile, Store, Version } from "@flotilla/mvcc";
import type { SnapshotMeta } from "@flotilla/raft";
import { Writer } from "@flotilla/rpc/transport";
import { type AuthState, AuthStore } from "../auth/store.ts";
import type { Member } from "../members.ts";
import { encodeRecord, readRecord } from "../storage/record.ts";
import { StateMachine } from "./state-machine.ts";

/**
 * A snapshot is a sequence of records: a header, the leases, the versions in the order of their
 * keys, and an end record with their number. Snapshot files and the streams to slow followers have
 * the same format.
 */
const SNAPSHOT = { header: 101, leases: 102, versions: 103, end: 104 } as const;
const CHUNK_BYTES = 256 << 10;

export interface SnapshotHeader {
  readonly format: 1;
  readonly clusterId: string;
  readonly meta: SnapshotMeta;
  readonly revision: number;
  readonly compacted: number;
  readonly members: readonly Member[];
  readonly removed: readonly number[];
  readonly alarms: readonly [number, number[]][];
  readonly auth: AuthState;
  readonly downgrade?: string;
}

/**
 * Yields the state machine's current state in chunks. Commands that are applied between two chunks
 * don't change the result. The store pins all versions of this revision until the generator has
 * finished or its `return` is called.
 */
export function exportSnapshot(
  stateMachine: StateMachine,
  meta: SnapshotMeta,
  clusterId: string,
): Generator<Buffer> {
  const { store } = stateMachine;
  const { revision, compacted } = store;
  const header: SnapshotHeader = {
    format: 1,
    clusterId,
    meta,
    revision,
    compacted,
    members: [...stateMachine.members.values()],
    removed: [...stateMachine.removed],
    alarms: [...stateMachine.alarms].map(([id, set]) => [id, [...set]]),
    auth: stateMachine.auth.export(),
    downgrade: stateMachine.downgrade,
  };
  const leases = [...stateMachine.lessor.all()].map((l) => [l.id, l.ttlSeconds]);

  const release = store.hold();
  const chunks = (function* (): Generator<Buffer> {
    try {
      yield Buffer.alloc(0);
      yield encodeRecord(SNAPSHOT.header, Buffer.from(JSON.stringify(header)));
      if (leases.length > 0) {
        yield encodeRecord(SNAPSHOT.leases, Buffer.from(JSON.stringify(leases)));
      }

      let count = 0;
      for (let after: string | undefined; ;) {
        const chunk = store.export(after, revision, CHUNK_BYTES);
        const last = chunk.at(-1);
        if (!last) break;
        after = last.key;
        count += chunk.length;
        yield encodeRecord(SNAPSHOT.versions, encodeVersions(chunk));
      }
      yield encodeRecord(SNAPSHOT.end, Buffer.from(JSON.stringify({ versions: count })));
    } finally {
      release();
    }
  })();

  // Starts the generator, so that `return` runs its `finally` block even if nothing was ever read.
  chunks.next();
  return chunks;
}

/** Builds a state machine from the records of a snapshot. */
export class SnapshotImporter {
  readonly stateMachine: StateMachine;
  header: SnapshotHeader | undefined;
  private versions = 0;
  private finished = false;

  constructor(minTtlSeconds: number, values?: SlabFile) {
    this.stateMachine = new StateMachine(minTtlSeconds, values);
  }

  get complete(): boolean {
    return this.finished;
  }

  /**
   * Reads one record. Returns the offset of the next one, or 0 at the end of the data.
   * @throws Error that describes the corruption
   */
  read(data: Buffer, offset: number): number {
    const record = readRecord(data, offset);
    if (record === "end") return 0;
    if (record === "torn" || record === "corrupt") {
      throw new Error(`snapshot is ${record} at offset ${offset}`);
    }
    try {
      this.take(record.type, record.payload);
    } catch (error) {
      throw new Error(`snapshot cannot be read at offset ${offset}: ${(error as Error).message}`, {
        cause: error,
      });
    }
    return record.end;
  }

  private take(type: number, payload: Buffer): void {
    const { stateMachine } = this;
    if (type === SNAPSHOT.header) {
      const header = JSON.parse(payload.toString()) as SnapshotHeader;
      this.header = header;
      stateMachine.members = new Map(header.members.map((m) => [m.id, m]));
      stateMachine.removed = new Set(header.removed);
      stateMachine.alarms = new Map(header.alarms.map(([id, list]) => [id, new Set(list)]));
      stateMachine.auth = AuthStore.from(header.auth);
      stateMachine.downgrade = header.downgrade ?? "";
      stateMachine.applied = header.meta.index;
      stateMachine.appliedTerm = header.meta.term;
    } else if (!this.header) {
      throw new Error("snapshot has no header");
    } else if (type === SNAPSHOT.leases) {
      for (const [id, ttlSeconds] of JSON.parse(payload.toString()) as [string, number][]) {
        stateMachine.lessor.import(id, ttlSeconds);
      }
    } else if (type === SNAPSHOT.versions) {
      this.versions += decodeVersions(payload, stateMachine.store);
    } else if (type === SNAPSHOT.end) {
      this.finish((JSON.parse(payload.toString()) as { versions: number }).versions);
    }
  }

  private finish(versions: number): void {
    if (versions !== this.versions) {
      throw new Error(`snapshot has ${this.versions} of ${versions} versions`);
    }
    const { stateMachine, header } = this;
    stateMachine.store.finishImport(header!.revision, header!.compacted);
    stateMachine.store.forEach({ key: "", end: "\0" }, 0, (v) => {
      if (v.lease !== "0" && stateMachine.lessor.has(v.lease)) {
        stateMachine.lessor.attach(v.lease, v.key);
      }
      return true;
    });
    this.finished = true;
  }
}

function encodeVersions(versions: readonly Version[]): Buffer {
  const w = new Writer(CHUNK_BYTES + (64 << 10));
  for (const v of versions) {
    w.message(0x0a, () => {
      w.latin1(0x0a, v.key)
        .bytes(0x12, v.bytes())
        .int(0x18, v.mod)
        .int(0x20, v.sub)
        .int(0x28, v.create)
        .int(0x30, v.version)
        .id(0x38, v.lease);
    });
  }
  return w.finish();
}

const NO_BYTES: Buffer = Buffer.alloc(0);

function decodeVersions(payload: Buffer, store: Store): number {
  const list = new Reader(payload);
  let count = 0;
  for (let tag = list.tag(); tag !== 0; tag = list.tag(), count++) {
    const v = { key: "", value: NO_BYTES, mod: 0, sub: 0, create: 0, version: 0, lease: "0" };
    const r = list.message();
    for (let field = r.tag(); field !== 0; field = r.tag()) {
      if (field === 0x0a) {
        v.key = r.latin1();
      } else if (field === 0x12) {
        v.value = r.bytes();
      } else if (field === 0x18) {
        v.mod = r.int();
      } else if (field === 0x20) {
        v.sub = r.int();
      } else if (field === 0x28) {
        v.create = r.int();
      } else if (field === 0x30) {
        v.version = r.int();
      } else if (field === 0x38) {
        v.lease = r.id();
      } else {
        r.skip(field);
      }
    }
    store.import(v);
  }
  return count;
}
