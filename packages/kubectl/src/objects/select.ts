import { isNonEmpty } from "@flotilla/base";
import { CommandError } from "../errors.ts";
import type { Kind, Kinds } from "../server/kinds.ts";
import { MISSING_RESOURCE, type Named } from "./arguments.ts";

/** A single object, or all objects of a kind that match. */
export type ResourceQuery =
  | {
      readonly type: "one";
      readonly kind: Kind;
      readonly namespace: string | undefined;
      readonly name: string;
    }
  | {
      readonly type: "many";
      readonly kind: Kind;
      readonly namespace: string | undefined;
      readonly selection: Selection;
    };

export type Selection = {
  readonly labelSelector?: string | undefined;
  readonly fieldSelector?: string | undefined;
};

export interface SelectOptions {
  readonly namespace: string;
  readonly allNamespaces?: boolean | undefined;
  readonly selector?: string | undefined;
  readonly fieldSelector?: string | undefined;
  /** --all */
  readonly all?: boolean | undefined;
  /** Whether a type without names selects all of its objects, as in `kubectl get`. */
  readonly selectAllByDefault?: boolean;
  readonly oneType?: boolean;
  readonly subresource?: string | undefined;
}

/**
 * Resolves the arguments and selectors. The order of the checks is upstream's.
 * @throws CommandError
 */
export async function select(
  kinds: Kinds,
  named: Named,
  options: SelectOptions,
): Promise<ResourceQuery[]> {
  const { types: given, names, pairs } = named;
  const { all, subresource, oneType } = options;
  const selector = options.selector?.trim();
  const fieldSelector = options.fieldSelector?.trim();
  if (all && (selector || fieldSelector)) {
    throw new CommandError("setting 'all' parameter but found a non empty selector. ");
  }
  const types = (
    await Promise.all(given.map(async (type) => (await kinds.category(type)) ?? [type]))
  ).flat();
  const selectsAll = options.selectAllByDefault && types.length > 0 && names.length === 0;
  const { namespace } = options;
  const scope = (kind: Kind) => (kind.namespaced && !options.allNamespaces ? namespace : undefined);

  if (selector || fieldSelector || all || selectsAll) {
    if (names.length > 0) {
      throw new CommandError("name cannot be provided when a selector is specified");
    }
    if (pairs.length > 0) {
      throw new CommandError(
        "selectors and the all flag cannot be used when passing resource/name arguments",
      );
    }
    if (types.length === 0) {
      throw new CommandError("at least one resource must be specified to use a selector");
    }
    if (subresource) {
      throw new CommandError("subresource cannot be used when bulk resources are specified");
    }
    if (types.length > 1 && oneType) {
      throw new CommandError("you may only specify a single resource type");
    }
    const found = new Set(await inOrder(types, (type) => kinds.named(type)));
    return [...found].map((kind) => ({
      type: "many",
      kind,
      namespace: scope(kind),
      selection: { labelSelector: selector, fieldSelector },
    }));
  }
  const one = (kind: Kind, name: string): ResourceQuery => {
    if (kind.namespaced && options.allNamespaces) {
      throw new CommandError("a resource cannot be retrieved by name across all namespaces");
    }
    return { type: "one", kind, namespace: scope(kind), name };
  };
  if (pairs.length > 0) {
    const found = await inOrder(pairs, async ({ type, name }) => ({
      kind: await kinds.named(type),
      name,
    }));
    if (oneType && new Set(found.map(({ kind }) => kind)).size > 1) {
      throw new CommandError("you may only specify a single resource type");
    }
    return found.map(({ kind, name }) => one(kind, name));
  }
  if (!isNonEmpty(types)) throw new CommandError(MISSING_RESOURCE);
  if (names.length > 0) {
    if (types.length > 1) throw new CommandError("you must specify only one resource");
    const kind = await kinds.named(types[0]);
    return names.map((name) => one(kind, name));
  }
  await inOrder(types, (type) => kinds.named(type));
  throw new CommandError("resource(s) were provided, but no name was specified");
}

/** Maps the items one at a time, so that the first error is the one reported. */
async function inOrder<T, R>(items: readonly T[], fn: (item: T) => Promise<R>): Promise<R[]> {
  const results: R[] = [];
  for (const item of items) results.push(await fn(item));
  return results;
}
