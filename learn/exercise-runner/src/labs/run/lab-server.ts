import { type Clock, Mutex, sleep } from "@flotilla/base";
import {
  buildLabView,
  type Classroom,
  type ClassroomUpdate,
  type Entry,
  type LabCommand,
  type LabRow,
  type LabView,
  type Language,
  type Run,
  replay,
} from "@flotilla/exercises/labs";
import { LabError } from "../errors.ts";
import { type FoundLab, findLabDir } from "../lab/catalog.ts";
import type { ActiveLab, LabEnvironment } from "../lab/environment.ts";
import { getCurrentLab, journalAt, setUpLab, tearDownLab } from "../lab/prepare.ts";
import { buildResultsFile, getProgress } from "../lab/progress.ts";
import { isObservable } from "../observe/observer.ts";
import type { Journal } from "../record/journal.ts";
import { MESSAGES } from "../words/messages.ts";
import { POLL_INTERVAL_MS } from "./progress-tracker.ts";

const DEFAULT_CLUSTER = "flotilla";

interface OpenLab {
  found: FoundLab;
  journal: Journal;
  /** The cached view, and the journal entries that it was computed from. */
  cached?: { entries: readonly Entry[]; lab: LabView };
}

/**
 * Streams the state of the labs to another process, regardless of who started them, and executes
 * its commands.
 */
export class LabServer {
  private readonly labEnv: LabEnvironment;
  private readonly clock: Clock;
  private readonly notify: (update: ClassroomUpdate) => void;
  private lastSent = "";
  private labs: LabRow[] = [];
  private open: OpenLab | undefined;
  private working: Classroom["working"];
  /** Serializes commands that change the cluster. */
  private readonly mutex = new Mutex();

  constructor(labEnv: LabEnvironment, notify: (update: ClassroomUpdate) => void) {
    this.labEnv = labEnv;
    this.clock = labEnv.deps.clock;
    this.notify = notify;
  }

  /** Runs until the signal aborts, then waits for pending cluster changes. */
  async run(signal: AbortSignal): Promise<void> {
    this.labs = getProgress(this.labEnv);
    while (!signal.aborted) {
      const current = this.labEnv.activeLab();
      if (current?.journal !== this.open?.journal.path) this.changeTo(current);
      const { open } = this;
      if (open && isObservable(current) && !isDone(open)) this.labEnv.startObserver();
      this.publish(current);
      await sleep(this.clock, POLL_INTERVAL_MS, signal);
    }
    await this.mutex.drained();
  }

  private changeTo(current: ActiveLab | undefined): void {
    this.open = current && {
      found: this.labEnv.load(current.dir),
      journal: journalAt(this.labEnv, current.journal),
    };
    this.labs = getProgress(this.labEnv);
  }

  private publish(current: ActiveLab | undefined): void {
    const { student, language } = this.labEnv;
    const preparing = current?.preparing && this.labEnv.isAlive(current.preparing);
    const working = this.working ?? (preparing ? "preparing" : undefined);
    const classroom: Classroom = {
      student,
      labs: this.labs,
      ...(this.open && { lab: cachedView(this.open, language) }),
      ...(working && { working }),
      ...(current?.preparing && !working && { isIncomplete: true }),
    };
    const text = JSON.stringify(classroom);
    if (text !== this.lastSent) this.notify({ classroom });
    this.lastSent = text;
  }

  execute(command: LabCommand): void {
    switch (command.action) {
      case "start":
        return this.change("preparing", command.action, command.lab, () =>
          this.begin(this.find(command.lab)),
        );
      case "reset":
        return this.change("preparing", command.action, "", () =>
          this.begin(getCurrentLab(this.labEnv).dir),
        );
      case "stop":
        return this.change(
          "ending",
          command.action,
          "",
          async () => void (await tearDownLab(this.labEnv)),
        );
      case "student":
        this.labEnv.rememberStudent(command.name);
        this.labs = getProgress(this.labEnv);
        return;
      case "results": {
        const { student, language } = this.labEnv;
        const results = buildResultsFile(this.labEnv);
        return this.notify(
          results ? { results } : { problem: MESSAGES[language].noResults(student) },
        );
      }
      case "answer":
        return this.record({ type: "answered", question: command.question, value: command.value });
      case "hint": {
        const step = this.open?.found.lab.spec.steps[replayRun(this.open).step];
        return step && this.record({ type: "hinted", step: step.name });
      }
    }
  }

  private record(
    entry: { type: "answered"; question: string; value: string } | { type: "hinted"; step: string },
  ): void {
    this.open?.journal.append([{ atMs: this.clock.now(), ...entry }]);
  }

  private find(query: string): string {
    const dir = findLabDir(this.labEnv.dirs, query);
    if (!dir) throw new LabError((messages) => messages.noLab(query));
    return dir;
  }

  private async begin(dir: string): Promise<void> {
    const labEnv = this.labEnv;
    try {
      await setUpLab(labEnv, labEnv.load(dir), labEnv.archive, () => {});
    } catch (error) {
      // Roll back the partial setup. If that fails too, the original error is still the one
      // reported.
      if (labEnv.activeLab()?.preparing) await tearDownLab(labEnv).catch(() => {});
      throw error;
    }
  }

  /** Queues a long-running change, then reports the equivalent CLI command. */
  private change(
    working: Classroom["working"],
    done: "start" | "reset" | "stop",
    lab: string,
    change: () => Promise<void>,
  ): void {
    const { cluster } = this.labEnv;
    const name = cluster === DEFAULT_CLUSTER ? "" : `--name ${cluster}`;
    const command = ["flotilla lab", done, lab, name].filter(Boolean).join(" ");
    void this.mutex.runExclusive(async () => {
      this.working = working;
      try {
        await change();
        this.notify({ done, command });
      } catch (error) {
        this.notify({ problem: LabError.formatMessage(error, this.labEnv.language) });
      }
      this.working = undefined;
    });
  }
}

const replayRun = ({ found, journal }: OpenLab): Run => replay(found.lab, journal.read());
const isDone = (open: OpenLab): boolean =>
  replayRun(open).step === open.found.lab.spec.steps.length;

/**
 * Returns the lab's view. It is cached because it is needed after every check, and the journal
 * changes much less often.
 */
function cachedView(open: OpenLab, language: Language): LabView {
  const entries = open.journal.read();
  if (open.cached?.entries !== entries) {
    open.cached = {
      entries,
      lab: buildLabView(open.found.lab, open.found.guide, replayRun(open), language),
    };
  }
  return open.cached.lab;
}
