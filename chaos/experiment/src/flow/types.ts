import type { Pod } from "@flotilla/api";
import type { Operation } from "../kinds/operation.ts";

type PodSpec = NonNullable<Pod["spec"]>;

/** The spec of a Chaos Mesh Workflow. */
export interface Workflow {
  entry: string;
  templates: Template[];
}

export interface Template extends StepFields {
  name: string;
  templateType: string;
  deadline?: string;
  /**
   * The name of a role. The fault is healed when the role has moved to another pod, or at the
   * deadline.
   */
  untilFailover?: string;
  upgrade?: { to: string };
  operation?: Operation;
}

/** What a step does. */
export interface StepFields {
  children?: string[];
  task?: Task;
  conditionalBranches?: Branch[];
  schedule?: ScheduleSpec;
  statusCheck?: StatusCheckSpec;
  abortWithStatusCheck?: boolean;
  /** The spec of a fault is in the field that its kind names. */
  [field: string]: unknown;
}

/** A pod that runs to completion. */
export interface Task {
  container: PodSpec["containers"][number];
  volumes?: PodSpec["volumes"];
  labels?: Record<string, string>;
}

/** A template that follows a task if the expression holds. Without an expression it always does. */
export interface Branch {
  target: string;
  expression?: string;
}

export interface ScheduleSpec {
  /** The start times in cron's format, optionally with seconds in front. */
  schedule: string;
  type: string;
  concurrencyPolicy: "Forbid" | "Allow";
  historyLimit?: number;
  startingDeadlineSeconds?: number;
  /** The spec of what is started is in the field that its kind names. */
  [field: string]: unknown;
}

export interface StatusCheckSpec {
  mode: "Synchronous" | "Continuous";
  type: "HTTP";
  http: {
    url: string;
    method: "GET" | "POST";
    headers?: Record<string, string[]>;
    body?: string;
    criteria: { statusCode: string };
  };
  duration?: string;
  timeoutSeconds: number;
  intervalSeconds: number;
  failureThreshold: number;
  successThreshold: number;
  recordsHistoryLimit: number;
}
