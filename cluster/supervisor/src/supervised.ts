import { type ChildProcess, spawn } from "node:child_process";
import { closeSync, openSync } from "node:fs";
import { Backoff, type Clock, type Logger, type Random, type Timer } from "@flotilla/base";
import { isAlive, type ProcessId, readStat, signal } from "@flotilla/process/proc.ts";
import { ownerLabel } from "./owner.ts";
import { type ProcessRecord, readRecord, writeRecord } from "./record.ts";
import { programOf } from "./shell-wrapper.ts";

export interface ProcessSpec {
  /** The program's name, for logs: "kubelet", "relay". */
  component: string;
  /** Returns the command line. It is called at every start, because the command that enters a machine may change. */
  argv: () => string[];
  env: Record<string, string>;
  logFile: string;
  recordFile: string;
  /** Opens a file descriptor that the process gets as number 3. It is released here once the process has it. */
  inherit?: () => Promise<InheritedDescriptor>;
  /** Is called with the number of each new process as soon as it exists. */
  started?: (pid: number) => void;
}

export interface InheritedDescriptor {
  fd: number;
  release(): void;
}

type State =
  /** This flotillad has neither started nor stopped it yet. It may run since an earlier one. */
  | { kind: "untouched" }
  | { kind: "stopped" }
  | { kind: "running"; record: ProcessRecord; since_ms: number; watch: Timer | undefined }
  | { kind: "waiting"; timer: Timer }
  | { kind: "opening" };

const ADOPTED_POLL_MS = 100;
const STABLE_MS = 10_000;
const EXIT_POLL_MS = 10;

/**
 * Keeps one process running and restarts it when it ends. The process goes on if flotillad itself dies.
 *
 * Owns the process's record file. Invariants:
 * 1. At most one process runs per record file.
 * 2. The process is detached and writes to a log file of its own, so it doesn't notice the end of flotillad. The next
 *    flotillad finds it by the pid and start time in the record, and adopts it.
 */
export class Supervised {
  readonly spec: ProcessSpec;
  private state: State = { kind: "untouched" };
  private restarts = 0;
  private readonly backoff: Backoff;
  private readonly clock: Clock;
  private readonly log: Logger;

  constructor(spec: ProcessSpec, ports: { clock: Clock; random: Random; log: Logger }) {
    this.spec = spec;
    this.clock = ports.clock;
    this.log = ports.log.with({ process: spec.component });
    this.backoff = new Backoff({ initial_ms: 50, max_ms: 5000 }, ports.random);
  }

  /** Starts the process, or adopts it if it runs already. @throws Node's system error if nobody can tell whether it runs */
  start(): void {
    if (this.state.kind !== "stopped" && this.state.kind !== "untouched") return;
    const record = readRecord(this.spec.recordFile);
    this.restarts = record?.restarts ?? 0;
    if (record && isAlive(record)) this.adopt(record);
    else this.spawn();
  }

  /** The program's process. */
  get process(): ProcessId | undefined {
    if (this.state.kind === "untouched") {
      const record = readRecord(this.spec.recordFile);
      this.restarts = record?.restarts ?? 0;
      return record && isAlive(record) ? programOf(record) : undefined;
    }
    return this.state.kind === "running" && isAlive(this.state.record) ? programOf(this.state.record) : undefined;
  }

  /** Whether a process runs that an earlier flotillad has started. */
  adoptable(): boolean {
    return isAlive(readRecord(this.spec.recordFile));
  }

  get restartCount(): number {
    return this.restarts;
  }

  /** Ends the process and doesn't restart it. It is killed if it hasn't ended `grace_ms` after it got the signal. */
  async stop(grace_ms: number, by?: NodeJS.Signals): Promise<void> {
    if (this.state.kind === "untouched" && this.adoptable()) this.start();
    const state = this.state;
    this.state = { kind: "stopped" };
    if (state.kind === "waiting") state.timer.cancel();
    if (state.kind !== "running") return;
    state.watch?.cancel();
    const program = programOf(state.record);
    await endProcess(this.clock, program, grace_ms, by);
    // The shell ends by itself after its program.
    if (program !== state.record) await endProcess(this.clock, state.record, grace_ms);
  }

  /** Ends the process and starts it again at once, without the usual delay. */
  async restart(grace_ms: number): Promise<void> {
    const running = this.process;
    await this.stop(grace_ms);
    if (running) this.restarts++;
    this.backoff.reset(this.spec.component);
    this.spawn();
  }

  private adopt(record: ProcessRecord): void {
    this.log.info("adopted", { pid: record.pid });
    const watch = this.clock.setInterval(() => {
      if (!isAlive(record)) this.ended(record, watch);
    }, ADOPTED_POLL_MS);
    this.state = { kind: "running", record, since_ms: this.clock.monotonic(), watch };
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
        this.log.error("could not open what it inherits", { error });
        if (this.state === opening) this.again();
      },
    );
  }

  private launch(inherited?: number): void {
    try {
      const child = this.startProcess(inherited);
      const record = child.pid === undefined ? undefined : this.note(child.pid);
      if (!record) return this.again();
      this.state = { kind: "running", record, since_ms: this.clock.monotonic(), watch: undefined };
      child.once("exit", (code, why) => {
        this.log.debug("exited", { pid: record.pid, code, signal: why });
        this.ended(record, undefined);
      });
    } catch (error) {
      // The host may lack memory, file descriptors, process numbers or disk space. That can pass, so try again later.
      this.log.error("could not start", { error });
      this.again();
    }
  }

  private startProcess(inherited?: number): ChildProcess {
    const log = openLog(this.spec.logFile);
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

  /** Records a new process, or kills it if that fails: without a record the next flotillad wouldn't find it and start a second one. */
  private note(pid: number): ProcessRecord | undefined {
    let record: ProcessRecord | undefined;
    try {
      record = writeRecord(this.spec.recordFile, pid, this.restarts);
      return record;
    } finally {
      if (!record) process.kill(pid, "SIGKILL");
    }
  }

  private ended(record: ProcessRecord, watch: Timer | undefined): void {
    watch?.cancel();
    if (this.state.kind !== "running" || this.state.record !== record) return;
    if (this.clock.monotonic() - this.state.since_ms > STABLE_MS) this.backoff.reset(this.spec.component);
    this.again();
  }

  private again(): void {
    const delay_ms = this.backoff.next(this.spec.component);
    this.restarts++;
    this.log.info("restarting", { delay_ms, restarts: this.restarts });
    this.state = { kind: "waiting", timer: this.clock.setTimeout(() => this.spawn(), delay_ms) };
  }
}

/** Opens the log file. If the disk is full and the file doesn't exist yet, the process runs without a log. */
function openLog(file: string): number | "ignore" {
  try {
    return openSync(file, "a");
  } catch {
    return "ignore"; // no problem with the log is a reason not to run
  }
}

/** Whether a process was stopped by a signal, and can go on. */
export const isPaused = (id: ProcessId): boolean => readStat(id.pid)?.state === "T";

/** Sends a signal, and SIGKILL after `grace_ms`. Resolves when the process has ended. */
export async function endProcess(
  clock: Clock,
  id: ProcessRecord | { pid: number; start_ticks: string },
  grace_ms: number,
  by: NodeJS.Signals = "SIGTERM",
): Promise<void> {
  if (grace_ms > 0) signal(id, by);
  const end_ms = clock.monotonic() + grace_ms;
  while (isAlive(id)) {
    if (clock.monotonic() >= end_ms) signal(id, "SIGKILL");
    await new Promise<void>((resolve) => clock.setTimeout(resolve, EXIT_POLL_MS));
  }
}
