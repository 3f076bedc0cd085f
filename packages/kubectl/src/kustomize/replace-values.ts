/** Implements `replacements`, which copy values from one object into others. */

import { cloneJson, isObject } from "@flotilla/api";
import { assert, isNonEmpty } from "@flotilla/base";
import { CommandError } from "../errors.ts";
import type { FieldOptions, Replacement, Selector } from "./kustomization.ts";
import type { Resource } from "./resource.ts";
import { isSelected } from "./select.ts";

const DEFAULT_PATH = "metadata.name";

/** Splits "spec.containers.[name=web].image" at dots outside brackets. */
const splitFieldPath = (path: string): string[] =>
  (path.match(/(?:\[[^\]]*\]|\\\.|[^.])+/g) ?? []).map((part) =>
    part.replaceAll("\\.", ".").replace(/^\[([^=\]]*)\]$/, "$1"),
  );

/** A reference to a field that can be read and set. */
interface FieldRef {
  readonly parent: Record<string | number, unknown>;
  readonly key: string | number;
}

function findFields(
  from: unknown,
  [part, ...rest]: readonly string[],
  { create }: { create: boolean },
): FieldRef[] {
  if (part === undefined || typeof from !== "object" || from === null) return [];
  const parent = from as Record<string | number, unknown>;
  const [, name, value] = /^\[([^=]+)=(.*)\]$/.exec(part) ?? [];
  const keys = Array.isArray(from)
    ? [...from.keys()].filter((at) =>
        name === undefined
          ? part === "*" || part === String(at)
          : isObject(from[at]) && String(from[at][name]) === value,
      )
    : part === "*"
      ? Object.keys(from)
      : part in from || create
        ? [part]
        : [];
  if (rest.length === 0) return keys.map((key) => ({ parent, key }));
  return keys.flatMap((key) => {
    if (parent[key] === undefined) parent[key] = {};
    return findFields(parent[key], rest, { create });
  });
}

const formatSelector = ({ kind = "", name = "", namespace }: Selector): string =>
  `${kind}.[noVer].[noGrp]/${name || "[noName]"}.${namespace || "[noNs]"}`;

function sourceValue(
  resources: readonly Resource[],
  { source, sourceValue: given }: Replacement,
): unknown {
  if (given !== undefined) return given;
  assert(source, "a replacement without a value has a source");
  const found = resources.filter((one) => isSelected(one, source));
  if (!isNonEmpty(found)) {
    throw new CommandError(
      `nothing selected by ${formatSelector(source)}:${source.fieldPath ?? DEFAULT_PATH}`,
    );
  }
  if (found.length > 1) {
    throw new CommandError(
      `multiple matches for selector ${formatSelector(source)}:${source.fieldPath ?? DEFAULT_PATH}`,
    );
  }

  const path = source.fieldPath || DEFAULT_PATH;
  const [field] = findFields(found[0].object, splitFieldPath(path), { create: false });
  const value = field?.parent[field.key];
  if (value === undefined || value === null) {
    throw new CommandError(
      `fieldPath \`${path}\` is missing for replacement source ${formatSelector(source)}`,
    );
  }

  const { delimiter, index = 0 } = source.options ?? {};
  if (!delimiter) return value;
  const part = String(value).split(delimiter)[index];
  if (part === undefined) {
    throw new CommandError(`options.index ${index} is out of bounds for value ${value}`);
  }
  return part;
}

export function replaceValues(resources: readonly Resource[], replacement: Replacement): void {
  const { source, sourceValue: given, targets } = replacement;
  if ((!source && given === undefined) || !targets) {
    throw new CommandError("replacements must specify a source and at least one target");
  }
  const value = sourceValue(resources, replacement);
  for (const { select, reject = [], fieldPaths = [DEFAULT_PATH], options = {} } of targets) {
    for (const one of resources) {
      if (!isSelected(one, select) || reject.some((selector) => isSelected(one, selector))) {
        continue;
      }
      for (const path of fieldPaths) {
        const fields = findFields(one.object, splitFieldPath(path), {
          create: options.create ?? false,
        });
        const verb = options.create ? "find or create" : "find";
        if (fields.length === 0) {
          throw new CommandError(
            `unable to ${verb} field ${JSON.stringify(path)} in replacement target`,
          );
        }
        for (const { parent, key } of fields) parent[key] = inPlace(parent[key], value, options);
      }
      one.check("replacements");
    }
  }
}

/** Preserves the field's type, number or string, where possible. */
function inPlace(before: unknown, value: unknown, { delimiter, index = 0 }: FieldOptions): unknown {
  if (!delimiter) {
    return typeof before === "number" && /^\d+$/.test(String(value))
      ? Number(value)
      : typeof before === "string"
        ? String(value)
        : cloneJson(value);
  }
  const parts = String(before).split(delimiter);
  if (index < 0) {
    parts.unshift(String(value));
  } else {
    parts[Math.min(index, parts.length)] = String(value);
  }
  return parts.join(delimiter);
}
