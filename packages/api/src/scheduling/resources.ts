import {
  type Container,
  type Node,
  type Pod,
  type PodSpec,
  podRequests,
  quantityMilliValue,
  quantityValue,
  type ResourceList,
  withEffectiveRequests,
} from "../index.ts";

/**
 * Maps the name of each resource to its amount: cpu in millicores, everything else in its own unit
 * (bytes or a count).
 */
export type Amounts = Map<string, number>;

/**
 * Requests assumed for containers that have none. They are used to score nodes, never to filter
 * them.
 */
const UNREQUESTED_CPU_MILLI = 100;
const UNREQUESTED_MEMORY_BYTES = 200 * 1024 * 1024;

export function getAmounts(list: ResourceList | undefined): Amounts {
  const amounts: Amounts = new Map();
  for (const [name, text] of Object.entries(list ?? {})) {
    amounts.set(name, name === "cpu" ? quantityMilliValue(text) : quantityValue(text));
  }
  return amounts;
}

export interface PodAmounts {
  requested: Amounts;
  /** Requests for cpu and memory, with an assumed minimum for containers that have none. */
  estimated: { cpu: number; memory: number };
}

export function podAmounts(pod: Pod): PodAmounts {
  const spec = withEffectiveRequests(pod);
  return { requested: getAmounts(podRequests(spec)), estimated: estimate(spec) };
}

function estimate(spec: PodSpec): { cpu: number; memory: number } {
  const filled = (c: Container): Container => {
    const requests = c.resources?.requests ?? {};
    const floor = { cpu: `${UNREQUESTED_CPU_MILLI}m`, memory: String(UNREQUESTED_MEMORY_BYTES) };
    return { ...c, resources: { ...c.resources, requests: { ...floor, ...requests } } };
  };
  const total = podRequests({
    ...spec,
    containers: spec.containers.map(filled),
    initContainers: (spec.initContainers ?? []).map(filled),
  });
  return { cpu: quantityMilliValue(total["cpu"]), memory: quantityValue(total["memory"]) };
}

export function getAllocatable(node: Node): Amounts {
  return getAmounts(node.status?.allocatable ?? node.status?.capacity);
}

export function addInto(total: Amounts, part: Amounts, sign: 1 | -1): void {
  for (const [name, amount] of part) total.set(name, (total.get(name) ?? 0) + sign * amount);
}
