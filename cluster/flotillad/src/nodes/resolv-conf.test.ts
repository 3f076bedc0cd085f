import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { nodeResolvConf } from "./resolv-conf.ts";

test("nodes use the relay as their nameserver, and keep the host's search domains", () => {
  const dir = mkdtempSync(join(tmpdir(), "flotilla-resolv-"));
  const file = join(dir, "resolv.conf");
  writeFileSync(file, "# comment\nnameserver 127.0.0.53\noptions edns0\nsearch example.com\n");
  assert.equal(
    nodeResolvConf("172.30.0.1", file),
    "nameserver 172.30.0.1\noptions edns0\nsearch example.com\n",
  );
  rmSync(dir, { recursive: true });
});
