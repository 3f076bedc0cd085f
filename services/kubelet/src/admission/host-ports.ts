import {
  allContainers,
  initContainers,
  isSidecar,
  mainContainers,
  type Pod,
  usesHostNetwork,
} from "../pods/pod.ts";

/** Returns whether any pod has a host port that must be forwarded to it. */
export function needsHostPorts(pods: readonly Pod[]): boolean {
  return pods.some(
    (pod) =>
      !usesHostNetwork(pod) &&
      allContainers(pod).some((c) => c.ports?.some((p) => (p.hostPort ?? 0) > 0)),
  );
}

interface HostPort {
  ip: string;
  protocol: string;
  port: number;
}

/**
 * Returns the ports of the host that a pod uses. In the host network, these are all container
 * ports.
 */
function listHostPorts(pod: Pod): HostPort[] {
  return [...mainContainers(pod), ...initContainers(pod).filter(isSidecar)]
    .flatMap((c) => c.ports ?? [])
    .map((p) => ({
      ip: p.hostIP || "0.0.0.0",
      protocol: p.protocol ?? "TCP",
      port: p.hostPort || (usesHostNetwork(pod) ? p.containerPort : 0),
    }))
    .filter((p) => p.port > 0);
}

/**
 * Returns whether two pods can't be on the same host because both use the same port. The address
 * 0.0.0.0 collides with every address.
 */
export function hostPortsCollide(a: Pod, b: Pod): boolean {
  const taken = listHostPorts(b);
  const sameAddress = (x: HostPort, y: HostPort) =>
    x.ip === y.ip || x.ip === "0.0.0.0" || y.ip === "0.0.0.0";
  return listHostPorts(a).some((x) =>
    taken.some((y) => x.port === y.port && x.protocol === y.protocol && sameAddress(x, y)),
  );
}
