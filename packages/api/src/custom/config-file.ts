import { FieldErrors } from "../field-error.ts";
import { KUBERNETES_YAML } from "../yaml.ts";
import { parseYaml, YamlError } from "../yaml-file.ts";
import { expandBuiltInTypes } from "./built-in-types.ts";
import { defaultObject, pruneObject } from "./prune.ts";
import { buildStructural, type JsonSchema } from "./structural.ts";
import { reportUnknownFields } from "./unknown-fields.ts";
import { validateValue } from "./validate.ts";

export { editorSchema } from "./editor-schema.ts";

/** An invalid configuration file. The message lists every error with its field path. */
export class ConfigFileError extends Error {
  override name = "ConfigFileError";

  constructor(what: string, errors: FieldErrors) {
    super(
      `${what} cannot be used:\n${errors.list.map(({ field, message }) => `  ${field}: ${message}`).join("\n")}`,
    );
  }
}

/**
 * Reads a component's configuration file in YAML or JSON. Unknown fields and wrong values are
 * errors. Missing fields get the schema's defaults.
 * @param what names the file in messages, such as "the scheduler's configuration"
 * @throws ConfigFileError
 */
export function readConfigFile<T>(text: string, schema: JsonSchema, what: string): T {
  const errors = new FieldErrors();
  const document = parseObject(text, errors);
  if (document) {
    const complete = expandBuiltInTypes(schema);
    const structural = buildStructural(complete);
    reportUnknownFields(structural, document, "", errors);
    pruneObject(structural, document); // also removes nulls
    defaultObject(structural, document);
    validateValue(complete, document, "", errors);
  }
  if (!errors.empty) throw new ConfigFileError(what, errors);
  return document as T;
}

function parseObject(text: string, errors: FieldErrors): Record<string, unknown> | undefined {
  try {
    const document = parseYaml(text, KUBERNETES_YAML);
    if (typeof document === "object" && document !== null && !Array.isArray(document)) {
      return document as Record<string, unknown>;
    }
    errors.invalidOmitValue("(the whole file)", "it holds no object");
  } catch (error) {
    if (!(error instanceof YamlError)) throw error;
    errors.invalidOmitValue("(the whole file)", `it is not YAML: ${error.message}`);
  }
  return undefined;
}
