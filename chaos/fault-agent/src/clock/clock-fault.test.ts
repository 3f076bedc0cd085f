import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { type TestContext, test } from "node:test";
import { seededRandom, silentLogger } from "@flotilla/base";
import { systemClock } from "@flotilla/process";
import { readStat } from "@flotilla/process/proc.ts";
import { eventually } from "@flotilla/testing";
import { startClockFault } from "./clock-fault.ts";
import { restoreClock, shiftClock } from "./process-clock.ts";

const HOUR_SECONDS = 3600;
const skip =
  process.platform === "linux" && process.arch === "x64"
    ? false
    : "clocks of single processes need Linux on x86-64";

const LATE_MS = 300;

/** Starts a process that responds to each input line with a line of clock readings, in seconds. */
function start(t: TestContext, command: string, ...args: string[]) {
  const child = spawn(command, args, { stdio: ["pipe", "pipe", "inherit"] });
  t.after(() => child.kill("SIGKILL"));
  const lines = createInterface(child.stdout!);
  /**
   * Resolves to the skew of each reading in seconds. On a busy host a response may be late, which
   * makes it meaningless.
   */
  const skews = async () => {
    for (;;) {
      const sentMs = Date.now();
      child.stdin!.write("\n");
      const [line] = (await once(lines, "line")) as [string];
      const nowMs = Date.now();
      if (nowMs - sentMs < LATE_MS) {
        return line.split(" ").map((time) => Number(time) - nowMs / 1000);
      }
    }
  };
  return { child, skews, offBy: async () => Math.round((await skews())[0]!) || 0 };
}

const CLOCK = 'process.stdin.on("data", () => console.log(Date.now() / 1000))';
const node = (t: TestContext) => start(t, process.execPath, "-e", CLOCK);

const injectSkew = (pid: number, offsetMs: number, seed = 1) =>
  startClockFault(
    { clock: systemClock, random: seededRandom(seed), log: silentLogger },
    { processes: [{ pid, startTicks: readStat(pid)?.startTicks ?? "" }], offsetMs },
  );

test("a running process sees a skewed clock until the fault is healed", { skip }, async (t) => {
  const { child, offBy, skews } = node(t);
  assert.equal(await offBy(), 0);
  const fault = await injectSkew(child.pid!, -HOUR_SECONDS * 1000);
  assert.equal(await offBy(), -HOUR_SECONDS);
  assert.deepEqual(fault.effect(), {
    hits: 1,
    text: "processes whose clock is off by -3600 s: 1 (node)",
  });
  await assert.rejects(
    injectSkew(child.pid!, 1000, 2),
    /^Error: another fault has changed the clock of process \d+$/,
  );
  await fault.stop();
  assert.equal(await offBy(), 0);
  const next = await injectSkew(child.pid!, 1500, 3);
  const [skew = 0] = await skews();
  assert.ok(skew > 1.2 && skew < 1.6, `${skew}`);
  await next.stop();
});

test("all libc time functions are skewed, also in forked children", { skip }, async (t) => {
  // Bash calls time() for %()T and gettimeofday() for EPOCHREALTIME. The parentheses fork a
  // subshell.
  const times = `printf '%(%s)T ' -1; printf '%s ' "\${EPOCHREALTIME%%[.,]*}"; (printf '%(%s)T\\n' -1)`;
  const { child, skews } = start(t, "bash", "-c", `while read -r; do ${times}; done`);
  await skews();
  const fault = await injectSkew(child.pid!, HOUR_SECONDS * 1000);
  for (const skew of await skews()) assert.ok(Math.abs(skew - HOUR_SECONDS) < 2, `${skew}`);
  await fault.stop();
  for (const skew of await skews()) assert.ok(Math.abs(skew) < 2, `${skew}`);
});

test("a process that starts later is skewed, too", { skip }, async (t) => {
  const { child, offBy } = start(
    t,
    "bash",
    "-c",
    `read -r; "$0" -e '${CLOCK}'; :`,
    process.execPath,
  );
  // While the kernel is still loading bash, the process has no vDSO.
  const fault = await eventually("the fault", async () =>
    injectSkew(child.pid!, HOUR_SECONDS * 1000),
  );
  child.stdin!.write("\n");
  await eventually("the wrong time", async () => (await offBy()) === HOUR_SECONDS);
  await fault.stop();
  assert.equal(await offBy(), 0);
});

test("the skew expires if its lease is not renewed", { skip }, async (t) => {
  const { child, offBy } = node(t);
  const id = await eventually("the process", async () => readStat(child.pid!));
  await offBy();
  const nowSeconds = Math.floor(Date.now() / 1000);
  shiftClock(
    id,
    { untilSeconds: nowSeconds + 10, offsetMs: HOUR_SECONDS * 1000, owner: 1n },
    nowSeconds,
  );
  assert.equal(await offBy(), HOUR_SECONDS);
  await eventually("the right time", async () => (await offBy()) === 0);
  restoreClock(id, 1n);
  assert.equal(await offBy(), 0);
});

test("a process that another fault has stopped stays stopped", { skip }, async (t) => {
  const { child, offBy } = node(t);
  await offBy();
  child.kill("SIGSTOP");
  await eventually("the process stops", async () => readStat(child.pid!)?.state === "T");
  const fault = await injectSkew(child.pid!, HOUR_SECONDS * 1000);
  assert.equal(readStat(child.pid!)?.state, "T");
  child.kill("SIGCONT");
  assert.equal(await offBy(), HOUR_SECONDS);
  await fault.stop();
});
