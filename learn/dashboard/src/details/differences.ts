import { type Entry, getEntryType, type Key, type Table } from "@flotilla/recording";
import type { Texts } from "../text/en.ts";
import { buildFacts, type Fact } from "./facts.ts";

export interface Difference {
  key: Key;
  /** How the entry differs. "new" and "gone" entries have no changed fields. */
  kind: "new" | "gone" | "changed";
  changes: { label: string; before: string; after: string }[];
}

/** Entry types that change constantly, so that their differences are noise. */
const VOLATILE_TYPES: string[] = ["traffic", "connections", "calls", "cluster"];
/** Fields that change constantly. */
const VOLATILE_FACTS: (keyof Texts["facts"])[] = [
  "last",
  "committed",
  "applied",
  "revision",
  "size",
  "cpu",
  "memory",
  "hits",
];

/** Returns the entries that differ between two tables. */
export function findDifferences(before: Table, after: Table, texts: Texts): Difference[] {
  const volatile = new Set(VOLATILE_FACTS.map((name) => texts.facts[name]));
  const facts = (key: Key, table: Table) =>
    new Map<string, string>(
      buildFacts(key, table, texts).filter(([label]: Fact) => !volatile.has(label)),
    );
  const found: Difference[] = [];
  for (const key of new Set([...before.keys(), ...after.keys()])) {
    const old = before.get(key);
    const fresh = after.get(key);
    if (VOLATILE_TYPES.includes(getEntryType(key)) || sameEntry(old, fresh)) continue;
    if (!old || !fresh) {
      found.push({ key, kind: old ? "gone" : "new", changes: [] });
      continue;
    }
    const was = facts(key, before);
    const is = facts(key, after);
    const changes = [...new Set([...was.keys(), ...is.keys()])]
      .map((label) => ({ label, before: was.get(label) ?? "–", after: is.get(label) ?? "–" }))
      .filter((change) => change.before !== change.after);
    if (changes.length > 0) found.push({ key, kind: "changed", changes });
  }
  return found.sort((a, b) => (a.key < b.key ? -1 : 1));
}

const sameEntry = (a: Entry | undefined, b: Entry | undefined) =>
  a === b || JSON.stringify(a) === JSON.stringify(b);
