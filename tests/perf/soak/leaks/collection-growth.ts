import type { HeapStats } from "./collections.ts";

/** The collections of each component at one moment. */
export interface Snapshot {
  /** How many pods the cluster has had until then. */
  pods: number;
  heaps: ReadonlyMap<string, HeapStats>;
}

export interface CollectionGrowth {
  process: string;
  kind: string;
  /** The number of entries in each snapshot. */
  sizes: number[];
  sample: string;
}

/** Collections that grow up to a known size, recognized by their newest entry. */
const LIMITED: readonly { sample: RegExp; max: number; what: string }[] = [
  {
    sample: /\{type,entry,previous,revision\}/,
    max: 2_200,
    what: "the changes that an API server keeps for watches that reconnect",
  },
  { sample: /\{index,term,kind,data\}/, max: 20_001, what: "etcd's in-memory Raft log" },
  {
    sample: /→ Object \{(name,namespace,count|messages,lastMs|tokens,atMs)/,
    max: 4_096,
    what: "events that may be repeated",
  },
  {
    sample: /→ Object \{allowed,reason\}/,
    max: 20_000,
    what: "an API server's decisions about who may do what",
  },
];

const MAX_ENTRIES_PER_THOUSAND = 50;

/** Returns the collections that grew between all consecutive snapshots, fastest first. */
export function growingCollections(snapshots: readonly Snapshot[]): CollectionGrowth[] {
  if (snapshots.length < 3) return [];
  const found: CollectionGrowth[] = [];
  for (const [process, { collections }] of snapshots.at(-1)!.heaps) {
    for (const { id, kind, size, sample } of collections) {
      const sizes = snapshots.map(
        ({ heaps }) => heaps.get(process)?.collections.find((one) => one.id === id)?.size,
      );
      if (sizes.some((one) => one === undefined)) continue; // it is new, or was small before
      const isGrowing = snapshots.slice(1).every(({ pods }, i) => {
        const thousands = (pods - snapshots[i]!.pods) / 1000;
        return (sizes[i + 1]! - sizes[i]!) / thousands > MAX_ENTRIES_PER_THOUSAND;
      });
      const isLimited = LIMITED.some((one) => one.sample.test(sample) && size <= one.max);
      if (isGrowing && !isLimited) found.push({ process, kind, sizes: sizes as number[], sample });
    }
  }
  return found.sort((a, b) => b.sizes.at(-1)! - b.sizes[0]! - (a.sizes.at(-1)! - a.sizes[0]!));
}
