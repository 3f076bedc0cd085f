import {
  type FieldErrors,
  jsonEqual,
  type ResourceClaim,
  type ValidationContext,
} from "@flotilla/api";
import { buildCheckAttributes } from "../authz/attributes.ts";
import type { Authorizer } from "../authz/authorizer.ts";
import type { User } from "../request/call.ts";
import { accessDenied } from "../request/errors.ts";

type Status = NonNullable<ResourceClaim["status"]>;
type DeviceStatus = NonNullable<Status["devices"]>[number];

const NODE_NAME = "authentication.kubernetes.io/node-name";

/**
 * Checks the permissions for fields of a claim's status, in addition to `resourceclaims/status`
 * (KEP-4817). Allocating or reserving devices requires `resourceclaims/binding`. A driver needs
 * `resourceclaims/driver` for its own name, where the verb determines whether it may report on
 * devices of its own node or of any node.
 */
export function checkStatusAccess(
  authorize: Authorizer["authorize"],
  { status = {} }: ResourceClaim,
  { status: old = {} }: ResourceClaim,
  errors: FieldErrors,
  { user: writer, verb, namespace }: ValidationContext,
): void {
  if (!writer || !verb) return; // the API server's own write
  const user: User = { groups: [], ...writer, name: writer.username };

  /** Returns why the user may not use a subresource, or undefined if it may. */
  const rejection = (
    verb: string,
    what: { subresource: string; namespace?: string; name?: string },
  ): string | undefined => {
    const attributes = buildCheckAttributes(user, verb, {
      group: "resource.k8s.io",
      resource: "resourceclaims",
      ...what,
    });
    const decision = authorize(attributes);
    return decision.allowed ? undefined : accessDenied(user, attributes, decision.reason).message;
  };

  if (
    !jsonEqual(status.allocation, old.allocation) ||
    !jsonEqual(status.reservedFor ?? [], old.reservedFor ?? [])
  ) {
    const why = rejection(verb, { subresource: "binding" });
    const needed = `resource="resourceclaims/binding", verb="${verb}" permission`;
    if (why) {
      errors.forbidden(
        "status.allocation",
        `changing status.allocation or status.reservedFor requires ${needed}: ${why}`,
      );
    }
  }
  if (!status.allocation) return; // releasing the devices removes what the drivers reported

  const verbs = [
    ...(isOnClaimNode(user, status) ? [`associated-node:${verb}`] : []),
    `arbitrary-node:${verb}`,
  ];
  for (const driver of changedDrivers(status, old)) {
    const rejections = verbs.map((one) =>
      rejection(one, { subresource: "driver", namespace, name: driver }),
    );
    if (rejections.includes(undefined)) continue;

    const needed = `resource="resourceclaims/driver", verb="[${verbs.join(" ")}]" permission`;
    errors.forbidden(
      "status.devices",
      `changing status.devices requires ${needed}: ${rejections[0]}`,
    );
  }
}

/** Returns the names of the drivers whose reports an update adds, changes or removes. */
function changedDrivers({ devices = [] }: Status, { devices: before = [] }: Status): string[] {
  const getId = ({ driver, pool, device, shareID }: DeviceStatus) =>
    JSON.stringify([driver, pool, device, shareID]);
  const without = (list: readonly DeviceStatus[], others: readonly DeviceStatus[]) => {
    // Validation rejects two reports for one device. Until then, all but the last count as changed.
    const byId = new Map(others.map((other) => [getId(other), other]));
    return list.filter((device) => !jsonEqual(device, byId.get(getId(device))));
  };
  return [
    ...new Set(
      [...without(devices, before), ...without(before, devices)].map(({ driver }) => driver),
    ),
  ].sort();
}

/**
 * Returns whether the user is a service account whose token belongs to a pod on the only node that
 * can use the claim.
 */
function isOnClaimNode({ name, extra }: User, { allocation }: Status): boolean {
  const [term, ...others] = allocation?.nodeSelector?.nodeSelectorTerms ?? [];
  const [field, ...more] = term?.matchFields ?? [];
  const isOneNode =
    others.length + more.length + (term?.matchExpressions?.length ?? 0) === 0 &&
    field?.key === "metadata.name";
  const nodes = extra?.[NODE_NAME] ?? [];
  return (
    name.startsWith("system:serviceaccount:") &&
    isOneNode &&
    nodes.length === 1 &&
    jsonEqual(field.values, nodes)
  );
}
