import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { silentLogger, sleep } from "@flotilla/base";
import { systemClock, systemRandom } from "@flotilla/process";
import { eventually } from "@flotilla/testing";
import { createWatchdog } from "./app.ts";

const dir = mkdtempSync(join(tmpdir(), "flotilla-watchdog-"));
after(() => rmSync(dir, { recursive: true }));

/** A fake flotillad that holds the socket name and writes its pid. */
const HOLDER = `
  const { appendFileSync } = require("node:fs");
  require("node:net").createServer((socket) => socket.on("error", () => {}))
    .listen("\\0" + process.argv[1], () => appendFileSync(process.argv[2], process.pid + "\\n"));`;

test("the process is restarted exactly once after each exit", async () => {
  const name = `flotilla watchdog test ${process.pid}`;
  const file = join(dir, "pids");
  writeFileSync(file, "");
  const pids = () => readFileSync(file, "utf8").trim().split("\n").filter(Boolean).map(Number);
  const started = async (count: number) => {
    await eventually(`${count} were started`, () => pids().length >= count);
    return pids();
  };
  const watchdog = createWatchdog(
    { clock: systemClock, random: systemRandom, log: silentLogger },
    { name, command: [process.execPath, "-e", HOLDER, name, file], logFile: "/dev/null" },
  );
  for (const startCount of [1, 2, 3]) {
    const all = await started(startCount);
    assert.equal(all.length, startCount);
    if (startCount === 3) await watchdog.stop();
    process.kill(all.at(-1)!, "SIGKILL");
  }
  await sleep(systemClock, 500);
  assert.equal(pids().length, 3, "a stopped watchdog restarts nothing");
});
