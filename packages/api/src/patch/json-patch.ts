/** Applies JSON patches (RFC 6902) to plain JSON values. */
import { checkLimits } from "../decode/json.ts";
import { cloneJson, jsonEqual, setMember } from "../json-equal.ts";
import { MAX_DEPTH, tooLarge, ValueBudget } from "../limits.ts";
import { DecodeError, isObject } from "../schema/conform.ts";
import { type ApiError, apiError, isApiError } from "../status.ts";

const MAX_OPERATIONS = 10_000;
/**
 * The copies of one patch may add this many bytes in total, because copies of copies grow
 * exponentially (upstream: AccumulatedCopySizeLimit).
 */
const MAX_COPIED_BYTES = 3 * 1024 * 1024;

/**
 * Adding or removing a list item shifts all items after it. One patch may shift this many in total.
 */
const MAX_SHIFTED_ITEMS = 30_000_000;

/** What the operations of one patch have cost so far. */
interface Cost {
  copiedBytes: number;
  copiedValues: ValueBudget;
  shiftedItems: number;
}

interface Operation {
  op: string;
  path: string;
  from?: string;
  value?: unknown;
}

/**
 * Thrown when a well-formed patch doesn't apply to the document. The message is the same as in
 * upstream's library.
 */
export class JsonPatchError extends Error {
  override name = "JsonPatchError";
  /** Whether a `test` operation found another value. */
  readonly testFailed: boolean;

  constructor(message: string, options?: ErrorOptions & { testFailed?: boolean }) {
    super(message, options);
    this.testFailed = options?.testFailed ?? false;
  }
}

/**
 * Applies the patch to `document` in place, and returns it.
 * @throws ApiError if the patch is malformed, JsonPatchError if it doesn't apply
 */
export function applyJsonPatch(document: unknown, patch: unknown): unknown {
  if (patch === null) return document;
  if (!Array.isArray(patch)) throw notDecoded(patch, "[]handlers.jsonPatchOp");
  if (patch.length > MAX_OPERATIONS) {
    throw tooLarge(
      `The allowed maximum operations in a JSON patch is ${MAX_OPERATIONS}, got ${patch.length}`,
    );
  }
  for (const operation of patch) {
    if (operation !== null && !isObject(operation)) {
      throw notDecoded(operation, "handlers.jsonPatchOp");
    }
  }
  const cost: Cost = { copiedBytes: 0, copiedValues: new ValueBudget(), shiftedItems: 0 };
  for (const operation of patch) apply(document, (operation ?? {}) as Operation, cost);
  return document;
}

function notDecoded(value: unknown, requested: string): ApiError {
  return apiError(
    "BadRequest",
    `error decoding patch: json: cannot unmarshal ${isObject(value) ? "object" : typeof value} into Go value of type ${requested}`,
  );
}

function apply(doc: unknown, { op, path, from = "", value = null }: Operation, cost: Cost): void {
  if (typeof path !== "string") throw missing(`${op} operation failed to decode path`);
  switch (op) {
    case "add":
      return add(
        doc,
        cost,
        path,
        value,
        `add operation does not apply: doc is missing path: "${path}"`,
        `error in add for path: '${path}'`,
      );
    case "replace": {
      const target =
        find(doc, path) ??
        raise(missing(`replace operation does not apply: doc is missing path: ${path}`));
      if (Array.isArray(target.parent) && resolveListIndex(target) === undefined) {
        throw missing(`replace operation does not apply: doc is missing key: ${path}`);
      }
      return set(target, value);
    }
    case "remove": {
      const target =
        find(doc, path) ??
        raise(missing(`remove operation does not apply: doc is missing path: "${path}"`));
      return remove(target, cost, `error in remove for path: '${path}'`);
    }
    case "test": {
      const found =
        path === ""
          ? doc
          : (get(testTarget(doc, path), `error in test for path: '${path}'`) ?? null);
      if (!jsonEqual(found, value)) {
        throw new JsonPatchError(`testing value ${path} failed: test failed`, { testFailed: true });
      }
      return;
    }
    case "copy":
    case "move": {
      const target =
        find(doc, from) ??
        raise(missing(`${op} operation does not apply: doc is missing from path: ${from}`));
      let taken: unknown = get(target, `error in ${op} for path: '${from}'`) ?? null;
      if (op === "copy") {
        taken = copyValue(taken, cost);
      } else {
        remove(target, cost, `error in move for path: '${target.key}'`);
      }

      const missingPathMessage = `${op} operation does not apply: doc is missing destination path: ${path}`;
      return add(
        doc,
        cost,
        path,
        taken,
        missingPathMessage,
        op === "move"
          ? `error in move for path: '${path}'`
          : "error while adding value during copy",
      );
    }
    default:
      throw new JsonPatchError(`Unexpected kind: ${op ?? "unknown"}`);
  }
}

const testTarget = (doc: unknown, path: string): PointerTarget =>
  find(doc, path) ?? raise(missing(`test operation does not apply: is missing path: ${path}`));

function copyValue(value: unknown, cost: Cost): unknown {
  const text = JSON.stringify(value);
  cost.copiedBytes += text.length;
  if (cost.copiedBytes > MAX_COPIED_BYTES) {
    const problem = `the accumulated size increase of copy is ${cost.copiedBytes}, exceeding the limit ${MAX_COPIED_BYTES}`;
    throw new JsonPatchError(`Unable to complete the copy, ${problem}`);
  }
  try {
    if (typeof value === "object") checkLimits(text, cost.copiedValues);
  } catch (error) {
    if (!(error instanceof DecodeError || isApiError(error))) throw error;
    throw new JsonPatchError(`Unable to complete the copy: ${error.message}`, { cause: error });
  }
  return cloneJson(value);
}

function countShift(cost: Cost, items: number): void {
  cost.shiftedItems += items;
  if (cost.shiftedItems > MAX_SHIFTED_ITEMS) {
    throw tooLarge(`a JSON patch may shift at most ${MAX_SHIFTED_ITEMS} list items`);
  }
}

/**
 * The location that a JSON pointer (RFC 6901) refers to: an object key or an array index. It may
 * hold no value.
 */
interface PointerTarget {
  parent: unknown[] | Record<string, unknown>;
  key: string;
}

/**
 * Returns undefined if the parent doesn't exist or isn't a container. The document root is not a
 * location.
 */
function find(doc: unknown, pointer: string): PointerTarget | undefined {
  const parts = pointer
    .split("/", MAX_DEPTH + 2)
    .slice(1)
    .map(unescapePart);
  if (parts.length > MAX_DEPTH) return undefined;
  const key = parts.pop();
  let at = doc;
  for (const part of parts) {
    if (!isContainer(at)) return undefined;
    at = valueAt({ parent: at, key: part });
  }
  return key !== undefined && isContainer(at) ? { parent: at, key } : undefined;
}

/** Unescapes one reference token of a JSON pointer. */
export const unescapePart = (part: string): string =>
  part.includes("~") ? part.replaceAll("~1", "/").replaceAll("~0", "~") : part;

const isContainer = (value: unknown): value is PointerTarget["parent"] =>
  Array.isArray(value) || isObject(value);

/**
 * Returns the index in a list, or undefined if there is no such item. As in upstream's library,
 * "-1" is the last item.
 */
function resolveListIndex(
  { parent, key }: PointerTarget,
  length = (parent as unknown[]).length,
): number | undefined {
  if (!/^-?\d+$/.test(key)) return undefined;
  const index = Number(key) < 0 ? Number(key) + length : Number(key);
  return index >= 0 && index < length ? index : undefined;
}

function valueAt(target: PointerTarget): unknown {
  const { parent, key } = target;
  if (!Array.isArray(parent)) return Object.hasOwn(parent, key) ? parent[key] : undefined;
  const index = resolveListIndex(target);
  return index === undefined ? undefined : parent[index];
}

/**
 * Returns the value at a location, or undefined if an object has no such key.
 * @throws JsonPatchError if an array has no such index
 */
function get(target: PointerTarget, context: string): unknown {
  if (Array.isArray(target.parent) && resolveListIndex(target) === undefined) {
    throw noSuchIndex(context, target.key);
  }
  return valueAt(target);
}

function set(target: PointerTarget, value: unknown): void {
  if (Array.isArray(target.parent)) {
    target.parent[resolveListIndex(target)!] = value;
  } else {
    setMember(target.parent, target.key, value);
  }
}

function add(
  doc: unknown,
  cost: Cost,
  path: string,
  value: unknown,
  missingPathMessage: string,
  context: string,
): void {
  const target = find(doc, path) ?? raise(missing(missingPathMessage));
  const { parent, key } = target;
  if (!Array.isArray(parent)) return set(target, value);
  const index = key === "-" ? parent.length : resolveListIndex(target, parent.length + 1);
  if (index === undefined) throw noSuchIndex(context, key);
  countShift(cost, parent.length - index);
  parent.splice(index, 0, value);
}

function remove(target: PointerTarget, cost: Cost, context: string): void {
  const { parent, key } = target;
  if (Array.isArray(parent)) {
    const index = resolveListIndex(target) ?? raise(noSuchIndex(context, key));
    countShift(cost, parent.length - index);
    parent.splice(index, 1);
  } else if (Object.hasOwn(parent, key)) {
    delete parent[key];
  } else {
    throw missing(`${context}: Unable to remove nonexistent key: ${key}`);
  }
}

const missing = (problem: string): JsonPatchError =>
  new JsonPatchError(`${problem}: missing value`);

const noSuchIndex = (context: string, key: string): JsonPatchError =>
  new JsonPatchError(
    /^-?\d+$/.test(key)
      ? `${context}: Unable to access invalid index: ${key}: invalid index referenced`
      : `${context}: strconv.Atoi: parsing ${JSON.stringify(key)}: invalid syntax`,
  );

function raise(error: Error): never {
  throw error;
}
