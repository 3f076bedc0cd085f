import { type Endpoints, isPodReady, type Pod, type Service } from "@flotilla/api";
import { semanticEqual } from "@flotilla/controller";
import {
  getFamilies,
  getPodAddress,
  hasAddress,
  isHeadless,
  podHostname,
  podPorts,
  podReference,
} from "./pod-endpoints.ts";

type Subset = NonNullable<Endpoints["subsets"]>[number];
type Address = NonNullable<Subset["addresses"]>[number];

/**
 * Maximum number of addresses. As upstream, an annotation marks Endpoints that were truncated to
 * this limit.
 */
const MAX_ADDRESSES = 1_000;
const OVER_CAPACITY = "endpoints.kubernetes.io/over-capacity";
const MANAGED_BY = "endpoints.kubernetes.io/managed-by";
const MANAGER = "endpoint-controller";

/** Returns whether this controller has written these Endpoints, and not a user. */
export const isManaged = ({ metadata }: Endpoints): boolean =>
  metadata.labels?.[MANAGED_BY] === MANAGER;

/** Returns the Endpoints of a service, or undefined if the existing ones are up to date. */
export function planEndpoints(
  service: Service,
  pods: Pod[],
  existing: Endpoints | undefined,
): Endpoints | undefined {
  const { name, namespace } = service.metadata;
  const all = buildSubsets(service, pods);
  const count = all.reduce(
    (n, s) => n + (s.addresses?.length ?? 0) + (s.notReadyAddresses?.length ?? 0),
    0,
  );
  const labels: Record<string, string> = { ...service.metadata.labels, [MANAGED_BY]: MANAGER };
  if (isHeadless(service)) {
    labels["service.kubernetes.io/headless"] = "";
  } else {
    delete labels["service.kubernetes.io/headless"];
  }
  const annotations = { ...existing?.metadata.annotations };
  if (count > MAX_ADDRESSES) {
    annotations[OVER_CAPACITY] = "truncated";
  } else {
    delete annotations[OVER_CAPACITY];
  }
  const subsets = truncate(all, MAX_ADDRESSES);
  const sameLabelsAndAnnotations =
    existing &&
    sameStrings(existing.metadata.labels, labels) &&
    sameStrings(existing.metadata.annotations, annotations);
  if (sameLabelsAndAnnotations && semanticEqual(existing.subsets, subsets)) return undefined;
  return { metadata: { ...existing?.metadata, name, namespace, labels, annotations }, subsets };
}

/** Returns one subset for each combination of ports that pods have in common. */
function buildSubsets(service: Service, pods: Pod[]): Subset[] {
  const publishAll = service.spec?.publishNotReadyAddresses === true;
  const [family] = getFamilies(service);
  const groups = new Map<string, Required<Subset>>();

  for (const pod of pods) {
    const ip = family && getPodAddress(pod, family);
    if (!ip || !hasAddress(pod, { includeTerminating: publishAll })) continue;
    const ports = podPorts(service, pod).map(({ name, ...port }) => ({
      ...(name ? { name } : {}),
      ...port,
    }));
    if (ports.length === 0 && (service.spec?.ports ?? []).length > 0) continue;

    const key = JSON.stringify(ports);
    const group = groups.get(key) ?? { addresses: [], notReadyAddresses: [], ports };
    groups.set(key, group);
    (publishAll || isPodReady(pod) ? group.addresses : group.notReadyAddresses).push(
      buildEndpoint(service, pod, ip),
    );
  }

  const sorted = [...groups].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, group]) => group);
  return sorted.map(({ addresses, notReadyAddresses, ports }) => ({
    ...(addresses.length > 0 ? { addresses: addresses.sort(byIp) } : {}),
    ...(notReadyAddresses.length > 0 ? { notReadyAddresses: notReadyAddresses.sort(byIp) } : {}),
    ...(ports.length > 0 ? { ports } : {}),
  }));
}

function buildEndpoint(service: Service, pod: Pod, ip: string): Address {
  const hostname = podHostname(service, pod);
  return {
    ip,
    ...(hostname ? { hostname } : {}),
    nodeName: pod.spec?.nodeName,
    targetRef: podReference(pod),
  };
}

const byIp = (a: Address, b: Address): number => (a.ip < b.ip ? -1 : a.ip > b.ip ? 1 : 0);

/**
 * Keeps ready addresses rather than unready ones. A subset that has lost all addresses is dropped,
 * since it would be invalid.
 */
function truncate(subsets: Subset[], max: number): Subset[] {
  let left = max;
  const take = (addresses: Address[] | undefined) => {
    const taken = addresses?.slice(0, left);
    left -= taken?.length ?? 0;
    return taken?.length ? taken : undefined;
  };
  return subsets
    .map((s) => ({ ...s, addresses: take(s.addresses) }))
    .map((s) => ({ ...s, notReadyAddresses: take(s.notReadyAddresses) }))
    .filter((s) => s.addresses || s.notReadyAddresses);
}

/**
 * Compares labels. Unlike semanticEqual, this distinguishes a label with an empty value from a
 * missing one.
 */
export function sameStrings(
  a: Record<string, string> = {},
  b: Record<string, string> = {},
): boolean {
  const keys = Object.keys(a);
  return keys.length === Object.keys(b).length && keys.every((key) => a[key] === b[key]);
}
