import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import type { Clock, Timer } from "@flotilla/base";
import { UsageError } from "@flotilla/control/errors.ts";
import type { AgentReport, AgentTask } from "@flotilla/rpc/control/agent";

export interface FaultAgentPorts {
  clock: Clock;
  /** Returns the command line that runs the agent in the network between the machines. */
  command: () => readonly string[];
  env: Record<string, string>;
}

/** A fault that the agent carries out. */
export interface CarriedFault {
  readonly report: Pick<AgentReport, "struck" | "text">;
  /** Whether the fault has ended, for example because the agent has died. */
  readonly isOver: boolean;
  /** Resolves when the fault was taken back. */
  stop(): Promise<void>;
}

/** The agent ends when nobody has needed it for this time. */
const KEEP_MS = 60_000;
/** A busy machine may need seconds to start the agent. */
const START_MS = 15_000;
/** Time that the agent gets to take a fault back. The kernel does the same when the agent is killed. */
const STOP_MS = 3000;

/**
 * The process that carries out faults of networks, requests and load. It runs already when an experiment begins, because a new process
 * needs seconds on a busy machine. It ends when flotillad ends, which holds its standard input, and all faults end with it.
 */
export class FaultAgent {
  private readonly ports: FaultAgentPorts;
  private process: ChildProcess | undefined;
  private readonly faults = new Map<string, Carried>();
  private unused: Timer | undefined;

  constructor(ports: FaultAgentPorts) {
    this.ports = ports;
  }

  /** Keeps the agent ready for the next minute. Resolves when it has started, or can't. */
  async prepare(): Promise<void> {
    const agent = this.start();
    this.endLater();
    // Its first output says that it waits for tasks.
    if (agent.stdout!.readableDidRead) return;
    // If it can't be started, the first fault that needs it reports why.
    await Promise.allSettled([Promise.race([once(agent.stdout!, "data"), once(agent, "close")])]);
  }

  /** Resolves when the fault takes effect. @throws UsageError if it can't */
  async begin(task: AgentTask): Promise<CarriedFault> {
    const fault = new Carried(() => this.end(task.id));
    this.faults.set(task.id, fault);
    await this.send(task, START_MS, fault.began.promise);
    return fault;
  }

  private async end(id: string): Promise<void> {
    const fault = this.faults.get(id);
    if (fault) await this.send({ id, kind: undefined }, STOP_MS, fault.ended.promise);
  }

  /** Sends a task, and kills the agent if it isn't done in time. */
  private async send(task: AgentTask, limit_ms: number, done: Promise<void>): Promise<void> {
    const agent = this.start();
    agent.stdin!.write(`${JSON.stringify(task)}\n`);
    const late = this.ports.clock.setTimeout(() => agent.kill("SIGKILL"), limit_ms);
    await done.finally(() => late.cancel());
  }

  private start(): ChildProcess {
    if (this.process) return this.process;
    const [command, ...args] = this.ports.command();
    const agent = spawn(command!, args, { stdio: ["pipe", "pipe", "ignore"], env: this.ports.env });
    this.process = agent;
    agent.stdin.on("error", () => {}); // the agent has ended, and the event `close` reports it
    createInterface(agent.stdout).on("line", (line) => {
      if (line !== "") this.hear(JSON.parse(line));
    });
    const gone = (why: string) => {
      if (this.process !== agent) return;
      this.process = undefined;
      for (const [id, fault] of this.faults) this.over(id, fault, new Error(`the process of the fault ended with ${why}`));
    };
    agent.once("error", (error) => gone(error.message));
    agent.once("close", (code, signal) => gone(String(code ?? signal)));
    return agent;
  }

  private hear(report: AgentReport): void {
    const fault = this.faults.get(report.id);
    if (!fault) return;
    if (report.problem) return this.over(report.id, fault, new UsageError(report.problem));
    fault.report = report;
    if (report.ended) this.over(report.id, fault, new Error("the fault was taken back"));
    else fault.began.resolve();
  }

  private over(id: string, fault: Carried, why: Error): void {
    this.faults.delete(id);
    fault.isOver = true;
    fault.began.reject(why);
    fault.ended.resolve();
    this.endLater();
  }

  private endLater(): void {
    this.unused?.cancel();
    this.unused = this.ports.clock.setTimeout(() => {
      if (this.faults.size > 0) return;
      this.process?.stdin?.end();
      this.process = undefined;
    }, KEEP_MS);
  }
}

class Carried implements CarriedFault {
  readonly began = Promise.withResolvers<void>();
  readonly ended = Promise.withResolvers<void>();
  report: CarriedFault["report"] = { struck: 0, text: "" };
  isOver = false;
  readonly stop: () => Promise<void>;

  constructor(stop: () => Promise<void>) {
    this.stop = stop;
    this.began.promise.catch(() => {}); // prevents an unhandled rejection; the caller that waits for `began` gets the same error
  }
}
