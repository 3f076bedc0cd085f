import type { JsonSchema, Rule } from "@flotilla/api/custom/structural.ts";
import { FAULT_KINDS } from "../kinds/index.ts";
import { needs, refuses } from "../kinds/rules.ts";
import { choice, duration, list, object, text, textMap, texts } from "../kinds/schema.ts";

const count = (minimum: number, value: number, maximum?: number): JsonSchema => ({
  type: "integer",
  minimum,
  default: value,
  ...(maximum === undefined ? {} : { maximum }),
});
/** The API server checks these parts when a pod is made from them. */
const anyObject: JsonSchema = { type: "object", "x-kubernetes-preserve-unknown-fields": true };

export const STATUS_CHECK: JsonSchema = object(
  {
    mode: { ...choice("Synchronous", "Continuous"), default: "Synchronous" },
    type: choice("HTTP"),
    http: object(
      {
        url: text,
        method: { ...choice("GET", "POST"), default: "GET" },
        headers: { type: "object", additionalProperties: texts },
        body: { type: "string" },
        criteria: object({ statusCode: { type: "string", pattern: "^[1-5][0-9]{2}(-[1-5][0-9]{2})?$" } }, ["statusCode"]),
      },
      ["url", "criteria"],
    ),
    duration,
    timeoutSeconds: count(1, 1),
    intervalSeconds: count(1, 10),
    failureThreshold: count(1, 3),
    successThreshold: count(1, 1),
    recordsHistoryLimit: count(1, 100, 1000),
  },
  ["type", "http"],
);

/** The specs of all kinds of faults, each in its field. */
const faults = (more: Record<string, JsonSchema> = {}): Record<string, JsonSchema> =>
  Object.fromEntries(
    FAULT_KINDS.map(({ field, schema }) => [field, { ...schema, properties: { ...(schema["properties"] as object), ...more } }]),
  );

/** `validateSchedule` reads the fields themselves, which says more exactly what is wrong with them. */
const CRON: Rule = {
  rule: "self.schedule.matches('^ *(@[a-z]+.*|([^ ]+ +){4,6}[^ ]+) *$')",
  message: "must be a cron expression with five fields (six with seconds), or a descriptor such as @hourly or @every 5m",
  fieldPath: ".schedule",
};

const schedule = (items: Record<string, JsonSchema>, types: readonly string[]): JsonSchema =>
  object(
    {
      schedule: { ...text, maxLength: 100 },
      type: choice(...types),
      concurrencyPolicy: { ...choice("Forbid", "Allow"), default: "Forbid" },
      historyLimit: { type: "integer", minimum: 1 },
      startingDeadlineSeconds: { type: "integer", minimum: 1 },
      ...faults({ duration }),
      ...items,
    },
    ["schedule", "type"],
    [
      CRON,
      ...types.flatMap((type) => {
        const field = FAULT_KINDS.find(({ name }) => name === type)?.field ?? "workflow";
        return [
          needs(field, `self.type == '${type}'`, `for ${type}`),
          refuses(field, `self.type != '${type}'`, "does not apply to this type"),
        ];
      }),
    ],
  );

const KIND_NAMES = FAULT_KINDS.map(({ name }) => name);

/** The API server only takes rules whose cost has a limit, so lists and texts that rules read must have one, too. */
const TEMPLATES_MAX = 300;
const CHILDREN_MAX = 100;
/** The objects of a step are named after its template, so the name has the form of theirs. Five letters and digits are added to it. */
const NAME: JsonSchema = { ...text, maxLength: 57, pattern: "^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$" };

/** What a step of a workflow has, besides its name and type. */
export const STEP_FIELDS: Record<string, JsonSchema> = {
  children: { ...list(NAME), minItems: 1, maxItems: CHILDREN_MAX },
  task: object({ container: anyObject, volumes: list(anyObject), labels: textMap }, ["container"]),
  conditionalBranches: { ...list(object({ target: NAME, expression: { type: "string" } }, ["target"])), maxItems: CHILDREN_MAX },
  schedule: schedule({}, KIND_NAMES),
  statusCheck: STATUS_CHECK,
  abortWithStatusCheck: { type: "boolean" },
  ...faults(),
};

/** Which types of templates need or may have a field. Each kind of fault needs its own one. */
const FIELDS_OF_TYPES: readonly { field: string; types: readonly string[]; optional?: boolean }[] = [
  { field: "children", types: ["Serial", "Parallel"] },
  { field: "task", types: ["Task"] },
  { field: "conditionalBranches", types: ["Task"], optional: true },
  { field: "schedule", types: ["Schedule"] },
  { field: "statusCheck", types: ["StatusCheck"] },
  { field: "abortWithStatusCheck", types: ["StatusCheck"], optional: true },
  ...FAULT_KINDS.map(({ name, field }) => ({ field, types: [name] })),
];

export const TEMPLATE: JsonSchema = object(
  {
    name: NAME,
    templateType: choice(...["Serial", "Parallel", "Suspend", "Task", "StatusCheck", "Schedule", ...KIND_NAMES].sort()),
    deadline: duration,
    ...STEP_FIELDS,
  },
  ["name", "templateType"],
  [
    needs("deadline", "self.templateType == 'Suspend'", "for Suspend"),
    ...FIELDS_OF_TYPES.flatMap(({ field, types, optional }) => {
      const isOne = `self.templateType in [${types.map((type) => `'${type}'`).join(", ")}]`;
      const refusal = refuses(field, `!(${isOne})`, `the templateType isn't ${types.join(" or ")}`);
      return optional ? [refusal] : [needs(field, isOne, `for ${types.join(" and ")}`), refusal];
    }),
  ],
);

/**
 * Names in a field of templates must belong to a template. Those of all templates are the keys of a map, because the API server would
 * consider it too expensive to look through a list of them for each name.
 * @param name finds the name in an item of the field, which is called `step`
 */
function mustExist(field: string, name: string): Rule {
  const known = "[self.templates.map(t, t.name).distinct().transformMapEntry(i, name, {name: true})]";
  const unknown = `self.templates.map(t, has(t.${field}) ? t.${field}.map(step, ${name}).filter(name, !(name in known)) : []).flatten()`;
  return {
    rule: `${known}.all(known, self.templates.all(t, !has(t.${field}) || t.${field}.all(step, ${name} in known)))`,
    message: `${field} must name templates`,
    messageExpression: `'${field} name %s, but there are no such templates'.format(${known}.map(known, ${unknown}))`,
    fieldPath: ".templates",
  };
}

const byName = { "x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": ["name"] };

export const WORKFLOW: JsonSchema = object(
  { entry: NAME, templates: { ...list(TEMPLATE), ...byName, minItems: 1, maxItems: TEMPLATES_MAX } },
  ["entry", "templates"],
  [
    { rule: "self.templates.exists(t, t.name == self.entry)", message: "must be the name of a template", fieldPath: ".entry" },
    mustExist("children", "step"),
    mustExist("conditionalBranches", "step.target"),
  ],
);

export const SCHEDULE: JsonSchema = schedule({ workflow: WORKFLOW }, [...KIND_NAMES, "Workflow"]);
