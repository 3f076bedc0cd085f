import type { JsonSchema, Rule } from "@flotilla/api/custom/structural.ts";
import { FAULT_KINDS } from "../kinds/index.ts";
import { OPERATION } from "../kinds/operation.ts";
import { roleName } from "../kinds/roles.ts";
import { forbids, requires } from "../kinds/rules.ts";
import {
  builtInType,
  choice,
  duration,
  list,
  object,
  text,
  textMap,
  texts,
  withDescription,
} from "../kinds/schema.ts";

const count = (minimum: number, value: number, maximum?: number): JsonSchema => ({
  type: "integer",
  minimum,
  default: value,
  ...(maximum === undefined ? {} : { maximum }),
});

export const STATUS_CHECK: JsonSchema = object(
  {
    mode: withDescription(
      "A `Synchronous` check completes when it reaches either threshold. A `Continuous` one runs until it fails or its time is up.",
      { ...choice("Synchronous", "Continuous"), default: "Synchronous" },
    ),
    type: withDescription("The type of the check.", choice("HTTP")),
    http: withDescription(
      "The HTTP request to send.",
      object(
        {
          url: withDescription("The URL to request.", text),
          method: withDescription("The request method.", {
            ...choice("GET", "POST"),
            default: "GET",
          }),
          headers: withDescription("The request headers, with a list of values for each name.", {
            type: "object",
            additionalProperties: texts,
          }),
          body: withDescription("The request body.", { type: "string" }),
          criteria: withDescription(
            "What a successful response looks like.",
            object(
              {
                statusCode: withDescription(
                  "A status code such as `200`, or a range such as `200-299`.",
                  {
                    type: "string",
                    pattern: "^[1-5][0-9]{2}(-[1-5][0-9]{2})?$",
                  },
                ),
              },
              ["statusCode"],
            ),
          ),
        },
        ["url", "criteria"],
      ),
    ),
    duration: withDescription("The maximum duration of the check.", duration),
    timeoutSeconds: withDescription("The timeout of each request.", count(1, 1)),
    intervalSeconds: withDescription("The time between two requests.", count(1, 10)),
    failureThreshold: withDescription(
      "The number of consecutive failures after which the check fails.",
      count(1, 3),
    ),
    successThreshold: withDescription(
      "The number of consecutive successes after which a `Synchronous` check succeeds.",
      count(1, 1),
    ),
    recordsHistoryLimit: withDescription(
      "The number of results to keep in the status of a StatusCheck object.",
      count(1, 100, 1000),
    ),
  },
  ["type", "http"],
);

/** Returns the schemas of all kinds of faults, each in its field. */
const faults = (more: Record<string, JsonSchema> = {}): Record<string, JsonSchema> =>
  Object.fromEntries(
    FAULT_KINDS.map(({ field, schema }) => [
      field,
      { ...schema, properties: { ...(schema["properties"] as object), ...more } },
    ]),
  );

/**
 * A coarse check of a cron expression. `validateSchedule` parses the fields and gives more precise
 * errors.
 */
const CRON: Rule = {
  rule: "self.schedule.matches('^ *(@[a-z]+.*|([^ ]+ +){4,6}[^ ]+) *$')",
  message:
    "must be a cron expression with five fields (six with seconds), or a descriptor such as @hourly or @every 5m",
  fieldPath: ".schedule",
};

const schedule = (items: Record<string, JsonSchema>, types: readonly string[]): JsonSchema =>
  object(
    {
      schedule: withDescription(
        "A cron expression with five fields (six with seconds), or a descriptor such as `@hourly` or `@every 5m`.",
        {
          ...text,
          maxLength: 100,
        },
      ),
      type: withDescription(
        "The kind to start. Its spec goes into the field of that kind.",
        choice(...types),
      ),
      concurrencyPolicy: withDescription(
        "Whether a new run may start while the previous one is active.",
        {
          ...choice("Forbid", "Allow"),
          default: "Forbid",
        },
      ),
      historyLimit: withDescription("The number of finished objects to keep.", {
        type: "integer",
        minimum: 1,
      }),
      startingDeadlineSeconds: withDescription("Skips a run that would start later than this.", {
        type: "integer",
        minimum: 1,
      }),
      ...faults({ duration: withDescription("How long each fault lasts.", duration) }),
      ...items,
    },
    ["schedule", "type"],
    [
      CRON,
      ...types.flatMap((type) => {
        const field = FAULT_KINDS.find(({ name }) => name === type)?.field ?? "workflow";
        return [
          requires(field, `self.type == '${type}'`, `for ${type}`),
          forbids(field, `self.type != '${type}'`, "does not apply to this type"),
        ];
      }),
    ],
  );

const KIND_NAMES = FAULT_KINDS.map(({ name }) => name);

/**
 * The API server only accepts rules with a bounded cost, so the lists and strings that rules read
 * need limits.
 */
const MAX_TEMPLATES = 300;
const MAX_CHILDREN = 100;
/**
 * The name of a template. A step's objects are named after its template plus a five-character
 * suffix, so this must be a valid object name.
 */
const NAME: JsonSchema = { ...text, maxLength: 57, pattern: "^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$" };

/** What a step of a workflow has, besides its name and type. */
export const STEP_FIELDS: Record<string, JsonSchema> = {
  children: withDescription("For `Serial` and `Parallel`: the names of the templates to run.", {
    ...list(NAME),
    minItems: 1,
    maxItems: MAX_CHILDREN,
  }),
  task: withDescription(
    "For `Task`: a pod that runs to completion. It must exit with 0, unless a conditional branch handles the failure.",
    object(
      {
        container: withDescription(
          "The pod's container, as in a pod spec.",
          builtInType("core/v1.Container"),
        ),
        volumes: withDescription(
          "The pod's volumes, as in a pod spec.",
          list(builtInType("core/v1.Volume")),
        ),
        labels: withDescription("The pod's labels.", textMap),
      },
      ["container"],
    ),
  ),
  conditionalBranches: withDescription(
    "For `Task`: the templates to run next, depending on its result.",
    {
      ...list(
        object(
          {
            target: withDescription("The name of the template to run.", NAME),
            expression: withDescription(
              "A CEL expression over `exitCode` and `stdout`. Without it, the branch always runs.",
              {
                type: "string",
              },
            ),
          },
          ["target"],
        ),
      ),
      maxItems: MAX_CHILDREN,
    },
  ),
  schedule: withDescription(
    "For `Schedule`: a fault to start repeatedly.",
    schedule({}, KIND_NAMES),
  ),
  statusCheck: withDescription(
    "For `StatusCheck`: an HTTP health check. If it fails, the experiment fails.",
    STATUS_CHECK,
  ),
  abortWithStatusCheck: withDescription(
    "For `StatusCheck`: also aborts the workflow if the check fails.",
    { type: "boolean" },
  ),
  ...faults(),
};

/** Which types of templates need or may have a field. Each kind of fault needs its own one. */
const FIELDS_OF_TYPES: readonly { field: string; types: readonly string[]; optional?: boolean }[] =
  [
    { field: "children", types: ["Serial", "Parallel"] },
    { field: "task", types: ["Task"] },
    { field: "conditionalBranches", types: ["Task"], optional: true },
    { field: "schedule", types: ["Schedule"] },
    { field: "statusCheck", types: ["StatusCheck"] },
    { field: "abortWithStatusCheck", types: ["StatusCheck"], optional: true },
    ...FAULT_KINDS.map(({ name, field }) => ({ field, types: [name] })),
  ];

interface StepType {
  type: string;
  field: string;
  schema: JsonSchema;
}

/**
 * The step that upgrades the cluster. It runs the host's files, so Workflow objects, which users of
 * the cluster create, don't have it.
 */
const UPGRADE: StepType = {
  type: "Upgrade",
  field: "upgrade",
  schema: withDescription(
    "For `Upgrade`: [upgrades](../guides/upstream.md#upgrade) upstream's components. The cluster stays upgraded.",
    object(
      {
        to: withDescription(
          "A version such as `1.34.3`, or the absolute path of a directory of binaries.",
          {
            type: "string",
            pattern: "^(/|[0-9]+[.][0-9]+[.][0-9]+)",
          },
        ),
      },
      ["to"],
    ),
  ),
};

const defineTemplate = (more: readonly StepType[]): JsonSchema =>
  object(
    {
      name: withDescription(
        "A unique name, by which `entry`, `children` and `conditionalBranches` refer to the template.",
        NAME,
      ),
      templateType: withDescription(
        "What the step does. A fault's spec goes into the field of its kind.",
        choice(
          ...[
            "Serial",
            "Parallel",
            "Suspend",
            "Task",
            "StatusCheck",
            "Schedule",
            ...KIND_NAMES,
            ...more.map(({ type }) => type),
          ].sort(),
        ),
      ),
      deadline: withDescription(
        "How long a fault or `Suspend` lasts. For other steps, the time after which they and their children are stopped.",
        duration,
      ),
      untilFailover: roleName(
        "For a fault that lasts: heals it once another pod has held this role for three seconds. If that doesn't happen before `deadline`, the result is inconclusive.",
      ),
      ...STEP_FIELDS,
      ...Object.fromEntries(more.map(({ field, schema }) => [field, schema])),
    },
    ["name", "templateType"],
    [
      requires("deadline", "self.templateType == 'Suspend'", "for Suspend"),
      ...FIELDS_OF_TYPES.concat(more.map(({ type, field }) => ({ field, types: [type] }))).flatMap(
        ({ field, types, optional }) => {
          const isOne = `self.templateType in [${types.map((type) => `'${type}'`).join(", ")}]`;
          const forbidRule = forbids(
            field,
            `!(${isOne})`,
            `the templateType isn't ${types.join(" or ")}`,
          );
          return optional
            ? [forbidRule]
            : [requires(field, isOne, `for ${types.join(" and ")}`), forbidRule];
        },
      ),
    ],
  );

export const TEMPLATE: JsonSchema = defineTemplate([UPGRADE, OPERATION]);

/**
 * Returns a rule that requires the names in a template field to refer to existing templates. The
 * known names are map keys, because searching a list for each name would exceed the API server's
 * cost limit.
 * @param name extracts the name from an item of the field, which is bound to `step`
 */
function mustExist(field: string, name: string): Rule {
  const known =
    "[self.templates.map(t, t.name).distinct().transformMapEntry(i, name, {name: true})]";
  const unknown = `self.templates.map(t, has(t.${field}) ? t.${field}.map(step, ${name}).filter(name, !(name in known)) : []).flatten()`;
  return {
    rule: `${known}.all(known, self.templates.all(t, !has(t.${field}) || t.${field}.all(step, ${name} in known)))`,
    message: `${field} must name templates`,
    messageExpression: `'${field} name %s, but there are no such templates'.format(${known}.map(known, ${unknown}))`,
    fieldPath: ".templates",
  };
}

const byName = { "x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": ["name"] };

const defineWorkflow = (template: JsonSchema): JsonSchema =>
  object(
    {
      entry: withDescription("The name of the template to run first.", NAME),
      templates: withDescription("The steps of the workflow.", {
        ...list(template),
        ...byName,
        minItems: 1,
        maxItems: MAX_TEMPLATES,
      }),
    },
    ["entry", "templates"],
    [
      {
        rule: "self.templates.exists(t, t.name == self.entry)",
        message: "must be the name of a template",
        fieldPath: ".entry",
      },
      mustExist("children", "step"),
      mustExist("conditionalBranches", "step.target"),
    ],
  );

export const WORKFLOW: JsonSchema = defineWorkflow(defineTemplate([]));
export const EXPERIMENT_WORKFLOW: JsonSchema = defineWorkflow(TEMPLATE);

export const SCHEDULE: JsonSchema = schedule({ workflow: WORKFLOW }, [...KIND_NAMES, "Workflow"]);
