import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readlinkSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { commandLine, readNamespaceId, readStat } from "@flotilla/process/proc.ts";
import { systemClock } from "@flotilla/process/system-clock.ts";
import { SHELL_WRAPPER, wrappedProcess } from "@flotilla/supervisor";
import { eventually } from "@flotilla/testing";
import { NodePids } from "../node/node-pids.ts";
import { ProcessNamespaces } from "./process-namespaces.ts";

const skip = process.getuid?.() === 0 ? false : "needs root";

test("a process joins its node's PID namespace, is found by its host pid, and is killed with the node", {
  skip,
}, async () => {
  const dir = mkdtempSync(join(tmpdir(), "flotilla-processes-"));
  const namespaces = new ProcessNamespaces(dir);

  try {
    await namespaces.create("worker1", systemClock, () => {});
    const init = new ProcessNamespaces(dir).first("worker1");
    assert.ok(init, "the next agent finds the namespace");
    const file = `/proc/${init.pid}/ns/pid`;

    const shell = spawn(
      "nsenter",
      [`--pid=${file}`, "--no-fork", ...SHELL_WRAPPER, "sleep", "600"],
      { stdio: "ignore" },
    );
    const child = await eventually("the program runs", async () => {
      const { pid } = wrappedProcess(readStat(shell.pid!)!);
      return commandLine(pid).startsWith("sleep\0") && pid;
    });
    assert.equal(readNamespaceId(child, "pid"), readlinkSync(file));
    assert.notEqual(readlinkSync(file), readNamespaceId("self", "pid"));

    const pids = new NodePids({ hasPidNamespace: true, init: () => init });
    assert.deepEqual(
      pids.list().map(({ pid }) => pids.toNode(pid)),
      [1, 2],
    );
    assert.deepEqual([pids.toAgent(2), pids.toAgent(3)], [child, 0]);

    const exited = once(shell, "exit");
    namespaces.remove("worker1");
    assert.deepEqual(await exited, [137, null]);
  } finally {
    namespaces.remove("worker1");
    rmSync(dir, { recursive: true });
  }
});
