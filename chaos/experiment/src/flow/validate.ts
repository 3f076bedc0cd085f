import type { FieldErrors } from "@flotilla/api";
import { CronError } from "@flotilla/api/kinds/batch/cron-job/schedule.ts";
import { Schedule } from "@flotilla/api/kinds/batch/cron-job/starts.ts";
import { FAULT_KINDS, faultKind } from "../kinds/index.ts";
import { checkRules } from "../kinds/rules.ts";
import { InvalidExpressionError, validateExpression } from "./branches.ts";
import { SCHEDULE, TEMPLATE } from "./schema.ts";
import type { ScheduleSpec, Template, Workflow } from "./types.ts";

export interface WorkflowRules {
  /**
   * Whether a fault needs its own deadline. In Chaos Mesh it may last as long as its parent step.
   */
  faultsNeedEnd: boolean;
}

export function validateWorkflow(
  { entry, templates }: Workflow,
  path: string,
  errors: FieldErrors,
  rules: WorkflowRules,
): void {
  const names = templates.map(({ name }) => name);
  if (!names.includes(entry)) errors.notFound(`${path}.entry`, entry);
  templates.forEach((template, i) => {
    const at = `${path}.templates[${i}]`;
    if (names.indexOf(template.name) < i) errors.duplicate(`${at}.name`, template.name);
    (template.children ?? []).forEach((child, n) => {
      if (!names.includes(child)) errors.notFound(`${at}.children[${n}]`, child);
    });
    (template.conditionalBranches ?? []).forEach(({ target, expression }, n) => {
      if (!names.includes(target)) {
        errors.notFound(`${at}.conditionalBranches[${n}].target`, target);
      }
      try {
        if (expression) validateExpression(expression);
      } catch (error) {
        if (!(error instanceof InvalidExpressionError)) throw error;
        errors.invalid(`${at}.conditionalBranches[${n}].expression`, expression, error.message);
      }
    });
    validateTemplate(template, at, errors, rules);
  });
  const cycle = findCycle(templates, entry, [], new Set());
  if (cycle) {
    errors.invalid(
      `${path}.templates`,
      cycle.join(" -> "),
      "templates must not contain themselves",
    );
  }
}

function validateTemplate(
  template: Template,
  path: string,
  errors: FieldErrors,
  { faultsNeedEnd }: WorkflowRules,
): void {
  const { templateType, deadline, schedule, statusCheck } = template;
  const known = errors.list.length;
  if (schedule) validateTime(schedule, `${path}.schedule`, errors);
  if (errors.list.length === known) checkRules(TEMPLATE, template, path, errors);
  if (errors.list.length > known) return;
  if (schedule) {
    validateStarted(schedule, `${path}.schedule`, errors);
    if (!deadline && faultsNeedEnd) {
      errors.required(`${path}.deadline`, "how long the schedule runs");
    }
  }
  const isEndless = statusCheck?.mode === "Continuous" && !statusCheck.duration && !deadline;
  if (isEndless && faultsNeedEnd) {
    errors.required(`${path}.deadline`, "a continuous check without a duration would never finish");
  }
  const kind = findFaultKind(templateType);
  if (template.untilFailover && (!kind || kind.isInstant(template[kind.field]))) {
    errors.forbidden(`${path}.untilFailover`, "only applies to a fault that lasts");
  }
  if (!kind) return;
  const spec = template[kind.field];
  kind.validate?.(spec, `${path}.${kind.field}`, errors);
  if (faultsNeedEnd && !deadline && !kind.isInstant(spec)) {
    errors.required(`${path}.deadline`, "how long the fault lasts");
  }
}

/** Checks everything that the schema can't. */
export function validateSchedule(spec: ScheduleSpec, path: string, errors: FieldErrors): void {
  const known = errors.list.length;
  validateTime(spec, path, errors);
  if (errors.list.length === known) checkRules(SCHEDULE, spec, path, errors);
  if (errors.list.length === known) validateStarted(spec, path, errors);
}

function validateTime({ schedule }: ScheduleSpec, path: string, errors: FieldErrors): void {
  try {
    new Schedule(schedule, undefined, { seconds: true });
  } catch (error) {
    if (!(error instanceof CronError) && !(error instanceof RangeError)) throw error;
    errors.invalid(`${path}.schedule`, schedule, error.message);
  }
}

/** Checks what a schedule starts. */
function validateStarted(spec: ScheduleSpec, path: string, errors: FieldErrors): void {
  if (spec.type === "Workflow") {
    return validateWorkflow(spec["workflow"] as Workflow, `${path}.workflow`, errors, {
      faultsNeedEnd: false,
    });
  }
  const kind = faultKind(spec.type);
  kind.validate?.(spec[kind.field], `${path}.${kind.field}`, errors);
}

const findFaultKind = (name: string) => FAULT_KINDS.find((kind) => kind.name === name);

/**
 * Finds a path from a template to itself.
 * @param acyclic the templates that have been searched already. Without it, templates that share
 *   children take exponential time
 */
function findCycle(
  templates: readonly Template[],
  name: string,
  ancestors: readonly string[],
  acyclic: Set<string>,
): string[] | undefined {
  if (acyclic.has(name)) return undefined;
  if (ancestors.includes(name)) return [...ancestors.slice(ancestors.indexOf(name)), name];
  const template = templates.find((each) => each.name === name);
  for (const next of [
    ...(template?.children ?? []),
    ...(template?.conditionalBranches ?? []).map(({ target }) => target),
  ]) {
    const cycle = findCycle(templates, next, [...ancestors, name], acyclic);
    if (cycle) return cycle;
  }
  acyclic.add(name);
  return undefined;
}
