import { spawnSync } from "node:child_process";
import { mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { isAlive, type ProcessId, signal } from "@flotilla/process/proc.ts";
import { readRecord, withOwnerLabel, writeRecord } from "@flotilla/supervisor";

/**
 * The shell's first child becomes PID 1 of the new namespace. The shell stays outside and prints
 * the child's pid.
 */
const START = '"$@" < /dev/null > /dev/null 2>&1 & echo $!';
/**
 * The kernel reaps the children of a process that ignores SIGCHLD. Without signal handlers, a PID 1
 * survives `kill 1`.
 */
const INIT = ["env", "--ignore-signal=CHLD", "sleep", "infinity"];

/**
 * The nodes' PID namespaces (pid_namespaces(7)), so that `ps` on a node only lists what runs there.
 *
 * A namespace lives as long as its PID 1, which only sleeps. Owns the file `<dir>/<node>.json` with
 * that process's pid.
 */
export class ProcessNamespaces {
  private readonly dir: string;

  constructor(dir: string) {
    this.dir = dir;
  }

  /**
   * Returns the file of a node's namespace, creating it if needed.
   * @throws Error if that fails
   */
  open(node: string): string {
    const before = this.first(node);
    return `/proc/${(before ?? this.create(node)).pid}/ns/pid`;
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

  private create(node: string): ProcessId {
    mkdirSync(this.dir, { recursive: true });
    const start = ["setsid", "unshare", "--pid", "--", "sh", "-c", START, "sh", ...INIT];
    const [executable, ...args] = [...withOwnerLabel(this.file(node)), ...start];
    const { stdout, stderr, error } = spawnSync(executable!, args, { encoding: "utf8" });
    const record = Number(stdout) > 0 ? writeRecord(this.file(node), Number(stdout), 0) : undefined;
    if (!record)
      throw new Error(
        `could not create a PID namespace for ${node}: ${error?.message ?? stderr.trim()}`,
      );
    return record;
  }

  private file(node: string): string {
    return join(this.dir, `${node}.json`);
  }
}
