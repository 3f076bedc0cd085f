// Reads and validates the files in `learn/drills/`.
import { FieldErrors } from "@flotilla/api";
import { ConfigFileError } from "@flotilla/api/custom/config-file.ts";
import { parseFile } from "@flotilla/api/custom/file-format.ts";
import { isTopic, TOPICS } from "@flotilla/recording/drill-api.ts";
import type * as z from "zod";
import {
  type Application,
  type Catalog,
  type Cause,
  type Fixture,
  isTask,
  type Symptom,
} from "./format.ts";
import { APPLICATION, CAUSE, SYMPTOM, TASK } from "./schemas.ts";
import { CLUSTER_VARIABLES, placeholdersIn, variablesOfChoice } from "./variables.ts";

/** The files in `learn/drills/`, by relative path, such as "causes/etcd/no-space.yaml". */
export type DrillFiles = Readonly<Record<string, string>>;

const APPLICATION_PATH = "app/app.yaml";
const MANIFEST_PATH = /^app\/manifests\/([^/]+\.yaml)$/;
const LIBRARY_PATH = /^lib\/[^/]+\.sh$/;
const SYMPTOM_PATH = /^symptoms\/[^/]+\.yaml$/;
const CAUSE_PATH = /^causes\/([^/]+)\/[^/]+\.yaml$/;
const TASK_PATH = /^tasks\/[^/]+\.yaml$/;
const VARIABLE_NAME = /^[a-z][a-zA-Z0-9]*$/;

/**
 * Parses and validates the application, symptoms, causes and tasks of the drills.
 * @throws ConfigFileError for the first invalid file, with all of its errors
 */
export function readCatalog(files: DrillFiles): Catalog {
  const entries = Object.entries(files).sort(([a], [b]) => (a < b ? -1 : 1));
  const application = readApplication(files[APPLICATION_PATH] ?? "");
  const library: string[] = [];
  const manifests: Record<string, string> = {};
  const symptoms = entries
    .filter(([path]) => SYMPTOM_PATH.test(path))
    .map(([path, text]) => readSymptom(path, text, application));
  const causes: Cause[] = [];
  for (const [path, text] of entries) {
    const manifest = MANIFEST_PATH.exec(path)?.[1];
    if (manifest) {
      manifests[manifest] = readManifest(path, text, application);
    } else if (CAUSE_PATH.test(path)) {
      causes.push(readCause(path, text, { application, symptoms, causes }));
    } else if (TASK_PATH.test(path)) {
      const { task, symptom } = readTask(path, text, { application, symptoms, causes });
      causes.push(task);
      symptoms.push(symptom);
    } else if (LIBRARY_PATH.test(path)) {
      library.push(text);
    } else if (path !== APPLICATION_PATH && !SYMPTOM_PATH.test(path)) {
      const errors = new FieldErrors();
      errors.invalidOmitValue(
        "(the path)",
        "must be app/app.yaml, app/manifests/NAME.yaml, causes/TOPIC/NAME.yaml, tasks/NAME.yaml, symptoms/NAME.yaml or lib/NAME.sh",
      );
      throwIfAny(path, errors);
    }
  }
  return { application, library: library.join("\n"), manifests, symptoms, causes };
}

function readApplication(text: string): Application {
  const application = readFixture(APPLICATION_PATH, text, APPLICATION);
  const errors = new FieldErrors();
  validateVariables(application, [], errors);
  if (!namesIn(application).includes("namespace")) {
    errors.invalidOmitValue("spec.values", 'must define the variable "namespace"');
  }
  throwIfAny(APPLICATION_PATH, errors);
  return application;
}

function readManifest(path: string, text: string, application: Application): string {
  const errors = new FieldErrors();
  const defined = new Set<string>([...CLUSTER_VARIABLES, ...namesIn(application)]);
  for (const [reference, name = ""] of text.matchAll(/\$\{?(\w+)\}?/g)) {
    if (!defined.has(name)) errors.invalid("(the text)", reference, "there is no such variable");
  }
  throwIfAny(path, errors);
  return text;
}

function readSymptom(path: string, text: string, application: Application): Symptom {
  const symptom = readFixture(path, text, SYMPTOM);
  const errors = new FieldErrors();
  validateName(symptom, path, errors);
  validateVariables(symptom, [application], errors);
  throwIfAny(path, errors);
  return symptom;
}

/** The parts of the catalog that have been read so far. */
type Known = Omit<Catalog, "library" | "manifests">;

function readCause(path: string, text: string, known: Known): Cause {
  const cause = readFixture(path, text, CAUSE);
  const errors = new FieldErrors();

  const symptom = known.symptoms.find(({ name }) => name === cause.symptom);
  if (symptom) {
    validateVariables(cause, [known.application, symptom], errors);
  } else {
    errors.invalid("spec.symptom", cause.symptom, "there is no such file in symptoms/");
  }

  const english = [...cause.en.hints, cause.en.explanation].join("\n");
  for (const [i, { says }] of cause.claims.entries()) {
    if (!english.includes(says)) {
      errors.invalid(`spec.claims[${i}].says`, says, "must occur in spec.en.hints or explanation");
    }
  }

  const [, topic = ""] = CAUSE_PATH.exec(path) ?? [];
  if (!isTopic(topic) || isTask({ topic })) {
    const topics = Object.keys(TOPICS).filter((each) => !isTask({ topic: each }));
    errors.invalid("(the directory)", topic, `must be one of ${topics.join(", ")}`);
    throw new ConfigFileError(`learn/drills/${path}`, errors);
  }
  return completeCause(path, { ...cause, topic, domain: "troubleshooting" }, known, errors);
}

/**
 * Reads a task as a cause and a symptom. The symptom gets the task's values, because its ticket
 * uses them.
 */
function readTask(path: string, text: string, known: Known): { task: Cause; symptom: Symptom } {
  const spec = readFixture(path, text, TASK);
  const errors = new FieldErrors();
  validateVariables(spec, [known.application], errors);

  const { name, values, check, en, es } = spec;
  const tickets = [{ en: en.task, es: es.task }];
  const symptom = { name, values, setUp: "", cleanUp: "", check, tickets };
  if (known.symptoms.some((other) => other.name === name)) errors.duplicate("metadata.name", name);

  const asCause = { symptom: name, values: {}, touches: ["*"], break: "", detect: "", claims: [] };
  const task = completeCause(path, { ...spec, ...asCause, topic: "tasks" }, known, errors);
  return { task, symptom };
}

/**
 * Validates what causes and tasks have in common, and adds whether it needs snapshots.
 * @throws ConfigFileError with these errors and the earlier ones
 */
function completeCause(path: string, cause: Cause, known: Known, errors: FieldErrors): Cause {
  validateName(cause, path, errors);
  if (known.causes.some(({ name }) => name === cause.name)) {
    errors.duplicate("metadata.name", cause.name);
  }
  for (const language of ["en", "es"] as const) {
    const { title } = cause[language];
    if (known.causes.some((other) => other[language].title === title)) {
      errors.duplicate(`spec.${language}.title`, title);
    }
  }
  if (cause.en.hints.length !== cause.es.hints.length) {
    errors.invalidOmitValue("spec.es.hints", "must have as many items as spec.en.hints");
  }

  const needs = { ...cause.needs, snapshots: cause.layer !== "workload" && cause.cleanUp === "" };
  if (needs.snapshots && !needs.realNodes) {
    errors.invalidOmitValue(
      "spec.cleanUp",
      "is required outside the layer workload, because the playground has no snapshots",
    );
  }

  throwIfAny(path, errors);
  return { ...cause, needs };
}

function readFixture<T>(
  path: string,
  text: string,
  schema: z.ZodType<{ metadata: { name: string }; spec: T }>,
): T & { name: string } {
  const { metadata, spec } = parseFile(text, schema, `learn/drills/${path}`);
  return { ...spec, name: metadata.name };
}

function throwIfAny(path: string, errors: FieldErrors): void {
  if (!errors.empty) throw new ConfigFileError(`learn/drills/${path}`, errors);
}

function validateName({ name }: Fixture, path: string, errors: FieldErrors): void {
  if (!path.endsWith(`/${name}.yaml`)) {
    errors.invalid("metadata.name", name, "must be the name of the file");
  }
}

/** Returns the names of the variables that a fixture defines. */
const namesIn = ({ values }: Fixture): string[] =>
  Object.entries(values).flatMap(([name, [first = ""]]) =>
    Object.keys(variablesOfChoice(name, first)),
  );

/**
 * Validates a fixture's `values`, and the placeholders in its texts.
 * @param outer the fixtures whose variables it can use too
 */
function validateVariables(fixture: Fixture, outer: readonly Fixture[], errors: FieldErrors): void {
  for (const [name, choices] of Object.entries(fixture.values)) {
    const sets = choices.map((choice) => variablesOfChoice(name, choice));
    if (new Set(sets.map((set) => Object.keys(set).sort().join())).size > 1) {
      errors.invalidOmitValue(`spec.values.${name}`, "all choices must set the same variables");
    }
  }
  const defined = new Set<string>([...CLUSTER_VARIABLES, ...outer.flatMap(namesIn)]);
  for (const name of namesIn(fixture)) {
    if (!VARIABLE_NAME.test(name)) {
      errors.invalid("spec.values", name, "a variable's name must be in camelCase");
    }
    if (defined.has(name)) errors.duplicate("spec.values", name);
    defined.add(name);
  }
  for (const [path, text] of textsIn(fixture, "spec")) {
    for (const name of placeholdersIn(text)) {
      if (!defined.has(name)) errors.invalid(path, `{{${name}}}`, "there is no such variable");
    }
  }
}

/** Returns all strings below the fields `en` and `es`, with their paths. */
function textsIn(
  value: unknown,
  path: string,
  { isText = false } = {},
): [path: string, text: string][] {
  if (typeof value === "string") return isText ? [[path, value]] : [];
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([key, child]) =>
    textsIn(child, Array.isArray(value) ? `${path}[${key}]` : `${path}.${key}`, {
      isText: isText || key === "en" || key === "es",
    }),
  );
}
