/** Checks that a schema allows its own defaults. */
import { FieldErrors } from "../field-error.ts";
import { validateEmbedded, validateResource } from "./embedded.ts";
import { pruneValue, TYPE_FIELDS } from "./prune.ts";
import type { Structural } from "./structural.ts";
import { validatePart } from "./validate.ts";

/** Wraps a fragment of metadata, kind or apiVersion in a complete resource. */
type Wrap = (part: unknown) => Record<string, unknown>;

/**
 * Validates the defaults in a schema and its subschemas. Defaults inside additionalProperties have
 * no effect, so they aren't checked.
 */
export function validateDefaults(
  schema: Structural,
  path: string,
  errors: FieldErrors,
  outer?: Wrap,
): void {
  const { defaultValue, items, properties, hasDefaults, embedded } = schema;
  if (!hasDefaults) return;
  const wrap = embedded ? undefined : outer;
  if (defaultValue !== undefined) validateDefault(schema, `${path}.default`, errors, wrap);
  if (items) validateDefaults(items, `${path}.items`, errors, wrap && ((item) => wrap([item])));
  for (const [name, property] of properties) {
    const around = embedded && TYPE_FIELDS.has(name) ? withType : wrap;
    validateDefaults(
      property,
      `${path}.properties[${name}]`,
      errors,
      around && ((member) => around({ [name]: member })),
    );
  }
}

const withType: Wrap = (fields) => ({
  apiVersion: "validation/v1",
  kind: "Validation",
  ...(fields as object),
});

/**
 * Validates the default of one schema. A default in metadata may have fields that the schema
 * doesn't name, since the rules for all metadata apply to it.
 */
function validateDefault(
  schema: Structural,
  path: string,
  errors: FieldErrors,
  wrap: Wrap | undefined,
): void {
  const { defaultValue, source } = schema;
  const found = new FieldErrors();
  if (wrap) {
    validateResource(wrap(defaultValue), "", found);
    const texts = found.list.map(({ field, message }) => `${field}: ${message}`);
    const summary = texts.length === 1 ? texts[0] : `[${texts.join(", ")}]`;
    if (!found.empty) {
      errors.invalid(path, defaultValue, `must result in valid metadata: ${summary}`);
    }
  } else {
    if (pruneValue(schema, structuredClone(defaultValue)).unknown.length > 0) {
      errors.invalid(path, defaultValue, "must not have unknown fields");
    }
    validateEmbedded(schema, defaultValue, path, found);
    errors.append(found.list);
  }
  if (found.empty) validatePart(source, defaultValue, path, errors, { isDefault: true });
}
