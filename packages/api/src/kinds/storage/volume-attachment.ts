import {
  ageColumn,
  column,
  defineResource,
  nameColumn,
  statusOnlySubresource,
} from "../../define.ts";
import type { FieldErrors } from "../../field-error.ts";
import { byteLength, dns1123SubdomainErrors } from "../../names.ts";
import { immutableStruct } from "../../validation/common.ts";
import { validateInlineVolume } from "../core/persistent-volume/validation.ts";
import { csiDriverName } from "../core/pod-spec/validation/volume-sources.ts";
import { defaultVolumeSources } from "../core/pod-spec/volume-source-defaults.ts";
import { type VolumeAttachment, VolumeAttachments } from "./types.ts";

const ONE_SOURCE = "must specify exactly one of inlineVolumeSpec and persistentVolumeName";
const MAX_METADATA_BYTES = 256 * 1024;
const MAX_MESSAGE_BYTES = 1024;

export const volumeAttachments = defineResource(VolumeAttachments, {
  subresources: [
    statusOnlySubresource<VolumeAttachment>("VolumeAttachment", {
      validateUpdate: ({ status }, _old, errors) => validateStatus(status, errors),
    }),
  ],
  table: [
    nameColumn(),
    column("Attacher", ({ spec }) => spec?.attacher ?? "", { format: "name" }),
    column("PV", ({ spec }) => spec?.source?.persistentVolumeName ?? ""),
    column("Node", ({ spec }) => spec?.nodeName ?? ""),
    column("Attached", ({ status }) => status?.attached ?? false, { type: "boolean" }),
    ageColumn(),
  ],
  defaults: ({ spec }) => defaultVolumeSources(spec?.source?.inlineVolumeSpec ?? {}),
  strategy: {
    allowUnconditionalUpdate: false,
    prepareForCreate(attachment) {
      attachment.status = { attached: false };
    },
    validate({ spec, status }, errors) {
      csiDriverName(spec?.attacher, "spec.attacher", errors);
      const { inlineVolumeSpec: inline, persistentVolumeName: name } = spec?.source ?? {};
      if (!inline && name === undefined) {
        errors.required("spec.source", ONE_SOURCE);
      } else if (inline && name !== undefined) {
        errors.forbidden("spec.source", ONE_SOURCE);
      } else if (inline) {
        validateInlineVolume(inline, "spec.source.inlineVolumeSpec", errors);
      } else if (name === "") {
        errors.required(
          "spec.source.persistentVolumeName",
          "must specify non empty persistentVolumeName",
        );
      }
      errors.invalidEach(
        "spec.nodeName",
        spec?.nodeName ?? "",
        dns1123SubdomainErrors(spec?.nodeName ?? ""),
      );
      validateStatus(status, errors);
      if (name !== undefined) {
        errors.invalidEach("spec.source.persistentVolumeName", name, dns1123SubdomainErrors(name));
      }
    },
    validateUpdate: (attachment, old, errors) =>
      immutableStruct("storage/v1.VolumeAttachmentSpec", "spec", attachment.spec, old.spec, errors),
  },
});

function validateStatus(
  { attachmentMetadata = {}, ...status }: Partial<NonNullable<VolumeAttachment["status"]>> = {},
  errors: FieldErrors,
): void {
  const sizeBytes = Object.entries(attachmentMetadata).reduce(
    (sum, [key, value]) => sum + byteLength(key) + byteLength(value),
    0,
  );
  if (sizeBytes > MAX_METADATA_BYTES) {
    errors.tooLong("status.attachmentMetadata", MAX_METADATA_BYTES);
  }
  for (const name of ["attachError", "detachError"] as const) {
    const { message = "", errorCode = 0 } = status[name] ?? {};
    // The limit that upstream's message names is not the one for this field.
    if (byteLength(message) > MAX_MESSAGE_BYTES) {
      errors.tooLong(`status.${name}.message`, MAX_METADATA_BYTES);
    }
    if (errorCode < 0) {
      errors.invalid(
        `status.${name}.errorCode`,
        errorCode,
        "must be between 0 and 2147483647, inclusive",
      );
    }
  }
}
