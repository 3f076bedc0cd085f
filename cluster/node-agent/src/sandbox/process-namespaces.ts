import { mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { type Clock, waitFor } from "@flotilla/base";
import { run } from "@flotilla/process/command.ts";
import { commandLine, isAlive, type ProcessId, readStat, signal } from "@flotilla/process/proc.ts";
import { readRecord, withOwnerLabel, writeRecord } from "@flotilla/supervisor";

/**
 * The script that starts a node's PID 1. The shell's first child becomes PID 1 of the new
 * namespace. The shell stays outside and prints the child's pid. $0 is the child's stdin.
 */
const START = '"$@" < "$0" > /dev/null 2>&1 & echo $!';
/**
 * The command line of a node's PID 1. The kernel reaps the children of a process that ignores
 * SIGCHLD. Without signal handlers, a PID 1 survives `kill 1`.
 */
const INIT = ["env", "--ignore-signal=CHLD", "sleep", "infinity"];
const UNSHARE = ["unshare", "--mount", "--ipc", "--propagation=slave", "--mount-proc", "--"];
const POLL_INTERVAL_MS = 2;

/**
 * The nodes' PID, mount and IPC namespaces; see namespaces(7).
 *
 * They live as long as their PID 1, which only sleeps. Owns the file `<dir>/<node>.json` with
 * that process's pid.
 */
export class ProcessNamespaces {
  private readonly dir: string;

  constructor(dir: string) {
    this.dir = dir;
  }

  /** Returns a node's PID 1, identified by its host pid. */
  first(node: string): ProcessId | undefined {
    const record = readRecord(this.file(node));
    return isAlive(record) ? record : undefined;
  }

  /** Kills everything in a node's namespace. */
  remove(node: string): void {
    signal(this.first(node), "SIGKILL");
    rmSync(this.file(node), { force: true });
  }

  /**
   * Creates a node's namespaces. They only count as existing once `prepare` has returned.
   * @param prepare gets the pid of PID 1
   * @param heldFile a file that PID 1 keeps open, as its stdin
   * @throws Error if that fails
   */
  async create(
    node: string,
    clock: Clock,
    prepare: (pid: number) => void,
    heldFile = "/dev/null",
  ): Promise<void> {
    mkdirSync(this.dir, { recursive: true });
    const start = ["setsid", "unshare", "--pid", "--", "sh", "-c", START, heldFile];
    const label = withOwnerLabel(this.file(node));
    const init = readStat(Number(await run([...label, ...start, ...UNSHARE, ...INIT])));

    // It must have loaded its libraries before its root changes.
    const isSleeping = ({ pid }: ProcessId) =>
      commandLine(pid).startsWith("sleep\0") && readStat(pid)?.state === "S";
    const hasSettled = () => !init || !isAlive(init) || isSleeping(init);
    await waitFor(clock, { intervalMs: POLL_INTERVAL_MS }, hasSettled);
    if (!init || !isAlive(init)) throw new Error(`could not create the namespaces of ${node}`);

    try {
      prepare(init.pid);
      writeRecord(this.file(node), init.pid, 0);
    } catch (error) {
      signal(init, "SIGKILL");
      throw error;
    }
  }

  private file(node: string): string {
    return join(this.dir, `${node}.json`);
  }
}
