import type { CustomResourceDefinition, ResourceType } from "@flotilla/api";
import { mapMembers } from "@flotilla/api/custom/schema-parts.ts";
import type { JsonSchema, Rule } from "@flotilla/api/custom/structural.ts";
import {
  FAULT_KINDS,
  namesRole,
  SCHEDULE,
  STATUS_CHECK,
  STEP_FIELDS,
  WORKFLOW,
} from "@flotilla/chaos-experiment";
import { duration, object, text } from "@flotilla/chaos-experiment/kinds/schema.ts";
import { chaosType, Schedules, StatusChecks, WorkflowNodes, Workflows } from "./types.ts";

/** The controllers write the status, so its schema needs no details. */
const STATUS: JsonSchema = { type: "object", "x-kubernetes-preserve-unknown-fields": true };

interface DefinitionOptions {
  shortNames?: string[];
  /** Fields of the spec that `kubectl get` shows. */
  columns?: string[];
  /** Whether the status is a subresource. Chaos Mesh has none for faults and schedules. */
  hasStatus?: boolean;
}

/**
 * Rejects the fields that name roles. If they were pruned instead, a selector would match more pods
 * than its author meant.
 */
function withoutRoles(source: JsonSchema): JsonSchema {
  const schema = mapMembers(source, withoutRoles);
  const fields = Object.entries<JsonSchema>(schema["properties"] ?? {}).filter(([, field]) =>
    namesRole(field),
  );
  if (fields.length === 0) return schema;
  const rule: Rule = {
    rule: fields.map(([name]) => `!has(self.${name})`).join(" && "),
    message: "roles can only be used in experiment files, which define them",
    reason: "FieldValueForbidden",
  };
  return {
    ...schema,
    "x-kubernetes-validations": [...(schema["x-kubernetes-validations"] ?? []), rule],
  };
}

function buildDefinition(
  { group, version, kind, resource }: ResourceType<unknown>,
  spec: JsonSchema,
  options: DefinitionOptions = {},
): CustomResourceDefinition {
  const { shortNames, columns = [], hasStatus } = options;

  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `${resource}.${group}` },
    spec: {
      group,
      scope: "Namespaced",
      names: {
        kind,
        plural: resource,
        singular: kind.toLowerCase(),
        listKind: `${kind}List`,
        ...(shortNames ? { shortNames } : {}),
      },
      versions: [
        {
          name: version,
          served: true,
          storage: true,
          schema: {
            openAPIV3Schema: object({ spec: withoutRoles(spec), status: STATUS }, ["spec"]),
          },
          ...(columns.length > 0
            ? {
                additionalPrinterColumns: columns.map((name) => ({
                  name,
                  type: "string",
                  jsonPath: `.spec.${name}`,
                })),
              }
            : {}),
          ...(hasStatus ? { subresources: { status: {} } } : {}),
        },
      ],
    },
  };
}

/**
 * Rejects updates, as Chaos Mesh does. The fault has already selected its targets and would not
 * change.
 */
const IMMUTABLE: Rule = {
  rule: "self == oldSelf",
  message: "Cannot update chaos spec; delete the object and create it again",
  reason: "FieldValueForbidden",
};

const faults = FAULT_KINDS.map(({ name, schema }) => {
  const properties = schema["properties"] as Record<string, JsonSchema>;
  const columns = [...(properties["action"] ? ["action"] : []), "duration"];
  const rules = [...(schema["x-kubernetes-validations"] ?? []), IMMUTABLE];
  const spec = {
    ...schema,
    properties: { ...properties, duration },
    "x-kubernetes-validations": rules,
  };
  return buildDefinition(chaosType(name), spec, { columns });
});

const NODE = object(
  {
    templateName: text,
    workflowName: text,
    type: text,
    startTime: text,
    deadline: text,
    ...STEP_FIELDS,
  },
  ["templateName", "workflowName", "type", "startTime"],
);

/** The CustomResourceDefinitions of all kinds, with the names and columns of Chaos Mesh. */
export const DEFINITIONS: readonly CustomResourceDefinition[] = [
  ...faults,
  buildDefinition(Schedules, SCHEDULE),
  buildDefinition(StatusChecks, STATUS_CHECK, { hasStatus: true }),
  buildDefinition(Workflows, WORKFLOW, { hasStatus: true, shortNames: ["wf"] }),
  buildDefinition(WorkflowNodes, NODE, { hasStatus: true, shortNames: ["wfn"] }),
];
