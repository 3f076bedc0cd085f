export { advance, type Missing, missingIn } from "./advance.ts";
export { isCorrect } from "./answers.ts";
export { buildLabRow, nextLab, TOPICS } from "./catalog.ts";
export type { Classroom, ClassroomUpdate, LabCommand, LabRow } from "./classroom.ts";
export { listCommands } from "./commands.ts";
export { Expression, type Observation, type ProbeResult } from "./expression.ts";
export { getCorrectAnswer, gradePredictions, type Verdict, verdictsOfStep } from "./grading.ts";
export { fill, formatValue, type Guide, parseChoices, readGuide, type Section } from "./guide.ts";
export { type Entry, getMinutes, type Run, replay } from "./journal.ts";
export {
  getNamespace,
  type Lab,
  type LabSpec,
  type Language,
  type Needs,
  type Probe,
  type Question,
  type Step,
} from "./lab.ts";
export { readLab } from "./read.ts";
export { claim, IMAGES } from "./schema.ts";
export { hash, valuesFor } from "./values.ts";
export { buildLabView, formatIntro, type LabView, type StepView } from "./view.ts";
