import type { Stored } from "@flotilla/api";
import {
  chargeQuota,
  type DeviceObjects,
  isTerminating,
  type KubeObject,
  missingRequirements,
  negativeNames,
  type Pod,
  type QuotaTarget,
  quotaResources,
  quotaUsage,
  type ResourceList,
  type ResourceQuota,
  usageDelta,
} from "@flotilla/api";
import type { Clock } from "@flotilla/base";
import { forbidden } from "../../request/errors.ts";
import { cachedObject, cachedObjects } from "../../storage/cached.ts";
import type { EtcdStore } from "../../storage/etcd-store.ts";
import { resourcePrefix } from "../../storage/keys.ts";
import type { AdmissionAttributes, AdmissionPlugin } from "../plugin.ts";
import { QuotaLedger } from "./ledger.ts";

/**
 * Kinds of the core group whose updates can use more quota. All others are only counted when they
 * are created.
 */
const CHARGED_ON_UPDATE = new Set(["services", "persistentvolumeclaims"]);
/** Kinds that quotas don't count, as in upstream. */
const UNCOUNTED = new Set(["events", "bindings"]);

/**
 * Returns whether activeDeadlineSeconds was set or unset, which moves the pod to another quota
 * scope.
 */
const changesScope = (
  { operation, definition }: AdmissionAttributes,
  object: KubeObject,
  old: KubeObject | undefined,
): boolean =>
  operation === "UPDATE" &&
  definition.group === "" &&
  definition.resource === "pods" &&
  isTerminating(object as Pod) !== isTerminating(old as Pod);

interface Charge {
  quota: Stored<ResourceQuota>;
  delta: ResourceList;
}

/**
 * Charges objects to the quotas of their namespace before they are written (upstream's
 * ResourceQuota).
 */
export function resourceQuota({
  store,
  clock,
}: {
  store: Pick<EtcdStore, "cache" | "read" | "swap">;
  clock: Clock;
}): AdmissionPlugin {
  const ledger = new QuotaLedger(store);
  return {
    name: "ResourceQuota",
    validate(attributes, object, old) {
      if (
        !object ||
        !(
          affectsQuota(attributes) ||
          (attributes.subresource === "" && changesScope(attributes, object, old))
        )
      ) {
        return;
      }

      const quotas = cachedObjects(store, "resourcequotas", attributes.namespace);
      if (quotas.length === 0) return;

      const devices: DeviceObjects = {
        deviceClass: (name) => cachedObject(store, "deviceclasses", "", name),
        pod: (name) => cachedObject(store, "pods", attributes.namespace, name),
        claims: () => cachedObjects(store, "resourceclaims", attributes.namespace),
      };
      const charges = computeCharges(attributes, quotas, object, old, clock.now(), devices);
      if (charges.length === 0) return;

      if (!attributes.dryRun) return reserve(ledger, attributes, charges);
      if (!isClaimStatus(attributes)) checkDryRun(attributes, charges);
    },
  };
}

/**
 * Returns whether the request writes a claim's status. The status of a claim reports what has
 * happened to its volume already. So it is charged, but may exceed a quota.
 */
const isClaimStatus = ({ definition, subresource }: AdmissionAttributes): boolean =>
  subresource === "status" &&
  definition.group === "" &&
  definition.resource === "persistentvolumeclaims";

function affectsQuota(attributes: AdmissionAttributes): boolean {
  const { operation, definition, namespace, subresource } = attributes;
  if (isClaimStatus(attributes)) return true;
  if (definition.group === "" && definition.resource === "pods" && subresource === "resize") {
    return true;
  }
  if (namespace === "" || subresource !== "" || !definition.storage) return false;
  if (!definition.custom && UNCOUNTED.has(definition.resource)) return false;
  return (
    operation === "CREATE" ||
    (operation === "UPDATE" &&
      definition.group === "" &&
      CHARGED_ON_UPDATE.has(definition.resource))
  );
}

/**
 * Returns what the write adds to each quota.
 * @throws ApiError Forbidden if a quota can't count the object, for example because a container
 *   lacks a required request.
 */
function computeCharges(
  attributes: AdmissionAttributes,
  quotas: readonly Stored<ResourceQuota>[],
  object: KubeObject,
  old: KubeObject | undefined,
  nowMs: number,
  devices: DeviceObjects,
): Charge[] {
  const { definition, name } = attributes;
  const target: QuotaTarget = { group: definition.group, resource: definition.resource };

  const matching: { quota: Stored<ResourceQuota>; names: string[] }[] = [];
  for (const quota of quotas) {
    const names = quotaResources(quota, target, object);
    if (!names) continue;

    const missing = missingRequirements(names, target, object);
    if (missing) {
      throw forbidden(definition, name, `failed quota: ${quota.metadata.name}: ${missing}`);
    }
    if (names.some((one) => quota.status?.used?.[one] === undefined)) {
      throw forbidden(
        definition,
        name,
        `status unknown for quota: ${quota.metadata.name}, resources: ${names.join(",")}`,
      );
    }

    matching.push({ quota, names });
  }
  if (matching.length === 0) return [];

  const usage = quotaUsage(target, object, nowMs, devices);
  const negative = negativeNames(usage);
  if (negative.length > 0) {
    throw forbidden(
      definition,
      name,
      `quota usage is negative for resource(s): ${negative.join(",")}`,
    );
  }

  const before = old ? quotaUsage(target, old, nowMs, devices) : {};
  return matching
    .map(({ quota, names }) => {
      // If the old object was outside of the quota's scope, it hasn't been charged to this quota
      // yet.
      const charged = old && quotaResources(quota, target, old) !== undefined;
      const delta = usageDelta(usage, charged ? before : {});
      return {
        quota,
        delta: Object.fromEntries(
          names
            .map((n) => (delta[n] === undefined ? undefined : [n, delta[n]]))
            .filter((entry) => entry !== undefined),
        ),
      };
    })
    .filter((one) => Object.keys(one.delta).length > 0);
}

/** Checks the request of a dry run against the quotas without charging them. */
function checkDryRun({ definition, name }: AdmissionAttributes, charges: readonly Charge[]): void {
  for (const { quota, delta } of charges) {
    const result = chargeQuota(
      quota.metadata.name,
      quota.status?.hard ?? {},
      quota.status?.used ?? {},
      delta,
    );
    if (!result.ok) throw forbidden(definition, name, result.message);
  }
}

/**
 * Charges all quotas. If one rejects, the caller rolls back the other charges (see reservation.ts).
 */
async function reserve(
  ledger: QuotaLedger,
  attributes: AdmissionAttributes,
  charges: readonly Charge[],
): Promise<void> {
  for (const { quota, delta } of charges) {
    const key = resourcePrefix("resourcequotas", attributes.namespace) + quota.metadata.name;
    const rejection = await (isClaimStatus(attributes)
      ? ledger.overdraw(key, delta)
      : ledger.charge(key, delta));
    if (rejection !== undefined) throw forbidden(attributes.definition, attributes.name, rejection);
    attributes.reservation.add(() => ledger.refund(key, delta));
  }
}
