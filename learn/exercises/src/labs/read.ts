import { FieldErrors } from "@flotilla/api";
import { ConfigFileError, readConfigFile } from "@flotilla/api/custom/config-file.ts";
import { object } from "@flotilla/api/custom/schema-parts.ts";
import type { JsonSchema } from "@flotilla/api/custom/structural.ts";
import { CompileError } from "@flotilla/cel";
import { LEVELS, TOPICS } from "./catalog.ts";
import { Expression } from "./expression.ts";
import type { Lab, LabSpec, Question, Step } from "./lab.ts";

/** The images that can be built locally. */
export const IMAGES: LabSpec["images"] = ["web", "shop", "dockercoins", "etcd"];

const text: JsonSchema = { type: "string", minLength: 1 };
const script: JsonSchema = { type: "string", default: "" };
const name: JsonSchema = { type: "string", pattern: "^[a-zA-Z]+$" };
const count: JsonSchema = { type: "integer", minimum: 0 };
const list = (items: JsonSchema): JsonSchema => ({ type: "array", items, default: [] });

const unit: JsonSchema = { type: "string", enum: ["seconds", "megabytes", "percent"] };
const questions = list(
  object({ name, is: text, within: { type: "number", default: 0 }, unit }, ["name", "is"]),
);
const step = object(
  {
    name,
    probes: list(
      object(
        {
          name,
          everyMs: { type: "integer", minimum: 5, default: 50 },
          write: { type: "boolean", enum: [true] },
          http: object({ service: text, path: { ...text, default: "/" } }, ["service"]),
        },
        ["name"],
      ),
    ),
    record: list(object({ name, value: text, when: text }, ["name", "value"])),
    predict: questions,
    ask: questions,
    command: text,
    done: text,
    solution: text,
  },
  ["name", "solution"],
);
const SCHEMA = object(
  {
    apiVersion: { type: "string", enum: ["flotilla.dev/v1alpha1"] },
    kind: { type: "string", enum: ["Lab"] },
    metadata: object({ name: { type: "string", pattern: "^[a-z][-a-z]*$" } }, ["name"]),
    spec: object(
      {
        topic: { type: "string", enum: Object.keys(TOPICS), default: "other" },
        level: { type: "string", enum: Object.keys(LEVELS), default: "beginner" },
        minutes: { type: "integer", minimum: 1 },
        needs: {
          ...object({
            controlPlanes: { ...count, default: 1 },
            workers: { ...count, default: 1 },
            realNodes: { type: "boolean", default: false },
            createsHosts: { type: "boolean", default: false },
          }),
          default: {},
        },
        images: list({ type: "string", enum: IMAGES }),
        values: {
          type: "object",
          additionalProperties: {
            type: "array",
            items: { "x-kubernetes-preserve-unknown-fields": true },
          },
          default: {},
        },
        observe: list(text),
        setUp: script,
        cleanUp: script,
        steps: { type: "array", items: step, minItems: 1 },
      },
      ["minutes", "steps"],
    ),
  },
  ["apiVersion", "kind", "metadata", "spec"],
);

/**
 * Parses and validates lab.yaml.
 * @param file its name, for messages
 * @throws ConfigFileError with all errors
 */
export function readLab(source: string, file: string): Lab {
  const { metadata, spec } = readConfigFile<{ metadata: { name: string }; spec: LabSpec }>(
    source,
    SCHEMA,
    file,
  );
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
  const ask = (list: readonly Question<string>[], path: string) =>
    list.map((question, i) => ({ ...question, is: compile(question.is, `${path}[${i}].is`) }));

  const steps = spec.steps.map((step, i): Step => {
    const path = `spec.steps[${i}]`;
    const { record, predict, done, ...rest } = step;
    return {
      ...rest,
      record: record.map(({ name, value, when }, at) => ({
        name,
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

/** Names must be unique among steps, among questions and among recorded facts. */
function validateUniqueNames(steps: readonly Step<string>[], errors: FieldErrors): void {
  for (const names of [
    steps.map((step) => step.name),
    steps.flatMap((step) => [...step.predict, ...step.ask].map((question) => question.name)),
    steps.flatMap((step) => step.record.map((fact) => fact.name)),
  ]) {
    for (const [i, name] of names.entries())
      if (names.indexOf(name) < i) errors.duplicate("spec.steps", name);
  }
}
