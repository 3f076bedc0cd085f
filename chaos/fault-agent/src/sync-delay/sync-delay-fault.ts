import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { isAlive } from "@flotilla/process/proc.ts";
import type { SyncDelayTask } from "@flotilla/rpc/control/agent";
import type { AgentDeps, RunningFault } from "../agent.ts";

const SYSCALLS = "fsync,fdatasync";
const EXIT_NOT_FOUND = 127;

/**
 * Delays each fsync of a running process with strace. Unlike faultfs, this needs no restart, which
 * would cost an etcd member its leadership. If the agent dies, so does strace, and the fault ends.
 */
export async function startSyncDelayFault(
  _deps: AgentDeps,
  { target, delayMs }: SyncDelayTask,
): Promise<RunningFault> {
  if (!target || !isAlive(target)) throw new Error("the process has exited");

  const inject = `inject=${SYSCALLS}:delay_enter=${delayMs * 1000}`;
  const args = ["-f", "-e", `trace=${SYSCALLS}`, "-e", inject, "-p", String(target.pid)];
  const strace = spawn("setpriv", ["--pdeathsig=KILL", "strace", ...args], {
    stdio: ["ignore", "ignore", "pipe"],
  });
  const closed = once(strace, "close");

  const attached = Promise.withResolvers<undefined>();
  let hits = 0;
  let lastLine = "";
  createInterface(strace.stderr).on("line", (line) => {
    lastLine = line;
    if (/Process \d+ attached/.test(line)) attached.resolve(undefined);
    if (line.includes("sync(")) hits++;
  });

  const exit = await Promise.race([attached.promise, closed]);
  if (exit?.[0] === EXIT_NOT_FOUND) throw new Error("this fault needs the package strace");
  if (exit) throw new Error(`failed to trace process ${target.pid}: ${lastLine}`);

  return {
    effect: () => ({ hits, text: `sync-delayed ${hits} times` }),
    async stop() {
      strace.kill();
      await closed;
    },
  };
}
