import {
  type IPAddress,
  IPAddresses,
  type ServiceCIDR,
  ServiceCIDRs,
  type Stored,
} from "@flotilla/api";
import { parseCidr, parseIp, rangeIncludes } from "@flotilla/base";
import { type StatusCondition, withCondition } from "@flotilla/controller";
import { type Needs, startReconciler } from "../context.ts";
import { tolerateNotFound } from "../shared/tolerate-errors.ts";

const FINALIZER = "networking.k8s.io/service-cidr-finalizer";
/**
 * The time after which every API server has seen a ServiceCIDR's deletion, and allocates no more
 * addresses from it.
 */
const GRACE_MS = 10_000;

const READY = { status: "True", reason: "", message: "Kubernetes Service CIDR is ready" };
const TERMINATING = {
  status: "False",
  reason: "Terminating",
  message:
    "There are still IPAddresses referencing the ServiceCIDR, please remove them or create a new ServiceCIDR",
};

/**
 * Writes whether ServiceCIDRs are ready, and keeps a deleted one until no Service depends on it
 * (KEP-1880).
 */
export function startServiceCidrController(context: Needs<"client" | "informers">): void {
  const { client, clock, informers } = context;
  const ranges = informers.informer(ServiceCIDRs);
  const addresses = informers.informer(IPAddresses);

  const controller = startReconciler(context, [ranges, addresses], {
    name: "service-cidr-controller",
    workers: 5,
    reconcile: async (name) => {
      const range = ranges.lister.get(name);
      if (!range) return;
      const { deletionTimestamp, finalizers = [] } = range.metadata;
      if (!deletionTimestamp) {
        const updated = finalizers.includes(FINALIZER) ? range : await addFinalizer(range);
        return setReady(updated, READY);
      }
      if (isNeeded(range, ranges.lister.list(), addresses.lister.list())) {
        return setReady(range, TERMINATING);
      }
      const waitMs = Date.parse(deletionTimestamp) + GRACE_MS - clock.now();
      if (waitMs > 0) return { requeueAfterMs: waitMs };
      const rest = finalizers.filter((one) => one !== FINALIZER);
      if (rest.length < finalizers.length) {
        await tolerateNotFound(client.update(ServiceCIDRs, withFinalizers(range, rest)));
      }
      return;
    },
  });

  const addFinalizer = (range: ServiceCIDR) =>
    client.update(
      ServiceCIDRs,
      withFinalizers(range, [...(range.metadata.finalizers ?? []), FINALIZER]),
    );

  async function setReady(range: ServiceCIDR, state: typeof READY): Promise<undefined> {
    const before = (range.status?.conditions ?? []) as StatusCondition[];
    const conditions = withCondition(before, { type: "Ready", ...state }, clock.now());
    if (conditions.every((condition, i) => condition === before[i])) return;
    await client.updateStatus(ServiceCIDRs, { ...range, status: { conditions } } as ServiceCIDR);
  }

  // A terminating ServiceCIDR may be waiting for a change to any other ServiceCIDR or IPAddress.
  const enqueueDeleted = () => {
    for (const { metadata } of ranges.lister.list()) {
      if (metadata.deletionTimestamp) controller.queue.add(metadata.name);
    }
  };
  const enqueue = ({ metadata }: Stored<ServiceCIDR>) => {
    controller.queue.add(metadata.name);
    enqueueDeleted();
  };
  ranges.subscribe({ add: enqueue, update: enqueue });
  addresses.subscribe({ add: enqueueDeleted, delete: enqueueDeleted });
}

const withFinalizers = (range: ServiceCIDR, finalizers: string[]): ServiceCIDR => ({
  ...range,
  metadata: { ...range.metadata, finalizers },
});

/** Returns whether a Service has an address from this ServiceCIDR that is in no other one. */
function isNeeded(
  range: ServiceCIDR,
  all: readonly ServiceCIDR[],
  addresses: readonly Stored<IPAddress>[],
): boolean {
  const cidrRanges = parseRanges([range]);
  const others = parseRanges(all.filter((other) => other.metadata.name !== range.metadata.name));
  return addresses.some(({ metadata }) => {
    if (metadata.labels?.["ipaddress.kubernetes.io/managed-by"] !== "ipallocator.k8s.io") {
      return false;
    }
    const address = parseIp(metadata.name);
    if (!address) return false;
    return (
      cidrRanges.some((one) => rangeIncludes(one, address)) &&
      !others.some((one) => rangeIncludes(one, address))
    );
  });
}

const parseRanges = (ranges: readonly ServiceCIDR[]) =>
  ranges
    .flatMap(({ spec }) => spec?.cidrs ?? [])
    .map((cidr) => parseCidr(cidr))
    .filter((range) => range !== undefined);
