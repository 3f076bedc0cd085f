/**
 * Hollow nodes run a real kubelet whose containers have no processes, as in upstream's kubemark.
 * This file has what all components must agree on: their labels, and how a node pool turns into
 * nodes. See docs/guides/hollow-nodes.md.
 */
import { addressAt, countAddresses, mustParseCidr, parseCidr } from "@flotilla/base";
import { FieldErrors } from "./field-error.ts";
import { validateLabels } from "./meta/validate.ts";
import { labelValueErrors, qualifiedNameErrors } from "./names.ts";
import { parseQuantity, QuantityError, quantityValue, type ResourceList } from "./quantity.ts";

/**
 * Every hollow node has this label with the value "true". It is also the key of their default
 * taint.
 */
export const HOLLOW_LABEL = "flotilla.dev/hollow";
export const POOL_LABEL = "flotilla.dev/pool";
export const ZONE_LABEL = "topology.kubernetes.io/zone";
export const GPU_RESOURCE = "nvidia.com/gpu";
/** The label selector for all other nodes. */
export const REAL_NODES = `!${HOLLOW_LABEL}`;

/**
 * The `affinity` of a pod that must really run, even if it tolerates every taint or a pool has
 * none.
 */
export const NOT_ON_HOLLOW_NODES = {
  nodeAffinity: {
    requiredDuringSchedulingIgnoredDuringExecution: {
      nodeSelectorTerms: [{ matchExpressions: [{ key: HOLLOW_LABEL, operator: "DoesNotExist" }] }],
    },
  },
};

export const isHollow = ({
  metadata,
}: {
  metadata: { labels?: Record<string, string> };
}): boolean => metadata.labels?.[HOLLOW_LABEL] !== undefined;

/** Identical hollow nodes, named `<name>-1` to `<name>-<count>`. */
export interface HollowPool {
  name: string;
  count: number;
  /** The resources of each node, including "pods". */
  capacity: ResourceList;
  /**
   * The nodes take turns, so that zones stay balanced and no node moves when the pool is resized.
   */
  zones: string[];
  labels: Record<string, string>;
  /** The taints of the pool's nodes, each in the form key=value:Effect. */
  taints: string[];
  /** How long each container takes to start. */
  startLatencyMs: number;
  /** The IPv4 CIDR of which each node gets a /24 for its pods. */
  podSubnet: string;
}

export interface HollowNodeSpec {
  name: string;
  pool: HollowPool;
  /** Empty if the pool has no zones. */
  zone: string;
  podCIDR: string;
}

/** The pool of `flotilla up --hollow-nodes`. */
export const DEFAULT_POOL = "hollow";
/** The most pods that get an address from a node's /24. */
const MAX_PODS = 250;
const NODE_ADDRESSES = 256;

/**
 * Returns the nth pod subnet for pools, with room for 8,192 nodes. They are in 240.0.0.0/4, which
 * is reserved (RFC 1112), so the addresses lead nowhere and take none from real pods.
 * @param n 0 to 126
 */
export const hollowPodSubnet = (n: number): string => `${240 + (n >> 3)}.${(n & 7) << 5}.0.0/11`;

/** Returns whether an address, with or without a port, is in one of these subnets. */
export const isHollowPodAddress = (address: string): boolean => /^(24\d|25[0-5])\./.test(address);

/** Fills in the defaults. Size and taint follow the node in kwok's documentation. */
export const hollowPool = ({ capacity, ...settings }: Partial<HollowPool>): HollowPool => ({
  name: settings.name ?? DEFAULT_POOL,
  count: settings.count ?? 1,
  capacity: { cpu: "32", memory: "256Gi", pods: "110", ...capacity },
  zones: settings.zones ?? ["zone-a", "zone-b", "zone-c"],
  labels: settings.labels ?? {},
  taints: settings.taints ?? [`${HOLLOW_LABEL}=true:NoSchedule`],
  startLatencyMs: settings.startLatencyMs ?? 0,
  podSubnet: settings.podSubnet ?? hollowPodSubnet(0),
});

export function listHollowNodes(pool: HollowPool): HollowNodeSpec[] {
  const subnet = mustParseCidr(pool.podSubnet);
  return Array.from({ length: pool.count }, (_, i) => ({
    name: `${pool.name}-${i + 1}`,
    pool,
    zone: pool.zones[i % pool.zones.length] ?? "",
    podCIDR: `${addressAt(subnet, i * NODE_ADDRESSES)}/24`,
  }));
}

/**
 * The NodeRestriction admission plugin keeps a kubelet from setting labels of Kubernetes' own
 * domains, except for these.
 */
const KUBERNETES_LABEL = /^([^/]*\.)?(kubernetes|k8s)\.io\//;
const KUBELET_LABEL =
  /^(([^/]*\.)?(node|kubelet)|node-role)\.kubernetes\.io\/|^topology\.kubernetes\.io\/region$/;

/**
 * Finds everything for which the API server would reject a pool's nodes.
 * @param path the prefix of the fields in the errors, such as "hollowNodePools[0]."
 */
export function validateHollowPool(
  pool: HollowPool,
  path = "",
  errors = new FieldErrors(),
): FieldErrors {
  if (!/^[a-z]([-a-z0-9]{0,30}[a-z0-9])?$/.test(pool.name)) {
    errors.invalid(
      `${path}name`,
      pool.name,
      'must be up to 32 lower-case letters, digits and "-", beginning with a letter',
    );
  }

  const subnet = parseCidr(pool.podSubnet);
  const maxCount =
    subnet?.bits === 32 ? Math.floor(Number(countAddresses(subnet)) / NODE_ADDRESSES) : 0;
  if (maxCount === 0) {
    errors.invalid(
      `${path}podSubnet`,
      pool.podSubnet,
      "must be an IPv4 CIDR of at least the size of a /24",
    );
  } else if (!(pool.count >= 0 && pool.count <= maxCount)) {
    errors.invalid(`${path}count`, pool.count, `must be 0 to ${maxCount}`);
  }

  for (const [name, amount] of Object.entries(pool.capacity)) {
    const problem = amountProblem(name, amount);
    if (problem) {
      errors.invalid(`${path}resources.${name === GPU_RESOURCE ? "gpus" : name}`, amount, problem);
    }
  }
  for (const [i, zone] of pool.zones.entries()) {
    errors.invalidEach(
      `${path}zones[${i}]`,
      zone,
      zone === "" ? ["must not be empty"] : labelValueErrors(zone),
    );
  }

  validateLabels(pool.labels, `${path}labels`, errors);
  for (const key of Object.keys(pool.labels)) {
    if ([HOLLOW_LABEL, POOL_LABEL, ZONE_LABEL].includes(key)) {
      errors.invalid(`${path}labels`, key, "is set from the pool's name and zones");
    } else if (KUBERNETES_LABEL.test(key) && !KUBELET_LABEL.test(key)) {
      errors.invalid(`${path}labels`, key, "a kubelet may not set it");
    }
  }

  const keysAndEffects = pool.taints.map((taint) => taint.replace(/=[^:]*/, ""));
  for (const [i, taint] of pool.taints.entries()) {
    const at = `${path}taints[${i}]`;
    errors.invalidEach(at, taint, taintErrors(taint));
    if (keysAndEffects.indexOf(keysAndEffects[i]!) < i) {
      errors.invalid(at, taint, "taints must be unique by key and effect pair");
    }
  }

  if (pool.startLatencyMs < 0 || pool.startLatencyMs >= 120_000) {
    errors.invalid(
      `${path}startLatency`,
      `${pool.startLatencyMs}ms`,
      "must be below 2m, after which the kubelet gives up",
    );
  }
  return errors;
}

function amountProblem(name: string, amount: string): string | undefined {
  try {
    if (parseQuantity(amount).nanos <= 0n) return "must be greater than 0";
  } catch (error) {
    if (!(error instanceof QuantityError)) throw error;
    return error.message;
  }
  return name === "pods" && quantityValue(amount) > MAX_PODS
    ? `must be at most ${MAX_PODS}`
    : undefined;
}

function taintErrors(taint: string): string[] {
  const [, key, value = ""] =
    /^([^=:]+)(?:=([^:]*))?:(?:NoSchedule|PreferNoSchedule|NoExecute)$/.exec(taint) ?? [];
  return key === undefined
    ? ["must have the form key=value:Effect"]
    : [...qualifiedNameErrors(key), ...labelValueErrors(value)];
}
