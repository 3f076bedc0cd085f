import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import type { Clock, Timer } from "@flotilla/base";
import { UsageError } from "@flotilla/control/errors.ts";
import type { AgentReport, AgentTask } from "@flotilla/rpc/control/agent";

export interface FaultAgentDeps {
  clock: Clock;
  /** Returns the command line that runs the agent in the node network. */
  command: () => readonly string[];
  env: Record<string, string>;
}

/** A fault that is running in the agent. */
export interface RunningFault {
  readonly report: Pick<AgentReport, "hits" | "text">;
  /** Whether the fault has stopped, for example because the agent crashed. */
  readonly isStopped: boolean;
  /** Reverts the fault, and resolves when that is done. */
  stop(): Promise<void>;
}

/** The agent exits after being idle for this long. */
const IDLE_TIMEOUT_MS = 60_000;
/**
 * The timeout for injecting a fault. It includes starting the agent, which can take seconds on a
 * loaded host.
 */
const START_TIMEOUT_MS = 15_000;
/** Timeout for reverting a fault. After that the agent is killed, and the kernel reverts it. */
const STOP_TIMEOUT_MS = 3000;

/**
 * The process that implements network, HTTP and stress faults. It is started before an experiment,
 * because spawning it takes seconds on a loaded host. This process holds its stdin, so the fault
 * agent and all its faults stop when this one exits.
 */
export class FaultAgent {
  private readonly deps: FaultAgentDeps;
  private process: ChildProcess | undefined;
  private readonly faults = new Map<string, TrackedFault>();
  private idleTimer: Timer | undefined;

  constructor(deps: FaultAgentDeps) {
    this.deps = deps;
  }

  /**
   * Starts the agent and keeps it warm for the next minute. Resolves when it is ready or has failed
   * to start.
   */
  async prepare(): Promise<void> {
    const agent = this.start();
    this.resetIdleTimer();
    // Its first output signals readiness.
    if (agent.stdout!.readableDidRead) return;
    // If it can't be started, the first fault that needs it reports why.
    await Promise.allSettled([Promise.race([once(agent.stdout!, "data"), once(agent, "close")])]);
  }

  /**
   * Sends a task to the agent, and resolves when its fault takes effect.
   * @throws UsageError if the agent can't inject the fault
   */
  async inject(task: AgentTask): Promise<RunningFault> {
    const fault = new TrackedFault(() => this.revert(task.id));
    this.faults.set(task.id, fault);
    await this.send(task, START_TIMEOUT_MS, fault.started.promise);
    return fault;
  }

  private async revert(id: string): Promise<void> {
    const fault = this.faults.get(id);
    if (fault) await this.send({ id, kind: undefined }, STOP_TIMEOUT_MS, fault.stopped.promise);
  }

  /** Sends a task, and kills the agent on timeout. */
  private async send(task: AgentTask, timeoutMs: number, done: Promise<void>): Promise<void> {
    const agent = this.start();
    agent.stdin!.write(`${JSON.stringify(task)}\n`);
    const timeout = this.deps.clock.setTimeout(() => agent.kill("SIGKILL"), timeoutMs);
    await done.finally(() => timeout.cancel());
  }

  private start(): ChildProcess {
    if (this.process) return this.process;
    const [command, ...args] = this.deps.command();
    const agent = spawn(command!, args, { stdio: ["pipe", "pipe", "ignore"], env: this.deps.env });
    this.process = agent;
    agent.stdin.on("error", () => {}); // the agent has exited, which the `close` event reports
    createInterface(agent.stdout).on("line", (line) => {
      if (line !== "") this.handleReport(JSON.parse(line));
    });
    const onExit = (why: string) => {
      if (this.process !== agent) return;
      this.process = undefined;
      for (const [id, fault] of this.faults) {
        this.finish(id, fault, new Error(`the fault agent exited with ${why}`));
      }
    };
    agent.once("error", (error) => onExit(error.message));
    agent.once("close", (code, signal) => onExit(String(code ?? signal)));
    return agent;
  }

  private handleReport(report: AgentReport): void {
    const fault = this.faults.get(report.id);
    if (!fault) return;
    if (report.problem) return this.finish(report.id, fault, new UsageError(report.problem));
    fault.report = report;
    if (report.ended) {
      this.finish(report.id, fault, new Error("the fault was reverted"));
    } else {
      fault.started.resolve();
    }
  }

  private finish(id: string, fault: TrackedFault, why: Error): void {
    this.faults.delete(id);
    fault.isStopped = true;
    fault.started.reject(why);
    fault.stopped.resolve();
    this.resetIdleTimer();
  }

  private resetIdleTimer(): void {
    this.idleTimer?.cancel();
    this.idleTimer = this.deps.clock.setTimeout(() => {
      if (this.faults.size > 0) return;
      this.process?.stdin?.end();
      this.process = undefined;
    }, IDLE_TIMEOUT_MS);
  }
}

class TrackedFault implements RunningFault {
  readonly started = Promise.withResolvers<void>();
  readonly stopped = Promise.withResolvers<void>();
  report: RunningFault["report"] = { hits: 0, text: "" };
  isStopped = false;
  readonly stop: () => Promise<void>;

  constructor(stop: () => Promise<void>) {
    this.stop = stop;
    // prevents an unhandled rejection; the caller that awaits `started` gets the same error
    this.started.promise.catch(() => {});
  }
}
