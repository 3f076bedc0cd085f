import type { ChildProcess } from "node:child_process";
import type { Clock, Timer } from "@flotilla/base";
import { readStat } from "@flotilla/process/proc.ts";

/** A killed worker, usually OOM-killed, is restarted after this delay, as in stress-ng. */
const RESTART_DELAY_MS = 1000;
/** The duty cycle period of a worker whose load is below 100%. */
const PERIOD_MS = 100;

/** Supervises a process that consumes CPU or memory. */
export class Worker {
  kills = 0;
  private readonly clock: Clock;
  private readonly start: () => ChildProcess;
  private readonly load: number;
  private process: ChildProcess;
  private restartTimer: Timer | undefined;
  private pauseTimer: Timer | undefined;
  private readonly period: Timer | undefined;
  private isStopped = false;
  /** The CPU time of previous processes, and the last reading for the current one. */
  private previousTicks = 0;
  private currentTicks = 0;

  /**
   * Starts the process, and its duty cycle if `load` is less than 1.
   * @param load the fraction of time for which the process runs, from 0 to 1
   */
  constructor(clock: Clock, start: () => ChildProcess, load: number) {
    this.clock = clock;
    this.start = start;
    this.load = load;
    this.process = this.spawn();
    if (load < 1) this.period = clock.setInterval(() => this.runDutyCycle(), PERIOD_MS);
  }

  usage(): { cpuTicks: number; memoryPages: number } {
    const stat = readStat(this.process.pid ?? 0);
    this.currentTicks = Math.max(this.currentTicks, stat?.cpuTicks ?? 0);
    return { cpuTicks: this.previousTicks + this.currentTicks, memoryPages: stat?.rssPages ?? 0 };
  }

  stop(): void {
    this.isStopped = true;
    for (const timer of [this.restartTimer, this.pauseTimer, this.period]) timer?.cancel();
    this.process.kill("SIGKILL");
  }

  private spawn(): ChildProcess {
    const child = this.start();
    child.once("error", () => {}); // no `exit` event follows; the fault then reports no effect
    child.once("exit", (_code, signal) => {
      if (this.isStopped) return;
      if (signal === "SIGKILL") this.kills += 1; // otherwise it failed to start, which is no effect
      this.previousTicks += this.currentTicks;
      this.currentTicks = 0;
      this.restartTimer = this.clock.setTimeout(() => {
        this.process = this.spawn();
      }, RESTART_DELAY_MS);
    });
    return child;
  }

  private runDutyCycle(): void {
    if (this.load > 0) this.process.kill("SIGCONT");
    this.pauseTimer = this.clock.setTimeout(
      () => this.process.kill("SIGSTOP"),
      PERIOD_MS * this.load,
    );
  }
}
