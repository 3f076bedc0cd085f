export { type DrillFiles, readCatalog } from "./catalog.ts";
export { advanceExam, deadlineOf, type Exam, examViewOf, planExam } from "./exam.ts";
export {
  type Catalog,
  type Cause,
  type Check,
  type Fixture,
  LEVELS,
  type Level,
  type Localized,
  type Needs,
  type Stage,
  type Variables,
} from "./format.ts";
export { areCompatible, type Bound, type Draw, type Drill, drillOf, findDraw, fits, MAX_SEED, needsOf, pickCauses } from "./generate.ts";
export { changedSince, deletedSince, INVENTORIED, type Inventory, inventoryOf, promotedSince, userObjectsOf } from "./inventory.ts";
export { type Attempt, type DrillEntry, type DrillEvent, elapsedOf, type Outcome, POINTS, pointsOf, replayDrill } from "./journal.ts";
export { type CheckResult, causesWithHints, topicRowsOf, viewOf } from "./present.ts";
export { isTopic, TOPICS, type Topic } from "./topics.ts";
export { fillText, type NodeNames } from "./variables.ts";
export type { Action, Debrief, DrillCommand, Drills, DrillUpdate, DrillView, ExamView, TopicRow } from "./view.ts";
