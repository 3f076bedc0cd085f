import assert from "node:assert/strict";
import type { statfs } from "node:fs/promises";
import { test } from "node:test";
import { fullDiskWarnings } from "./full-disk.ts";

test("a full disk is reported with the directory and the free space", async () => {
  const disk = (bavail: number) =>
    (async () => ({ bavail, bsize: 4096 })) as unknown as typeof statfs;
  assert.deepEqual(await fullDiskWarnings("/home/me/.flotilla/a", disk(1_000_000)), []);
  const [warning] = await fullDiskWarnings("/home/me/.flotilla/a", disk(1000));
  assert.match(warning!, /^the disk with \/home\/me\/\.flotilla\/a is full \(4 MB left\)/);
});
