import { readFileSync, statSync } from "node:fs";
import { isInPidNamespace } from "@flotilla/linux/pid-namespace.ts";
import { isAlive, type ProcessId, readStat } from "@flotilla/process/proc.ts";
import { allPids, inspect } from "@flotilla/supervisor";
import type { Sandbox } from "../sandbox/sandbox.ts";

/** Translates between the pids that a node sees and the pids that its agent sees. */
export class NodePids {
  private readonly sandbox: Pick<Sandbox, "hasPidNamespace" | "init">;
  /** The processes of the last search, by their pids on the node. */
  private known = new Map<number, ProcessId>();

  constructor(sandbox: NodePids["sandbox"]) {
    this.sandbox = sandbox;
  }

  /** Lists the processes in the node's PID namespace and its pods', if the agent is outside. */
  list(): ProcessId[] {
    const init = this.sandbox.hasPidNamespace ? this.sandbox.init() : undefined;
    const namespace = init && inspect(() => statSync(`/proc/${init.pid}/ns/pid`));
    if (!namespace) return [];
    return allPids()
      .filter((pid) => isInPidNamespace(pid, namespace.ino))
      .map((pid) => readStat(pid))
      .filter((stat) => stat !== undefined);
  }

  /**
   * Translates a pid of the agent's namespace to the node's. Returns 0 if the process runs outside
   * of the node. See NSpid in proc_pid_status(5).
   */
  toNode(pid: number): number {
    if (!this.sandbox.hasPidNamespace) return pid;
    const status = inspect(() => readFileSync(`/proc/${pid}/status`, "utf8")) ?? "";
    return Number(/^NSpid:\t\d+\t(\d+)/m.exec(status)?.[1] ?? 0);
  }

  /**
   * Translates a pid of the node's namespace to the agent's. Returns 0 if the process has exited.
   */
  toAgent(pidOnNode: number): number {
    if (!this.sandbox.hasPidNamespace || pidOnNode === 0) return pidOnNode;
    if (!isAlive(this.known.get(pidOnNode))) {
      this.known = new Map(this.list().map((id) => [this.toNode(id.pid), id]));
    }
    return this.known.get(pidOnNode)?.pid ?? 0;
  }
}
