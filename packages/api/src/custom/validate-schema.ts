/**
 * Checks the schemas of CustomResourceDefinitions, and what refers to them (upstream:
 * apiextensions/validation).
 */
import { FieldErrors } from "../field-error.ts";
import { internalForm } from "../internal/form.ts";
import { isSent } from "../schema/as-sent.ts";
import type { CrdVersion, CustomResourceDefinition } from "./crd.ts";
import { validateDefaults } from "./default-check.ts";
import { ROOT, validateKeywords } from "./keyword-check.ts";
import { type CheckedPart, checkedParts, schemaPath } from "./schema-paths.ts";
import { validateSelectableFields } from "./selectable-fields.ts";
import { buildStructural, type JsonSchema } from "./structural.ts";
import { unsupportedSchemaError, validateStructural } from "./structural-check.ts";

const COLUMN_FORMATS = [
  "byte",
  "date",
  "date-time",
  "double",
  "float",
  "int32",
  "int64",
  "password",
];
const COLUMN_TYPES = ["boolean", "date", "integer", "number", "string"];
const SIMPLE_PATH = "must be a simple json path starting with .";
/**
 * With the status subresource, the status schema is also used on its own. So the root may only have
 * keywords that aren't lost in that case.
 */
const ALLOWED_AT_ROOT_WITH_STATUS = new Set([
  ..."description type format title maximum exclusiveMaximum minimum exclusiveMinimum maxLength minLength pattern".split(
    " ",
  ),
  ..."maxItems minItems uniqueItems multipleOf required items properties externalDocs example".split(
    " ",
  ),
  "x-kubernetes-preserve-unknown-fields",
  "x-kubernetes-validations",
]);
/** Returns the name of a keyword in upstream's messages, such as XValidations. */
const goName = (keyword: string): string =>
  keyword
    .replace("x-kubernetes", "x")
    .replace(/(?:^|-)([a-z])/g, (_, letter: string) => letter.toUpperCase());
const isSet = (value: unknown): boolean => value !== undefined && value !== "" && value !== false;
/** These keywords count as used even if they are empty or false. */
const COUNTS_EMPTY = [
  ..."$ref default enum allOf anyOf oneOf additionalProperties additionalItems patternProperties dependencies definitions".split(
    " ",
  ),
  "x-kubernetes-list-map-keys",
  "x-kubernetes-list-type",
  "x-kubernetes-map-type",
];
/**
 * Upstream checks the fields in a fixed order and reports the first invalid one. These come before
 * the type.
 */
const BEFORE_TYPE = new Set(["id", "$schema", "$ref"]);

/** Checks the schemas, columns, subresources and selectable fields of all versions. */
export function validateCrdSchemas(crd: CustomResourceDefinition, errors: FieldErrors): void {
  for (const part of checkedParts(crd)) validateParts(part, errors);
}

export function validateParts({ at, parts, hasStatus }: CheckedPart, errors: FieldErrors): void {
  const { schema, subresources, additionalPrinterColumns = [], selectableFields = [] } = parts;
  const root = schema?.openAPIV3Schema as JsonSchema | undefined;
  if (root) validateRoot(root, schemaPath(at), hasStatus, errors);

  const scale = subresources?.scale;
  if (scale) {
    replicasPath(
      scale.specReplicasPath,
      `${at}.subresources.scale.specReplicasPath`,
      [".spec"],
      errors,
    );
    replicasPath(
      scale.statusReplicasPath,
      `${at}.subresources.scale.statusReplicasPath`,
      [".status"],
      errors,
    );
    const selector = scale.labelSelectorPath;
    if (selector) {
      replicasPath(
        selector,
        `${at}.subresources.scale.labelSelectorPath`,
        [".spec", ".status"],
        errors,
      );
    }
  }

  for (const [index, column] of additionalPrinterColumns.entries()) {
    validateColumn(column, `${at}.additionalPrinterColumns[${index}]`, errors);
  }
  if (selectableFields.length === 0) return;

  const field = `${at}.selectableFields`;
  const problem = root && unsupportedSchemaError(root);
  if (problem) errors.invalid(`${at}.schema.openAPIV3Schema`, "", problem);
  // Upstream expects the schema at the same level as the selectable fields, so versions that share
  // one must share the other.
  if (root || (at === "spec" && schema)) {
    validateSelectableFields({ selectableFields }, buildStructural(root ?? {}), field, errors);
  } else if (at === "spec") {
    errors.invalid(field, "", "may only be set when validations.schema is included");
  } else {
    errors.invalid(
      field,
      "",
      "may only be set when `version.schema.openAPIV3Schema` is not included",
    );
  }
}

type PrinterColumn = NonNullable<CrdVersion["additionalPrinterColumns"]>[number];

function validateColumn(
  { name, type, format, jsonPath }: PrinterColumn,
  at: string,
  errors: FieldErrors,
): void {
  if (!name) errors.required(`${at}.name`);
  if (!type) {
    errors.required(`${at}.type`, `must be one of ${COLUMN_TYPES.join(",")}`);
  } else if (!COLUMN_TYPES.includes(type)) {
    errors.invalid(`${at}.type`, type, `must be one of ${COLUMN_TYPES.join(",")}`);
  }
  if (format && !COLUMN_FORMATS.includes(format)) {
    errors.invalid(`${at}.format`, format, `must be one of ${COLUMN_FORMATS.join(",")}`);
  }
  if (!jsonPath) {
    errors.required(`${at}.JSONPath`);
  } else if (!jsonPath.startsWith(".")) {
    errors.invalid(`${at}.JSONPath`, jsonPath, SIMPLE_PATH);
  }
}

function replicasPath(
  path: string | undefined,
  field: string,
  parents: readonly string[],
  errors: FieldErrors,
): void {
  if (!path) {
    errors.required(field);
  } else if (!path.startsWith(".")) {
    errors.invalid(field, path, SIMPLE_PATH);
  } else if (!parents.some((parent) => path.startsWith(`${parent}.`))) {
    errors.invalid(
      field,
      path,
      `should be a json path under ${parents.length > 1 ? "either " : ""}${parents.join(" or ")}`,
    );
  }
}

function validateRoot(
  schema: JsonSchema,
  path: string,
  hasStatus: boolean,
  errors: FieldErrors,
): void {
  const before = errors.list.length;
  if (hasStatus) validateRootWithStatus(schema, path, errors);
  if (schema["nullable"]) {
    errors.forbidden(`${path}.nullable`, "nullable cannot be true at the root");
  }
  const problem = unsupportedSchemaError(schema);
  if (!problem) errors.append(structuralErrors(schema, path).list);
  validateKeywords(schema, path, ROOT, errors);
  if (problem && errors.list.length === before) errors.invalid(path, "", problem);
}

/** Validates the root of a schema that has the status subresource enabled. */
function validateRootWithStatus(schema: JsonSchema, path: string, errors: FieldErrors): void {
  const used = [
    ...Object.keys(schema).filter((key) => isSet(schema[key])),
    ...COUNTS_EMPTY.filter((key) => isSent(schema, key)),
  ];
  const { type } = schema;
  if (type && type !== "object" && !used.some((key) => BEFORE_TYPE.has(key))) {
    const why =
      'only "object" is allowed as the type at the root of the schema if the status subresource is enabled';
    errors.invalid(`${path}.type`, type, why);
  } else if (used.some((key) => !ALLOWED_AT_ROOT_WITH_STATUS.has(key))) {
    const allowed = [...ALLOWED_AT_ROOT_WITH_STATUS].map(goName).join(" ");
    errors.invalid(
      path,
      internalForm("apiextensions/v1.JSONSchemaProps", schema),
      `only [${allowed}] fields are allowed at the root of the schema if the status subresource is enabled`,
    );
  }
}

function structuralErrors(schema: JsonSchema, path: string): FieldErrors {
  const errors = new FieldErrors();
  validateStructural(schema, path, errors);
  if (errors.empty) validateDefaults({ ...buildStructural(schema), embedded: true }, path, errors);
  return errors;
}

/**
 * Returns whether rules can be checked: the schema is structural, and it allows its own defaults.
 */
export const isStructural = (schema: JsonSchema): boolean =>
  unsupportedSchemaError(schema) === undefined && structuralErrors(schema, "").empty;
