import { isTombstone, type Store, type Version } from "@flotilla/mvcc";
import { encode } from "@flotilla/rpc";
import { AlarmMember, AlarmType } from "@flotilla/rpc/etcd";
import * as authpb from "@flotilla/rpc/etcd/auth";
import { Writer } from "@flotilla/rpc/transport";
import type { Permission, Role, User } from "../auth/types.ts";
import type { StateMachine } from "../node/state-machine.ts";
import { CLUSTER_VERSION } from "../version.ts";
import type { Bucket } from "./bolt/writer.ts";

/** The names of the buckets in etcd's database (server/storage/schema). */
export const BUCKETS = {
  alarm: "alarm",
  auth: "auth",
  roles: "authRoles",
  users: "authUsers",
  cluster: "cluster",
  key: "key",
  lease: "lease",
  members: "members",
  removed: "members_removed",
  meta: "meta",
} as const;

export const META_KEYS = {
  index: "consistent_index",
  term: "term",
  scheduled: "scheduledCompactRev",
  finished: "finishedCompactRev",
} as const;
export const AUTH_KEYS = { enabled: "authEnabled", revision: "authRevision" } as const;

/**
 * The layout of a revision's key: main u64 | "_" | sub u64. Numbers are big-endian, so that keys
 * sort by revision. A deletion has a "t" appended.
 */
const REVISION_BYTES = 17;
const UNDERSCORE = 0x5f;
const TOMBSTONE = 0x74;

/**
 * Returns the state machine's current state as the buckets of etcd's bbolt backend.
 * @param versions the store's versions, sorted by revision
 */
export function buildBuckets(stateMachine: StateMachine, versions: readonly Version[]): Bucket[] {
  const { lessor, members, alarms, auth, store } = stateMachine;
  const { users, roles } = auth.export();
  const lists: [string, [Buffer, Buffer][]][] = [
    [
      BUCKETS.alarm,
      [...alarms].flatMap(([id, set]) =>
        [...set].map((alarm): [Buffer, Buffer] => [encodeAlarm(id, alarm), EMPTY]),
      ),
    ],
    [
      BUCKETS.auth,
      [
        [Buffer.from(AUTH_KEYS.enabled), Buffer.from([auth.enabled ? 1 : 0])],
        [Buffer.from(AUTH_KEYS.revision), uint64(auth.revision)],
      ],
    ],
    [BUCKETS.roles, roles.map((role) => [Buffer.from(role.name), encodeRole(role)])],
    [BUCKETS.users, users.map((user) => [Buffer.from(user.name), encodeUser(user)])],
    [BUCKETS.cluster, [[Buffer.from("clusterVersion"), Buffer.from(CLUSTER_VERSION)]]],
    [
      BUCKETS.lease,
      [...lessor.all()].map(({ id, ttlSeconds }) => [
        leaseKey(id),
        new Writer().id(0x08, id).int(0x10, ttlSeconds).finish(),
      ]),
    ],
    [
      BUCKETS.members,
      [...members.values()].map((m) => [
        Buffer.from(m.id.toString(16)),
        Buffer.from(memberJson(m)),
      ]),
    ],
    [
      BUCKETS.removed,
      [...stateMachine.removed].map((id) => [Buffer.from(id.toString(16)), Buffer.from("removed")]),
    ],
    [
      BUCKETS.meta,
      [
        [Buffer.from(META_KEYS.index), uint64(stateMachine.applied)],
        [Buffer.from(META_KEYS.term), uint64(stateMachine.appliedTerm)],
        ...(store.compacted > 0
          ? [META_KEYS.scheduled, META_KEYS.finished].map((key): [Buffer, Buffer] => [
              Buffer.from(key),
              revisionKey(store.compacted, 0),
            ])
          : []),
      ],
    ],
  ];

  const buckets = lists.map(([name, items]) => listed(name, items));
  return [...buckets, keyBucket(versions)].sort((a, b) => (a.name < b.name ? -1 : 1));
}

/**
 * Returns the versions that belong in a snapshot, sorted by revision. Compacted versions that have
 * not been swept yet are omitted.
 */
export function versionsByRevision(store: Store): Version[] {
  const { compacted } = store;
  const out: Version[] = [];
  store.forEachHead({ key: "", end: "\0" }, (head) => {
    for (let v: Version | undefined = head; v; v = v.prev) {
      if (v.mod < compacted && isTombstone(v)) break;
      out.push(v);
      if (v.mod <= compacted) break;
    }
  });
  return out.sort((a, b) => a.mod - b.mod || a.sub - b.sub);
}

function keyBucket(versions: readonly Version[]): Bucket {
  return {
    name: BUCKETS.key,
    count: versions.length,
    size: (i) => REVISION_BYTES + (isTombstone(versions[i]!) ? 1 : 0) + kvSize(versions[i]!),
    key: (i) => {
      const v = versions[i]!;
      const key = revisionKey(v.mod, v.sub);
      return isTombstone(v) ? Buffer.concat([key, Buffer.from([TOMBSTONE])]) : key;
    },
    value: (i) => encodeKeyValue(versions[i]!),
  };
}

/** Encodes a version as an mvccpb.KeyValue. A deletion contains only the key. */
function encodeKeyValue(v: Version): Buffer {
  const w = new Writer(v.key.length + v.size + 64).latin1(0x0a, v.key);
  if (isTombstone(v)) return w.finish();
  return w
    .int(0x10, v.create)
    .int(0x18, v.mod)
    .int(0x20, v.version)
    .bytes(0x2a, v.bytes())
    .id(0x30, v.lease)
    .finish();
}

function kvSize(v: Version): number {
  const key = blockSize(v.key.length);
  if (isTombstone(v)) return key;
  const lease =
    v.lease === "0" ? 0 : 1 + (v.lease.startsWith("-") ? 10 : varintSize(Number(v.lease)));
  return (
    key +
    3 +
    varintSize(v.create) +
    varintSize(v.mod) +
    varintSize(v.version) +
    blockSize(v.size) +
    lease
  );
}

const blockSize = (length: number) => (length === 0 ? 0 : 1 + varintSize(length) + length);

function varintSize(value: number): number {
  let bytes = 1;
  for (let v = value; v >= 128; v = Math.floor(v / 128)) bytes++;
  return bytes;
}

export function revisionKey(main: number, sub: number): Buffer {
  const out = Buffer.alloc(REVISION_BYTES, UNDERSCORE);
  out.writeBigUInt64BE(BigInt(main), 0);
  out.writeBigUInt64BE(BigInt(sub), 9);
  return out;
}

/**
 * Decodes the key of a revision.
 * @throws Error if the key isn't a revision
 */
export function readRevisionKey(key: Buffer): { main: number; sub: number; tombstone: boolean } {
  const tombstone = key.length === REVISION_BYTES + 1 && key[REVISION_BYTES] === TOMBSTONE;
  if (
    key.length < REVISION_BYTES ||
    key[8] !== UNDERSCORE ||
    (key.length > REVISION_BYTES && !tombstone)
  ) {
    throw new Error(`"${key.toString("hex")}" is not a revision`);
  }
  return { main: Number(key.readBigUInt64BE(0)), sub: Number(key.readBigUInt64BE(9)), tombstone };
}

function listed(name: string, items: [Buffer, Buffer][]): Bucket {
  const sorted = items.sort(([a], [b]) => Buffer.compare(a, b));
  return {
    name,
    count: sorted.length,
    size: (i) => sorted[i]![0].length + sorted[i]![1].length,
    key: (i) => sorted[i]![0],
    value: (i) => sorted[i]![1],
  };
}

const EMPTY = Buffer.alloc(0);

function uint64(value: number): Buffer {
  const out = Buffer.alloc(8);
  out.writeBigUInt64BE(BigInt(value));
  return out;
}

function leaseKey(id: string): Buffer {
  const out = Buffer.alloc(8);
  out.writeBigInt64BE(BigInt(id));
  return out;
}

const encodeAlarm = (id: number, alarm: number) =>
  encode(AlarmMember, { memberID: String(id), alarm: Object.values(AlarmType)[alarm] });

const memberJson = (m: {
  id: number;
  name: string;
  peerURLs: readonly string[];
  clientURLs: readonly string[];
  isLearner: boolean;
}) =>
  JSON.stringify({
    id: m.id,
    peerURLs: m.peerURLs,
    ...(m.isLearner ? { isLearner: true } : {}),
    name: m.name,
    clientURLs: m.clientURLs,
  });

const encodeUser = ({ name, hash, roles, noPassword }: User): Buffer =>
  encode(authpb.User, {
    name: Buffer.from(name),
    password: Buffer.from(hash),
    roles: [...roles],
    options: { noPassword },
  });

const encodeRole = ({ name, permissions }: Role): Buffer =>
  encode(authpb.Role, {
    name: Buffer.from(name),
    keyPermission: permissions.map(toProtoPermission),
  });

const { READ, WRITE, READWRITE } = authpb.Permission_Type;

const toProtoPermission = ({ kind, key, end = "" }: Permission): authpb.Permission => ({
  permType: { read: READ, write: WRITE, readwrite: READWRITE }[kind],
  key: Buffer.from(key, "latin1"),
  rangeEnd: Buffer.from(end, "latin1"),
});
