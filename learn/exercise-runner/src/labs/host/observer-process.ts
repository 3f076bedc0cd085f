import { type ChildProcess, spawn } from "node:child_process";
import { closeSync, openSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { isAlive, type ProcessId, readStat } from "@flotilla/process/proc.ts";
import { readSavedFile } from "@flotilla/process/read-input.ts";
import { replaceVolatileFile } from "@flotilla/process/replace-file.ts";
import type { HostConfig } from "../config.ts";
import { LabError } from "../errors.ts";
import type { ObserverReport } from "../lab/environment.ts";

interface SavedReport {
  observer: ProcessId;
  report: ObserverReport;
}

/** Runs a lab's observer as a process of its own, `flotilla lab observe`, and reads its reports. */
export class ObserverProcess {
  private readonly config: Pick<HostConfig, "flotilla" | "cluster" | "home" | "env">;
  private readonly reportFile: string;
  private readonly logFile: string;
  /** The observer that this process has started, until it has exited. */
  private child: ChildProcess | undefined;
  private failure: string | undefined;

  /** @param dir the cluster's lab state directory */
  constructor(dir: string, config: ObserverProcess["config"]) {
    this.config = config;
    this.reportFile = join(dir, "observer.json");
    this.logFile = join(dir, "observer.log");
  }

  /**
   * Starts an observer unless one is running. If two commands do so at once, one of the two
   * observers exits.
   * @throws LabError if the observer that this process has started before has failed
   */
  start(): void {
    const { failure } = this;
    this.failure = undefined;
    if (failure !== undefined) throw new LabError((messages) => messages.observerFailed(failure));
    if (this.child || this.readReport()) return;

    const { flotilla, cluster, home, env } = this.config;
    const [executable, ...args] = [...flotilla, "--name", cluster, "lab", "observe"];
    const log = openSync(this.logFile, "w");
    // In a session of its own, it survives Ctrl-C and the terminal.
    this.child = spawn(executable, args, {
      detached: true,
      stdio: ["ignore", log, log],
      cwd: "/",
      env: { ...env, FLOTILLA_HOME: home },
    });
    closeSync(log);
    this.child.unref();
    this.child.once("error", (error) => this.exited(error.message));
    this.child.once("exit", (code) =>
      this.exited(code ? readFileSync(this.logFile, "utf8").trim() : undefined),
    );
  }

  private exited(failure: string | undefined): void {
    this.child = undefined;
    this.failure = failure;
  }

  /** Returns the latest report, unless its observer has exited. */
  readReport(): ObserverReport | undefined {
    const saved = readSavedFile<SavedReport>(this.reportFile, { "observer!": {}, "report!": {} });
    return saved && isAlive(saved.observer) ? saved.report : undefined;
  }

  /** Publishes a report. Only the observer calls this. */
  writeReport(report: ObserverReport): void {
    const { pid, startTicks } = readStat(process.pid)!;
    const saved: SavedReport = { observer: { pid, startTicks }, report };
    replaceVolatileFile(this.reportFile, JSON.stringify(saved));
  }
}
