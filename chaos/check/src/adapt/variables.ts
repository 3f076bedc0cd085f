// Fills in the placeholders that a pipeline would replace, as envsubst and Flux do.
import type { KubeObject } from "@flotilla/api";
import { type Change, type Draft, replaceStrings } from "./draft.ts";

/** Matches $NAME, __NAME__, ${NAME}, ${NAME:-default} and ${NAME:=default}. */
const PLACEHOLDER =
  /(?:\$(?=[A-Z_])|__(?=[A-Z]\w{0,60}__))([A-Z0-9]+(?:_[A-Z0-9]+)*)(?:__)?|\$\{(\w+)(?::?[-=]([^{}]*))?\}/g;
/** Below these fields, a placeholder may be meant for a shell or for the application. */
const FREE_TEXT = ["annotations", "args", "command", "data", "stringData", "value"];
const INTEGER_FIELD = /^(replicas|port|(min|max)Replicas|\w+(Port|Seconds|Threshold|Utilization))$/;
/** Values that the API accepts, by the field's name. */
const GUESSES: [field: RegExp, value: string][] = [
  [/port$/i, "8080"],
  [INTEGER_FIELD, "2"],
  [/^cpu$/, "100m"],
  [/^(memory|storage|ephemeral-storage)$/, "1Gi"],
  [/^imagePullPolicy$/, "IfNotPresent"],
];

const GUESSED: Change = {
  action: "Made up values for the placeholders",
  meaning: "Set the real ones in `variables`, at least for images and replicas.",
};

/**
 * Replaces the placeholders that the check file defines, wherever they are. Others get a made-up
 * value if the API would reject them.
 */
export function fillVariables(objects: readonly KubeObject[], draft: Draft): void {
  const values = new Map(Object.entries(draft.config.variables));

  replaceStrings(objects, (text, path) => {
    // Names, images and numbers have no spaces, unlike the scripts in custom resources.
    if (/\s/.test(text) || path.some((field) => FREE_TEXT.includes(field))) return text;
    for (const [, bare, braced, fallback] of text.matchAll(PLACEHOLDER)) {
      const name = bare ?? braced ?? "";
      if (values.has(name)) continue;
      values.set(name, fallback ?? guessValue(name, path.at(-1) ?? ""));
      if (fallback !== undefined) continue;
      draft.missing.variables[name] = values.get(name) ?? "";
      draft.report(GUESSED, name);
    }
    return text;
  });

  replaceStrings(objects, (text, path) => {
    const filled = text.replace(
      PLACEHOLDER,
      (placeholder, bare, braced) => values.get(bare ?? braced) ?? placeholder,
    );
    const isInteger =
      filled !== text &&
      /^\d+$/.test(filled) &&
      INTEGER_FIELD.test(path.at(-1) ?? "") &&
      !path.some((field) => FREE_TEXT.includes(field));
    return isInteger ? Number(filled) : filled;
  });
}

const guessValue = (name: string, field: string): string =>
  GUESSES.find(([pattern]) => pattern.test(field))?.[1] ??
  name
    .toLowerCase()
    .replaceAll("_", "-")
    .replace(/^-+|-+$/g, "");
