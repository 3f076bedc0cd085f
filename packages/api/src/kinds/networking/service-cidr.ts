import { parseIp } from "@flotilla/base";
import {
  ageColumn,
  column,
  defineResource,
  nameColumn,
  statusOnlySubresource,
} from "../../define.ts";
import type { FieldErrors } from "../../field-error.ts";
import { canonicalCidrErrors } from "../../validation/canonical-ip.ts";
import { FIELD_IMMUTABLE } from "../../validation/common.ts";
import { ServiceCIDRs } from "./types.ts";

/**
 * The CIDRs from which Services get their cluster IPs. Each object has one CIDR, or one per IP
 * family.
 */
export const serviceCIDRs = defineResource(ServiceCIDRs, {
  subresources: [statusOnlySubresource("ServiceCIDR")],
  table: [nameColumn(), column("CIDRs", ({ spec }) => (spec?.cidrs ?? []).join(",")), ageColumn()],
  strategy: {
    validateCreate: ({ spec }, errors) => validateCidrs(spec?.cidrs ?? [], errors),
    validateUpdate({ spec }, old, errors) {
      const cidrs = spec?.cidrs ?? [];
      const before = old.spec?.cidrs ?? [];
      const extended = before.length === 1 && cidrs.length === 2;
      if (cidrs.length !== before.length && !extended) {
        return errors.invalid("spec.cidrs", cidrs, FIELD_IMMUTABLE);
      }
      before.forEach((cidr, index) => {
        if (cidrs[index] !== cidr) {
          errors.invalid(`spec.cidrs[${index}]`, cidrs[index], FIELD_IMMUTABLE);
        }
      });
      if (extended) validateCidrs(cidrs, errors);
    },
  },
});

/** Returns the address size of a CIDR in bits, or undefined if it isn't a valid CIDR. */
function getAddressBits(cidr: string): number | undefined {
  const [address = "", length = ""] = cidr.split("/");
  const bits = parseIp(address)?.bits;
  return bits !== undefined && /^\d+$/.test(length) && Number(length) <= bits ? bits : undefined;
}

function validateCidrs(cidrs: string[], errors: FieldErrors): void {
  if (cidrs.length === 0) return errors.required("spec.cidrs", "at least one CIDR required");
  if (cidrs.length > 2) {
    return errors.invalid("spec.cidrs", { cidrs }, "may only hold up to 2 values");
  }
  cidrs.forEach((cidr, index) => {
    errors.invalidEach(`spec.cidrs[${index}]`, cidr, canonicalCidrErrors(cidr));
  });
  const [first, second] = cidrs.map(getAddressBits);
  if (first === undefined || first !== second) return;
  errors.invalid(
    "spec.cidrs",
    cidrs,
    "may specify no more than one IP for each IP family, i.e 192.168.0.0/24 and 2001:db8::/64",
  );
}
