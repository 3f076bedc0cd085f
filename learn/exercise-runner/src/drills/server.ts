import { Mutex, sleep } from "@flotilla/base";
import type { DrillCommand, Drills, DrillUpdate, TopicRow } from "@flotilla/exercises/drills";
import { buildResultsFile, LabError } from "../labs/core.ts";
import { dispatch, WORKING } from "./drill/commands.ts";
import type { DrillEnvironment } from "./drill/environment.ts";
import { HealthMonitor } from "./drill/health.ts";
import { DrillSession } from "./drill/session.ts";
import { describeProblem } from "./errors.ts";

const POLL_INTERVAL_MS = 500;
const PROBE_INTERVAL_MS = 1500;
/** The fields of a view that change with time alone. A UI advances them with its own clock. */
const CLOCKS = new Set(["elapsedMs", "remainingMs"]);

/**
 * Streams the state of the drills to a UI, regardless of who started them, and executes its
 * commands.
 */
export class DrillServer {
  private readonly env: DrillEnvironment;
  private readonly session: DrillSession;
  private readonly monitor: HealthMonitor;
  private readonly notify: (update: DrillUpdate) => void;
  /** Commands run in the order in which they arrive. */
  private readonly mutex = new Mutex();
  private working: Drills["working"];
  private lastSent = "";
  /**
   * The topic rows, which are cached because computing them reads all journals. They only change
   * together with the key.
   */
  private topics: { key: string; rows: TopicRow[] } | undefined;

  constructor(env: DrillEnvironment, notify: (update: DrillUpdate) => void) {
    this.env = env;
    this.session = new DrillSession(env, (notice) => notify({ notice }));
    this.monitor = new HealthMonitor(env);
    this.notify = notify;
  }

  /** Runs until the signal aborts, then waits for pending commands. */
  async run(signal: AbortSignal): Promise<void> {
    await Promise.all([this.follow(signal), this.probe(signal)]);
    await this.mutex.drained();
  }

  private async probe(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await this.monitor.probe();
      await sleep(this.env.lab.deps.clock, PROBE_INTERVAL_MS, signal);
    }
  }

  private async follow(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      if (!this.working) await this.session.refresh();
      await this.publish();
      await sleep(this.env.lab.deps.clock, POLL_INTERVAL_MS, signal);
    }
  }

  /** Queues a command. Its effect arrives as an update, and its failure as a problem. */
  execute(command: DrillCommand): void {
    void this.mutex.runExclusive(async () => {
      try {
        await this.perform(command);
        await this.publish();
      } catch (error) {
        this.notify(describeProblem(error, this.env.lab.language));
      }
    });
  }

  private async perform(command: DrillCommand): Promise<void> {
    const { lab } = this.env;
    if (command.action === "student") return lab.rememberStudent(command.name);
    if (command.action === "results") {
      const results = buildResultsFile(lab);
      if (!results) throw new LabError((messages) => messages.noResults(lab.student));
      return this.notify({ results });
    }
    this.working = WORKING[command.action];
    try {
      await this.publish();
      await dispatch(this.session, command);
    } finally {
      this.working = undefined;
    }
  }

  private async publish(): Promise<void> {
    const { lab } = this.env;
    const { student } = lab;
    const key = `${student} ${this.env.active()?.phase}`;
    if (this.topics?.key !== key) this.topics = { key, rows: await this.session.topics() };
    const active = this.env.active();
    const isPreparing = active?.phase === "preparing";
    // A process that prepares a drill is only still at it if it isn't this one, whose own work is
    // known.
    const isElsewhere = isPreparing && active.by.pid !== lab.self.pid && lab.isAlive(active.by);
    const working = this.working ?? (isElsewhere ? "preparing" : undefined);
    const drill = this.session.view();
    const drills: Drills = {
      student,
      topics: this.topics.rows,
      ...(drill && { drill }),
      ...(active?.phase === "open" && { health: this.monitor.health }),
      ...(working && { working }),
      ...(isPreparing && !working && { isIncomplete: true }),
    };
    const text = JSON.stringify(drills, (field, value) => (CLOCKS.has(field) ? undefined : value));
    if (text !== this.lastSent) this.notify({ drills });
    this.lastSent = text;
  }
}
