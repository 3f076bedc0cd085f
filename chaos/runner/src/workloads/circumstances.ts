// Says which faults an anomaly coincides with, for the headline of a report.
import { afterLast } from "@flotilla/base";
import type { Injection } from "@flotilla/chaos-experiment";
import { shortenList } from "@flotilla/chaos-experiment";
import type { Anomaly, Period } from "@flotilla/checkers";
import { FAULTS, identifyFault } from "@flotilla/faults";

/**
 * Faults that are about as close to an anomaly as the closest are named too, since the targets of
 * one step are hit one by one.
 */
export const SIMULTANEOUS_MS = 1000;
const MAX_CLAUSES = 2;
const MAX_PEERS = 3;
const LASTED = "lasted";

/** The parts of a clause such as "while redis-0 was partitioned from redis-1". */
export interface FaultClause {
  conjunction: "while" | "when";
  subject: string;
  /** What happened to the subject, in the singular, such as "was paused". */
  predicate: string;
}

export type FaultPeriod = FaultClause & Period;

const enumerate = (names: readonly string[]): string =>
  [names.slice(0, -1).join(", "), names.at(-1)].filter(Boolean).join(" and ");
const withoutNamespace = (id: string): string => afterLast(id, "/");

export function describeInjection(injection: Injection): FaultClause {
  const { id, what, peers = [] } = injection;
  const name = withoutNamespace(id);
  // The id of a fault on a node's process is the node.
  const target = id.includes("/") ? name : what;
  if (injection.kind === "once") {
    return { conjunction: "when", subject: target, predicate: injection.predicate ?? "was killed" };
  }

  const during = (subject: string, predicate: string): FaultClause => ({
    conjunction: "while",
    subject,
    predicate,
  });

  const { fault, shape } = injection;
  const action = identifyFault(fault);
  const predicate = action && FAULTS[action].predicate;
  if (!predicate) return during(`the fault on the ${what}`, LASTED);
  if (shape) return during("the network", `${predicate} ${shape}`);

  const { kind } = fault;
  if (kind?.$case === "power") {
    return { conjunction: "when", subject: enumerate(shortenList(kind.value.nodes)), predicate };
  }

  const others = peers.filter((peer) => peer !== id).map(withoutNamespace);
  if (action === "partition" && others.length > 0) {
    const names = others.length > MAX_PEERS ? `${others.length} others` : enumerate(others.sort());
    return during(name, `${predicate} from ${names}`);
  }
  return during(kind?.$case === "network" ? name : target, predicate);
}

/**
 * Returns what to append to an anomaly's summary, such as " when worker1 and worker2 lost power",
 * or "" if no fault explains it.
 */
export function circumstances({ kind, period }: Anomaly, faults: readonly FaultPeriod[]): string {
  if (kind === "diverged") return formatClauses(faults, "after");
  // A fault can destroy what was written before it, but can't affect earlier reads.
  const candidates = faults.filter(
    ({ fromMs }) => !period || kind === "lost" || fromMs <= period.toMs,
  );
  const distance = ({ fromMs, toMs }: Period) =>
    period ? Math.max(0, fromMs - period.toMs, period.fromMs - toMs) : 0;
  const closestMs = candidates.reduce(
    (closest, fault) => Math.min(closest, distance(fault)),
    Infinity,
  );
  const nearby = candidates.filter((fault) => distance(fault) <= closestMs + SIMULTANEOUS_MS);
  const isLater = nearby.every(
    ({ toMs }) => period !== undefined && period.fromMs > toMs + SIMULTANEOUS_MS,
  );
  return formatClauses(nearby, isLater ? "after" : undefined);
}

/**
 * Names faults at the end of a sentence: " while db-0 was paused".
 * @param conjunction replaces their own
 */
export function formatClauses(faults: readonly FaultClause[], conjunction?: string): string {
  const clauses = [...Map.groupBy(faults, ({ predicate }) => predicate)].map(
    ([predicate, group]) => {
      return `${conjunction ?? group[0]?.conjunction} ${faultText(group)}${predicate === LASTED ? ` ${conjunction ? "began" : LASTED}` : ""}`;
    },
  );
  if (clauses.length === 0) return "";
  return clauses.length > MAX_CLAUSES
    ? ` ${conjunction ?? "during"} ${faults.length} faults`
    : ` ${clauses.join(", and ")}`;
}

/** Describes faults that have the same predicate: "db-0 and db-1 were paused". */
export function faultText(faults: readonly FaultClause[]): string {
  const subjects = [...new Set(faults.map(({ subject }) => subject))];
  const predicate = faults[0]?.predicate ?? LASTED;
  if (predicate === LASTED) return enumerate(subjects);
  return `${enumerate(subjects)} ${subjects.length > 1 ? predicate.replace(/^was /, "were ") : predicate}`;
}
