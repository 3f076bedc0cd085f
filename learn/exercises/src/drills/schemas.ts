// The schemas of the files in `learn/drills/`. format.ts documents their fields.
import { choice, list, object } from "@flotilla/api/custom/schema-parts.ts";
import type { JsonSchema } from "@flotilla/api/custom/structural.ts";
import { IMAGES } from "../labs/index.ts";
import { LAYERS, LEVELS, STAGES } from "./format.ts";

const text: JsonSchema = { type: "string", minLength: 1 };
const name: JsonSchema = { type: "string", pattern: "^[a-z][-a-z0-9]*$" };
const optionalScript: JsonSchema = { type: "string", default: "" };
const flag: JsonSchema = { type: "boolean", default: false };
const nodeCount: JsonSchema = { type: "integer", minimum: 1, default: 1 };
const nonEmpty = (items: JsonSchema): JsonSchema => ({ ...list(items), minItems: 1 });
const optionalList = (items: JsonSchema): JsonSchema => ({ ...list(items), default: [] });

/** An object whose fields are all required, except those with a default. */
const record = (fields: Record<string, JsonSchema>): JsonSchema =>
  object(
    fields,
    Object.entries(fields).flatMap(([field, schema]) =>
      schema.default === undefined ? [field] : [],
    ),
  );

const localized = record({ en: text, es: text });
const check = record({ run: text, en: text, es: text });
const causeText = record({
  title: text,
  hints: { ...list(text), minItems: 2, maxItems: 3 },
  explanation: text,
});

const fixture = (kind: string, spec: Record<string, JsonSchema>): JsonSchema =>
  record({
    apiVersion: choice("flotilla.dev/v1alpha1"),
    kind: choice(kind),
    metadata: record({ name }),
    spec: record({
      values: {
        type: "object",
        additionalProperties: nonEmpty({ "x-kubernetes-preserve-unknown-fields": true }),
        default: {},
      },
      setUp: optionalScript,
      cleanUp: optionalScript,
      ...spec,
    }),
  });

export const APPLICATION = fixture("DrillApplication", {
  images: optionalList(choice(...IMAGES)),
  description: localized,
  checks: nonEmpty(check),
  restart: text,
  safeguards: optionalList(check),
});

export const SYMPTOM = fixture("Symptom", { check, tickets: nonEmpty(localized) });

export const CAUSE = fixture("Cause", {
  level: { type: "integer", enum: [...LEVELS] },
  layer: { ...choice(...LAYERS), default: "workload" },
  needs: {
    ...record({ controlPlanes: nodeCount, workers: nodeCount, realNodes: flag, nodeDisks: flag }),
    default: {},
  },
  symptom: name,
  touches: nonEmpty(text),
  break: text,
  detect: text,
  solution: text,
  recoverySeconds: { type: "integer", minimum: 1, maximum: 600, default: 60 },
  checks: optionalList(check),
  restart: optionalScript,
  safeguards: optionalList(check),
  shortcuts: nonEmpty(record({ name, run: text, fails: choice(...STAGES) })),
  source: object({ title: text, url: { type: "string", pattern: "^https://" } }, ["title"]),
  en: causeText,
  es: causeText,
});
