import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import {
  appendFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import * as rpc from "@flotilla/rpc/etcd";
import { until } from "@flotilla/testing";
import { type DiskFaults, HEALTHY } from "../faults/state.ts";
import { readRecord } from "../storage/record.ts";
import { EtcdClient, waitForEachMember, waitForLeader } from "../testing/client.ts";
import { FaultsClient } from "../testing/faults-client.ts";
import { EtcdCluster, type Member } from "../testing/processes.ts";
import { within } from "./workload.ts";

/**
 * Tests with real processes how a member handles disk faults. Each test corrupts one of three
 * members, and recovers it at the end.
 */
let cluster: EtcdCluster;
let clients: EtcdClient[];
/** The key and value of every acknowledged write. */
const written = new Map<string, string>();
let serial = 0;

before(async () => {
  cluster = await EtcdCluster.start("source", 3, [
    "--experimental-fault-injection",
    "--snapshot-count",
    "60",
  ]);
  clients = cluster.members.map((m) => new EtcdClient(m.clientUrl));
  await waitForEachMember(clients);
  await write(100);
});

after(async () => {
  for (const c of clients) c.close();
  await cluster.destroy();
});

const EXIT_FAILURE = 1;
const EXIT_PANIC = 2;

test("after a failed fsync the member exits without acknowledging the write, and can restart", async () => {
  const leader = await waitForLeader(clients);
  await faults(leader, { syncFailurePermille: 1000 });
  const own = clients[leader]!.put("unsafe", "x").then(
    () => "acknowledged",
    () => "refused",
  );
  assert.equal(await waitForExit(leader), EXIT_FAILURE);
  assert.equal(await own, "refused");
  assert.match(lastError(leader), /failed to save Raft hard state and entries.*does not work.*EIO/);
  await write(20, others(leader));
  cluster.run(cluster.members[leader]!);
  await waitForAllWrites();
});

test("on a full disk the member exits with a clear message, and with free space it restarts without data loss", async () => {
  const leader = await waitForLeader(clients);
  await faults(leader, { full: true, fullAfterBytes: 700 });
  const writes = write(20, others(leader));
  assert.equal(await waitForExit(leader), EXIT_FAILURE);
  await writes;
  assert.match(lastError(leader), /no space left on the disk of .*m\d.*free some space.*ENOSPC/);
  cluster.run(cluster.members[leader]!);
  await waitForAllWrites();
});

test("a leader whose fsyncs take seconds is replaced, and loses nothing", async (t) => {
  const leader = await waitForLeader(clients);
  const slow = new FaultsClient(cluster.members[leader]!.peerUrl);
  t.after(async () => {
    await slow.clear();
    slow.close();
  });
  await faults(leader, { syncDelayMs: 4000 });
  // The leader's heartbeats only wait for its disk while it has something to write.
  await until(async () => {
    await write(1, others(leader));
    await waitForLeader(others(leader), 500);
  });
  await slow.clear();
  await waitForAllWrites();
});

test("a torn write is truncated", async () => {
  const i = await follower();
  await cluster.kill(cluster.members[i]!);
  const file = lastSegment(i);
  const header = readFileSync(file).subarray(0, 20);
  for (const rest of [header.subarray(0, 10), header, Buffer.alloc(4096)]) {
    await cluster.kill(cluster.members[i]!);
    appendFileSync(file, rest);
    await write(3, others(i));
    cluster.run(cluster.members[i]!);
    await waitForAllWrites();
  }
});

test("a WAL that has lost acknowledged entries is rejected", async () => {
  const i = await follower();
  await write(30);
  await cluster.kill(cluster.members[i]!);
  const file = lastSegment(i);
  truncateSync(file, readFileSync(file).length - 2000);
  cluster.run(cluster.members[i]!);
  assert.equal(await waitForExit(i), EXIT_PANIC);
  assert.match(lastError(i), /Was the raft log corrupted, truncated, or lost\?/);
  await rejoin(i);
});

test("a bit flip in the WAL is reported with file and offset, and the member recovers once it is wiped and re-added", async () => {
  const i = await follower();
  await write(30);
  await cluster.kill(cluster.members[i]!);
  const file = lastSegment(i);
  flipBit(file);
  cluster.run(cluster.members[i]!);
  assert.equal(await waitForExit(i), EXIT_FAILURE);
  assert.match(
    lastError(i),
    new RegExp(`${file}: a record whose checksum does not match at offset \\d+`),
  );
  await rejoin(i);
});

test("the member fails to start if its newest snapshot is corrupt", async () => {
  const i = await follower();
  await write(150);
  await cluster.kill(cluster.members[i]!);
  const dir = join(dataDir(i), "member/snap");
  const names = readdirSync(dir).sort();
  assert.equal(names.length, 2);
  flipBit(join(dir, names[1]!));
  cluster.run(cluster.members[i]!);
  assert.equal(await waitForExit(i), EXIT_PANIC);
  assert.match(lastError(i), /\.snap: snapshot is corrupt at offset \d+$/);
  await rejoin(i);
});

test("a member that lost its disk can't form the cluster again, and panics if it joins it", async () => {
  const i = await follower();
  await write(3);
  await waitForAllWrites();
  await cluster.kill(cluster.members[i]!);
  rmSync(dataDir(i), { recursive: true });
  cluster.run(cluster.members[i]!, ["--initial-cluster-state", "new"]);
  assert.equal(await waitForExit(i), EXIT_FAILURE);
  assert.match(
    lastError(i),
    /member [0-9a-f]+ has already been bootstrapped.*etcdctl member remove/,
  );

  cluster.run(cluster.members[i]!, ["--initial-cluster-state", "existing"]);
  assert.equal(await waitForExit(i), EXIT_PANIC);
  assert.match(lastError(i), /tocommit\(\d+\) is out of range \[lastIndex\(0\)\]/);
  await rejoin(i);
});

test("a member that has snapshots but no WAL fails to start", async () => {
  const i = await follower();
  await cluster.kill(cluster.members[i]!);
  rmSync(join(dataDir(i), "member/wal"), { recursive: true });
  cluster.run(cluster.members[i]!);
  assert.equal(await waitForExit(i), EXIT_FAILURE);
  assert.match(lastError(i), /holds no log, but there is a snapshot of entry \d+/);
  await rejoin(i);
});

test("no acknowledged write is lost when a real file system fills up", {
  skip: !canMount(),
}, async () => {
  const single = await EtcdCluster.start("source", 1, []);
  const [m] = single.members;
  const client = new EtcdClient(m!.clientUrl);
  const dir = join(single.dir, m!.name);
  const mount = (...args: string[]) => assert.equal(spawnSync("mount", [...args, dir]).status, 0);
  const acknowledged: string[] = [];
  const exit = () =>
    within(new Promise<number | null>((resolve) => m!.process!.once("exit", resolve)), 180_000);

  try {
    await waitForLeader([client]);
    await single.kill(m!);
    client.close();
    rmSync(dir, { recursive: true });
    mkdirSync(dir);
    mount("-t", "tmpfs", "-o", "size=1m", "tmpfs");

    single.run(m!);
    const ended = exit();
    await waitForLeader([client]);
    for (let n = 0; m!.process!.exitCode === null && n < 500; n++) {
      const key = `full/${n}`;
      await client.put(key, key.padEnd(8000, "x")).then(
        () => acknowledged.push(key),
        () => {},
      );
    }

    assert.equal(await ended, EXIT_FAILURE);
    assert.ok(acknowledged.length > 50, `${acknowledged.length} writes`);
    const log = readFileSync(join(single.dir, `${m!.name}.log`), "utf8");
    assert.match(log, /no space left on the disk of .*free some space/);

    mount("-o", "remount,size=16m", "tmpfs");
    client.close();
    single.run(m!);
    await waitForLeader([client]);
    for (const key of acknowledged) {
      assert.equal(await client.value(key), key.padEnd(8000, "x"), key);
    }
    await client.put("full/after", "x");
  } finally {
    client.close();
    await Promise.all(single.members.map((x) => single.kill(x)));
    spawnSync("umount", [dir]);
    await single.destroy();
  }
});

/** Returns whether the test may mount a file system, which needs Linux, root and the capability. */
function canMount(): boolean {
  if (process.getuid?.() !== 0) return false;
  const dir = mkdtempSync(join(tmpdir(), "store-mount-"));
  const works = spawnSync("mount", ["-t", "tmpfs", "-o", "size=1m", "tmpfs", dir]).status === 0;
  if (works) spawnSync("umount", [dir]);
  rmSync(dir, { recursive: true, force: true });
  return works;
}

async function write(count: number, to: readonly EtcdClient[] = clients): Promise<void> {
  for (let n = 0; n < count; n++) {
    const key = `k${serial++ % 50}`;
    const value = `${serial}.`.padEnd(200, "v");
    await until(() => within(to[n % to.length]!.put(key, value), 3000));
    written.set(key, value);
  }
}

const others = (i: number) => clients.filter((_, n) => n !== i);

async function follower(): Promise<number> {
  return ((await waitForLeader(clients)) + 1) % 3;
}

const faults = (i: number, disk: Partial<DiskFaults>) =>
  new FaultsClient(cluster.members[i]!.peerUrl).set({ disk: { ...HEALTHY.disk, ...disk } });

function waitForExit(i: number): Promise<number | null> {
  const { process } = cluster.members[i]!;
  if (process!.exitCode !== null) return Promise.resolve(process!.exitCode);
  return within(new Promise((resolve) => process!.once("exit", resolve)), 180_000);
}

const dataDir = (i: number) => join(cluster.dir, cluster.members[i]!.name);

/**
 * Returns the path of a killed member's last segment. Its zero padding is truncated, so that
 * corruption hits its records.
 */
function lastSegment(i: number): string {
  const dir = join(dataDir(i), "member/wal");
  const file = join(dir, readdirSync(dir).sort().at(-1)!);
  const bytes = readFileSync(file);
  let end = 0;
  for (
    let record = readRecord(bytes, 0);
    typeof record === "object";
    record = readRecord(bytes, end)
  ) {
    end = record.end;
  }
  truncateSync(file, end);
  return file;
}

/** Returns the member's last log line with level error, including its keys. */
function lastError(i: number): string {
  const lines = readFileSync(join(cluster.dir, `${cluster.members[i]!.name}.log`), "utf8")
    .trim()
    .split("\n");
  const line = lines.findLast((l) => l.includes('"level":"error"')) ?? "";
  const { msg, error } = JSON.parse(line || "{}");
  return `${msg}: ${error?.message ?? ""}`;
}

function flipBit(file: string): void {
  const bytes = readFileSync(file);
  bytes[bytes.length >> 1]! ^= 4;
  writeFileSync(file, bytes);
}

/**
 * Removes the member, wipes its data, adds it again and starts it. This is how an operator recovers
 * a member that has lost its state.
 */
async function rejoin(i: number): Promise<void> {
  const m: Member = cluster.members[i]!;
  const [admin] = others(i);
  const call = (method: string, request: Uint8Array) =>
    admin!.call(`/etcdserverpb.Cluster/${method}`, request);
  const { members } = rpc.MemberListResponse.decode(
    await call("MemberList", rpc.MemberListRequest.encode({ linearizable: false }).finish()),
  );
  const { ID } = members.find((x) => x.name === m.name)!;
  await until(() => call("MemberRemove", rpc.MemberRemoveRequest.encode({ ID }).finish()));
  rmSync(dataDir(i), { recursive: true, force: true });
  const added = await until(() =>
    call(
      "MemberAdd",
      rpc.MemberAddRequest.encode({ peerURLs: [m.peerUrl], isLearner: false }).finish(),
    ),
  );
  assert.notEqual(rpc.MemberAddResponse.decode(added).member!.ID, ID);
  cluster.run(m, ["--initial-cluster-state", "existing"]);
  await waitForAllWrites();
}

/** Waits until every member has every acknowledged write. */
async function waitForAllWrites(): Promise<void> {
  await until(async () => {
    for (const c of clients) {
      for (const [key, value] of written) {
        const found = await within(c.value(key), 3000);
        assert.equal(found, value, key);
      }
    }
    assert.equal(new Set(await Promise.all(clients.map((c) => c.hash()))).size, 1);
  });
}
