import { quantityMilliValue, quantityValue, type ResourceList } from "@flotilla/api";

export interface HostResources {
  cpus: number;
  memoryBytes: number;
  diskBytes: number;
}

/** Returns the node's resources. Those in `override` replace them. */
export function machineCapacity(
  host: HostResources,
  settings: { maxPods: number; override: ResourceList },
): ResourceList {
  return {
    cpu: Number.isInteger(host.cpus) ? String(host.cpus) : `${Math.round(host.cpus * 1000)}m`,
    "ephemeral-storage": `${Math.floor(host.diskBytes / 1024)}Ki`,
    "hugepages-1Gi": "0",
    "hugepages-2Mi": "0",
    memory: `${Math.floor(host.memoryBytes / 1024)}Ki`,
    pods: String(settings.maxPods),
    ...settings.override,
  };
}

/**
 * Returns the resources that pods can request: the capacity without what is reserved for the
 * system.
 */
export function computeAllocatable(
  capacity: ResourceList,
  reserved: readonly ResourceList[],
): ResourceList {
  const left = Object.entries(capacity).map(([name, amount]) => {
    const kept = reserved.map((list) => list[name]).filter((text) => text !== undefined);
    return [name, kept.length === 0 ? amount : subtract(name, amount, kept)];
  });
  return Object.fromEntries(left);
}

function subtract(name: string, amount: string, kept: string[]): string {
  const value = name === "cpu" ? quantityMilliValue : quantityValue;
  const left = Math.max(
    0,
    kept.reduce((rest, text) => rest - value(text), value(amount)),
  );
  if (name === "cpu") return left % 1000 === 0 ? String(left / 1000) : `${left}m`;
  return name === "memory" || name === "ephemeral-storage"
    ? `${Math.floor(left / 1024)}Ki`
    : String(left);
}
