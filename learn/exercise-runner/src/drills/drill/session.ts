// The learner's commands. All state is in the journal and the active drill, so each command may
// come from another process.
//
// A drill is "preparing" during `setUp`, "open" while the learner calls `hint`, `check` and
// `answer`, and then "finished" until `stop` or the next drill tears it down.
import { randomInt, uuid } from "@flotilla/base";
import {
  type Attempt,
  advanceExam,
  areCompatible,
  buildDrillView,
  buildExamView,
  buildTopicRows,
  causesWithHints,
  type Draw,
  type Drill,
  type DrillCommand,
  type DrillEntry,
  type DrillEvent,
  type DrillView,
  type Exam,
  findDraw,
  findUserObjects,
  fits,
  getDeadline,
  type Inventory,
  isTask,
  isTopic,
  LEVELS,
  MAX_SEED,
  pickCauses,
  planExam,
  replayDrill,
  type TopicRow,
} from "@flotilla/exercises/drills";
import { entryIn, Journal, listJournals } from "../../labs/core.ts";
import { DrillError } from "../errors.ts";
import { MESSAGES } from "../messages.ts";
import { describeCluster } from "./cluster.ts";
import type { ActiveDrill, Before, DrillEnvironment, Selection } from "./environment.ts";
import { getRecoveryTimeout, grade } from "./grade.ts";
import {
  causesNamed,
  checkSize,
  deploy,
  drillFor,
  enterNamespace,
  inject,
  leaveNamespace,
  type Notify,
  type Preparing,
  release,
  reserve,
  saveCluster,
  type TearDown,
  tearDown,
} from "./lifecycle.ts";
import { DrillScripts, ScriptError } from "./scripts.ts";

/**
 * How long a check waits for the symptoms to disappear while a cause seems to be in place. The
 * learner may have found another repair, and submitted it while pods were still starting.
 */
const SYMPTOM_TIMEOUT_MS = 15_000;

type StartCommand = DrillCommand & { action: "start" };
type Consents = Pick<StartCommand, "force" | "discard">;
type Open = ActiveDrill & { phase: "open" };

/** An attempt that continues after a reset, and when that reset began. */
interface Reset {
  journal: string;
  sinceMs: number;
}

/**
 * Carries out the learner's drill commands. Each method that changes something holds the cluster's
 * lock, and throws a DrillError if the learner can't do that now.
 */
export class DrillSession {
  private readonly env: DrillEnvironment;
  private readonly onBusy: () => void;
  private readonly notify: Notify;

  /**
   * @param onNotice gets plain text that the learner must see, such as how to undo a restore
   * @param onBusy called when a command has been accepted, and its slow part begins
   */
  constructor(env: DrillEnvironment, onNotice: (text: string) => void, onBusy = () => {}) {
    this.env = env;
    this.notify = (localize) => onNotice(localize(MESSAGES[env.lab.language]));
    this.onBusy = onBusy;
  }

  /**
   * Returns the drill as the learner may see it. Undefined if there is none, or if it isn't set up.
   */
  view(): DrillView | undefined {
    const active = this.env.active();
    if (!active || active.phase === "preparing") return undefined;
    const { isChosen, lastCheck, exam } = active;
    const actions = active.phase === "finished" ? active.actions : [];
    const entries = this.journal(active.journal).read();
    return buildDrillView(
      { drill: drillFor(this.env, active), entries, isChosen, lastCheck, actions, exam },
      this.env.lab.language,
      this.now(),
    );
  }

  async topics(): Promise<TopicRow[]> {
    const { lab, catalog } = this.env;
    const attempts = listJournals(lab.archive, lab.student, "drill-started").map((lines) =>
      replayDrill(lines.map(entryIn<DrillEntry>)),
    );
    return buildTopicRows(catalog, (await describeCluster(this.env)).size, attempts, lab.language);
  }

  /**
   * Finishes the drill if the exam's time is up, or if a command was interrupted while it finished
   * it.
   */
  async refresh(): Promise<void> {
    const active = this.env.active();
    if (active?.phase === "open" && this.isOver(active)) await this.exclusively(async () => {});
  }

  start(command: StartCommand): Promise<void> {
    return this.exclusively(async (active) => {
      if (active && this.isUnfinished(active)) {
        throw new DrillError((messages) => messages.alreadyOpen);
      }
      await this.begin(await this.select(command), command);
    });
  }

  next({ force = false, discard = false }: Consents): Promise<void> {
    return this.exclusively(async (active) => {
      if (active?.phase !== "finished") {
        throw new DrillError((messages) => (active ? messages.alreadyOpen : messages.noDrill));
      }
      const { exam, draw } = active;
      const attempt = this.attempt(active.journal);
      if (exam && this.isExamOver(exam, attempt)) {
        throw new DrillError((messages) => messages.examOver);
      }

      if (exam) {
        const selection = this.selectFromExam(advanceExam(exam, attempt, this.now()));
        await this.resume(active, selection, { discard });
      } else {
        const selection = await this.select({
          action: "start",
          level: draw.level,
          topic: draw.topic,
        });
        await this.begin(selection, { force, discard });
      }
    });
  }

  /**
   * Sets the drill up again. An attempt at a cluster that is still broken continues, with its hints
   * and its clock.
   */
  reset({ discard = false }: Consents): Promise<void> {
    return this.exclusively(async (active) => {
      if (!active) throw new DrillError((messages) => messages.noDrill);
      const { draw, causes, isChosen, exam, journal } = active;
      const state = journal === undefined ? "broken" : this.attempt(journal).progress.state;
      if (state === "repaired") throw new DrillError((messages) => messages.alreadyRepaired);
      if (state === "finished" && exam) {
        throw new DrillError((messages) => messages.noSecondAttempt);
      }
      await this.resume(
        active,
        { draw, causes, isChosen, ...(exam && { exam }) },
        { discard, journal: state === "broken" ? journal : undefined },
      );
    });
  }

  /** Resolves to undefined if there is no drill. */
  stop({ discard = false }: Consents): Promise<TearDown | undefined> {
    return this.exclusively(async (active) => {
      if (!active) return undefined;
      this.onBusy();
      const result = await tearDown(this.env, active, { discard, notify: this.notify });
      await this.end(active, result);
      return result;
    });
  }

  hint(): Promise<void> {
    return this.whileIn("broken", async (active, drill, attempt) => {
      if (active.exam) throw new DrillError((messages) => messages.noHintsInExam);
      const sinceMs = this.now();
      const candidates = causesWithHints(drill, attempt);
      // A hint about a cause that the learner has already repaired would cost them points for
      // nothing.
      const inPlace = drill.causes.length > 1 ? await this.detectCauses(drill) : [];
      const cause = candidates.find((each) => inPlace.length === 0 || inPlace.includes(each));
      if (!cause) throw new DrillError((messages) => messages.noMoreHints);
      this.record(active.journal, { type: "hinted", sinceMs, cause: cause.name });
    });
  }

  check(): Promise<void> {
    return this.whileIn("broken", async (active, drill) => {
      this.onBusy();
      const sinceMs = this.now();

      // A correct repair may take a while, as when a static pod has to restart.
      const isInPlace = (await this.detectCauses(drill)).length > 0;
      const timeoutMs = isInPlace ? SYMPTOM_TIMEOUT_MS : getRecoveryTimeout(drill);
      const { failed, findings } = await grade(this.env, drill, active.healthy, timeoutMs);

      const lastCheck = findings.map(({ stage, text, passed }) => ({ stage, text, passed }));
      this.env.setActive({ ...active, lastCheck });
      this.record(active.journal, { type: "checked", sinceMs, ...(failed && { failed }) });

      // A task has no causes to name.
      if (!failed && drill.causes.some(isTask)) {
        await this.finish({ ...active, lastCheck }, { type: "answered", causes: active.causes });
      }
    });
  }

  /**
   * Finishes the drill with the causes that the learner has named.
   * @param choices positions in the view's `choices`, starting at 1
   */
  answer(choices: readonly number[]): Promise<void> {
    return this.whileIn("repaired", async (active, drill) => {
      const causes = choices
        .map((number) => drill.choices[number - 1]?.name)
        .filter((name) => name !== undefined);
      if (causes.length === 0 || causes.length < choices.length) {
        throw new DrillError((messages) => messages.noChoice(drill.choices.length));
      }
      await this.finish(active, { type: "answered", causes });
    });
  }

  giveUp(): Promise<void> {
    return this.whileIn("either", (active) => this.finish(active, { type: "gave-up" }));
  }

  /** Returns the causes that are still in place. A task always is. */
  private async detectCauses(drill: Drill): Promise<Drill["causes"]> {
    const scripts = new DrillScripts(this.env, drill);
    const outcomes = await Promise.all(
      drill.causes.map((cause) => scripts.attempt(cause, cause.detect)),
    );
    return drill.causes.filter((_, i) => outcomes[i]?.passed);
  }

  private exclusively<T>(work: (active: ActiveDrill | undefined) => Promise<T>): Promise<T> {
    return this.env.lab.withLock(async () => {
      const active = this.env.active();
      if (active?.phase === "open" && this.isOver(active)) {
        await this.finish(active, { type: "timed-out" });
      }
      return work(this.env.active());
    });
  }

  private whileIn(
    state: "broken" | "repaired" | "either",
    work: (active: Open, drill: Drill, attempt: Attempt) => Promise<void>,
  ): Promise<void> {
    return this.exclusively(async (active) => {
      if (!active) throw new DrillError((messages) => messages.noDrill);
      if (active.phase === "preparing") throw new DrillError((messages) => messages.incomplete);
      if (active.phase === "finished") throw new DrillError((messages) => messages.alreadyFinished);
      const attempt = this.attempt(active.journal);
      if (state !== "either" && attempt.progress.state !== state) {
        throw new DrillError((messages) =>
          state === "broken" ? messages.alreadyRepaired : messages.repairFirst,
        );
      }
      await work(active, drillFor(this.env, active), attempt);
    });
  }

  private isOver({ exam, journal }: Open): boolean {
    const attempt = this.attempt(journal);
    return (
      attempt.progress.state === "finished" ||
      (exam !== undefined && this.now() >= getDeadline(exam, attempt))
    );
  }

  /** Returns whether starting another drill would abandon this one, or the rest of its exam. */
  private isUnfinished(active: ActiveDrill): boolean {
    if (active.phase !== "finished") return active.phase === "open";
    return active.exam !== undefined && !this.isExamOver(active.exam, this.attempt(active.journal));
  }

  private isExamOver(exam: Exam, current: Attempt): boolean {
    return buildExamView(exam, current, this.now(), this.env.lab.language).result !== undefined;
  }

  private async finish({ healthy: _, ...active }: Open, event: DrillEvent): Promise<void> {
    const attempt = this.attempt(active.journal);
    const atMs =
      event.type === "timed-out" && active.exam ? getDeadline(active.exam, attempt) : this.now();
    // A check that began in time may have ended after the deadline, and a journal's times must not
    // go backward.
    const lastMs = this.journal(active.journal).read().at(-1)?.atMs ?? atMs;
    if (attempt.progress.state !== "finished") {
      this.record(active.journal, event, Math.max(atMs, lastMs));
    }
    await leaveNamespace(this.env, active);
    // The recording that has the learner's actions is locked until the drill is finished.
    this.env.setActive({ ...active, phase: "finished", actions: [] });
    this.env.setActive({
      ...active,
      phase: "finished",
      actions: await this.env.actions(attempt.started.atMs),
    });
  }

  private async select({
    level = 1,
    topic,
    seed,
    causes = [],
    exam,
  }: StartCommand): Promise<Selection> {
    const { catalog, lab } = this.env;
    if (topic !== undefined && !isTopic(topic)) {
      throw new DrillError((messages) => messages.noTopic(topic));
    }
    if (!LEVELS.includes(level) || !Number.isSafeInteger(seed ?? 0)) {
      throw new DrillError((messages) => messages.invalidDraw);
    }
    const requested: Draw = {
      seed: seed ?? randomInt(lab.deps.random, MAX_SEED + 1),
      level,
      ...(topic && { topic }),
    };
    if (causes.length > 0) return this.selectCauses(requested.seed, causes);
    const { size } = await describeCluster(this.env);
    if (exam) {
      const planned = planExam(catalog, requested.seed, topic, size);
      if (!planned) throw new DrillError((messages) => messages.tooFewForExam);
      return this.selectFromExam(planned);
    }
    // If no drill fits, the requested one stands in, and `checkSize` says which cluster it needs.
    const draw =
      seed === undefined
        ? (findDraw(catalog, requested, ({ needs }) => fits(needs, size)) ?? requested)
        : requested;
    return this.selectDraw(draw);
  }

  private selectDraw(draw: Draw): Selection {
    const causes = pickCauses(this.env.catalog, draw).map(({ name }) => name);
    if (causes.length === 0) throw new DrillError((messages) => messages.noTopic(draw.topic ?? ""));
    return { draw, causes, isChosen: false };
  }

  private selectFromExam(exam: Exam): Selection {
    const draw = exam.drills[exam.done.length]?.draw;
    if (!draw) throw new DrillError((messages) => messages.examOver);
    return { ...this.selectDraw(draw), exam };
  }

  private selectCauses(seed: number, names: string[]): Selection {
    const causes = causesNamed(this.env.catalog, names);
    for (const [i, cause] of causes.entries()) {
      const other = causes.slice(0, i).find((earlier) => !areCompatible(cause, earlier));
      if (other) throw new DrillError((messages) => messages.incompatible(other.name, cause.name));
    }
    const hardest = LEVELS.findLast((each) => causes.some((cause) => cause.level === each)) ?? 1;
    // level 1 promises a single cause
    const level = hardest === 1 && causes.length > 1 ? 2 : hardest;
    return { draw: { seed, level }, causes: names, isChosen: true };
  }

  /** Ends the active drill, if any, and sets up another. */
  private async begin(
    selection: Selection,
    { force = false, discard = false }: Consents,
  ): Promise<void> {
    const { env } = this;
    await checkSize(env, selection);
    this.onBusy();

    const previous = env.active();
    const result = previous && (await tearDown(env, previous, { discard, notify: this.notify }));
    const before = await saveCluster(env, {
      force: force || hasAcceptedRisk(previous),
      notify: this.notify,
    });
    // Only now, so that a `next` that was refused can be repeated.
    if (previous && result) await this.end(previous, result);

    try {
      await this.setUp(selection, before);
    } finally {
      if (!env.active()) await release(env, before);
    }
  }

  /**
   * Replaces the active drill without releasing it, so that it stays locked, and an interruption
   * doesn't lose the attempt or the exam.
   * @param options.journal the attempt to continue
   */
  private async resume(
    active: ActiveDrill,
    selection: Selection,
    { discard, journal }: { discard: boolean; journal?: string | undefined },
  ): Promise<void> {
    this.onBusy();
    const sinceMs = this.now();
    await tearDown(this.env, active, { discard, notify: this.notify });
    await this.setUp(
      selection,
      active.before,
      journal === undefined ? undefined : { journal, sinceMs },
    );
  }

  /** Deploys the application, breaks it, and hands the cluster to the learner. */
  private async setUp(selection: Selection, before: Before, reset?: Reset): Promise<void> {
    const { env } = this;
    const reserved = await reserve(env, selection, { before, journal: reset?.journal });
    const drill = drillFor(env, reserved);

    await enterNamespace(env, drill, before);
    const healthy = await deploy(env, drill, before).catch(throwIncomplete);
    await inject(env, drill).catch(throwIncomplete);

    this.open(reserved, healthy, reset);
  }

  /** Starts or continues the learner's attempt. */
  private open({ by: _, ...active }: Preparing, healthy: Inventory, reset?: Reset): void {
    if (reset) this.record(reset.journal, { type: "reset", sinceMs: reset.sinceMs });
    this.env.setActive({
      ...active,
      phase: "open",
      journal: reset?.journal ?? this.startJournal(active),
      healthy,
      lastCheck: [],
    });
  }

  private async end(active: ActiveDrill, result: TearDown): Promise<void> {
    if (active.journal !== undefined && active.phase !== "finished") {
      this.record(active.journal, { type: "gave-up" });
    }
    await release(this.env, active.before, result);
  }

  /** Returns the path of the new journal. */
  private startJournal({ draw, causes, exam }: Selection): string {
    const { archive, student, deps } = this.env.lab;
    const run = uuid(deps.random);
    const path = archive.pathFor(`drill-${run}`);
    const position = exam && {
      exam: { seed: exam.seed, number: exam.done.length + 1, count: exam.drills.length },
    };
    this.record(path, { type: "drill-started", run, student, ...draw, causes, ...position });
    return path;
  }

  private record(path: string, event: DrillEvent, atMs = this.now()): void {
    this.journal(path).append([{ atMs, ...event }]);
  }

  private attempt(path: string): Attempt {
    return replayDrill(this.journal(path).read());
  }

  private journal(path: string): Journal<DrillEntry> {
    const { archive, key } = this.env.lab;
    return new Journal(archive, path, key);
  }

  private now(): number {
    return this.env.lab.deps.clock.now();
  }
}

/**
 * Reports whether the learner accepted the risk for their objects in the previous drill, so that
 * they aren't asked again.
 */
function hasAcceptedRisk(previous: ActiveDrill | undefined): boolean {
  return previous !== undefined && findUserObjects(previous.before.inventory).length > 0;
}

/** Tells the learner what to do if a script has failed during the setup. */
function throwIncomplete(error: unknown): never {
  if (!(error instanceof ScriptError)) throw error;
  throw new DrillError((messages) => `${error.message}\n${messages.incomplete}`, { cause: error });
}
