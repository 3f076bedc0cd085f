import type { Store } from "./store.ts";
import type { RangeQuery, RangeResult, SortTarget } from "./types.ts";
import type { Version } from "./version.ts";

/**
 * Returns the keys in a range at a revision, filtered, sorted and limited as the query requests.
 * @throws StoreError if the requested revision is compacted or in the future
 */
export function range(store: Store, query: RangeQuery): RangeResult {
  store.checkRevision(query.revision);

  const filtered =
    query.minModRevision > 0 ||
    query.maxModRevision > 0 ||
    query.minCreateRevision > 0 ||
    query.maxCreateRevision > 0;
  // The limit applies after sorting, so all keys are needed unless the query sorts by ascending
  // key.
  const sorted =
    query.sort && !(query.sort.target === "key" && !query.sort.descending) ? query.sort : undefined;
  const collectAll = filtered || sorted !== undefined;

  let kvs: Version[] = [];
  let count = 0;
  store.forEach(query, query.revision, (v) => {
    count++;
    if (!query.countOnly && (collectAll || query.limit === 0 || kvs.length < query.limit)) {
      kvs.push(v);
    }
    return true;
  });
  if (query.countOnly) return { kvs: [], more: false, count };

  if (filtered) kvs = kvs.filter((v) => passes(v, query));
  if (sorted) kvs.sort(comparator(sorted.target, sorted.descending));

  const available = collectAll ? kvs.length : count;
  const more = query.limit > 0 && available > query.limit;
  return { kvs: more ? kvs.slice(0, query.limit) : kvs, more, count };
}

function passes(v: Version, q: RangeQuery): boolean {
  if (q.minModRevision > 0 && v.mod < q.minModRevision) return false;
  if (q.maxModRevision > 0 && v.mod > q.maxModRevision) return false;
  if (q.minCreateRevision > 0 && v.create < q.minCreateRevision) return false;
  return !(q.maxCreateRevision > 0 && v.create > q.maxCreateRevision);
}

function comparator(target: SortTarget, descending: boolean): (a: Version, b: Version) => number {
  const value = (v: Version): string | number =>
    target === "key" ? v.key : target === "value" ? v.value : v[target];
  const sign = descending ? -1 : 1;
  return (a, b) => {
    const x = value(a);
    const y = value(b);
    return x < y ? -sign : x > y ? sign : 0;
  };
}
