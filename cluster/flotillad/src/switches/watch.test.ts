import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { closeSync, constants, existsSync, mkdtempSync, openSync, rmSync, writeSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { silentLogger } from "@flotilla/base";
import { LifecycleAction } from "@flotilla/rpc/control";
import { FakeClock } from "@flotilla/testing";
import { POLL_INTERVAL_MS } from "./switch.ts";
import { type SwitchTarget, watchSwitches } from "./watch.ts";

/** A fake cluster with the node cp2, which records the actions on it. */
function setUp() {
  const done: string[] = [];
  const state = { down: [] as string[] };
  const setDown = (name: string, down: boolean) => void (state.down = down ? [name] : []);
  const node = { power: { stop: async () => void done.push("shut down") } };
  const flotillad = {
    daemon: { running: () => ({ state, setDown, node: (name: string) => (name === "cp2" ? node : undefined) }) },
    dashboard: {
      act: async (action: LifecycleAction, name: string) => {
        done.push(`${action === LifecycleAction.KILL ? "kill" : "resume"} ${name}`);
        setDown(name, action === LifecycleAction.KILL);
      },
    },
  } as unknown as SwitchTarget;
  const dir = mkdtempSync(join(tmpdir(), "flotilla-switches-"));
  const clock = new FakeClock();
  const switches = watchSwitches(dir, flotillad, { clock, log: silentLogger });
  const poll = async () => {
    clock.advance(POLL_INTERVAL_MS);
    for (let turn = 0; turn < 10; turn++) await Promise.resolve();
  };
  const start = (name: string) => {
    const pipe = join(dir, name);
    if (!existsSync(pipe)) execFileSync("mkfifo", [pipe]);
    const fd = openSync(pipe, constants.O_RDWR);
    writeSync(fd, "1");
    return fd;
  };
  const close = () => {
    switches.close();
    rmSync(dir, { recursive: true });
  };
  return { done, dir, poll, start, close };
}

test("a node is killed and started with its container", async () => {
  const { done, poll, start, close } = setUp();
  try {
    const first = start("cp2");
    await poll();
    assert.deepEqual(done, [], "flotilla up has started the node already");
    closeSync(first);
    await poll();
    const second = start("cp2");
    await poll();
    await poll();
    assert.deepEqual(done, ["kill cp2", "resume cp2"]);
    closeSync(second);
  } finally {
    close();
  }
});

test("docker stop shuts the node down, and the container is notified when that is done", async () => {
  const { done, dir, poll, start, close } = setUp();
  try {
    const fd = start("cp2");
    await poll();
    writeSync(fd, "0");
    await poll();
    assert.deepEqual(done, ["shut down"]);
    assert.equal(existsSync(join(dir, "cp2")), false);
    closeSync(fd);
    const next = start("cp2");
    await poll();
    assert.deepEqual(done, ["shut down", "resume cp2"]);
    closeSync(next);
  } finally {
    close();
  }
});

test("a container for an unknown node is ignored", async () => {
  const { done, poll, start, close } = setUp();
  try {
    const fd = start("worker9");
    await poll();
    closeSync(fd);
    await poll();
    assert.deepEqual(done, []);
  } finally {
    close();
  }
});
