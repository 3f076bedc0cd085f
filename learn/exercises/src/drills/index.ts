export { isTopic, TOPICS, type Topic } from "@flotilla/recording/drill-api.ts";
export { type DrillFiles, readCatalog } from "./catalog.ts";
export { advanceExam, buildExamView, DOMAINS, type Exam, getDeadline, planExam } from "./exam.ts";
export {
  type Catalog,
  type Cause,
  type Check,
  type Fixture,
  isTask,
  LEVELS,
  type Level,
  type Localized,
  type Needs,
  type Stage,
  type Variables,
} from "./format.ts";
export {
  areCompatible,
  type Bound,
  computeDifficulty,
  computeNeeds,
  createDrill,
  type Draw,
  type Drill,
  findDraw,
  fits,
  MAX_SEED,
  pickCauses,
} from "./generate.ts";
export {
  buildInventory,
  changedSince,
  deletedSince,
  findUserObjects,
  INVENTORIED,
  type Inventory,
  promotedSince,
} from "./inventory.ts";
export {
  type Attempt,
  computeElapsed,
  computePoints,
  type DrillEntry,
  type DrillEvent,
  type Outcome,
  POINTS,
  replayDrill,
} from "./journal.ts";
export { buildDrillView, buildTopicRows, type CheckResult, causesWithHints } from "./present.ts";
export { fillText, type NodeNames } from "./variables.ts";
export type {
  Action,
  ApplicationHealth,
  Debrief,
  DrillCommand,
  Drills,
  DrillUpdate,
  DrillView,
  ExamView,
  TopicRow,
} from "./view.ts";
