/**
 * Records the empty lists, maps and byte strings that clients send. Go's encoder omits them, so
 * stored objects don't have them. But upstream's errors show what the client sent: `{}` for an
 * empty map, and `null` for nil.
 */
const empty = new WeakMap<object, Record<string, unknown>>();

export function recordEmpty(owner: object, name: string, value: unknown): void {
  const known = empty.get(owner);
  if (known) {
    known[name] = value;
  } else {
    empty.set(owner, { [name]: value });
  }
}

/** Returns whether the client sent an empty list or map that was dropped from the object. */
export const hasSentEmpty = (owner: object | undefined, name: string): boolean =>
  owner !== undefined &&
  (owner as Record<string, unknown>)[name] === undefined &&
  empty.get(owner)?.[name] !== undefined;

/** Returns whether the client sent a field, even if it was an empty list or map. */
export const isSent = (owner: object | undefined, name: string): boolean =>
  (owner as Record<string, unknown> | undefined)?.[name] !== undefined || hasSentEmpty(owner, name);

/** Returns a copy whose empty lists and maps are remembered, too. */
export function copyAsSent<T extends object>(owner: T): T {
  const copy = { ...owner };
  const known = empty.get(owner);
  if (known) empty.set(copy, known);
  return copy;
}

/** The empty members that the client sent, by the object that had them. */
export type SentEmpties = Map<object, Record<string, unknown>>;

/**
 * Returns the records for a value. If both are cloned together, as in a message to another thread,
 * `restoreSentEmpties` makes the clone equivalent.
 */
export function collectSentEmpties(value: unknown, found: SentEmpties = new Map()): SentEmpties {
  if (typeof value !== "object" || value === null) return found;
  const known = empty.get(value);
  if (known) found.set(value, known);
  for (const inner of Object.values(value)) collectSentEmpties(inner, found);
  return found;
}

export function restoreSentEmpties(records: SentEmpties): void {
  for (const [owner, known] of records) empty.set(owner, known);
}

/**
 * Returns whether the client sent an empty list or map anywhere in the value, which was removed.
 */
export function hasSentEmpties(value: unknown): boolean {
  if (typeof value !== "object" || value === null) return false;
  return hasOwnSentEmpties(value) || Object.values(value).some(hasSentEmpties);
}

const hasOwnSentEmpties = (owner: object): boolean =>
  Object.keys(empty.get(owner) ?? {}).some((name) => hasSentEmpty(owner, name));

/**
 * Records the members of maps of bytes that were sent as null. They are stored as empty, which for
 * upstream is another value.
 */
const nullBytes = new WeakMap<object, Set<string>>();

export function recordNullBytes(map: object, key: string): void {
  nullBytes.set(map, (nullBytes.get(map) ?? new Set<string>()).add(key));
}

export const sentNullBytes = (map: unknown): ReadonlySet<string> | undefined =>
  nullBytes.get(map as object);

/**
 * Records the objects and maps in which a quantity was null or missing. It is stored as "0", which
 * for upstream is another value.
 */
const unsetQuantities = new WeakSet<object>();

export function recordUnsetQuantity(owner: object): void {
  unsetQuantities.add(owner);
}

/**
 * Returns whether an item of a list, anywhere in the value, was sent with an empty list or map, or
 * with an unset quantity.
 */
export function hasUnstoredInList(value: unknown, inList = false): boolean {
  if (typeof value !== "object" || value === null) return false;
  if (inList && (unsetQuantities.has(value) || hasOwnSentEmpties(value))) return true;
  return Object.values(value).some((inner) =>
    hasUnstoredInList(inner, inList || Array.isArray(value)),
  );
}

/**
 * Records fields behind a disabled feature gate. They are dropped from the object immediately but,
 * as in upstream, their sender still owns them.
 */
const disabledFields = new WeakMap<object, Record<string, unknown>>();

export function recordDisabledField(owner: object, name: string, value: unknown): void {
  disabledFields.set(owner, { ...disabledFields.get(owner), [name]: value });
}

export const sentDisabledFields = (owner: object): Record<string, unknown> | undefined =>
  disabledFields.get(owner);

/** Returns whether the client sent a field behind a disabled feature gate anywhere in the value. */
export function hasSentDisabledFields(value: unknown): boolean {
  if (typeof value !== "object" || value === null) return false;
  return disabledFields.has(value) || Object.values(value).some(hasSentDisabledFields);
}

/**
 * Returns a list or a map of the object for a message. The members of maps are in the order of
 * their names, as Go prints them.
 */
export function asSent(owner: object | undefined, name: string): unknown {
  if (!owner) return undefined;
  const value: unknown = (owner as Record<string, unknown>)[name] ?? empty.get(owner)?.[name];
  if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
}
