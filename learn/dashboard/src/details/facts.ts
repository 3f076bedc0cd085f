import {
  type Entry,
  type EntryTypes,
  getEntryType,
  type Key,
  type Table,
} from "@flotilla/recording";
import { byteSize, clockTime } from "../text/clock-time.ts";
import type { Texts } from "../text/en.ts";
import { getInnerName } from "../text/names.ts";

export type Fact = [label: string, value: string];

/** Returns an entry's fields as localized label and value pairs. Omits unknown values. */
export function buildFacts(key: Key, table: Table, texts: Texts): Fact[] {
  const entry = table.get(key);
  if (!entry) return [];
  // The key's type determines the entry's type.
  const rows = (
    FACTS[getEntryType(key)] as (entry: Entry, texts: Texts) => [keyof Texts["facts"], unknown][]
  )(entry, texts);
  return rows
    .filter(([, value]) => value !== undefined && value !== "")
    .map(([label, value]) => [texts.facts[label], formatValue(value, texts)]);
}

function formatValue(value: unknown, texts: Texts): string {
  if (typeof value === "boolean") return value ? texts.facts.yes : texts.facts.no;
  if (typeof value === "number") return value.toLocaleString(texts.locale);
  if (Array.isArray(value)) {
    return value.length > 0
      ? texts.list(value.map((key) => getInnerName(String(key), texts)))
      : texts.facts.none;
  }
  return String(value);
}

type FactsOf<T> = (entry: T, texts: Texts) => [keyof Texts["facts"], unknown][];
const stateLabel = (state: string, texts: Texts) => texts.states[state] ?? state;

const FACTS: { [T in keyof EntryTypes]: FactsOf<EntryTypes[T]> } = {
  cluster: (e, t) => [
    ["state", stateLabel(e.state, t)],
    ["server", e.server],
    ["failover", e.failover],
  ],
  node: (e, t) => [
    ["state", stateLabel(e.state, t)],
    ["role", e.role === "worker" ? t.nodes.worker : t.nodes.controlPlane],
    ["ready", e.ready],
    ["address", e.address],
    ["zone", e.zone],
    ["pool", e.pool],
    ["cpu", e.cpuMillicores === undefined ? undefined : `${Math.round(e.cpuMillicores)}m`],
    ["memory", e.memoryBytes === undefined ? undefined : byteSize(e.memoryBytes)],
  ],
  process: (e, t) => [
    ["state", stateLabel(e.state, t)],
    ["pid", e.pid ? String(e.pid) : undefined],
    ["started", e.startedAt === undefined ? undefined : clockTime(e.startedAt, t.locale)],
    ["restarts", e.restarts],
  ],
  member: (e, t) => [
    ["role", stateLabel(e.role, t)],
    ["term", e.term],
    ["last", e.last],
    ["committed", e.committed],
    ["applied", e.applied],
    ["revision", e.revision],
    ["size", byteSize(e.dbBytes)],
    ["id", e.id],
  ],
  leader: (e) => [
    ["node", e.node],
    ["transitions", e.transitions],
  ],
  traffic: (e) => [
    ["reads", e.reads],
    ["writes", e.writes],
    ["errors", e.errors],
    ["watches", e.watches],
  ],
  fault: (e, t) => [
    ["action", e.label ?? e.action],
    ["targets", e.targets],
    ["started", clockTime(e.since, t.locale)],
    ["hits", e.hits],
  ],
  pod: (e, t) => [
    ["state", e.status],
    ["ready", e.ready],
    ["node", e.node],
    ["address", e.addresses?.join(", ")],
    ["restarts", e.restarts],
    ["owner", e.owner && getInnerName(e.owner, t)],
    ["created", clockTime(e.createdAt, t.locale)],
  ],
  workload: (e) => [
    ["desired", e.desired],
    ["ready", e.ready],
    ["updated", e.updated],
  ],
  replicaset: (e, t) => [
    ["desired", e.desired],
    ["ready", e.ready],
    ["revision", e.revision || undefined],
    ["owner", e.owner && getInnerName(e.owner, t)],
  ],
  unlisted: () => [],
  connections: () => [],
  calls: () => [],
  service: (e) => [
    ["type", e.type],
    ["address", e.address],
    ["endpoints", e.endpoints],
    ["unlistedEndpoints", e.unlistedEndpoints],
  ],
  ingress: (e) => [["hosts", e.hosts]],
};
