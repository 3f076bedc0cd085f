import type { ResourceClaim } from "@flotilla/api";
import { assert, beforeFirst } from "@flotilla/base";
import type { PooledDevice } from "./pools.ts";

export type Constraint = NonNullable<
  NonNullable<ResourceClaim["spec"]["devices"]>["constraints"]
>[number];

/** A device that is being allocated, with the full name of the request for which it was chosen. */
export interface Chosen {
  request: string;
  pooled: PooledDevice;
}

/**
 * Returns whether a device may join those that were already chosen for the same claim.
 * `matchAttribute` requires equal values, such as GPUs on the same bus, and `distinctAttribute`
 * different ones. A device without the attribute satisfies neither.
 */
export function allows(
  { requests = [], matchAttribute, distinctAttribute }: Constraint,
  chosen: readonly Chosen[],
  next: Chosen,
): boolean {
  // A subrequest is named "request/subrequest". The constraints of its request apply to it too.
  const appliesTo = ({ request }: Chosen) =>
    requests.length === 0 ||
    requests.includes(request) ||
    requests.includes(beforeFirst(request, "/"));
  if (!appliesTo(next)) return true;
  const name = matchAttribute ?? distinctAttribute;
  assert(name !== undefined, "validation requires matchAttribute or distinctAttribute");
  const value = getAttributeKey(next.pooled, name);
  if (value === undefined) return false;
  const others = chosen.filter(appliesTo);
  const hasSameValue = ({ pooled }: Chosen) => getAttributeKey(pooled, name) === value;
  return matchAttribute === undefined ? !others.some(hasSameValue) : others.every(hasSameValue);
}

/**
 * Returns a text that is equal for equal values. A name without a domain belongs to the domain of
 * the driver.
 */
function getAttributeKey({ driver, device }: PooledDevice, name: string): string | undefined {
  const attributes = device.attributes ?? {};
  const short = name.startsWith(`${driver}/`) ? name.slice(driver.length + 1) : name;
  const value = attributes[name] ?? attributes[short];
  return value && JSON.stringify(value);
}
