import { column, defineResource, nameColumn } from "../../define.ts";
import type { FieldErrors } from "../../field-error.ts";
import { dns1123SubdomainErrors, pathSegmentErrors } from "../../names.ts";
import { canonicalIpErrors } from "../../validation/canonical-ip.ts";
import { immutable } from "../../validation/common.ts";
import { type IPAddress, IPAddresses } from "./types.ts";

/**
 * An IP address that is in use. The object's name is the address, so creating the object reserves
 * the address.
 */
export const ipAddresses = defineResource(IPAddresses, {
  shortNames: ["ip"],
  table: [nameColumn(), column("ParentRef", parent)],
  strategy: {
    nameErrors: canonicalIpErrors,
    validate: ({ spec }, errors) => validateParent(spec?.parentRef, errors),
    validateUpdate: ({ spec }, old, errors) =>
      immutable("spec.parentRef", spec?.parentRef, old.spec?.parentRef, errors),
  },
});

type Reference = NonNullable<NonNullable<IPAddress["spec"]>["parentRef"]>;

function validateParent(reference: Reference | undefined, errors: FieldErrors): void {
  if (!reference) return errors.required("spec.parentRef");
  const { group, namespace } = reference;
  if (group) errors.invalidEach("spec.parentRef.group", group, dns1123SubdomainErrors(group));
  for (const name of ["resource", "name"] as const) {
    if (!reference[name]) {
      errors.required(`spec.parentRef.${name}`);
    } else {
      errors.invalidEach(
        `spec.parentRef.${name}`,
        reference[name],
        pathSegmentErrors(reference[name]),
      );
    }
  }
  if (namespace) {
    errors.invalidEach("spec.parentRef.namespace", namespace, pathSegmentErrors(namespace));
  }
}

/**
 * Shows the object that uses the address, such as "services/default/web" or
 * "gateways.example.com/default/edge".
 */
function parent({ spec }: IPAddress): string {
  const { group, resource, namespace, name } = spec?.parentRef ?? {};
  if (!resource) return "<none>";
  return [(group ? `${resource}.${group}` : resource).toLowerCase(), namespace, name]
    .filter(Boolean)
    .join("/");
}
