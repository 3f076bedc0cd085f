import {
  APIServices,
  DaemonSets,
  Deployments,
  Events,
  Jobs,
  type KubeObject,
  Namespaces,
  Nodes,
  PersistentVolumeClaims,
  Pods,
  type ResourceType,
  Services,
  StatefulSets,
} from "@flotilla/api";
import { ComponentStates } from "../component-states.ts";
import type { Rule } from "../rule.ts";
import { claim } from "./claim.ts";
import { componentState } from "./component-state.ts";
import { conditions } from "./conditions.ts";
import { containerStart } from "./container-start.ts";
import { deletion } from "./deletion.ts";
import { endpoints } from "./endpoints.ts";
import { job } from "./job.ts";
import { missingObjects } from "./missing-objects.ts";
import { namespaceDeletion } from "./namespace-deletion.ts";
import { nodeHealth } from "./node-health.ts";
import { owner } from "./owner.ts";
import { placement } from "./placement.ts";
import { podDeletion } from "./pod-deletion.ts";
import { podTermination } from "./pod-termination.ts";
import { readiness } from "./readiness.ts";
import { restarts } from "./restarts.ts";
import { scheduling } from "./scheduling.ts";
import { unreachableNode } from "./unreachable-node.ts";
import { volumes } from "./volumes.ts";
import { warnings } from "./warnings.ts";
import { workload } from "./workload.ts";
import { writers } from "./writers.ts";

/**
 * All rules, in output order: what blocks an object, then its state, then its owners and managers.
 * `warnings` reports only events that no earlier rule has explained, so it comes after those rules.
 */
export const RULES: readonly Rule[] = [
  componentState,
  nodeHealth,
  deletion,
  podDeletion,
  namespaceDeletion,
  unreachableNode,
  scheduling,
  missingObjects,
  volumes,
  containerStart,
  restarts,
  readiness,
  podTermination,
  endpoints,
  workload,
  job,
  claim,
  conditions,
  warnings,
  placement,
  owner,
  writers,
];

/** The kinds that are scanned for cluster-wide problems, from causes to effects. */
export const SUBJECTS: readonly ResourceType[] = [
  ComponentStates,
  Nodes,
  APIServices,
  Namespaces,
  PersistentVolumeClaims,
  Deployments,
  StatefulSets,
  DaemonSets,
  Jobs,
  Services,
  Pods,
];

/** The kinds that a caller must list for the snapshot. Component states don't come from the API. */
export const NEEDED: readonly ResourceType<KubeObject>[] = [
  ...new Set([Events, ...SUBJECTS, ...RULES.flatMap(({ reads }) => reads)]),
].filter((type) => type !== ComponentStates);
