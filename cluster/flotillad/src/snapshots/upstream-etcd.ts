// Upstream's etcd only restores its own database files. So a temporary member, which listens on
// Unix sockets in a private directory, turns a snapshot's keys into one.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { renameSync } from "node:fs";
import { join } from "node:path";
import { assert, type Clock, retry } from "@flotilla/base";
import type { Release } from "@flotilla/cluster-spec";
import { run } from "@flotilla/process/command.ts";
import { Channel } from "@flotilla/rpc";
import {
  KVService,
  LeaseService,
  MaintenanceService,
  PutRequest,
  RangeRequest,
} from "@flotilla/rpc/etcd";
import type { KeyLine } from "@flotilla/rpc/etcd/key-lines";
import { TIED_TO_PARENT } from "./owner.ts";

const TIMEOUT_MS = 60_000;
/**
 * The name of etcd's client socket. etcd takes the host and port of a unix:// URL as the name of a
 * file.
 */
const CLIENT_SOCKET = "c:0";
const MEMBER_FLAGS = [
  "--initial-advertise-peer-urls=unix://p:0",
  "--initial-cluster=default=unix://p:0",
];

/**
 * Creates a database file with these keys, none of them at a lower revision than the first has.
 * @param directory an empty directory for this and other files
 * @returns the command that restores it, without the flags of a member
 */
export async function buildDatabase(
  clock: Clock,
  release: Release,
  keys: readonly KeyLine[],
  directory: string,
): Promise<string[]> {
  assert(release.restoreTool !== undefined, "a cluster without one has no snapshots");
  const tool = join(release.directory, release.restoreTool);
  const restore = [tool, "snapshot", "restore", join(directory, "db"), "--skip-hash-check"];
  const sorted = keys.toSorted((a, b) => a.modRevision - b.modRevision);
  const member = { clock, release, directory };

  await runMember(member, "empty", async () => {});

  const bump = [`--bump-revision=${sorted[0]?.modRevision ?? 1}`, "--mark-compacted"];
  const target = `--data-dir=${join(directory, "full")}`;
  await run([...TIED_TO_PARENT, ...restore, ...bump, target, ...MEMBER_FLAGS]);

  await runMember(member, "full", (channel) => putKeys(channel, sorted));
  return restore;
}

/** Runs etcd during `use`, and then moves its database to the file "db". */
async function runMember(
  { clock, release, directory }: { clock: Clock; release: Release; directory: string },
  dataDir: string,
  use: (channel: Channel) => Promise<void>,
): Promise<void> {
  const [program = "", ...args] = [
    ...TIED_TO_PARENT,
    join(release.directory, "etcd"),
    ...MEMBER_FLAGS,
    `--data-dir=${dataDir}`,
    "--listen-peer-urls=unix://p:0",
    `--listen-client-urls=unix://${CLIENT_SOCKET}`,
    `--advertise-client-urls=unix://${CLIENT_SOCKET}`,
    "--heartbeat-interval=10",
    "--election-timeout=100",
    "--unsafe-no-fsync",
    "--log-level=error",
  ];
  const etcd = spawn(program, args, { cwd: directory, stdio: ["ignore", "ignore", "inherit"] });
  await once(etcd, "spawn");
  const exited = once(etcd, "exit");
  const channel = new Channel(`unix://${join(directory, CLIENT_SOCKET)}`, { clock });

  try {
    const isRetriable = () => etcd.exitCode === null;
    const read = RangeRequest.create({ key: Buffer.from("/") });
    await retry(clock, { timeoutMs: TIMEOUT_MS, intervalMs: 50, isRetriable }, () =>
      channel.call(KVService.range, read, { timeoutMs: TIMEOUT_MS }),
    );
    await use(channel);
    // etcd batches its writes to the file. Computing a hash commits them.
    await channel.call(MaintenanceService.hash, {}, { timeoutMs: TIMEOUT_MS });
  } finally {
    channel.close();
    etcd.kill("SIGKILL");
    await exited;
  }

  renameSync(join(directory, dataDir, "member/snap/db"), join(directory, "db"));
}

async function putKeys(channel: Channel, keys: readonly KeyLine[]): Promise<void> {
  const options = { timeoutMs: TIMEOUT_MS };
  for (const [ID, group] of Map.groupBy(keys, ({ lease }) => lease)) {
    // A lease must not expire before its last key is written.
    const TTL = Math.max(group[0]?.ttlSeconds ?? 0, TIMEOUT_MS / 1000);
    if (ID !== "0") await channel.call(LeaseService.leaseGrant, { ID, TTL }, options);

    for (const { key, value } of group) {
      await channel.call(KVService.put, PutRequest.create({ key, value, lease: ID }), options);
    }
  }
}
