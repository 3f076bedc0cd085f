import { type ChildProcess, spawn } from "node:child_process";
import { closeSync, constants, openSync } from "node:fs";
import { dirname } from "node:path";
import { Backoff, type Clock, type Logger, type Random, type Timer, waitFor } from "@flotilla/base";
import { isAlive, type ProcessId, readStat, signal } from "@flotilla/process/proc.ts";
import { makeNodeDirectory } from "./node-directory.ts";
import { ownerLabel } from "./owner.ts";
import { type ProcessRecord, readRecord, writeRecord } from "./record.ts";
import { wrappedProcess } from "./shell-wrapper.ts";

export interface ProcessSpec {
  /** The component's name, for logs: "kubelet", "relay". */
  component: string;
  /**
   * Returns the command line. Called on every start, because the prefix that enters a node may
   * change.
   */
  argv: () => string[];
  env: Record<string, string>;
  logFile: string;
  recordFile: string;
  /** The node's "/" if the log is one of a node's files, whose symlinks must not be followed. */
  nodeRoot?: string | undefined;
  /**
   * Opens a file descriptor that the process inherits as fd 3. It is released here after the spawn.
   */
  inherit?: () => Promise<InheritedDescriptor>;
  /** Called with the pid of each new process. */
  started?: (pid: number) => void;
}

export interface InheritedDescriptor {
  fd: number;
  release(): void;
}

type State =
  /** Not yet started or stopped by this flotillad. A previous one may have left it running. */
  | { kind: "untouched" }
  | { kind: "stopped" }
  | { kind: "running"; record: ProcessRecord; sinceMs: number; watch: Timer | undefined }
  | { kind: "waiting"; timer: Timer }
  | { kind: "opening" };

const ADOPTED_POLL_MS = 100;
const STABLE_MS = 10_000;
const EXIT_POLL_MS = 10;

/**
 * Keeps one process running, restarting it with backoff when it exits. The process survives a crash
 * of flotillad.
 *
 * Owns the process's record file. Invariants:
 * 1. At most one process runs per record file.
 * 2. The process is detached and has its own log file, so it is unaffected when flotillad exits.
 *    The next flotillad finds it by the pid and start time in the record, and adopts it.
 */
export class Supervised {
  readonly spec: ProcessSpec;
  private state: State = { kind: "untouched" };
  private restarts = 0;
  private readonly backoff: Backoff;
  private readonly clock: Clock;
  private readonly log: Logger;

  constructor(spec: ProcessSpec, deps: { clock: Clock; random: Random; log: Logger }) {
    this.spec = spec;
    this.clock = deps.clock;
    this.log = deps.log.with({ process: spec.component });
    this.backoff = new Backoff({ initialMs: 50, maxMs: 5000 }, deps.random);
  }

  /**
   * Starts the process, or adopts it if it is already running.
   * @throws Node's system error if the record can't be read
   */
  start(): void {
    if (this.state.kind !== "stopped" && this.state.kind !== "untouched") return;
    const record = readRecord(this.spec.recordFile);
    this.restarts = record?.restarts ?? 0;
    if (record && isAlive(record)) {
      this.adopt(record);
    } else {
      this.spawn();
    }
  }

  /** Returns the running process, without its shell wrapper. */
  get process(): ProcessId | undefined {
    if (this.state.kind === "untouched") {
      const record = readRecord(this.spec.recordFile);
      this.restarts = record?.restarts ?? 0;
      return record && isAlive(record) ? wrappedProcess(record) : undefined;
    }
    return this.state.kind === "running" && isAlive(this.state.record)
      ? wrappedProcess(this.state.record)
      : undefined;
  }

  /** Returns whether a process started by a previous flotillad is running. */
  adoptable(): boolean {
    return isAlive(readRecord(this.spec.recordFile));
  }

  /** Returns whether the process has exited and will be started again. */
  get isRestarting(): boolean {
    return this.state.kind !== "stopped" && this.state.kind !== "untouched" && !this.process;
  }

  get restartCount(): number {
    return this.restarts;
  }

  /**
   * Stops the process without restarting it. It is killed if it hasn't exited `graceMs` after the
   * signal.
   */
  async stop(graceMs: number, stopSignal?: NodeJS.Signals): Promise<void> {
    if (this.state.kind === "untouched" && this.adoptable()) this.start();
    const state = this.state;
    this.state = { kind: "stopped" };
    if (state.kind === "waiting") state.timer.cancel();
    if (state.kind !== "running") return;
    state.watch?.cancel();
    const wrapped = wrappedProcess(state.record);
    await terminateProcess(this.clock, wrapped, graceMs, stopSignal);
    // The shell wrapper exits after its child.
    if (wrapped !== state.record) await terminateProcess(this.clock, state.record, graceMs);
  }

  /** Restarts the process immediately, without backoff. */
  async restart(graceMs: number): Promise<void> {
    const running = this.process;
    await this.stop(graceMs);
    if (running) this.restarts++;
    this.backoff.reset(this.spec.component);
    this.spawn();
  }

  private adopt(record: ProcessRecord): void {
    this.log.info("adopted", { pid: record.pid });
    const watch = this.clock.setInterval(() => {
      if (!isAlive(record)) this.onExit(record, watch);
    }, ADOPTED_POLL_MS);
    this.state = { kind: "running", record, sinceMs: this.clock.monotonic(), watch };
  }

  private spawn(): void {
    if (!this.spec.inherit) {
      this.launch();
      return;
    }
    const opening: State = { kind: "opening" };
    this.state = opening;
    this.spec.inherit().then(
      (inherited) => {
        if (this.state === opening) this.launch(inherited.fd);
        inherited.release();
      },
      (error) => {
        this.log.error("could not open the inherited file descriptor", { error });
        if (this.state === opening) this.scheduleRestart();
      },
    );
  }

  private launch(inherited?: number): void {
    try {
      const child = this.startProcess(inherited);
      const record = child.pid === undefined ? undefined : this.record(child.pid);
      if (!record) return this.scheduleRestart();
      this.state = { kind: "running", record, sinceMs: this.clock.monotonic(), watch: undefined };
      child.once("exit", (code, why) => {
        this.log.debug("exited", { pid: record.pid, code, signal: why });
        this.onExit(record, undefined);
      });
    } catch (error) {
      // The host may be out of memory, file descriptors, pids or disk space. That can be transient,
      // so retry.
      this.log.error("could not start", { error });
      this.scheduleRestart();
    }
  }

  private startProcess(inherited?: number): ChildProcess {
    const log = openLog(this.spec);
    try {
      const [command, ...args] = this.spec.argv();
      const child = spawn(command!, args, {
        detached: true,
        env: { ...this.spec.env, ...ownerLabel(this.spec.recordFile) },
        cwd: "/",
        stdio: ["ignore", log, log, ...(inherited === undefined ? [] : [inherited])],
      });
      child.on("error", (error) => this.log.error("could not start", { error }));
      child.unref();
      if (child.pid !== undefined) this.spec.started?.(child.pid);
      return child;
    } finally {
      if (log !== "ignore") closeSync(log);
    }
  }

  /**
   * Records a new process, or kills it if that fails: without a record the next flotillad wouldn't
   * find it and start a second one.
   */
  private record(pid: number): ProcessRecord | undefined {
    let record: ProcessRecord | undefined;
    try {
      record = writeRecord(this.spec.recordFile, pid, this.restarts);
      return record;
    } finally {
      if (!record) process.kill(pid, "SIGKILL");
    }
  }

  private onExit(record: ProcessRecord, watch: Timer | undefined): void {
    watch?.cancel();
    if (this.state.kind !== "running" || this.state.record !== record) return;
    if (this.clock.monotonic() - this.state.sinceMs > STABLE_MS) {
      this.backoff.reset(this.spec.component);
    }
    this.scheduleRestart();
  }

  private scheduleRestart(): void {
    const delayMs = this.backoff.next(this.spec.component);
    this.restarts++;
    this.log.info("restarting", { delayMs, restarts: this.restarts });
    this.state = { kind: "waiting", timer: this.clock.setTimeout(() => this.spawn(), delayMs) };
  }
}

/**
 * Opens the log file. If the disk is full and the file doesn't exist yet, the process runs without
 * a log.
 */
function openLog({ logFile, nodeRoot }: ProcessSpec): number | "ignore" {
  const { O_APPEND, O_CREAT, O_NOFOLLOW, O_WRONLY } = constants;
  try {
    if (nodeRoot) makeNodeDirectory(nodeRoot, dirname(logFile));
    return openSync(logFile, O_WRONLY | O_APPEND | O_CREAT | (nodeRoot ? O_NOFOLLOW : 0));
  } catch {
    return "ignore"; // logging problems must not prevent startup
  }
}

/** Returns whether a process is stopped by a signal (state T). */
export const isPaused = (id: ProcessId): boolean => readStat(id.pid)?.state === "T";

/** Sends a signal, then SIGKILL after `graceMs`. Resolves when the process has exited. */
export async function terminateProcess(
  clock: Clock,
  id: ProcessRecord | { pid: number; startTicks: string },
  graceMs: number,
  stopSignal: NodeJS.Signals = "SIGTERM",
): Promise<void> {
  if (graceMs > 0) signal(id, stopSignal);
  await waitFor(clock, { intervalMs: EXIT_POLL_MS }, ({ waitedMs }) => {
    if (!isAlive(id)) return true;
    if (waitedMs >= graceMs) signal(id, "SIGKILL");
    return false;
  });
}
