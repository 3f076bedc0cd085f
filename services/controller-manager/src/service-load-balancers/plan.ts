import type { Service } from "@flotilla/api";
import {
  type AddressRange,
  firstFreeAddress,
  formatIp,
  getIpFamily,
  inAddressRange,
} from "@flotilla/base";

export const FINALIZER = "service.kubernetes.io/load-balancer-cleanup";

const rangeText = ({ first, last }: AddressRange, word: string): string =>
  `${formatIp(first)} ${word} ${formatIp(last)}`;
const familyOfRange = ({ first }: AddressRange) => getIpFamily(formatIp(first));

export type Plan =
  | { kind: "nothing" }
  | { kind: "ensure"; addresses: string[] }
  /** The Service has an address of ours or our finalizer, and no longer wants our load balancer. */
  | { kind: "release" }
  | { kind: "refuse"; why: string };

export interface LoadBalancerState {
  /** The addresses that Services may get: a range, or one of each IP family. */
  pool: readonly AddressRange[];
  /** The addresses of other Services. */
  taken: ReadonlySet<string>;
  /** Whether another load balancer, such as MetalLB, is installed. It then gets all Services. */
  hasOtherProvider: boolean;
}

/** Decides what to do for a Service. */
export function planLoadBalancer(
  service: Service,
  { pool, taken, hasOtherProvider }: LoadBalancerState,
): Plan {
  const { metadata, spec = {} } = service;
  const finalized = metadata.finalizers?.includes(FINALIZER) ?? false;

  // Services with a class belong to the load balancer that implements it.
  const desired =
    spec.type === "LoadBalancer" &&
    spec.loadBalancerClass === undefined &&
    !metadata.deletionTimestamp &&
    !hasOtherProvider;
  if (!desired) return finalized ? { kind: "release" } : { kind: "nothing" };

  const why = findUnsupportedFeature(spec);
  if (why) return { kind: "refuse", why };

  const families = spec.ipFamilies ?? ["IPv4"];
  const ranges = families.flatMap((family) =>
    pool.filter((range) => familyOfRange(range) === family),
  );
  if (ranges.length === 0) {
    const poolFamilies = pool.map(familyOfRange).join(" and ");
    return {
      kind: "refuse",
      why: `the load balancer only has ${poolFamilies} addresses, and the Service only ${families.join(" and ")}`,
    };
  }

  const before = getIngressAddresses(service);
  const requested = spec.loadBalancerIP || undefined;
  if (
    requested !== undefined &&
    (taken.has(requested) || !ranges.some((range) => inAddressRange(range, requested)))
  ) {
    const between = ranges.map((range) => rangeText(range, "and")).join(" or ");
    const reason = taken.has(requested) ? "another Service has it" : `it is not between ${between}`;
    return { kind: "refuse", why: `the address ${requested} is not available: ${reason}` };
  }

  const addresses: string[] = [];
  for (const range of ranges) {
    const preferred =
      requested !== undefined && inAddressRange(range, requested) ? [requested] : before;
    const address =
      preferred.find((one) => inAddressRange(range, one) && !taken.has(one)) ??
      firstFreeAddress(range, taken);
    if (address === undefined) {
      return { kind: "refuse", why: `all addresses from ${rangeText(range, "to")} are in use` };
    }
    addresses.push(address);
  }

  return addresses.join() === before.join() && finalized
    ? { kind: "nothing" }
    : { kind: "ensure", addresses };
}

/**
 * Returns the addresses in the status of a Service. Our load balancer gives each Service one for
 * each of its IP families.
 */
export const getIngressAddresses = ({ status }: Service): string[] =>
  (status?.loadBalancer?.ingress ?? [])
    .map(({ ip }) => ip)
    .filter((ip) => ip !== undefined && ip !== null);

/** Returns what the load balancer can't do, or undefined if it can serve the Service. */
function findUnsupportedFeature({ ports = [] }: NonNullable<Service["spec"]>): string | undefined {
  if (ports.some(({ protocol }) => protocol === "SCTP")) {
    return "the load balancer forwards TCP and UDP, but not SCTP";
  }
  if (ports.every(({ nodePort }) => nodePort)) return undefined;
  return "the load balancer forwards to node ports, so each port needs one: set allocateLoadBalancerNodePorts to true";
}
