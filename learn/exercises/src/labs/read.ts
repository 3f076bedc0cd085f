import { FieldErrors } from "@flotilla/api";
import { ConfigFileError } from "@flotilla/api/custom/config-file.ts";
import { parseFile } from "@flotilla/api/custom/file-format.ts";
import { CompileError } from "@flotilla/cel";
import { Expression } from "./expression.ts";
import type { Lab, QuestionSpec, Step, StepSpec } from "./lab.ts";
import { LAB_SCHEMA } from "./schema.ts";

/**
 * Parses and validates lab.yaml.
 * @param file its name, for messages
 * @throws ConfigFileError with all errors
 */
export function readLab(source: string, file: string): Lab {
  const { metadata, spec } = parseFile(source, LAB_SCHEMA, file);
  const errors = new FieldErrors();

  const compile = (expression: string, path: string, observed?: readonly string[]): Expression => {
    try {
      return Expression.compile(expression, observed);
    } catch (error) {
      if (!(error instanceof CompileError)) throw error;
      errors.invalid(path, expression, error.message);
      return Expression.compile("false");
    }
  };
  const ask = (list: readonly QuestionSpec[], path: string) =>
    list.map((question, i) => ({ ...question, is: compile(question.is, `${path}[${i}].is`) }));

  const steps = spec.steps.map((step, i): Step => {
    const path = `spec.steps[${i}]`;
    const { record, predict, done, ...rest } = step;
    validateAnswers(step, path, errors);
    return {
      ...rest,
      record: record.map(({ value, when, ...fact }, at) => ({
        ...fact,
        value: compile(value, `${path}.record[${at}].value`, spec.observe),
        ...(when !== undefined && {
          when: compile(when, `${path}.record[${at}].when`, spec.observe),
        }),
      })),
      predict: ask(predict, `${path}.predict`),
      ask: ask(step.ask, `${path}.ask`),
      ...(done !== undefined && { done: compile(done, `${path}.done`, spec.observe) }),
    };
  });

  validateUniqueNames(spec.steps, errors);
  if (!errors.empty) throw new ConfigFileError(file, errors);
  return { name: metadata.name, spec: { ...spec, steps } };
}

/** Checks that a step is tested either by its text, with an answer to each question, or by a script. */
function validateAnswers(step: StepSpec, path: string, errors: FieldErrors): void {
  if (step.solution !== undefined) {
    for (const field of ["answers", "blanks", "mayFail", "waitBefore"] as const) {
      if (Object.keys(step[field]).length === 0) continue;
      errors.forbidden(`${path}.${field}`, "may not be specified together with `solution`");
    }
    return;
  }

  const questions = step.ask.map(({ name }) => name);
  for (const name of questions.filter((each) => !(each in step.answers))) {
    errors.required(`${path}.answers[${name}]`);
  }
  for (const name of Object.keys(step.answers).filter((each) => !questions.includes(each))) {
    errors.invalid(`${path}.answers`, name, "must be a question in `ask`");
  }
}

/** Checks that names are unique among steps, among questions and among recorded facts. */
function validateUniqueNames(steps: readonly StepSpec[], errors: FieldErrors): void {
  for (const names of [
    steps.map((step) => step.name),
    steps.flatMap((step) => [...step.predict, ...step.ask].map((question) => question.name)),
    steps.flatMap((step) => step.record.map((fact) => fact.name)),
  ]) {
    for (const [i, name] of names.entries()) {
      if (names.indexOf(name) < i) errors.duplicate("spec.steps", name);
    }
  }
}
