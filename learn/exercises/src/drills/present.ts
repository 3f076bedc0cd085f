// Decides what the learner sees of a drill. Nothing about its causes is in the view until they have
// paid for a hint, repaired it or finished.

import { TOPICS } from "@flotilla/recording/drill-api.ts";
import type { Language } from "../labs/index.ts";
import { buildExamView, type Exam } from "./exam.ts";
import {
  type Catalog,
  type Cause,
  isTask,
  type Localized,
  type Needs,
  type Stage,
} from "./format.ts";
import { type Bound, type Drill, fits } from "./generate.ts";
import {
  type Attempt,
  computeElapsed,
  computePoints,
  type DrillEntry,
  replayDrill,
} from "./journal.ts";
import { fillScript, fillText } from "./variables.ts";
import type { Action, Debrief, DrillView, TopicRow } from "./view.ts";

const COMMENTED_FUNCTION = /^((?:#.*\n)+)(\w+)\(\)/gm;

export interface CheckResult {
  stage: Stage;
  text: Localized;
  passed: boolean;
}

export interface DrillRecord {
  drill: Drill;
  entries: readonly DrillEntry[];
  /** Whether the user has named the causes with `--cause`. */
  isChosen: boolean;
  lastCheck: readonly CheckResult[];
  /** What the learner did to the cluster. */
  actions: readonly Action[];
  exam: Exam | undefined;
}

export function buildDrillView(record: DrillRecord, language: Language, nowMs: number): DrillView {
  const { drill, lastCheck, exam } = record;
  const attempt = replayDrill(record.entries);
  const { progress, hinted } = attempt;

  const common = {
    seed: drill.seed,
    level: drill.level,
    ...(drill.topic && { topic: drill.topic }),
    ...(drill.causes.some(isTask) && { isTask: true as const }),
    ...(exam
      ? { exam: buildExamView(exam, attempt, nowMs, language) }
      : { command: formatCommand(record) }),
    namespace: drill.namespace,
    ticket: drill.symptoms.map(({ ticket, variables }) => fillText(ticket[language], variables)),
    application: fillText(drill.application.description[language], drill.application.variables),
    startedMs: attempt.started.atMs,
    elapsedMs: computeElapsed(attempt, nowMs),
    points: computePoints(attempt),
    hints: hinted.flatMap((name, i) =>
      renderHint(drill, name, countOccurrences(name, hinted.slice(0, i)), language),
    ),
    hasMoreHints:
      !exam && progress.state === "broken" && causesWithHints(drill, attempt).length > 0,
    ...(lastCheck.length > 0 && {
      lastCheck: lastCheck.map((result) => ({ ...result, text: result.text[language] })),
    }),
  };

  switch (progress.state) {
    case "broken":
      return { state: "broken", ...common };
    case "repaired":
      return {
        state: "repaired",
        ...common,
        choices: drill.choices.map((cause) => renderTitle(cause, language)),
      };
    case "finished":
      return {
        state: "finished",
        outcome: progress.outcome,
        ...common,
        debrief: buildDebrief(record, progress.named, language),
      };
  }
}

function formatCommand({ drill: { seed, level, topic, causes }, isChosen }: DrillRecord): string {
  const selection = isChosen
    ? causes.map(({ name }) => `--cause ${name}`)
    : [...(topic ? [`--topic ${topic}`] : []), `--level ${level}`];
  return `flotilla drill ${selection.join(" ")} --seed ${seed}`;
}

const countOccurrences = (name: string, names: readonly string[]): number =>
  names.filter((each) => each === name).length;

const renderTitle = (cause: Bound<Cause>, language: Language): string =>
  fillText(cause[language].title, cause.variables);

const renderHint = ({ causes }: Drill, name: string, index: number, language: Language): string[] =>
  causes
    .filter((cause) => cause.name === name)
    .map((cause) => fillText(cause[language].hints[index] ?? "", cause.variables));

/** Returns the causes with unread hints, in the order in which to repair them. */
export const causesWithHints = ({ causes }: Drill, { hinted }: Attempt): Bound<Cause>[] =>
  causes.toReversed().filter(({ name, en }) => countOccurrences(name, hinted) < en.hints.length);

/** Returns a script for display, after the comments of the library's functions that it calls. */
function formatScript(script: string, { variables }: Bound<Cause>, { library }: Drill): string {
  const isCalled = (name: string) =>
    new RegExp(`(?:^|[;&|(])\\s*${name}(?![\\w=-])`, "m").test(script);
  const comments = [...library.matchAll(COMMENTED_FUNCTION)]
    .map(([, comment = "", name = ""]) => ({ comment, name }))
    .filter(({ name }) => isCalled(name))
    .map(({ comment, name }) =>
      comment.startsWith(`# ${name}`) ? comment : `# ${name}:${comment.slice(1)}`,
    );
  return comments.join("") + fillScript(script, variables);
}

function buildDebrief(
  { drill, entries, actions }: DrillRecord,
  named: readonly string[],
  language: Language,
): Debrief {
  const isByLearner = ({ atMs }: Action) =>
    !entries.some((entry) => "sinceMs" in entry && entry.sinceMs < atMs && atMs <= entry.atMs);
  const isTrue = (name: string) => drill.causes.some((cause) => cause.name === name);
  return {
    causes: drill.causes.toReversed().map((cause) => ({
      name: cause.name,
      title: renderTitle(cause, language),
      explanation: fillText(cause[language].explanation, cause.variables),
      break: formatScript(cause.break, cause, drill),
      solution: formatScript(cause.solution, cause, drill),
      named: named.includes(cause.name),
      source: cause.source,
    })),
    wrongChoices: drill.choices
      .filter(({ name }) => named.includes(name) && !isTrue(name))
      .map((cause) => renderTitle(cause, language)),
    actions: [
      ...actions.filter(isByLearner),
      ...entries.map(toAction).filter((action) => action !== undefined),
    ].sort((a, b) => a.atMs - b.atMs),
  };
}

function toAction(entry: DrillEntry): Action | undefined {
  const { atMs } = entry;
  if (entry.type === "hinted") return { atMs, text: "drill hint" };
  if (entry.type === "reset") return { atMs, text: "drill reset" };
  if (entry.type !== "checked") return undefined;
  return { atMs, text: "drill submit", ...(entry.failed && { failed: true }) };
}

/** Returns the topics that have causes, with the learner's progress. */
export function buildTopicRows(
  catalog: Catalog,
  cluster: Needs,
  attempts: readonly Attempt[],
  language: Language,
): TopicRow[] {
  const isSolved = ({ progress }: Attempt) =>
    progress.state === "finished" && progress.outcome === "solved";
  const solved = new Set(attempts.filter(isSolved).flatMap(({ started }) => started.causes));
  const rows = Object.entries(TOPICS).map(([name, title]) => {
    const causes = catalog.causes.filter(({ topic }) => topic === name);
    return {
      name,
      title: title[language],
      causes: causes.length,
      available: causes.filter(({ needs }) => fits(needs, cluster)).length,
      solved: causes.filter((cause) => solved.has(cause.name)).length,
    };
  });
  return rows.filter(({ causes }) => causes > 0);
}
