import {
  type Condition,
  DaemonSets,
  Deployments,
  type KubeObject,
  Nodes,
  Pods,
  ReplicaSets,
  StatefulSets,
} from "@flotilla/api";
import { citeCondition } from "../evidence.ts";
import type { Rule } from "../rule.ts";

/** Conditions that should be True on any object that has them, also on custom resources. */
const GOOD = [
  "Available",
  "Ready",
  "Established",
  "NamesAccepted",
  "AbleToScale",
  "ScalingActive",
  "Accepted",
  "Programmed",
];
/** Other rules explain the conditions of these kinds. */
const EXPLAINED = [Pods, Nodes, Deployments, ReplicaSets, StatefulSets, DaemonSets].map(
  ({ kind }) => kind,
);

/** Reports conditions that are False but should be True. */
export const conditions: Rule<KubeObject & { status?: { conditions?: Condition[] } }> = {
  reads: [],
  explain(object) {
    if (EXPLAINED.includes(object.kind ?? "") || !Array.isArray(object.status?.conditions)) {
      return [];
    }
    return object.status.conditions
      .filter(({ type, status }) => GOOD.includes(type) && status === "False")
      .map(({ type }) => ({
        severity: "problem",
        text: { en: `Its condition "${type}" is False.`, es: `Su condición "${type}" es False.` },
        evidence: citeCondition(object, type),
      }));
  },
};
