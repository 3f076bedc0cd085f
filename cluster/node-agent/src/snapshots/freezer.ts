import { readdirSync, readFileSync, rmSync } from "node:fs";
import { type Clock, type Logger, Mutex, untilAborted, waitFor } from "@flotilla/base";
import { replaceVolatileFile } from "@flotilla/process";
import { readOptionalJson } from "@flotilla/process/optional-json.ts";
import {
  commandLine,
  isAlive,
  type ProcessId,
  parseStat,
  readStat,
  signal,
} from "@flotilla/process/proc.ts";
import { type DockerConfig, NodeStatus_Power } from "@flotilla/rpc/node";
import { createDocker, eachContainer, inspect, isPaused } from "@flotilla/supervisor";
import type { Node } from "../node/node.ts";
import { findComponents } from "../node/signals.ts";

const POLL_INTERVAL_MS = 2;
/**
 * A process that is blocked in the kernel for this long, such as on NFS, counts as stopped. It
 * stops before it runs its own code again.
 */
const BLOCKED_MS = 1000;
const TIMEOUT_MS = 30_000;
/**
 * Matches the tools that the kubelet runs on a volume's image, which must not be mounted before
 * they have finished.
 */
const IMAGE_TOOL = /^(e2fsck|resize2fs|mount)\0/;

/** The record of the processes and containers that have to be resumed. */
interface Frozen {
  /** The stopped processes, with parents before their children. */
  processes: ProcessId[];
  docker?: DockerConfig | undefined;
}

/**
 * Stops all processes of a node with SIGSTOP, which also works without cgroups. Owns the file
 * `record`. Invariants:
 * 1. A process is in the record before it is stopped, so the next agent resumes it if this one is
 *    killed.
 * 2. A process that somebody else has stopped stays stopped.
 * 3. Parents are stopped before their children, and resumed after them. Otherwise shells and
 *    nsenter(1) would notice and react.
 */
export class Freezer {
  private readonly record: string;
  private readonly deps: { clock: Clock; log: Logger };
  private readonly mutex = new Mutex();

  constructor(record: string, deps: { clock: Clock; log: Logger }) {
    this.record = record;
    this.deps = deps;
  }

  /**
   * Freezes the node, calls `onFrozen`, and thaws it when the signal aborts.
   * @throws Error if it can't be frozen
   */
  freezeUntil(
    released: AbortSignal,
    node: Node,
    exceptComponents: readonly string[],
    onFrozen: () => void,
  ): Promise<void> {
    return this.mutex.runExclusive(async () => {
      try {
        if (node.power.state === NodeStatus_Power.ON) await this.freezeNode(node, exceptComponents);
        onFrozen();
        await untilAborted(released);
      } finally {
        await this.thaw();
      }
    });
  }

  /** Resumes the recorded processes and containers, and deletes the record. */
  async thaw(): Promise<void> {
    const { processes = [], docker: config } = readOptionalJson<Frozen>(this.record) ?? {};
    if (config) {
      const docker = createDocker(config.endpoint);
      await eachContainer({ ...this.deps, docker }, config.labels, (id) => docker.unpause(id));
    }
    for (const id of processes.toReversed()) signal(id, "SIGCONT");
    rmSync(this.record, { force: true });
  }

  private async freezeNode(node: Node, exceptComponents: readonly string[]): Promise<void> {
    const excludedPids = (await findComponents(node, exceptComponents)).map(({ main }) => main.pid);
    const list = () => node.power.allProcesses().filter(({ pid }) => !excludedPids.includes(pid));
    const processes = await this.freeze(list, node.services.find("kubelet")?.process?.pid);
    const config = node.config.docker;
    if (!config) return;
    this.save({ processes, docker: config });
    const docker = createDocker(config.endpoint);
    for (const id of await docker.ids(config.labels)) await docker.pause(id);
  }

  /**
   * Stops processes until `list` has no new ones, and returns those that it has stopped.
   * @param kubelet the kubelet's pid
   */
  async freeze(list: () => ProcessId[], kubelet?: number): Promise<ProcessId[]> {
    const deadlineMs = this.deps.clock.monotonic() + TIMEOUT_MS;
    const stopped: ProcessId[] = [];
    const first = list();
    const seen = new Set(first.filter(isPaused).map(({ pid }) => pid));
    const unseen = (all: readonly ProcessId[]) => all.filter(({ pid }) => !seen.has(pid));
    for (let pending = unseen(first); pending.length > 0; pending = unseen(list())) {
      for (const generation of generations(pending)) {
        const tools = generation.filter(
          ({ pid }) => readStat(pid)?.ppid === kubelet && IMAGE_TOOL.test(commandLine(pid)),
        );
        await this.waitForAll(tools, (id) => !isAlive(id), deadlineMs);
        stopped.push(...generation);
        this.save({ processes: stopped });
        for (const id of generation) signal(id, "SIGSTOP");
        await this.waitForAll(generation, hasStopped, deadlineMs);
      }
      for (const { pid } of pending) seen.add(pid);
    }
    return stopped;
  }

  private async waitForAll(
    all: ProcessId[],
    isDone: (id: ProcessId, waitedMs: number) => boolean,
    deadlineMs: number,
  ): Promise<void> {
    const { clock } = this.deps;
    let pending = all;
    const polling = { timeoutMs: deadlineMs - clock.monotonic(), intervalMs: POLL_INTERVAL_MS };
    await waitFor(clock, polling, ({ waitedMs }) => {
      pending = pending.filter((id) => !isDone(id, waitedMs));
      return pending.length === 0;
    });
    // The deadline also applies if all are done, because new processes may keep appearing.
    if (pending.length > 0 || clock.monotonic() > deadlineMs) {
      throw new Error(`the node's processes did not stop within ${TIMEOUT_MS / 1000} s`);
    }
  }

  private save(frozen: Frozen): void {
    replaceVolatileFile(this.record, JSON.stringify(frozen));
  }
}

/** Groups processes so that each comes in a later group than its parent. */
function generations(all: readonly ProcessId[]): ProcessId[][] {
  const parents = new Map(all.map(({ pid }) => [pid, readStat(pid)?.ppid ?? 0]));
  const getDepth = (pid: number): number => {
    let depth = 0;
    for (let at = parents.get(pid); at !== undefined && depth <= all.length; at = parents.get(at)) {
      depth++;
    }
    return depth;
  };
  return [...Map.groupBy(all, ({ pid }) => getDepth(pid))]
    .sort(([a], [b]) => a - b)
    .map(([, generation]) => generation);
}

/**
 * Returns whether no thread of a process can still be in a system call that writes. The state
 * letters are defined in proc(5).
 */
function hasStopped(id: ProcessId, waitedMs: number): boolean {
  const states = waitedMs < BLOCKED_MS ? "TtZX" : "TtZXD";
  const threads = (isAlive(id) && inspect(() => readdirSync(`/proc/${id.pid}/task`))) || [];
  return threads.every((thread) => {
    const stat = parseStat(
      inspect(() => readFileSync(`/proc/${id.pid}/task/${thread}/stat`, "utf8")) ?? "",
    );
    return !stat || states.includes(stat.state);
  });
}
