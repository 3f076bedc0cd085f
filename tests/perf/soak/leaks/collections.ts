/** A large Map, Set or array in another process. */
export interface Collection {
  /** Stable across snapshots. */
  id: number;
  kind: string;
  size: number;
  /**
   * The newest key, or the class of the newest entry, from which a developer recognizes the
   * collection.
   */
  sample: string;
}

export interface HeapStats {
  pid: number;
  /** The size of live objects on the V8 heap. */
  heapBytes: number;
  /** The size of off-heap buffers. */
  bufferBytes: number;
  collections: Collection[];
}

/**
 * Lists the large ones of some collections. Its text is sent to the observed process and called
 * there with an array of all Maps, for example, as `this`. So it must not use anything from
 * outside.
 */
export function listCollections(
  this: (Map<unknown, unknown> | Set<unknown> | unknown[])[],
): Collection[] {
  const MIN_SIZE = 20;
  const MAX_SAMPLE = 100;

  const where = globalThis as any;
  // Weak references, so that sampling doesn't keep anything alive.
  where.flotillaSoak ??= { ids: new WeakMap(), last: 0 };
  const known: { ids: WeakMap<object, number>; last: number } = where.flotillaSoak;

  const describeSample = (one: Map<unknown, unknown> | Set<unknown> | unknown[]): string => {
    try {
      const newest = Array.isArray(one) ? one.at(-1) : [...one.keys()].at(-1);
      const value = one instanceof Map ? one.get(newest) : undefined;
      const getName = (thing: any) =>
        typeof thing === "object" && thing !== null
          ? `${thing.constructor?.name} {${Object.keys(thing).slice(0, 6)}}`
          : String(thing).slice(0, 60);
      return `${getName(newest)}${value === undefined ? "" : ` → ${getName(value)}`}`.slice(
        0,
        MAX_SAMPLE,
      );
    } catch {
      return "?";
    }
  };

  /** The prototypes of classes that extend Map are among the Maps, too, but have no size. */
  const getSize = (one: Map<unknown, unknown> | Set<unknown> | unknown[]): number => {
    try {
      return Array.isArray(one) ? one.length : one.size;
    } catch {
      return 0;
    }
  };

  const found: Collection[] = [];
  for (const one of this) {
    const size = getSize(one);
    if (!(size >= MIN_SIZE) || one === (this as unknown)) continue;
    let id = known.ids.get(one);
    if (id === undefined) known.ids.set(one, (id = ++known.last));
    found.push({
      id,
      kind: Array.isArray(one) ? "array" : one instanceof Map ? "Map" : "Set",
      size,
      sample: describeSample(one),
    });
  }

  return found.sort((a, b) => b.size - a.size).slice(0, 400);
}
