// The types of a lab. They derive from schema.ts, except for the compiled expressions.
import type * as z from "zod";
import type { Expression } from "./expression.ts";
import type { LAB_SCHEMA } from "./schema.ts";

export type Language = "en" | "es";

export type LabSpec = z.output<typeof LAB_SCHEMA>["spec"];
export type StepSpec = LabSpec["steps"][number];
export type QuestionSpec = StepSpec["ask"][number];
export type Topic = LabSpec["topic"];
export type Level = LabSpec["level"];
export type Picture = LabSpec["shows"];
export type Needs = LabSpec["needs"];
export type Probe = StepSpec["probes"][number];
export type Unit = NonNullable<QuestionSpec["unit"]>;

/** Returns the namespace in which a lab runs. */
export const getNamespace = (lab: string): string => `lab-${lab}`;

export interface Lab {
  name: string;
  spec: Omit<LabSpec, "steps"> & { steps: Step[] };
}

/**
 * One thing to do. A step begins when the one before it is done. It is done when its questions are
 * answered, everything is recorded, and `done` is true.
 */
export interface Step extends Omit<StepSpec, "record" | "predict" | "ask" | "done"> {
  record: Fact[];
  predict: Question[];
  ask: Question[];
  done?: Expression;
}

export interface Fact extends Omit<StepSpec["record"][number], "value" | "when"> {
  value: Expression;
  when?: Expression;
}

export interface Question extends Omit<QuestionSpec, "is"> {
  is: Expression;
}
