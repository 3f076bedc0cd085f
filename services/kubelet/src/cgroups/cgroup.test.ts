import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { type CgroupUsage, readCgroup } from "./cgroup.ts";

const ID = "c0ffee";

/** Creates the files of a node and reads the cgroup of process 7. */
async function read(files: Record<string, string>, id = ID): Promise<CgroupUsage | undefined> {
  const root = mkdtempSync(join(tmpdir(), "kubelet-cgroup-"));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
  try {
    return await readCgroup({ pid: 7 }, id, join(root, "proc"), [join(root, "cgroup")]);
  } finally {
    rmSync(root, { recursive: true });
  }
}

const V1 = {
  "proc/7/cgroup": `5:cpu,cpuacct:/docker/${ID}\n4:memory:/docker/${ID}\n3:blkio:/docker/${ID}\n0::/elsewhere\n`,
  [`cgroup/cpuacct/docker/${ID}/cpuacct.stat`]: "user 100\nsystem 50\n",
  [`cgroup/cpu/docker/${ID}/cpu.stat`]:
    "nr_periods 10\nnr_throttled 2\nthrottled_time 3000000000\n",
  [`cgroup/cpu/docker/${ID}/cpu.cfs_quota_us`]: "-1\n",
  [`cgroup/memory/docker/${ID}/memory.stat`]: "rss 1\ntotal_rss 4096\ntotal_cache 8192\n",
  [`cgroup/memory/docker/${ID}/memory.usage_in_bytes`]: "12288\n",
  [`cgroup/memory/docker/${ID}/memory.limit_in_bytes`]: "9223372036854771712\n",
  [`cgroup/blkio/docker/${ID}/blkio.throttle.io_service_bytes`]:
    "8:0 Read 512\n8:0 Write 1024\nTotal 1536\n",
};

test("in cgroups v1 each controller has a separate hierarchy", async () => {
  const usage = await read(V1);
  assert.equal(usage?.path, `/docker/${ID}`);
  assert.deepEqual(usage.cpu, {
    userNs: 1e9,
    systemNs: 5e8,
    periods: 10,
    throttledPeriods: 2,
    throttledNs: 3e9,
  });
  assert.deepEqual([usage.memory.usage, usage.memory.rss, usage.memory.cache], [12288, 4096, 8192]);
  assert.deepEqual(
    [usage.limits.cpuQuotaUs, usage.limits.memoryBytes],
    [undefined, undefined],
    "no limits",
  );
  assert.deepEqual(usage.io, [
    { device: "8:0", reads: 0, writes: 0, readBytes: 512, writtenBytes: 1024 },
  ]);
});

test("in cgroups v2 all controllers share a unified hierarchy", async () => {
  const path = `/system.slice/docker-${ID}.scope`;
  const usage = await read({
    "proc/7/cgroup": `0::${path}\n`,
    "cgroup/cgroup.controllers": "cpu memory io\n",
    [`cgroup${path}/cpu.stat`]:
      "usage_usec 1500\nuser_usec 1000\nsystem_usec 500\nnr_periods 4\nnr_throttled 1\nthrottled_usec 20\n",
    [`cgroup${path}/cpu.max`]: "50000 100000\n",
    [`cgroup${path}/memory.stat`]: "anon 4096\nfile 8192\npgfault 3\npgmajfault 1\n",
    [`cgroup${path}/memory.current`]: "12288\n",
    [`cgroup${path}/memory.max`]: "max\n",
    [`cgroup${path}/cpu.pressure`]: "some avg10=1.50 avg60=0.20 avg300=0.00 total=12345\n",
    [`cgroup${path}/io.stat`]: "8:0 rbytes=1 wbytes=2 rios=3 wios=4 dbytes=0 dios=0\n",
  });

  assert.equal(usage?.path, path);
  assert.deepEqual(usage.cpu, {
    userNs: 1e6,
    systemNs: 5e5,
    periods: 4,
    throttledPeriods: 1,
    throttledNs: 20_000,
  });
  assert.deepEqual(
    [usage.limits.cpuQuotaUs, usage.limits.cpuPeriodUs, usage.limits.memoryBytes],
    [50_000, 100_000, undefined],
  );
  assert.deepEqual(usage.faults, { minor: 3, major: 1 });

  assert.deepEqual(usage.pressures?.cpu?.some, {
    total: 12_345_000,
    avg10: 1.5,
    avg60: 0.2,
    avg300: 0,
  });
  assert.equal(usage.pressures?.io, undefined);
  assert.deepEqual(usage.io, [
    { device: "8:0", reads: 3, writes: 4, readBytes: 1, writtenBytes: 2 },
  ]);
});

test("a process that doesn't belong to the container isn't counted", async () => {
  assert.equal(await read(V1, "another"), undefined);
  assert.equal(await read({}), undefined);
});
