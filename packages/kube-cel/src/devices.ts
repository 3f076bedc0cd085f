/**
 * `device` in selectors of resource.k8s.io, such as `device.attributes["gpu.example.com"].model ==
 * "a100"` (KEP-4381).
 */

import type { ResourceSlice } from "@flotilla/api";
import {
  atMost,
  BOOL,
  type CelType,
  compileWithCost,
  createMapType,
  DYN,
  EntryMap,
  objectType,
  opaque,
  STRING,
  semver,
  toQuantityValue,
  type Value,
} from "@flotilla/cel";
import { AUTHORIZER_LIBRARY } from "./authorizer.ts";
import { type Compiled, compileTo, getReturnType } from "./policy.ts";

export type Device = NonNullable<NonNullable<ResourceSlice["spec"]>["devices"]>[number];

/** The limits of the API for devices, from which the cost of a selector is estimated. */
const DOMAIN = atMost(STRING, 63);
const NAME = atMost(STRING, 32);
const ATTRIBUTE = atMost(DYN, 64);
const MAX_ENTRIES = 32;

const createDomainMapType = (names: CelType): CelType =>
  atMost(createMapType(DOMAIN, names), MAX_ENTRIES);

const DEVICE = objectType("kubernetes.DRADevice", {
  driver: DOMAIN,
  attributes: createDomainMapType({
    kind: "map",
    key: NAME,
    value: ATTRIBUTE,
    maxSize: MAX_ENTRIES,
    sizedFields: true,
  }),
  capacity: createDomainMapType(
    atMost(createMapType(NAME, opaque("kubernetes.Quantity")), MAX_ENTRIES),
  ),
  allowMultipleAllocations: BOOL,
});

/**
 * Compiles a device selector. Its result may be a bool or of unknown type, because the type of an
 * attribute is only known when a device is compared.
 */
export function compileDeviceSelector(expression: string): Compiled {
  const compiled = compileTo(expression, { device: DEVICE }, [], { binds: true });
  if ("error" in compiled) return compiled;
  const type = getReturnType(compiled.program);
  return type === "bool" || type === "dyn"
    ? compiled
    : { expression, error: `must evaluate to bool or the unknown type, not ${type}` };
}

/** Estimates the most that a selector can cost for one device. The selector must compile. */
export const deviceSelectorCost = (expression: string): number =>
  compileWithCost(
    expression,
    { variables: { device: DEVICE }, libraries: [AUTHORIZER_LIBRARY], binds: true },
    "",
  ).cost;

/**
 * Maps domains to names and values. An unknown domain has no names, so `"model" in
 * device.attributes["other.example.com"]` is false.
 */
class DomainMap extends EntryMap {
  private static readonly NONE = new EntryMap();

  override get(domain: Value): Value {
    return super.get(domain) ?? DomainMap.NONE;
  }
}

/**
 * Returns the bindings for a selector. Names without a domain belong to the domain of the driver.
 */
export function deviceBindings(
  driver: string,
  { attributes = {}, capacity = {}, allowMultipleAllocations }: Device,
) {
  const grouped = <T>(entries: Record<string, T>, convert: (entry: T) => Value): DomainMap => {
    const domains = new DomainMap();
    const byDomain = new Map<string, EntryMap>();
    for (const [key, entry] of Object.entries(entries)) {
      const slash = key.indexOf("/");
      const domain = slash < 0 ? driver : key.slice(0, slash);
      const values = byDomain.get(domain) ?? new EntryMap();
      if (!byDomain.has(domain)) domains.add(domain, values);
      byDomain.set(domain, values);
      values.add(key.slice(slash + 1), convert(entry));
    }
    return domains;
  };
  return {
    device: {
      driver,
      attributes: grouped(attributes, attributeValue),
      capacity: grouped(capacity, ({ value }) => toQuantityValue(String(value))),
      allowMultipleAllocations: allowMultipleAllocations ?? false,
    },
  };
}

type Attribute = NonNullable<Device["attributes"]>[string];

function attributeValue({ int, bool, string, version }: Attribute): Value {
  if (int !== undefined) return BigInt(int);
  if (version !== undefined) return semver(version);
  return bool ?? string ?? null;
}
