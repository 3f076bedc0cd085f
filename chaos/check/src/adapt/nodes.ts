// Plans workers that satisfy the pods' constraints. All of them belong to every pool, so a
// constraint that contradicts an earlier one is removed.
import {
  matchesLabelSelector,
  type PodSpec,
  podRequests,
  quantityMilliValue,
  quantityValue,
} from "@flotilla/api";
import { getOrInsert } from "@flotilla/base";
import { describeObject } from "../copies/relocate.ts";
import { MAX_WORKERS } from "../input/config.ts";
import { HOSTNAME, ZONE } from "../model/application.ts";
import type { Change, Draft, Template } from "./draft.ts";

const WORKER = "flotilla.dev/worker";
const MIN_WORKERS = 3;
const USUAL_ZONES = 3;
/** The labels that every node has, with values that only the host decides. */
const FIXED_LABEL = /^(beta\.)?kubernetes\.io\/(os|arch)$/;
/** The copies of all lanes, each in a rollout, could be on one node. */
const CAPACITY_FACTOR = 16;
/** Every host has room for requests up to these totals, in thousandths. */
const SMALL_REQUESTS: Record<string, number> = { cpu: 100, memory: 2 ** 27 * 1000 };

const LABELED: Change = {
  action: "Labeled the workers with",
  meaning: "Pods of different node pools share nodes here.",
};
const RELAXED: Change = {
  action: "Removed constraints that these nodes can't satisfy",
  meaning: "The pods may run on any worker.",
};
const PINNED: Change = {
  action: "Pinned to workers in place of production's nodes",
  meaning: "With more than three such nodes, some share a worker.",
};
const SPREAD: Change = {
  action: "Left the control plane node out of the spread constraints of",
  meaning:
    "That is how they work in a managed cluster. If yours has such nodes, set nodeTaintsPolicy: Honor.",
};
const SIZED: Change = {
  action: "Let the nodes report enough of",
  meaning: "Pods only get what the host has. Whether they fit on production's nodes isn't checked.",
};
const MORE_WORKERS: Change = {
  action: "Added workers",
  meaning: "If production has spare nodes, say so with `workers`.",
};

interface Requirement {
  key: string;
  operator: string;
  values?: string[] | undefined;
}

/** The labels that the workers have been promised so far. */
class Labels {
  /** The labels of all workers. Undefined means that none may have it. */
  readonly common = new Map<string, string | undefined>();
  zones: string[] | undefined;
  private readonly workers = new Map<string, string>();

  /** Returns the worker that stands for a node of production. */
  findWorker(node: string): string {
    if (/^worker[123]$/.test(node)) return node;
    return getOrInsert(this.workers, node, () => `worker${(this.workers.size % MIN_WORKERS) + 1}`);
  }

  /** Promises what a requirement needs, and returns false if that contradicts an earlier one. */
  satisfy({ key, operator, values = [] }: Requirement): boolean {
    if (key === HOSTNAME) return true;
    if (FIXED_LABEL.test(key)) return false;
    if (key === ZONE) {
      if (operator !== "In") return true;
      this.zones ??= values.slice(0, USUAL_ZONES);
      return this.zones.every((zone) => values.includes(zone));
    }

    const [first = "true"] = values;
    const choices: Record<string, string | undefined> = {
      In: first,
      Exists: "true",
      Gt: String(Number(first) + 1),
      Lt: String(Number(first) - 1),
    };
    if (!this.common.has(key)) {
      this.common.set(key, choices[operator]);
      return true;
    }

    const value = this.common.get(key);
    if (value === undefined) return operator === "NotIn" || operator === "DoesNotExist";
    if (operator === "In" || operator === "NotIn") {
      return values.includes(value) === (operator === "In");
    }
    return operator === "Exists" || value === choices[operator];
  }
}

/** Satisfies a pod's node selector and the first term of its required node affinity. */
function placePods({ owner, spec }: Template, labels: Labels, draft: Draft): void {
  const keeps = (requirement: Requirement) => {
    if (labels.satisfy(requirement)) return true;
    const { key, values = [] } = requirement;
    if (!values.includes("linux")) draft.report(RELAXED, `${key} of ${describeObject(owner)}`);
    return false;
  };

  // Pods that are together in production stay together.
  const pin = (node: string) => {
    const worker = labels.findWorker(node);
    if (worker !== node) draft.report(PINNED, `${describeObject(owner)} (${worker} for ${node})`);
    return worker;
  };

  spec.nodeName &&= pin(spec.nodeName);
  for (const [key, value] of Object.entries(spec.nodeSelector ?? {})) {
    if (key === HOSTNAME && spec.nodeSelector) {
      spec.nodeSelector[key] = pin(value);
    } else if (!keeps({ key, operator: "In", values: [value] })) {
      delete spec.nodeSelector?.[key];
    }
  }

  const { nodeAffinity } = spec.affinity ?? {};
  const [term] =
    nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? [];
  if (!nodeAffinity || !term) return;
  for (const requirement of [...(term.matchFields ?? []), ...(term.matchExpressions ?? [])]) {
    const namesNodes =
      [HOSTNAME, "metadata.name"].includes(requirement.key) && requirement.operator === "In";
    if (namesNodes) requirement.values &&= requirement.values.map(pin);
  }
  term.matchExpressions = term.matchExpressions?.filter(keeps);
  if (!term.matchExpressions?.length && !term.matchFields?.length) {
    delete nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution;
  }
}

/**
 * A spread constraint counts the control plane node as one without pods, which would allow only one
 * pod on each worker. A managed cluster has no such node.
 */
function spreadOverWorkers({ owner, spec }: Template, labels: Labels, draft: Draft): void {
  const countsTaintedNodes = spec.topologySpreadConstraints?.some(
    ({ topologyKey, whenUnsatisfiable, nodeTaintsPolicy }) =>
      topologyKey === HOSTNAME &&
      whenUnsatisfiable === "DoNotSchedule" &&
      nodeTaintsPolicy !== "Honor",
  );
  if (!countsTaintedNodes) return;
  spec.nodeSelector = { ...spec.nodeSelector, [WORKER]: "true" };
  labels.common.set(WORKER, "true");
  draft.report(SPREAD, describeObject(owner));
}

/** Removes required affinity to pods that aren't in the manifests. */
function relaxPodAffinity({ owner, spec }: Template, all: readonly Template[], draft: Draft): void {
  const { podAffinity } = spec.affinity ?? {};
  if (!podAffinity) return;
  podAffinity.requiredDuringSchedulingIgnoredDuringExecution &&=
    podAffinity.requiredDuringSchedulingIgnoredDuringExecution.filter(({ labelSelector }) => {
      if (all.some(({ labels }) => matchesLabelSelector(labelSelector, labels))) return true;
      draft.report(RELAXED, `the pod affinity of ${describeObject(owner)}`);
      return false;
    });
}

const listRepulsions = ({ affinity }: PodSpec) =>
  affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [];

function listTopologyKeys(spec: PodSpec): string[] {
  const { podAffinity, podAntiAffinity } = spec.affinity ?? {};
  const terms = [podAffinity, podAntiAffinity].flatMap((each) => [
    ...(each?.requiredDuringSchedulingIgnoredDuringExecution ?? []),
    ...(each?.preferredDuringSchedulingIgnoredDuringExecution ?? []).map(
      ({ podAffinityTerm }) => podAffinityTerm,
    ),
  ]);
  return [...terms, ...(spec.topologySpreadConstraints ?? [])]
    .map((term) => term?.topologyKey)
    .filter(Boolean);
}

/** Returns how many nodes or zones the pods need at least, to keep apart as they ask. */
function countDomains(templates: readonly Template[], isKey: (key: string) => boolean): number {
  const running = templates.filter(({ owner }) => owner.kind !== "Job");
  return Math.max(0, ...running.map((template) => countExclusive(template, running, isKey)));
}

function makeUpZones(templates: readonly Template[]): string[] {
  const needed = countDomains(templates, (key) => key === ZONE);
  const length = Math.min(MAX_WORKERS, Math.max(USUAL_ZONES, needed));
  return Array.from({ length }, (_, i) => `zone-${"abcdefgh"[i]}`);
}

function countWorkers(templates: readonly Template[], zones: number, draft: Draft): number {
  const { cluster, config } = draft;
  if (config.workers) return config.workers;

  // A disk can only move to another node of its zone, and a zone with one node is only a node.
  const forZones = zones * (cluster.cloudZones || draft.losesZone ? 2 : 1);
  const forPods = countDomains(templates, (key) => key !== ZONE);
  const count = Math.min(MAX_WORKERS, Math.max(MIN_WORKERS, forZones, forPods));
  if (count > MIN_WORKERS) draft.report(MORE_WORKERS, `${count} in all`);
  return count;
}

/** Returns how many pods must each have their own node or zone, because of one workload's rules. */
function countExclusive(
  template: Template,
  all: readonly Template[],
  isKey: (key: string) => boolean,
): number {
  const terms = listRepulsions(template.spec).filter(({ topologyKey }) => isKey(topologyKey));
  const repels = (other: Template) =>
    other.namespace === template.namespace &&
    terms.some(({ labelSelector }) => matchesLabelSelector(labelSelector, other.labels));
  const usesHostPort = template.spec.containers.some(({ ports }) =>
    ports?.some(({ hostPort }) => hostPort),
  );

  const own = repels(template) || (usesHostPort && isKey(HOSTNAME)) ? template.replicas : 1;
  const others = all.filter((other) => other !== template && repels(other));
  const spread = (template.spec.topologySpreadConstraints ?? [])
    .filter(({ topologyKey }) => isKey(topologyKey))
    .map(({ minDomains = 0 }) => minDomains);
  return Math.max(own + others.reduce((sum, { replicas }) => sum + replicas, 0), ...spread);
}

function planCapacity(templates: readonly Template[], draft: Draft): void {
  const totals = new Map<string, number>();
  for (const { spec, replicas } of templates) {
    // A limit without a request is the request too.
    const containers = spec.containers.map((container) => {
      const { limits, requests } = container.resources ?? {};
      return { ...container, resources: { requests: { ...limits, ...requests } } };
    });
    for (const [name, amount] of Object.entries(podRequests({ ...spec, containers }))) {
      totals.set(name, (totals.get(name) ?? 0) + replicas * quantityMilliValue(amount));
    }
  }

  for (const [name, total] of totals) {
    if (total <= (SMALL_REQUESTS[name] ?? 0)) continue;
    // The floor leaves room for the cluster's own pods, and keeps the kubelet from evicting any.
    const floor = name === "memory" || name === "ephemeral-storage" ? quantityValue("64Gi") : 8;
    draft.cluster.capacity[name] = String(
      Math.max(floor, CAPACITY_FACTOR * Math.ceil(total / 1000)),
    );
    draft.report(SIZED, name);
  }
}

export function planNodes(draft: Draft): void {
  const { cluster } = draft;
  const templates = draft.listTemplates().filter(({ owner }) => owner.kind !== "CronJob");
  const labels = new Labels();
  for (const template of templates) {
    placePods(template, labels, draft);
    spreadOverWorkers(template, labels, draft);
    relaxPodAffinity(template, templates, draft);
  }
  planCapacity(templates, draft);

  const keys = new Set(templates.flatMap(({ spec }) => listTopologyKeys(spec)));
  const hasZones = labels.zones !== undefined || keys.has(ZONE) || draft.losesZone;
  const zones = labels.zones ?? (hasZones ? makeUpZones(templates) : ["zone-a"]);
  const count = countWorkers(templates, zones.length, draft);
  cluster.cloudZones &&= zones;

  const common = [...labels.common].filter(([, value]) => value !== undefined) as [
    string,
    string,
  ][];
  const others = [...keys].filter(
    (key) => key !== HOSTNAME && key !== ZONE && !labels.common.get(key),
  );
  cluster.workers = Array.from({ length: count }, (_, i) => ({
    ...Object.fromEntries(others.map((key) => [key, `domain-${i + 1}`])),
    ...Object.fromEntries(common),
    // A cloud puts its instances into zones itself.
    ...(hasZones && !cluster.cloudZones && { [ZONE]: zones[i % zones.length] ?? "" }),
  }));

  for (const [key, value] of common) draft.report(LABELED, `${key}=${value}`);
  for (const key of others) draft.report(LABELED, key);
  if (hasZones) draft.report(LABELED, `the zones ${zones.join(", ")}`);
}
