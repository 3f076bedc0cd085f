// Requires: linux
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { silentLogger } from "@flotilla/base";
import type { Attachment } from "@flotilla/cri";
import { PodSandboxConfig } from "@flotilla/cri/messages.ts";
import { readStat } from "@flotilla/process/proc.ts";
import { eventually } from "@flotilla/testing";
import type { ProcessContext } from "./context.ts";
import { createSandboxes } from "./sandboxes.ts";
import { type SandboxState, StateStore } from "./state.ts";

test("a sandbox left half-created by a killed runtime is removed", async (t) => {
  const dir = mkdtempSync(join(tmpdir(), "sandboxes-"));
  t.after(() => rmSync(dir, { recursive: true }));

  const pause = spawn("sleep", ["60"], { stdio: "ignore" });
  const exited = once(pause, "exit");
  const config = PodSandboxConfig.create({
    metadata: { name: "web", namespace: "default", uid: "u", attempt: 0 },
  });
  const half: SandboxState = {
    id: "half",
    config,
    createdMs: 0,
    node_net: "",
    pause: readStat(pause.pid!),
    ips: [],
    stopped: false,
    networked: true,
    unfinished: true,
  };

  const sandboxStore = new StateStore<SandboxState>(dir);
  sandboxStore.save(half);
  const disconnected: string[] = [];
  const context = {
    log: silentLogger,
    sandboxStore,
    sandboxes: new Map(sandboxStore.loadAll().map((sandbox) => [sandbox.id, sandbox])),
    cgroups: { remove: () => true },
    network: { remove: async ({ containerId }: Attachment) => void disconnected.push(containerId) },
  } as unknown as ProcessContext;

  createSandboxes(context);
  assert.equal(context.sandboxes.size, 0);
  await exited;
  await eventually("its record is gone", () => !existsSync(join(dir, "half")));
  assert.deepEqual(disconnected, ["half"]);
});
