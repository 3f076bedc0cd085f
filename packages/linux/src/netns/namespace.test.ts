import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { buildLibrary } from "./library.ts";
import { inNetwork } from "./namespace.ts";

test("the process enters another network namespace and returns, even after an error or on a full disk", {
  skip: process.getuid?.() !== 0 && "needs root",
}, async (t) => {
  const workDir = mkdtempSync(join(tmpdir(), "flotilla-network-"));
  const holder = spawn("unshare", ["--net", "sh", "-c", "echo ready; exec sleep 600"], { stdio: ["ignore", "pipe", "ignore"] });
  t.after(() => {
    holder.kill("SIGKILL");
    rmSync(workDir, { recursive: true, force: true });
  });
  await once(holder.stdout, "data");
  const interfaces = () => readFileSync("/proc/thread-self/net/dev", "utf8").split("\n").length;
  const network = `/proc/${holder.pid}/ns/net`;
  const hostInterfaces = interfaces();
  assert.equal(inNetwork(network, workDir, interfaces), 4, "two lines of headings, the loopback card, and the end");
  assert.throws(
    () =>
      inNetwork(network, workDir, () => {
        throw new Error("no");
      }),
    /^Error: no$/,
  );
  assert.equal(interfaces(), hostInterfaces);
  assert.deepEqual(readdirSync(workDir), []);
  // Without the work directory nothing can be written, as on a full disk.
  inNetwork(network, workDir, () => rmSync(workDir, { recursive: true }));
  assert.equal(interfaces(), hostInterfaces);
});

test("the library for arm64 has the right instructions", () => {
  const library = buildLibrary("arm64", [
    { call: "socket", arguments: [2, 0x40000001] },
    { call: "ioctl", arguments: ["@first", Buffer.alloc(8)] },
  ]);
  const code = Array.from({ length: 13 }, (_, i) => library.readUInt32LE(0x1000 + 4 * i).toString(16));
  assert.deepEqual(code, [
    ...["d2800040", "f2a00000", "d2800021", "f2a80001"], // mov x0, #2; mov x1, #0x40000001, each in two halves
    ...["d28018c8", "f2a00008", "d4000001", "aa0003e9"], // mov x8, #198; svc #0; mov x9, x0
    ...["aa0903e0", "100783a1"], // mov x0, x9; adr x1, the buffer
    ...["d28003a8", "f2a00008", "d4000001"], // mov x8, #29; svc #0
  ]);
});
