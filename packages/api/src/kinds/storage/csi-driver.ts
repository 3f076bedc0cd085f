import { ageColumn, column, defineResource, nameColumn } from "../../define.ts";
import { jsonEqual } from "../../json-equal.ts";
import { immutable, optionalOneOf } from "../../validation/common.ts";
import { CSIDrivers } from "./types.ts";

const MIN_TOKEN_SECONDS = 600;
const MIN_LIMIT_PERIOD_SECONDS = 10;
const TOKENS_IN_SECRETS =
  "spec.serviceAccountTokenInSecrets is unset; if supported by this CSI driver, set to true to prevent possible logging of tokens in volume attributes";
const MAX_TOKEN_SECONDS = 2 ** 32;
/** The name that upstream's messages have for the field attachRequired. */
const ATTACH_REQUIRED = "spec.attachedRequired";

export const csiDrivers = defineResource(CSIDrivers, {
  table: [
    nameColumn(),
    column("AttachRequired", ({ spec }) => spec?.attachRequired ?? true, { type: "boolean" }),
    column("PodInfoOnMount", ({ spec }) => spec?.podInfoOnMount ?? false, { type: "boolean" }),
    column("StorageCapacity", ({ spec }) => spec?.storageCapacity ?? false, { type: "boolean" }),
    column(
      "TokenRequests",
      ({ spec }) => spec?.tokenRequests?.map(({ audience }) => audience).join(",") ?? "<unset>",
    ),
    column("RequiresRepublish", ({ spec }) => spec?.requiresRepublish ?? false, {
      type: "boolean",
    }),
    column("Modes", ({ spec }) => (spec?.volumeLifecycleModes ?? []).join(",") || "<none>"),
    ageColumn(),
  ],
  defaults({ spec }) {
    if (!spec) return;
    spec.attachRequired ??= true;
    spec.podInfoOnMount ??= false;
    spec.storageCapacity ??= false;
    spec.fsGroupPolicy ??= "ReadWriteOnceWithFSType";
    if ((spec.volumeLifecycleModes ?? []).length === 0) spec.volumeLifecycleModes = ["Persistent"];
    spec.requiresRepublish ??= false;
    spec.seLinuxMount ??= false;
  },
  strategy: {
    allowUnconditionalUpdate: false,
    tracksGeneration: "changes",
    warnings({ spec }, old) {
      const { tokenRequests = [], serviceAccountTokenInSecrets: inSecrets } = spec ?? {};
      const isNew = !jsonEqual(old?.spec?.tokenRequests ?? [], tokenRequests);
      return isNew && tokenRequests.length > 0 && inSecrets === undefined
        ? [TOKENS_IN_SECRETS]
        : [];
    },
    validate({ spec }, errors) {
      optionalOneOf(
        "spec.fsGroupPolicy",
        spec?.fsGroupPolicy,
        ["File", "None", "ReadWriteOnceWithFSType"],
        errors,
      );

      const audiences = new Set<string>();
      (spec?.tokenRequests ?? []).forEach(({ audience, expirationSeconds }, index) => {
        const at = `spec.tokenRequests[${index}]`;
        if (audiences.has(audience)) {
          errors.duplicate(`${at}.audience`, audience);
          return;
        }
        audiences.add(audience);

        if (expirationSeconds !== undefined && expirationSeconds < MIN_TOKEN_SECONDS) {
          errors.invalid(
            `${at}.expirationSeconds`,
            expirationSeconds,
            "may not specify a duration less than 10 minutes",
          );
        }
        if (expirationSeconds !== undefined && expirationSeconds > MAX_TOKEN_SECONDS) {
          errors.invalid(
            `${at}.expirationSeconds`,
            expirationSeconds,
            "may not specify a duration larger than 2^32 seconds",
          );
        }
      });

      for (const mode of spec?.volumeLifecycleModes ?? []) {
        optionalOneOf("spec.volumeLifecycleModes", mode, ["Persistent", "Ephemeral"], errors);
      }

      const {
        nodeAllocatableUpdatePeriodSeconds: periodSeconds,
        serviceAccountTokenInSecrets: inSecrets,
      } = spec ?? {};
      if (periodSeconds !== undefined && periodSeconds < MIN_LIMIT_PERIOD_SECONDS) {
        const problem = `must be greater than or equal to ${MIN_LIMIT_PERIOD_SECONDS} seconds`;
        errors.invalid("spec.nodeAllocatableUpdatePeriodSeconds", periodSeconds, problem);
      }
      if (inSecrets !== undefined && audiences.size === 0) {
        const problem = "serviceAccountTokenInSecrets is set but no tokenRequests are specified";
        errors.invalid("spec.serviceAccountTokenInSecrets", inSecrets, problem);
      }
    },
    validateUpdate({ spec }, old, errors) {
      immutable(ATTACH_REQUIRED, spec?.attachRequired, old.spec?.attachRequired, errors);
      immutable(
        "spec.volumeLifecycleModes",
        spec?.volumeLifecycleModes,
        old.spec?.volumeLifecycleModes,
        errors,
      );
    },
  },
});
