import { afterLast } from "@flotilla/base";
import {
  commandLine,
  isAlive,
  listChildren,
  type ProcessId,
  readStat,
} from "@flotilla/process/proc.ts";
import type { ClockTask } from "@flotilla/rpc/control/agent";
import type { AgentDeps, RunningFault } from "../agent.ts";
import { restoreClock, shiftClock } from "./process-clock.ts";

/** How often to scan for new processes. */
const SCAN_INTERVAL_MS = 250;
/** If the agent is killed, the skew expires after this time. */
const LEASE_SECONDS = 5;

/**
 * Skews the wall clock of some processes and their descendants. Monotonic clocks, and therefore
 * timers, are unaffected.
 */
export async function startClockFault(
  { clock, random, log }: AgentDeps,
  { processes, offsetMs }: ClockTask,
): Promise<RunningFault> {
  if (process.arch !== "x64") {
    throw new Error("per-process clock skew is only supported on x86-64 CPUs");
  }

  const owner = Buffer.from(random.bytes(8)).readBigInt64LE();
  const roots = processes.map(({ pid, startTicks }): ProcessId => ({ pid, startTicks }));
  const shifted = new Map<string, { id: ProcessId; name: string }>();
  const problems = new Set<string>();

  const scan = () => {
    const nowSeconds = Math.floor(clock.now() / 1000);
    for (const id of roots.flatMap(processTree)) {
      try {
        shiftClock(id, { untilSeconds: nowSeconds + LEASE_SECONDS, offsetMs, owner }, nowSeconds);
        shifted.set(`${id.pid}/${id.startTicks}`, { id, name: readProcessName(id) });
      } catch (error) {
        if (isAlive(id)) problems.add((error as Error).message);
      }
    }
  };

  scan();
  if (shifted.size === 0) throw new Error([...problems][0] ?? "the container has no process");

  const timer = clock.setInterval(scan, SCAN_INTERVAL_MS);
  return {
    effect() {
      const names = [...new Set([...shifted.values()].map(({ name }) => name))].join(", ");
      const others = [...problems].map((problem) => `; ${problem}`).join("");
      return {
        hits: shifted.size,
        text: `processes whose clock is off by ${offsetMs / 1000} s: ${shifted.size} (${names})${others}`,
      };
    },
    async stop() {
      timer.cancel();
      // Children forked since the last scan have inherited the skew.
      const all = new Map(
        [...shifted.values()].flatMap(({ id }) => processTree(id)).map((id) => [id.pid, id]),
      );
      for (const id of all.values()) {
        try {
          restoreClock(id, owner);
        } catch (error) {
          if (isAlive(id)) {
            log.error(
              "failed to restore the clock of a process; the skew expires in a few seconds",
              { pid: id.pid, error },
            );
          }
        }
      }
    },
  };
}

/** Returns a process and all its descendants, or nothing if it has exited or its PID was reused. */
function processTree(id: ProcessId): ProcessId[] {
  if (!isAlive(id)) return [];
  const children = listChildren(id.pid)
    .map((pid) => readStat(pid))
    .filter((stat) => stat !== undefined);
  return [id, ...children.filter(({ ppid }) => ppid === id.pid).flatMap(processTree)];
}

const readProcessName = ({ pid }: ProcessId): string =>
  afterLast(commandLine(pid).replace(/[\0 ].*/s, ""), "/");
