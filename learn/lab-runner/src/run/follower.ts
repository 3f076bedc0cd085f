import { type Clock, Mutex, sleep } from "@flotilla/base";
import {
  type Classroom,
  type ClassroomNews,
  type Entry,
  type LabCommand,
  type LabRow,
  type LabView,
  type Language,
  type Run,
  replay,
  viewOf,
} from "@flotilla/labs";
import { TutorError } from "../errors.ts";
import { type FoundLab, findFolder } from "../lab/catalog.ts";
import type { Current, Desk } from "../lab/desk.ts";
import { begin, currentOf, end, journalAt } from "../lab/prepare.ts";
import { progressOf, resultsOf } from "../lab/progress.ts";
import type { Journal } from "../record/journal.ts";
import { MESSAGES } from "../words/messages.ts";
import { Conductor } from "./conductor.ts";

const PAUSE_MS = 200;
const DEFAULT_CLUSTER = "flotilla";

interface OpenLab {
  found: FoundLab;
  journal: Journal;
  /** The cached view, and the journal entries that it was computed from. */
  shown?: { entries: readonly Entry[]; lab: LabView };
}

/** Streams the state of the labs to another process, regardless of who started them, and executes its commands. */
export class Follower {
  private readonly desk: Desk;
  private readonly clock: Clock;
  private readonly tell: (news: ClassroomNews) => void;
  private told = "";
  private labs: LabRow[] = [];
  private open: OpenLab | undefined;
  private working: Classroom["working"];
  private load: ReturnType<Desk["watchLoad"]> | undefined;
  /** Serializes commands that change the cluster. */
  private readonly mutex = new Mutex();

  constructor(desk: Desk, tell: (news: ClassroomNews) => void) {
    this.desk = desk;
    this.clock = desk.ports.clock;
    this.tell = tell;
  }

  /** Runs until the signal aborts, then waits for pending cluster changes. */
  async run(signal: AbortSignal): Promise<void> {
    this.labs = progressOf(this.desk);
    this.load = this.desk.watchLoad();
    while (!signal.aborted) {
      const current = this.desk.ongoing();
      if (current?.journal !== this.open?.journal.path) this.changeTo(current);
      const { open } = this;
      const run = open && runOf(open);
      this.show(current);
      const isReady = open && run && !this.working && !current?.preparing && !isDone(open, run);
      if (isReady) await this.conduct(open, signal);
      else await sleep(this.clock, PAUSE_MS, signal);
    }
    this.load.stop();
    await this.mutex.drained();
  }

  private changeTo(current: Current | undefined): void {
    this.open = current && { found: this.desk.load(current.folder), journal: journalAt(this.desk, current.journal) };
    this.labs = progressOf(this.desk);
  }

  /** Tracks progress until the lab is complete or stopped. */
  private async conduct(open: OpenLab, signal: AbortSignal): Promise<void> {
    const conductor = new Conductor(this.desk, open.found.lab, open.journal);
    const isOver = (run: Run) => {
      const current = this.desk.ongoing();
      this.show(current);
      return this.working !== undefined || current?.journal !== open.journal.path || isDone(open, run);
    };
    try {
      await conductor.until(isOver, signal);
    } catch (error) {
      // `lab test` removes its journal together with the lab.
      if (this.desk.ongoing()?.journal === open.journal.path) throw error;
    } finally {
      conductor.close();
    }
  }

  private show(current: Current | undefined): void {
    const { student, language } = this.desk;
    const preparing = current?.preparing && this.desk.isAlive(current.preparing);
    const working = this.working ?? (preparing ? "preparing" : undefined);
    const classroom: Classroom = {
      student,
      labs: this.labs,
      ...(this.open && { lab: shownOf(this.open, language) }),
      ...(working && { working }),
      ...(current?.preparing && !working && { isIncomplete: true }),
      ...(this.open && !working && this.load?.isBusy() && { isBusy: true }),
    };
    const text = JSON.stringify(classroom);
    if (text !== this.told) this.tell({ classroom });
    this.told = text;
  }

  execute(command: LabCommand): void {
    switch (command.action) {
      case "start":
        return this.change("preparing", command.action, command.lab, () => this.begin(this.find(command.lab)));
      case "reset":
        return this.change("preparing", command.action, "", () => this.begin(currentOf(this.desk).folder));
      case "stop":
        return this.change("ending", command.action, "", async () => void (await end(this.desk)));
      case "student":
        this.desk.rememberStudent(command.name);
        this.labs = progressOf(this.desk);
        return;
      case "results": {
        const { student, language } = this.desk;
        const results = resultsOf(this.desk);
        return this.tell(results ? { results } : { problem: MESSAGES[language].noResults(student) });
      }
      case "answer":
        return this.note({ type: "answered", question: command.question, value: command.value });
      case "hint": {
        const step = this.open?.found.lab.spec.steps[runOf(this.open).step];
        return step && this.note({ type: "hinted", step: step.name });
      }
    }
  }

  private note(entry: { type: "answered"; question: string; value: string } | { type: "hinted"; step: string }): void {
    this.open?.journal.append([{ at_ms: this.clock.now(), ...entry }]);
  }

  private find(word: string): string {
    const folder = findFolder(this.desk.folders, word);
    if (!folder) throw new TutorError((words) => words.noLab(word));
    return folder;
  }

  private async begin(folder: string): Promise<void> {
    const desk = this.desk;
    try {
      await begin(desk, desk.load(folder), desk.archive, () => {});
    } catch (error) {
      // Roll back the partial setup. If that fails too, the original error is still the one reported.
      if (desk.ongoing()?.preparing) await end(desk).catch(() => {});
      throw error;
    }
  }

  /** Queues a long-running change, then reports the equivalent CLI command. */
  private change(working: Classroom["working"], done: "start" | "reset" | "stop", lab: string, change: () => Promise<void>): void {
    const { cluster } = this.desk;
    const name = cluster === DEFAULT_CLUSTER ? "" : `--name ${cluster}`;
    const command = ["flotilla lab", done, lab, name].filter(Boolean).join(" ");
    void this.mutex.runExclusive(async () => {
      this.working = working;
      try {
        await change();
        this.tell({ done, command });
      } catch (error) {
        this.tell({ problem: TutorError.messageOf(error, this.desk.language) });
      }
      this.working = undefined;
    });
  }
}

const runOf = ({ found, journal }: OpenLab): Run => replay(found.lab, journal.read());
const isDone = ({ found }: OpenLab, run: Run): boolean => run.step === found.lab.spec.steps.length;

/** Cached: this is called after every check, and the journal changes much less often. */
function shownOf(open: OpenLab, language: Language): LabView {
  const entries = open.journal.read();
  if (open.shown?.entries !== entries) open.shown = { entries, lab: viewOf(open.found.lab, open.found.guide, runOf(open), language) };
  return open.shown.lab;
}
