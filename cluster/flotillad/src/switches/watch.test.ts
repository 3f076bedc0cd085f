import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { closeSync, constants, existsSync, mkdtempSync, openSync, rmSync, writeSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { silentLogger } from "@flotilla/base";
import { ActRequest_Action } from "@flotilla/rpc/control";
import { FakeClock } from "@flotilla/testing";
import { LOOK_MS } from "./switch.ts";
import { followSwitches, type Switched } from "./watch.ts";

/** A cluster with the machine cp2, which notes what is done to it. */
function setUp() {
  const done: string[] = [];
  const state = { down: [] as string[] };
  const setDown = (name: string, down: boolean) => void (state.down = down ? [name] : []);
  const machine = { power: { stop: async () => void done.push("shut down") } };
  const flotillad = {
    daemon: { running: () => ({ state, setDown, machine: (name: string) => (name === "cp2" ? machine : undefined) }) },
    page: {
      act: async (action: ActRequest_Action, name: string) => {
        done.push(`${action === ActRequest_Action.KILL ? "kill" : "resume"} ${name}`);
        setDown(name, action === ActRequest_Action.KILL);
      },
    },
  } as unknown as Switched;
  const folder = mkdtempSync(join(tmpdir(), "flotilla-switches-"));
  const clock = new FakeClock();
  const switches = followSwitches(folder, flotillad, { clock, log: silentLogger });
  const look = async () => {
    clock.advance(LOOK_MS);
    for (let turn = 0; turn < 10; turn++) await Promise.resolve();
  };
  const start = (name: string) => {
    const pipe = join(folder, name);
    if (!existsSync(pipe)) execFileSync("mkfifo", [pipe]);
    const fd = openSync(pipe, constants.O_RDWR);
    writeSync(fd, "1");
    return fd;
  };
  const close = () => {
    switches.close();
    rmSync(folder, { recursive: true });
  };
  return { done, folder, look, start, close };
}

test("a machine is killed with its container, and starts with it", async () => {
  const { done, look, start, close } = setUp();
  try {
    const first = start("cp2");
    await look();
    assert.deepEqual(done, [], "flotilla up has started the machine already");
    closeSync(first);
    await look();
    const second = start("cp2");
    await look();
    await look();
    assert.deepEqual(done, ["kill cp2", "resume cp2"]);
    closeSync(second);
  } finally {
    close();
  }
});

test("Docker's stop shuts the machine down, and the container learns when that is done", async () => {
  const { done, folder, look, start, close } = setUp();
  try {
    const fd = start("cp2");
    await look();
    writeSync(fd, "0");
    await look();
    assert.deepEqual(done, ["shut down"]);
    assert.equal(existsSync(join(folder, "cp2")), false);
    closeSync(fd);
    const next = start("cp2");
    await look();
    assert.deepEqual(done, ["shut down", "resume cp2"]);
    closeSync(next);
  } finally {
    close();
  }
});

test("a container for a machine that the cluster doesn't have changes nothing", async () => {
  const { done, look, start, close } = setUp();
  try {
    const fd = start("worker9");
    await look();
    closeSync(fd);
    await look();
    assert.deepEqual(done, []);
  } finally {
    close();
  }
});
