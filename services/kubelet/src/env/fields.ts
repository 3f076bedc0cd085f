import type { Container } from "@flotilla/api";
import type { Pod } from "../pods/pod.ts";
import { bytes, milliCpu, quantity } from "../pods/quantity.ts";

/** The addresses that the node only knows after the pod's sandbox was created. */
export interface PodAddresses {
  podIPs: readonly string[];
  hostIPs: readonly string[];
}

/** Returns the value of a fieldRef, or undefined if the path isn't supported. */
export function fieldValue(pod: Pod, path: string, addresses: PodAddresses): string | undefined {
  const subscript = /^metadata\.(labels|annotations)\['(.+)'\]$/.exec(path);
  if (subscript?.[2]) {
    return pod.metadata[subscript[1] as "labels" | "annotations"]?.[subscript[2]] ?? "";
  }

  switch (path) {
    case "metadata.name":
      return pod.metadata.name;
    case "metadata.namespace":
      return pod.metadata.namespace;
    case "metadata.uid":
      return pod.metadata.uid;
    case "metadata.labels":
      return keyValueLines(pod.metadata.labels ?? {});
    case "metadata.annotations":
      return keyValueLines(pod.metadata.annotations ?? {});
    case "spec.nodeName":
      return pod.spec?.nodeName ?? "";
    case "spec.serviceAccountName":
      return pod.spec?.serviceAccountName ?? "";
    case "spec.restartPolicy":
      return pod.spec?.restartPolicy ?? "";
    case "status.hostIP":
      return addresses.hostIPs[0] ?? "";
    case "status.hostIPs":
      return addresses.hostIPs.join(",");
    case "status.podIP":
      return addresses.podIPs[0] ?? "";
    case "status.podIPs":
      return addresses.podIPs.join(",");
    default:
      return undefined;
  }
}

function keyValueLines(map: Record<string, string>): string {
  return Object.keys(map)
    .sort()
    .map((key) => `${key}=${JSON.stringify(map[key])}`)
    .join("\n");
}

/**
 * Returns the effective limits of a container that has none: its pod's limits, or else the node's
 * allocatable resources.
 */
export function availableTo(
  { spec }: Pod,
  allocatable: Record<string, string>,
): Record<string, string> {
  const declared = Object.entries(spec?.resources?.limits ?? {}).filter(
    ([name, limit]) => /^(cpu|memory)$/.test(name) && quantity(limit) > 0,
  );
  return { ...allocatable, ...Object.fromEntries(declared) };
}

/**
 * Returns the value of a resourceFieldRef in units of its divisor, rounded up, or undefined if the
 * resource isn't supported.
 * @param allocatable what counts if the container has no limit (`availableTo`)
 */
export function resourceValue(
  container: Container,
  ref: { resource: string; divisor?: string },
  allocatable: Record<string, string>,
): string | undefined {
  const match = /^(limits|requests)\.(cpu|memory|ephemeral-storage|hugepages-.+)$/.exec(
    ref.resource,
  );
  if (!match?.[2]) return undefined;
  const resources = container.resources ?? {};
  const name = match[2];
  const declared = resources.limits?.[name];
  // A limit of 0 means unlimited. Huge pages are different, because a container gets none unless it
  // requests them.
  const limit =
    name.startsWith("hugepages-") || (declared !== undefined && quantity(declared) > 0)
      ? declared
      : allocatable[name];
  const amount = match[1] === "limits" ? limit : (resources.requests?.[name] ?? declared);
  const divisor = ref.divisor && ref.divisor !== "0" ? ref.divisor : "1";
  if (name === "cpu") return String(Math.ceil(milliCpu(amount) / milliCpu(divisor)));
  return String(Math.ceil(bytes(amount) / quantity(divisor)));
}
