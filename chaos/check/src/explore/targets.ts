import { type Pod, parseRequirements, type Requirement, type Stored } from "@flotilla/api";
import { assert } from "@flotilla/base";
import type {
  ExperimentWithoutFaults,
  OperationAction,
  PodSelector,
  Role,
} from "@flotilla/chaos-experiment";
import { findWorkload } from "@flotilla/chaos-experiment";
import { findCandidates } from "@flotilla/chaos-runner";
import type { Component } from "@flotilla/rpc/control";

/** The replicas of one system, as they are when a search begins. */
export interface TargetGroup {
  /** The group's label selector, for messages. */
  name: string;
  selector: PodSelector;
  size: number;
  nodes: string[];
  /** The containers that all pods of the group have. */
  containers: string[];
  /**
   * Whether the pods have a service account of their own. They may then elect their leader through
   * the API, as Patroni does.
   */
  usesApi: boolean;
  /** The mount paths of the volumes that can have disk faults. */
  volumes: string[];
  /** The operations that the group's pods and their workload allow. */
  operations: OperationAction[];
  roles: Pick<Role, "name" | "holders">[];
  /** Set for a component of the control plane. Its leader has a label instead of a role. */
  component?: { hasLeader: boolean; hasDisk: boolean };
}

/**
 * Finds the pods of an experiment's roles and targets.
 * @throws Error if it has neither, or if one of them has no pods
 */
export function findTargetGroups(
  { roles, explore }: ExperimentWithoutFaults["spec"],
  allPods: readonly Stored<Pod>[],
  allComponents: readonly Component[],
): TargetGroup[] {
  const all = [...roles, ...explore.targets];
  if (all.length === 0) {
    throw new Error(
      "there is nothing to inject faults into; add spec.roles or spec.explore.targets",
    );
  }

  return [
    ...Map.groupBy(all, ({ namespace, labelSelector }) => `${namespace}/${labelSelector}`).values(),
  ].map((same) => {
    const [first] = same;
    assert(first, "a group has a member");
    const { namespace, labelSelector } = first;
    const pods = findCandidates(first, allPods).filter(({ spec }) => spec?.nodeName);
    if (pods.length === 0) {
      throw new Error(`no scheduled pod in the namespace ${namespace} matches ${labelSelector}`);
    }

    const components = allComponents.filter(
      ({ name }) => namespace === "kube-system" && pods.some((pod) => pod.metadata.name === name),
    );
    const [containers = [], ...others] = pods.map(
      ({ spec }) => spec?.containers.map(({ name }) => name) ?? [],
    );
    return {
      name: labelSelector,
      selector: podSelector(namespace, labelSelector),
      size: pods.length,
      nodes: [
        ...new Set(pods.map(({ spec }) => spec?.nodeName).filter((node) => node !== undefined)),
      ].sort(),
      containers: containers.filter((name) => others.every((names) => names.includes(name))),
      usesApi: pods.some(({ spec }) => (spec?.serviceAccountName ?? "default") !== "default"),
      volumes: listVolumes(pods),
      operations: listOperations(pods),
      roles: roles.filter((role) => same.includes(role)),
      ...(components.length > 0 && {
        component: {
          hasLeader: components.some(({ leader }) => leader),
          hasDisk: components.every(({ component }) => component === "etcd"),
        },
      }),
    };
  });
}

/** Returns where all pods have a claim that they write to. */
function listVolumes(pods: readonly Pod[]): string[] {
  const [first = [], ...others] = pods.map(({ spec }) => {
    const { containers = [], volumes = [], hostUsers } = spec ?? {};
    if (hostUsers === false) return [];

    const claims = volumes.filter(({ persistentVolumeClaim }) => persistentVolumeClaim);
    return containers
      .flatMap(({ volumeMounts }) => volumeMounts ?? [])
      .filter(({ name, readOnly }) => !readOnly && claims.some((claim) => claim.name === name))
      .map(({ mountPath }) => mountPath);
  });
  return [...new Set(first)].filter((path) => others.every((paths) => paths.includes(path)));
}

function listOperations(pods: readonly Pod[]): OperationAction[] {
  const kinds = pods.map((pod) => findWorkload(pod)?.kind);
  if (kinds.includes(undefined)) return [];
  if (kinds.includes("DaemonSet")) return ["rollout", "evict"];

  const isOneWorkload = new Set(pods.map((pod) => findWorkload(pod)?.name)).size === 1;
  const canScale = isOneWorkload && pods.length > 1;
  return ["rollout", "evict", "drain", ...(canScale ? (["scale-down"] as const) : [])];
}

const OPERATORS = {
  "=": "In",
  "==": "In",
  in: "In",
  "!=": "NotIn",
  notin: "NotIn",
  exists: "Exists",
  "!": "DoesNotExist",
} as const;

/**
 * Converts a label selector to Chaos Mesh's form.
 * @throws Error if it has none
 */
function podSelector(namespace: string, labelSelector: string): PodSelector {
  const requirements = parseRequirements(labelSelector);
  const isEquality = ({ operator }: Requirement) => operator === "=" || operator === "==";
  if (requirements.every(isEquality)) {
    return {
      namespaces: [namespace],
      labelSelectors: Object.fromEntries(
        requirements.map(({ key, values }) => [key, values.join()]),
      ),
    };
  }
  const expressionSelectors = requirements.map(({ key, operator, values }) => {
    if (operator === "gt" || operator === "lt") {
      throw new Error(`faults can't select pods with < or >, as in ${labelSelector}`);
    }
    return {
      key,
      operator: OPERATORS[operator],
      ...(values.length > 0 && { values: [...values] }),
    };
  });
  return { namespaces: [namespace], expressionSelectors };
}
