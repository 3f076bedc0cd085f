import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { silentLogger } from "@flotilla/base";
import { put } from "@flotilla/mvcc";
import { StateMachine } from "../node/state-machine.ts";
import { memoryDisk } from "../testing/memory-disk.ts";
import { buildBuckets, versionsByRevision } from "./backend.ts";
import { writeBolt } from "./bolt/writer.ts";
import { runEtcdutl } from "./etcdutl.ts";

/** Returns the path of a database with one key, without a checksum. */
function snapshot(t: TestContext): string {
  const dir = mkdtempSync(join(tmpdir(), "flotilla-etcdutl-"));
  t.after(() => rmSync(dir, { recursive: true }));
  const state = new StateMachine(1);
  put(state, {
    key: "a",
    value: "1",
    lease: "0",
    prevKv: false,
    ignoreValue: false,
    ignoreLease: false,
  });
  const file = join(dir, "backup.db");
  writeFileSync(
    file,
    Buffer.concat([...writeBolt(buildBuckets(state, versionsByRevision(state.store)))]),
  );
  return file;
}

async function etcdutl(...argv: string[]) {
  const disk = memoryDisk();
  let text = "";
  const print = (more: string) => {
    text += more;
  };
  const code = await runEtcdutl(argv, { disk, log: silentLogger, print, output: print });
  return { code, text, files: [...disk.files.keys()] };
}

test("snapshot status has the hash that upstream's etcdctl computes", async (t) => {
  assert.equal((await etcdutl("snapshot", "status", snapshot(t))).text, "117ca028, 2, 6, 57 kB\n");
});

test("flags may come first, and only etcdctl accepts those of a client", async (t) => {
  const argv = [
    "--data-dir",
    "/new",
    "--skip-hash-check",
    "--endpoints",
    "https://a:2379",
    "snapshot",
    "restore",
    snapshot(t),
  ];
  assert.match((await etcdutl(...argv)).text, /^Error: .*--endpoints/);
  const { code, files } = await etcdutl("--as-etcdctl", ...argv);
  assert.equal(code, 0);
  assert.ok(files.some((file) => file.startsWith("/new/member/")));
});
