import {
  type EndpointSlice,
  type Endpoints,
  isPodReady,
  type Node,
  type Pod,
  type Service,
  Services,
  type Stored,
} from "@flotilla/api";
import { formatIp, getIpFamily, parseIp } from "@flotilla/base";
import { controllerRef } from "@flotilla/controller";
import {
  getFamilies,
  getPodAddress,
  hasAddress,
  isHeadless,
  type PortView,
  podHostname,
  podPorts,
  podReference,
} from "./pod-endpoints.ts";
import type { EndpointGroup, SliceEndpoint } from "./slice-plan.ts";

export const SERVICE_NAME = "kubernetes.io/service-name";
export const MANAGED_BY = "endpointslice.kubernetes.io/managed-by";
export const SLICE_MANAGER = "endpointslice-controller.k8s.io";
export const MIRROR_MANAGER = "endpointslicemirroring-controller.k8s.io";
const ZONE = "topology.kubernetes.io/zone";

/**
 * Returns the pods that slices leave out because their node doesn't exist, so that they most likely
 * don't run any more.
 */
export function strandedPods(
  service: Service,
  pods: Pod[],
  findNode: (name: string) => Node | undefined,
): Pod[] {
  if (service.spec?.publishNotReadyAddresses) return [];
  return pods.filter(
    (pod) => hasAddress(pod, { includeTerminating: true }) && !findNode(pod.spec?.nodeName ?? ""),
  );
}

/**
 * Groups the service's pods by IP family and ports. Without pods, each family has one empty group.
 */
export function groupsOfService(
  service: Service,
  pods: Pod[],
  findNode: (name: string) => Node | undefined,
): EndpointGroup[] {
  return getFamilies(service).flatMap((addressType) => {
    const groups = new Map<string, EndpointGroup>();
    for (const pod of pods) {
      const ip = getPodAddress(pod, addressType);
      if (!ip || !hasAddress(pod, { includeTerminating: true })) continue;
      const ports = podPorts(service, pod);
      const key = JSON.stringify(ports);
      const group = groups.get(key) ?? { addressType, ports, endpoints: [] };
      groups.set(key, group);
      group.endpoints.push(buildEndpoint(service, pod, ip, findNode));
    }
    return groups.size > 0 ? [...groups.values()] : [{ addressType, ports: [], endpoints: [] }];
  });
}

/**
 * Returns the canonical form of an address. Pods and Endpoints may spell an IPv6 address in any
 * way, but slices must have its short form.
 */
function canonical(ip: string): string {
  const address = ip.includes(":") ? parseIp(ip) : undefined;
  return address ? formatIp(address) : ip;
}

function buildEndpoint(
  service: Service,
  pod: Pod,
  ip: string,
  findNode: (name: string) => Node | undefined,
): SliceEndpoint {
  const serving = isPodReady(pod);
  const terminating = pod.metadata.deletionTimestamp !== undefined;
  const ready = service.spec?.publishNotReadyAddresses === true || (serving && !terminating);
  const hostname = podHostname(service, pod);
  const zone = findNode(pod.spec?.nodeName ?? "")?.metadata.labels?.[ZONE];
  const hints = ready ? hintsFor(service, pod.spec?.nodeName, zone) : undefined;
  return {
    addresses: [canonical(ip)],
    conditions: { ready, serving, terminating },
    ...(hostname ? { hostname } : {}),
    ...(pod.spec?.nodeName ? { nodeName: pod.spec.nodeName } : {}),
    targetRef: podReference(pod),
    ...(zone ? { zone } : {}),
    ...(hints ? { hints } : {}),
  };
}

/**
 * Returns hints that tell proxies which nodes or zones should use an endpoint. Only services with a
 * trafficDistribution have them (KEP-3015).
 */
function hintsFor(
  service: Service,
  nodeName: string | undefined,
  zone: string | undefined,
): SliceEndpoint["hints"] {
  const distribution = service.spec?.trafficDistribution;
  if (!distribution) return undefined;
  const forNodes =
    distribution === "PreferSameNode" && nodeName ? { forNodes: [{ name: nodeName }] } : undefined;
  const forZones = zone ? { forZones: [{ name: zone }] } : undefined;
  return forNodes || forZones ? { ...forNodes, ...forZones } : undefined;
}

export function sliceMetadata(service: Stored<Service>): EndpointSlice["metadata"] {
  const labels: Record<string, string> = {
    ...service.metadata.labels,
    [SERVICE_NAME]: service.metadata.name,
    [MANAGED_BY]: SLICE_MANAGER,
  };
  if (isHeadless(service)) {
    labels["service.kubernetes.io/headless"] = "";
  } else {
    delete labels["service.kubernetes.io/headless"];
  }
  const { namespace, name } = service.metadata;
  return {
    generateName: `${name}-`,
    namespace,
    labels,
    ownerReferences: [controllerRef(Services, service)],
  };
}

/** Converts Endpoints that a user has written into groups. */
export function groupsOfEndpoints(endpoints: Endpoints): EndpointGroup[] {
  const groups = new Map<string, EndpointGroup>();
  for (const subset of endpoints.subsets ?? []) {
    const ports: PortView[] = (subset.ports ?? []).map((p) => ({
      ...p,
      name: p.name ?? "",
      protocol: p.protocol ?? "TCP",
    }));

    const add = (addresses: typeof subset.addresses, { ready }: { ready: boolean }) => {
      for (const { ip, hostname, nodeName, targetRef } of addresses ?? []) {
        const addressType = getIpFamily(ip);
        const key = addressType + JSON.stringify(ports);
        const group = groups.get(key) ?? { addressType, ports, endpoints: [] };
        groups.set(key, group);

        const more = {
          ...(hostname ? { hostname } : {}),
          ...(nodeName ? { nodeName } : {}),
          ...(targetRef ? { targetRef } : {}),
        };
        group.endpoints.push({ addresses: [canonical(ip)], conditions: { ready }, ...more });
      }
    };

    add(subset.addresses, { ready: true });
    add(subset.notReadyAddresses, { ready: false });
  }

  return [...groups.values()];
}
