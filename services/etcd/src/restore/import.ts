import { Reader } from "@flotilla/base/protobuf/reader.ts";
import { Store, type VersionFields } from "@flotilla/mvcc";
import { decode } from "@flotilla/rpc";
import * as authpb from "@flotilla/rpc/etcd/auth";
import type { AuthState } from "../auth/store.ts";
import { AuthStore } from "../auth/store.ts";
import { PERMISSIONS, type Permission, type Role, type User } from "../auth/types.ts";
import { StateMachine } from "../node/state-machine.ts";
import { AUTH_KEYS, BUCKETS, META_KEYS, readRevisionKey } from "./backend.ts";
import { BoltReader } from "./bolt/reader.ts";

/**
 * Creates a state machine from etcd's database: keys with their history, leases, users and roles.
 * Members, alarms and the log index belong to the old cluster and are omitted.
 * @throws Error that describes the corruption
 */
export function importDatabase(data: Buffer, minTtlSeconds: number): StateMachine {
  const db = new BoltReader(data);
  if (!db.buckets().includes(BUCKETS.key)) {
    throw new Error("not a database of etcd: it has no keys");
  }
  const stateMachine = new StateMachine(minTtlSeconds);
  stateMachine.store = new Store();
  db.forEach(BUCKETS.lease, (_key, value) => {
    const { id, ttlSeconds } = decodeLease(value);
    stateMachine.lessor.import(id, ttlSeconds);
  });
  importKeys(db, stateMachine);
  stateMachine.auth = AuthStore.from(readAuthState(db));
  return stateMachine;
}

function importKeys(db: BoltReader, { store, lessor }: StateMachine): void {
  let compacted = 0;
  // A compaction that was only scheduled counts as finished, because the code below skips what it
  // would have removed.
  db.forEach(BUCKETS.meta, (key, value) => {
    const name = key.toString();
    if (name === META_KEYS.scheduled || name === META_KEYS.finished) {
      compacted = Math.max(compacted, readRevisionKey(value).main);
    }
  });

  let revision = Math.max(1, compacted);
  const alive = new Map<string, VersionFields>();

  const importVersion = (v: VersionFields) => store.import(v);
  const flushCompacted = () => {
    for (const v of alive.values()) importVersion(v);
    alive.clear();
  };

  let inCompactedRange = true;
  db.forEach(BUCKETS.key, (key, value) => {
    const { main, sub, tombstone } = readRevisionKey(key);
    const v = decodeVersion(value, main, sub, tombstone);
    revision = Math.max(revision, main);

    if (main <= compacted) {
      if (tombstone && main < compacted) {
        alive.delete(v.key);
      } else {
        alive.set(v.key, v);
      }
      return;
    }
    if (inCompactedRange) flushCompacted();
    inCompactedRange = false;
    importVersion(v);
  });

  if (inCompactedRange) flushCompacted();
  store.finishImport(revision, compacted);
  store.forEach({ key: "", end: "\0" }, 0, (v) => {
    if (v.lease !== "0" && lessor.has(v.lease)) lessor.attach(v.lease, v.key);
    return true;
  });
}

function decodeVersion(bytes: Buffer, mod: number, sub: number, tombstone: boolean): VersionFields {
  const v = { key: "", value: "", mod, sub, create: 0, version: 0, lease: "0" };
  const r = new Reader(bytes);
  for (let tag = r.tag(); tag !== 0; tag = r.tag()) {
    if (tag === 0x0a) {
      v.key = r.latin1();
    } else if (tombstone) {
      r.skip(tag);
    } else if (tag === 0x10) {
      v.create = r.int();
    } else if (tag === 0x20) {
      v.version = r.int();
    } else if (tag === 0x2a) {
      v.value = r.latin1();
    } else if (tag === 0x30) {
      v.lease = r.id();
    } else {
      r.skip(tag);
    }
  }
  return v;
}

function decodeLease(bytes: Buffer): { id: string; ttlSeconds: number } {
  const lease = { id: "0", ttlSeconds: 0 };
  const r = new Reader(bytes);
  for (let tag = r.tag(); tag !== 0; tag = r.tag()) {
    if (tag === 0x08) {
      lease.id = r.id();
    } else if (tag === 0x10) {
      lease.ttlSeconds = r.int();
    } else {
      r.skip(tag);
    }
  }
  return lease;
}

function readAuthState(db: BoltReader): AuthState {
  let enabled = false;
  let revision = 1;
  const users: User[] = [];
  const roles: Role[] = [];
  db.forEach(BUCKETS.auth, (key, value) => {
    if (key.toString() === AUTH_KEYS.enabled) enabled = value[0] === 1;
    if (key.toString() === AUTH_KEYS.revision && value.length === 8) {
      revision = Number(value.readBigUInt64BE(0));
    }
  });
  db.forEach(BUCKETS.users, (_key, value) => users.push(decodeUser(value)));
  db.forEach(BUCKETS.roles, (_key, value) => roles.push(decodeRole(value)));
  return { enabled, revision, users, roles };
}

function decodeUser(bytes: Buffer): User {
  const { name, password, roles, options } = decode(authpb.User, bytes);
  return {
    name: name.toString(),
    hash: password.toString(),
    noPassword: options?.noPassword ?? false,
    roles,
  };
}

function decodeRole(bytes: Buffer): Role {
  const { name, keyPermission } = decode(authpb.Role, bytes);
  return { name: name.toString(), permissions: keyPermission.map(fromProtoPermission) };
}

const fromProtoPermission = ({ permType, key, rangeEnd }: authpb.Permission): Permission => ({
  kind: PERMISSIONS[permType] ?? "read",
  key: key.toString("latin1"),
  end: rangeEnd.toString("latin1") || undefined,
});
