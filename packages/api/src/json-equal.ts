/**
 * Returns whether two JSON values are equal. A member that is undefined counts as absent, and 1e18
 * equals 1000000000000000000.
 */
export function jsonEqual(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) {
    return typeof a !== typeof b && sameNumber(a, b);
  }
  if (Array.isArray(a) || Array.isArray(b)) {
    return (
      Array.isArray(a) &&
      Array.isArray(b) &&
      a.length === b.length &&
      a.every((item, index) => jsonEqual(item, b[index]))
    );
  }
  return membersEqual(a as Record<string, unknown>, b as Record<string, unknown>);
}

/** Compares the values of a number and a bigint. */
function sameNumber(a: unknown, b: unknown): boolean {
  if (typeof a === "number") return typeof b === "bigint" && sameNumber(b, a);
  return typeof a === "bigint" && typeof b === "number" && Number.isInteger(b) && a === BigInt(b);
}

function membersEqual(a: Record<string, unknown>, b: Record<string, unknown>): boolean {
  let count = 0;
  for (const key of Object.keys(a)) {
    if (a[key] === undefined) continue;
    count++;
    if (!Object.hasOwn(b, key) || !jsonEqual(a[key], b[key])) return false;
  }
  for (const key of Object.keys(b)) if (b[key] !== undefined) count--;
  return count === 0;
}

/** Returns a deep copy. For plain JSON this is faster than structuredClone. */
export function cloneJson<T>(value: T): T {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map(cloneJson) as T;
  const copy: Record<string, unknown> = {};
  for (const key of Object.keys(value)) {
    setMember(copy, key, cloneJson((value as Record<string, unknown>)[key]));
  }
  return copy as T;
}

/**
 * Sets a member, also one with the name "__proto__", which a plain assignment would treat as the
 * prototype.
 */
export function setMember(object: Record<string, unknown>, key: string, value: unknown): void {
  if (key === "__proto__") {
    Object.defineProperty(object, key, {
      value,
      writable: true,
      enumerable: true,
      configurable: true,
    });
  } else {
    object[key] = value;
  }
}
