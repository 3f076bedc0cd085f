import {
  ageColumn,
  column,
  defineResource,
  nameColumn,
  statusSubresource,
  wideColumn,
} from "../../../define.ts";
import { UNSET } from "../../cells.ts";
import { type PersistentVolumeClaim, PersistentVolumeClaims } from "../types.ts";
import { formatAccessModes } from "./access-modes.ts";
import { defaultClaim } from "./defaults.ts";
import {
  OLD_CLASS,
  validateClaim,
  validateClaimStatus,
  validateClaimUpdate,
} from "./validation.ts";
import { claimWarnings } from "./warnings.ts";

export const persistentVolumeClaims = defineResource<PersistentVolumeClaim>(
  PersistentVolumeClaims,
  {
    shortNames: ["pvc"],
    subresources: [
      statusSubresource<PersistentVolumeClaim>("PersistentVolumeClaim", {
        validateUpdate: validateClaimStatus,
      }),
    ],
    table: [
      nameColumn(),
      column("Status", ({ metadata, status }) =>
        metadata.deletionTimestamp === undefined ? (status?.phase ?? "") : "Terminating",
      ),
      column("Volume", ({ spec }) => spec?.volumeName ?? ""),
      column("Capacity", ({ spec, status }) =>
        spec?.volumeName ? (status?.capacity?.["storage"] ?? "0") : "",
      ),
      column("Access Modes", ({ spec, status }) =>
        spec?.volumeName ? formatAccessModes(status?.accessModes) : "",
      ),
      column(
        "StorageClass",
        ({ metadata, spec }) => metadata.annotations?.[OLD_CLASS] ?? spec?.storageClassName ?? "",
      ),
      column("VolumeAttributesClass", ({ spec }) => spec?.volumeAttributesClassName ?? UNSET),
      ageColumn(),
      wideColumn("VolumeMode", ({ spec }) => spec?.volumeMode ?? UNSET),
    ],
    defaults: defaultClaim,
    strategy: {
      prepareForCreate(claim) {
        claim.status = { phase: "Pending" };
        dropSources(claim);
        alignSources(claim);
      },
      prepareForUpdate(claim, old: PersistentVolumeClaim) {
        if (!old.spec?.dataSource && !old.spec?.dataSourceRef) dropSources(claim);
        alignSources(claim);
      },
      // The phase is a default.
      hasUnpersistedDefaults: () => true,
      validateCreate: validateClaim,
      validateUpdate(claim, old, errors) {
        validateClaim(claim, errors, old);
        validateClaimUpdate(claim, old, errors);
      },
      warnings: claimWarnings,
    },
  },
);

/**
 * Drops unsupported data sources, as upstream does: cross-namespace ones, since that feature gate
 * is disabled, and those that only the newer dataSourceRef may hold.
 */
function dropSources({ spec }: PersistentVolumeClaim): void {
  if (spec?.dataSourceRef?.namespace) delete spec.dataSourceRef;
  const { apiGroup = "", kind } = spec?.dataSource ?? {};
  const isKnown = ["/PersistentVolumeClaim", "snapshot.storage.k8s.io/VolumeSnapshot"].includes(
    `${apiGroup}/${kind}`,
  );
  if (spec?.dataSource && !spec.dataSourceRef && !isKnown) delete spec.dataSource;
}

/**
 * Copies dataSource to its successor dataSourceRef or back if one of them is missing, because both
 * mean the same. Only the newer one can name another namespace.
 */
function alignSources({ spec }: PersistentVolumeClaim): void {
  if (spec?.dataSource && !spec.dataSourceRef) {
    spec.dataSourceRef = { ...spec.dataSource };
  } else if (spec?.dataSourceRef && !spec.dataSource && !spec.dataSourceRef.namespace) {
    const { namespace: _, ...source } = spec.dataSourceRef;
    spec.dataSource = source;
  }
}
