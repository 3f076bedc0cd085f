/** Field selectors: `status.phase!=Running,spec.nodeName=n1` (apimachinery/pkg/fields). */
import type { FieldMatcher, ResourceDefinition } from "./definition.ts";
import { MAX_REQUIREMENTS } from "./limits.ts";
import { apiError, isApiError } from "./status.ts";
import type { KubeObject } from "./types.ts";

interface Term {
  label: string;
  equal: boolean;
  value: string;
  read(obj: KubeObject): string;
}

export function parseFieldSelector(def: ResourceDefinition, text: string): FieldMatcher {
  const parts = splitTerms(text).filter((part) => part !== "");
  if (parts.length > MAX_REQUIREMENTS) {
    throw apiError("BadRequest", `the selector has more than ${MAX_REQUIREMENTS} requirements`);
  }
  // The order determines which of several errors is reported. Upstream sorts the terms, and parses
  // all of them before it checks their fields.
  const terms = parts
    .sort()
    .map((part) => splitTerm(text, part))
    .map((term): Term => ({ ...term, read: createFieldReader(def, term.label) }));
  return {
    empty: terms.length === 0,
    matches: (obj) => terms.every((term) => (term.read(obj) === term.value) === term.equal),
    exact: (label) => terms.find((term) => term.label === label && term.equal)?.value,
    toString: () =>
      terms
        .map(({ label, equal, value }) => `${label}${equal ? "=" : "!="}${escapeValue(value)}`)
        .join(","),
  };
}

/** Splits the text at commas, except for those after a backslash. */
function splitTerms(text: string): string[] {
  const parts: string[] = [];
  let start = 0;
  for (let at = 0; at < text.length; at++) {
    if (text[at] === "\\") {
      at++;
    } else if (text[at] === ",") {
      parts.push(text.slice(start, at));
      start = at + 1;
    }
  }
  parts.push(text.slice(start));
  return parts;
}

/** Returns whether the string is a syntactically valid field selector. */
export function isFieldSelector(text: string): boolean {
  try {
    for (const part of splitTerms(text)) if (part !== "") splitTerm(text, part);
    return true;
  } catch (error) {
    if (!isApiError(error, "BadRequest")) throw error;
    return false;
  }
}

/** @throws ApiError BadRequest */
function splitTerm(text: string, part: string): { label: string; equal: boolean; value: string } {
  const match = /^((?:[^\\=!]|\\.|!(?!=))*)(!=|==|=)(.*)$/s.exec(part);
  if (!match) {
    throw apiError("BadRequest", `invalid selector: '${text}'; can't understand '${part}'`);
  }
  const [, label = "", operator, raw = ""] = match;
  return { label, equal: operator !== "!=", value: unescapeValue(raw) };
}

/** @throws ApiError BadRequest if objects of this kind can't be selected by the field */
function createFieldReader(def: ResourceDefinition, label: string): Term["read"] {
  if (label === "metadata.name") return (obj) => obj.metadata.name ?? "";
  const read = Object.hasOwn(def.selectableFields, label) ? def.selectableFields[label] : undefined;
  if (read) return read;
  const hasOwnList = def.custom !== undefined || Object.keys(def.selectableFields).length > 0;
  // Kinds without their own selectable fields use a default set that includes the namespace, even
  // if they are cluster-scoped.
  if (label === "metadata.namespace" && (def.namespaced || !hasOwnList)) {
    return (obj) => obj.metadata.namespace ?? "";
  }
  const problem = hasOwnList
    ? (def.unsupportedFieldMessage?.(label) ?? `field label not supported: ${label}`)
    : `${JSON.stringify(label)} is not a known field selector: only "metadata.name", "metadata.namespace"`;
  throw apiError("BadRequest", problem);
}

function unescapeValue(raw: string): string {
  return raw.replace(
    /\\(.?)|([,=])/gs,
    (match, escaped: string | undefined, bare: string | undefined) => {
      if (bare !== undefined) {
        throw apiError(
          "BadRequest",
          `invalid field selector: unescaped character in value: ${bare.charCodeAt(0)}`,
        );
      }
      if (escaped === "\\" || escaped === "," || escaped === "=") return escaped;
      throw apiError("BadRequest", `invalid field selector: invalid escape sequence: ${match}`);
    },
  );
}

const escapeValue = (value: string): string => value.replace(/[\\,=]/g, "\\$&");
