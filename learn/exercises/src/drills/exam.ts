// An exam is a series of drills with one time limit and without hints. Its clock only runs while a
// drill is open.

import type { Topic } from "@flotilla/recording/drill-api.ts";
import type { Language } from "../labs/index.ts";
import type { Catalog, Cause, Domain, Level, Localized, Needs } from "./format.ts";
import { type Draw, findDraw, fits, pickCauses } from "./generate.ts";
import { type Attempt, computeElapsed, computePoints } from "./journal.ts";
import { shuffle } from "./variables.ts";
import type { DomainRow, ExamView } from "./view.ts";

/**
 * The domains of the CKA curriculum, with their weights in percent, and the labs that teach them.
 * See https://github.com/cncf/curriculum.
 */
export const DOMAINS: Record<Domain, { weight: number; title: Localized; labs: number[] }> = {
  troubleshooting: {
    weight: 30,
    title: { en: "Troubleshooting", es: "Resolución de problemas" },
    labs: [12, 27, 28, 29, 30, 31],
  },
  architecture: {
    weight: 25,
    title: { en: "Architecture and installation", es: "Arquitectura e instalación" },
    labs: [1, 9, 21, 33, 39, 40, 42],
  },
  networking: {
    weight: 20,
    title: { en: "Services and networking", es: "Services y red" },
    labs: [7, 9, 34, 36],
  },
  workloads: {
    weight: 15,
    title: { en: "Workloads and scheduling", es: "Cargas de trabajo y planificación" },
    labs: [6, 8, 11, 35, 37, 38],
  },
  storage: { weight: 10, title: { en: "Storage", es: "Almacenamiento" }, labs: [10, 41] },
};

/** The weight of one drill in the full exam, which therefore has 20 drills. */
const PERCENT_PER_DRILL = 5;
const FULL_LIMIT_MS = 120 * 60_000;
/** The levels that a domain's drills have in turn. */
const FULL_LEVELS: readonly Level[] = [1, 2, 1, 2, 3];
const TOPIC_LEVELS: readonly Level[] = [1, 2, 2, 3, 3];
const TOPIC_LIMIT_MS = 60 * 60_000;
/** The passing score of the CKA exam. */
const PASS_PERCENT = 66;

export interface Exam {
  seed: number;
  topic?: Topic;
  drills: { draw: Draw; domain: Domain }[];
  /** The results of the drills before the current one. */
  done: { points: number; elapsedMs: number }[];
}

/** The requirements for one drill of an exam. */
type Slot = Omit<Draw, "seed"> & { domain?: Domain };

function listSlots(seed: number, topic: Topic | undefined): Slot[] {
  if (topic) return TOPIC_LEVELS.map((level) => ({ level, topic }));

  const slots = Object.entries(DOMAINS).flatMap(([domain, { weight }]) =>
    Array.from({ length: weight / PERCENT_PER_DRILL }, (_, i) => ({
      id: `${domain} ${i}`,
      level: FULL_LEVELS[i % FULL_LEVELS.length] ?? 1,
      domain: domain as Domain,
      ...(domain !== "troubleshooting" && { topic: "tasks" as const }),
    })),
  );
  return shuffle(seed, "exam", slots, ({ id }) => id);
}

/**
 * Plans an exam in which no cause or task occurs twice: one with the weights of the CKA, or a short
 * one on a topic. Returns undefined if too few fit the cluster.
 */
export function planExam(
  catalog: Catalog,
  seed: number,
  examTopic: Topic | undefined,
  cluster: Needs,
): Exam | undefined {
  const used = new Set<Cause>();
  const drills: Exam["drills"] = [];
  for (const { level, topic, domain } of listSlots(seed, examTopic)) {
    const isAcceptable = (cause: Cause) =>
      fits(cause.needs, cluster) && !used.has(cause) && cause.domain === (domain ?? cause.domain);
    // A domain has few tasks, and may have none left at this level.
    const levels = topic === "tasks" ? [level, ...TOPIC_LEVELS] : [level];
    let draw: Draw | undefined;
    for (const each of levels) {
      draw ??= findDraw(catalog, { seed, level: each, ...(topic && { topic }) }, isAcceptable);
    }

    const causes = draw ? pickCauses(catalog, draw) : [];
    if (!draw || !causes[0]) return undefined;
    drills.push({ draw, domain: causes[0].domain });
    for (const cause of causes) used.add(cause);
  }
  return { seed, ...(examTopic && { topic: examTopic }), drills, done: [] };
}

/** Returns the exam with the current drill among those that are done. */
export const advanceExam = (exam: Exam, current: Attempt, nowMs: number): Exam => ({
  ...exam,
  done: [
    ...exam.done,
    { points: computePoints(current), elapsedMs: computeElapsed(current, nowMs) },
  ],
});

const sum = (numbers: readonly number[]): number =>
  numbers.reduce((total, number) => total + number, 0);

/** Returns the time at which the current drill times out. */
export const getDeadline = ({ topic, done }: Exam, { started }: Attempt): number =>
  started.atMs +
  (topic ? TOPIC_LIMIT_MS : FULL_LIMIT_MS) -
  sum(done.map(({ elapsedMs }) => elapsedMs));

export function buildExamView(
  exam: Exam,
  current: Attempt,
  nowMs: number,
  language: Language,
): ExamView {
  const isFinished = current.progress.state === "finished";
  const points = (isFinished ? advanceExam(exam, current, nowMs) : exam).done.map(
    (drill) => drill.points,
  );
  const remainingMs = Math.max(
    0,
    getDeadline(exam, current) - current.started.atMs - computeElapsed(current, nowMs),
  );
  const count = exam.drills.length;
  const percent = Math.round(sum(points) / count);
  const isOver = isFinished && (points.length === count || remainingMs === 0);
  return {
    seed: exam.seed,
    number: exam.done.length + 1,
    count,
    remainingMs,
    points,
    ...(isOver && {
      result: {
        percent,
        passed: percent >= PASS_PERCENT,
        domains: scoreDomains(exam, points, language),
      },
    }),
  };
}

/**
 * Returns the average score in each domain that the exam covers.
 * @param points the scores of the finished drills, in order. The other drills count as 0
 */
function scoreDomains(
  { drills }: Exam,
  points: readonly number[],
  language: Language,
): DomainRow[] {
  const results = drills.map(({ domain }, i) => ({ domain, score: points[i] ?? 0 }));
  const rows: DomainRow[] = [];
  for (const [name, { title, labs }] of Object.entries(DOMAINS)) {
    const scores = results.filter(({ domain }) => domain === name).map(({ score }) => score);
    if (scores.length === 0) continue;

    const percent = Math.round(sum(scores) / scores.length);
    rows.push({ name, title: title[language], percent, labs: percent < PASS_PERCENT ? labs : [] });
  }
  return rows;
}
