import { rfc3339 } from "@flotilla/base";
import {
  ageColumn,
  column,
  defineResource,
  nameColumn,
  statusSubresource,
  wideColumn,
} from "../../../define.ts";
import { UNSET } from "../../cells.ts";
import { formatAccessModes } from "../persistent-volume-claim/access-modes.ts";
import { OLD_CLASS } from "../persistent-volume-claim/validation.ts";
import { defaultVolumeSources } from "../pod-spec/volume-source-defaults.ts";
import { type PersistentVolume, PersistentVolumes } from "../types.ts";
import { validatePersistentVolume, validatePersistentVolumeUpdate } from "./validation.ts";
import { volumeWarnings } from "./warnings.ts";

export const persistentVolumes = defineResource(PersistentVolumes, {
  shortNames: ["pv"],
  subresources: [
    statusSubresource<PersistentVolume>("PersistentVolume", {
      prepareForUpdate(volume, old, { nowMs }) {
        const { status } = volume;
        const before = old.status?.lastPhaseTransitionTime;
        // A client may set the time itself.
        if (!status || (status.lastPhaseTransitionTime ?? before) !== before) return;
        const time = status.phase === old.status?.phase ? before : rfc3339(nowMs);
        if (time !== undefined) status.lastPhaseTransitionTime = time;
      },
    }),
  ],
  table: [
    nameColumn(),
    column("Capacity", ({ spec }) => spec?.capacity?.["storage"] ?? "0"),
    column("Access Modes", ({ spec }) => formatAccessModes(spec?.accessModes)),
    column("Reclaim Policy", ({ spec }) => spec?.persistentVolumeReclaimPolicy ?? ""),
    column("Status", ({ metadata, status }) =>
      metadata.deletionTimestamp === undefined ? (status?.phase ?? "") : "Terminating",
    ),
    column("Claim", ({ spec }) =>
      spec?.claimRef ? `${spec.claimRef.namespace ?? ""}/${spec.claimRef.name ?? ""}` : "",
    ),
    column(
      "StorageClass",
      ({ metadata, spec }) => metadata.annotations?.[OLD_CLASS] ?? spec?.storageClassName ?? "",
    ),
    column("VolumeAttributesClass", ({ spec }) => spec?.volumeAttributesClassName ?? UNSET),
    column("Reason", ({ status }) => status?.reason ?? ""),
    ageColumn(),
    wideColumn("VolumeMode", ({ spec }) => spec?.volumeMode ?? UNSET),
  ],
  defaults(volume) {
    (volume.status ??= {}).phase ||= "Pending";
    const { spec } = volume;
    if (!spec) return;
    spec.persistentVolumeReclaimPolicy ||= "Retain";
    spec.volumeMode ??= "Filesystem";
    defaultVolumeSources(spec);
  },
  strategy: {
    prepareForCreate(volume, { nowMs }) {
      volume.status = { phase: "Pending", lastPhaseTransitionTime: rfc3339(nowMs) };
    },
    validate: validatePersistentVolume,
    validateUpdate: validatePersistentVolumeUpdate,
    warnings: volumeWarnings,
  },
});
