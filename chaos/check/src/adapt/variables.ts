// Fills in the placeholders that a pipeline would replace, as envsubst and Flux do.
import type { KubeObject } from "@flotilla/api";
import { getOrInsert } from "@flotilla/base";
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

/** Returns whether nothing but a pipeline could be meant to replace the placeholders of a field. */
function isForPipeline(text: string, path: readonly string[]): boolean {
  if (path.at(-2) === "env" && path.at(-1) === "value") return /^\$\{[^{}]*\}$/.test(text);
  // Names, images and numbers have no spaces, unlike the scripts in custom resources.
  return !/\s/.test(text) && !path.some((field) => FREE_TEXT.includes(field));
}

/**
 * Replaces the placeholders that the check file defines, wherever they are. Others get their default
 * or a made-up value, except in scripts and configuration files.
 */
export function fillVariables(objects: readonly KubeObject[], draft: Draft): void {
  const given = new Map(Object.entries(draft.config.variables));
  const guessed = new Map<string, string>();
  const unused = new Set(given.keys());

  replaceStrings(objects, (text, path) => {
    const field = path.at(-1) ?? "";
    const isOurs = isForPipeline(text, path);
    const filled = text.replace(PLACEHOLDER, (placeholder, bare, braced, fallback, offset) => {
      const name: string = bare ?? braced;
      unused.delete(name);
      if (given.has(name) || !isOurs) return given.get(name) ?? placeholder;
      if (fallback !== undefined) return fallback;
      draft.report(GUESSED, name);
      // A made-up registry must not lead to a stranger's account on Docker Hub.
      const suffix = field === "image" && offset === 0 ? ".invalid" : "";
      return getOrInsert(guessed, name, () => guessValue(name, field) + suffix);
    });
    return isOurs && filled !== text && /^\d+$/.test(filled) && INTEGER_FIELD.test(field)
      ? Number(filled)
      : filled;
  });
  for (const name of unused) {
    draft.unusedEntries.push(`variables: the manifests have no placeholder ${name}`);
  }
  draft.missing.variables = Object.fromEntries(guessed);
}

const guessValue = (name: string, field: string): string =>
  GUESSES.find(([pattern]) => pattern.test(field))?.[1] ??
  name
    .toLowerCase()
    .replaceAll("_", "-")
    .replace(/^-+|-+$/g, "");
