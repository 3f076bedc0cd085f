/** Checks that a schema allows its own defaults. */
import { FieldErrors } from "../field-error.ts";
import { validateEmbedded } from "./embedded.ts";
import { pruneValue } from "./prune.ts";
import type { Structural } from "./structural.ts";
import { validateValue } from "./validate.ts";

/** Defaults inside of additionalProperties have no effect, so they aren't checked. */
export function validateDefaults(schema: Structural, path: string, errors: FieldErrors): void {
  const { defaultValue, items, properties, source, hasDefaults } = schema;
  if (!hasDefaults) return;
  if (defaultValue !== undefined) {
    if (pruneValue(schema, structuredClone(defaultValue)).unknown.length > 0)
      errors.invalid(`${path}.default`, defaultValue, "must not have unknown fields");
    const found = new FieldErrors();
    validateEmbedded(schema, defaultValue, "", found);
    if (found.empty) validateValue({ ...source, default: undefined }, defaultValue, "", found, () => true);
    for (const { message, type, field } of found.list) {
      const inner = field === "" || field === "<nil>" ? "" : `.${field.replace(/^\./, "")}`;
      errors.list.push({ type, message, field: `${path}.default${inner}` });
    }
  }
  if (items) validateDefaults(items, `${path}.items`, errors);
  for (const [name, property] of properties) validateDefaults(property, `${path}.properties[${name}]`, errors);
}
