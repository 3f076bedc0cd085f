import { ageColumn, defineResource, nameColumn } from "../../define.ts";
import { validateAnnotations, validateLabels } from "../../meta/validate.ts";
import { isSent } from "../../schema/as-sent.ts";
import { immutableStruct } from "../../validation/common.ts";
import { defaultRequests, validateDeviceClaim } from "./devices.ts";
import { type ResourceClaimTemplate, ResourceClaimTemplates } from "./types.ts";

/** The claims get these fields from elsewhere. */
const UNUSED = [
  ...([
    "name",
    "generateName",
    "namespace",
    "selfLink",
    "uid",
    "resourceVersion",
    "generation",
  ] as const),
  ...([
    "creationTimestamp",
    "deletionTimestamp",
    "deletionGracePeriodSeconds",
    "ownerReferences",
    "finalizers",
    "managedFields",
  ] as const),
] as const;
type Metadata = NonNullable<ResourceClaimTemplate["spec"]>["metadata"];
const ZERO_VALUES: readonly unknown[] = [null, "", 0];
/**
 * Returns whether the client has set a metadata field. A grace period of 0 and an empty list count
 * as set. For the other fields, zero and the empty string mean unset.
 */
const isSet = (metadata: Metadata, name: (typeof UNUSED)[number]): boolean =>
  isSent(metadata, name) &&
  (name === "deletionGracePeriodSeconds" || !ZERO_VALUES.includes(metadata?.[name]));

/**
 * A template for ResourceClaims. Each pod that names the template gets a ResourceClaim of its own.
 */
export const resourceClaimTemplates = defineResource(ResourceClaimTemplates, {
  table: [nameColumn(), ageColumn()],
  defaults: ({ spec }) => defaultRequests(spec?.spec?.devices),
  strategy: {
    validate({ spec }, errors) {
      validateAnnotations(spec?.metadata?.annotations, "spec.metadata.annotations", errors);
      validateLabels(spec?.metadata?.labels, "spec.metadata.labels", errors);
      for (const name of UNUSED) {
        // Upstream's message spells uid in this way.
        if (isSet(spec?.metadata, name)) {
          errors.forbidden(`spec.metadata.${name === "uid" ? "uID" : name}`, "cannot be set");
        }
      }
      validateDeviceClaim(spec?.spec?.devices ?? {}, "spec.spec.devices", errors);
    },
    validateUpdate: ({ spec }, old, errors) =>
      immutableStruct("resource/v1.ResourceClaimTemplateSpec", "spec", spec, old.spec, errors),
  },
});
