import assert from "node:assert/strict";
import { test } from "node:test";
import { upstreamEtcd, versionIn } from "./upstream-etcd.ts";

test("etcd's version is parsed, and other binaries are rejected", async () => {
  assert.equal(versionIn("etcd Version: 3.5.0-rc.1\nGit SHA: abc\n"), "3.5.0-rc.1");
  await assert.rejects(upstreamEtcd("/bin/echo"), /this is not etcd/);
  await assert.rejects(upstreamEtcd("/no/such"), /--etcd-binary \/no\/such: .*ENOENT/);
});
