/**
 * The IP families of Services, in clusters with one family or with both (KEP-563; upstream:
 * initIPFamilyFields).
 */
import {
  cloneJson,
  type FieldErrors,
  isHeadless,
  jsonEqual,
  needsClusterIp,
  type ResourceDefinition,
  type Service,
} from "@flotilla/api";
import { getIpFamily, type IpFamily, type IpRange } from "@flotilla/base";

type Spec = NonNullable<Service["spec"]>;

/**
 * The families for which the cluster has service addresses. Services get the first one by default.
 */
export type ClusterFamilies = readonly IpFamily[];

/**
 * Returns the cluster's IP families.
 * @param serviceRanges the values of --service-cluster-ip-range
 */
export const getFamilies = (serviceRanges: readonly IpRange[]): ClusterFamilies =>
  serviceRanges.map(({ bits }) => (bits === 32 ? "IPv4" : "IPv6"));

/**
 * Returns whether a headless Service has no selector. Its owner chooses the endpoints, so any IP
 * family is allowed.
 */
const hasNoSelector = (spec: Spec): boolean =>
  isHeadless(spec) && Object.keys(spec.selector ?? {}).length === 0;

/**
 * Returns a function that adds the checks of IP families to the definition of Service, and leaves
 * all others unchanged.
 */
export const withIpFamilies =
  (families: ClusterFamilies) =>
  (definition: ResourceDefinition): ResourceDefinition => {
    if (definition.group !== "" || definition.resource !== "services") return definition;
    const { strategy } = definition;
    // If there are errors already, these checks would only duplicate them.
    const check = (service: Service, old: Service | undefined, errors: FieldErrors) => {
      if (errors.empty) initIpFamilies(cloneJson(service.spec ?? {}), old?.spec, families, errors);
    };
    return {
      ...definition,
      strategy: {
        ...strategy,
        validateCreate(service: Service, errors) {
          strategy.validateCreate?.(service, errors);
          check(service, undefined, errors);
        },
        validateUpdate(service: Service, old: Service, errors, context) {
          strategy.validateUpdate?.(service, old, errors, context);
          check(service, old, errors);
        },
      },
    };
  };

const familyFields = ({ type, clusterIPs, ipFamilies, ipFamilyPolicy }: Spec) => [
  type,
  clusterIPs,
  ipFamilies,
  ipFamilyPolicy,
];

/**
 * Returns whether a write leaves the IP families alone. The allocator sees every write, and must
 * not reject such a one, for example of the status, after the cluster has lost a family. A headless
 * Service that gets its first selector counts as changed, because it may then only have the
 * cluster's families.
 */
export const sameFamilies = (spec: Spec, before: Spec): boolean =>
  jsonEqual(familyFields(spec), familyFields(before)) &&
  hasNoSelector(spec) === hasNoSelector(before);

/**
 * Defaults ipFamilies and ipFamilyPolicy, and adds to `errors` what this cluster doesn't support. A
 * Service that is no longer dual-stack loses its secondary address.
 */
export function initIpFamilies(
  spec: Spec,
  old: Spec | undefined,
  configured: ClusterFamilies,
  errors: FieldErrors,
): void {
  if (!needsClusterIp(spec)) return;

  const before = old && needsClusterIp(old) ? old : undefined;
  // Services that prefer both families don't change by themselves when the cluster gets a second
  // one.
  if (
    before &&
    spec.ipFamilyPolicy === "PreferDualStack" &&
    jsonEqual(familyFields(spec), familyFields(before))
  ) {
    return;
  }

  const anyFamily = hasNoSelector(spec);
  spec.ipFamilyPolicy ??=
    before?.ipFamilyPolicy ?? (anyFamily ? "RequireDualStack" : "SingleStack");
  if (spec.ipFamilyPolicy === "SingleStack") {
    releaseSecondary(spec, before, errors);
  } else if (before) {
    requireSecondary(spec, before, errors);
  }
  inferFamilies(spec, configured, errors);
  if (!errors.empty) return;

  const { ipFamilies = [], ipFamilyPolicy } = spec;
  if (!anyFamily) {
    if (ipFamilyPolicy === "RequireDualStack" && configured.length < 2) {
      errors.invalid(
        "spec.ipFamilyPolicy",
        ipFamilyPolicy,
        "this cluster is not configured for dual-stack services",
      );
    }
    ipFamilies.forEach((family, index) => {
      if (!configured.includes(family as IpFamily)) {
        errors.invalid(`spec.ipFamilies[${index}]`, family, "not configured on this cluster");
      }
    });
  }

  const first = (ipFamilies[0] as IpFamily | undefined) ?? configured[0]!;
  const wantsBoth = ipFamilyPolicy !== "SingleStack" && (anyFamily || configured.length === 2);
  if (ipFamilies.length < 2) {
    spec.ipFamilies = wantsBoth ? [first, first === "IPv4" ? "IPv6" : "IPv4"] : [first];
  }
}

/**
 * Releases the secondary address and family if an update only changes the policy to SingleStack.
 */
function releaseSecondary(spec: Spec, before: Spec | undefined, errors: FieldErrors): void {
  if (before?.clusterIPs && jsonEqual(spec.clusterIPs, before.clusterIPs)) {
    spec.clusterIPs = before.clusterIPs.slice(0, 1);
  }
  if (before?.ipFamilies && jsonEqual(spec.ipFamilies, before.ipFamilies)) {
    spec.ipFamilies = before.ipFamilies.slice(0, 1);
  }
  const reject = (what: string) =>
    errors.invalid(
      "spec.ipFamilyPolicy",
      spec.ipFamilyPolicy,
      `must be 'RequireDualStack' or 'PreferDualStack' when multiple ${what} are specified`,
    );
  if (spec.clusterIPs?.length === 2) reject("cluster IPs");
  if (spec.ipFamilies?.length === 2) reject("IP families");
}

/**
 * Checks that a Service keeps its second address and family, as every policy but SingleStack
 * requires.
 */
function requireSecondary(spec: Spec, before: Spec, errors: FieldErrors): void {
  const check = (list: "clusterIPs" | "ipFamilies", what: string) => {
    const count = spec[list]?.length ?? 0;
    if (count > 0 && count < (before[list]?.length ?? 0)) {
      errors.invalid(
        "spec.ipFamilyPolicy",
        spec.ipFamilyPolicy,
        `must be 'SingleStack' to release the secondary ${what}`,
      );
    }
  };
  check("clusterIPs", "cluster IP");
  check("ipFamilies", "IP family");
}

/** Adds the families of addresses that the client chose without naming their families. */
function inferFamilies(spec: Spec, configured: ClusterFamilies, errors: FieldErrors): void {
  const { clusterIPs = [], ipFamilies = [] } = spec;
  if (isHeadless(spec)) return;
  const inferred = clusterIPs.slice(ipFamilies.length).map(getIpFamily);
  inferred.forEach((family, index) => {
    if (configured.includes(family)) return;
    errors.invalid(
      `spec.clusterIPs[${ipFamilies.length + index}]`,
      clusterIPs,
      `${family} is not configured on this cluster`,
    );
  });
  if (inferred.length > 0) spec.ipFamilies = [...ipFamilies, ...inferred];
}
