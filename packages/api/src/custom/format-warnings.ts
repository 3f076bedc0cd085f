import { isObject } from "../schema/conform.ts";
import type { CustomResourceDefinition } from "./crd.ts";
import { isKnownFormat } from "./formats.ts";
import type { JsonSchema } from "./structural.ts";

/**
 * Returns warnings for newly added formats that aren't validated, since the CRD author may rely on
 * them.
 */
export function formatWarnings(
  crd: CustomResourceDefinition,
  old?: CustomResourceDefinition,
): string[] {
  const before = new Set(old ? unknownFormats(old) : []);
  return unknownFormats(crd)
    .filter((format) => !before.has(format))
    .map((format) => `unrecognized format ${JSON.stringify(format)}`);
}

const unknownFormats = ({ spec }: CustomResourceDefinition): string[] =>
  (spec?.versions ?? []).flatMap(({ schema }) => [
    ...unknownIn(schema?.openAPIV3Schema as JsonSchema | undefined),
  ]);

function* unknownIn(schema: unknown): Generator<string> {
  if (!isObject(schema)) return;
  const { type, format, properties, additionalProperties, items, not, allOf, anyOf, oneOf } =
    schema as JsonSchema;
  if (format && !isKnownFormat(type ?? "", format)) yield format;
  const inner = [
    additionalProperties,
    items,
    not,
    allOf,
    anyOf,
    oneOf,
    isObject(properties) ? Object.values(properties) : [],
  ];
  for (const each of inner.flat()) yield* unknownIn(each);
}
