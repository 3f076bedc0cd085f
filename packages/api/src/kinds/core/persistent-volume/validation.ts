/** Validates PersistentVolumes (upstream: ValidatePersistentVolume). */

import type { FieldErrors } from "../../../field-error.ts";
import { internalDifference, internalForm } from "../../../internal/form.ts";
import { cloneJson, jsonEqual } from "../../../json-equal.ts";
import { dns1123LabelErrors, dns1123SubdomainErrors } from "../../../names.ts";
import { quantityValue } from "../../../quantity.ts";
import { asSent } from "../../../schema/as-sent.ts";
import { FIELD_IMMUTABLE, immutable, optionalOneOf } from "../../../validation/common.ts";
import { VOLUME_MODES, validateModes } from "../persistent-volume-claim/validation.ts";
import { validateNodeSelector } from "../pod-spec/validation/affinity.ts";
import { noBacksteps } from "../pod-spec/validation/paths.ts";
import {
  COMMON_SOURCES,
  csiDriverName,
  iscsi,
  portalName,
  type SourceCheck,
} from "../pod-spec/validation/volume-sources.ts";
import type { PersistentVolume } from "../types.ts";

type VolumeSpec = NonNullable<PersistentVolume["spec"]>;

const RECLAIM = ["Delete", "Recycle", "Retain"];

/** The sources in the order in which upstream checks them. */
const SOURCES = (
  "hostPath gcePersistentDisk awsElasticBlockStore glusterfs flocker nfs rbd quobyte cephfs iscsi cinder fc flexVolume azureFile " +
  "vsphereVolume photonPersistentDisk portworxVolume azureDisk scaleIO local storageos csi"
).split(" ");

/**
 * The beta annotation that preceded spec.mountOptions. Allowed only for the sources that supported
 * mount options at the time.
 */
export const OLD_MOUNT_OPTIONS = "volume.beta.kubernetes.io/mount-options";
const WITH_OLD_MOUNT_OPTIONS = (
  "gcePersistentDisk awsElasticBlockStore glusterfs nfs rbd quobyte cephfs iscsi cinder azureFile vsphereVolume " +
  "photonPersistentDisk azureDisk"
).split(" ");

/** Returns the names of the volume's sources, such as "hostPath" or "csi". */
const listSources = (spec: VolumeSpec): string[] =>
  SOURCES.filter((name) => spec[name as keyof VolumeSpec] !== undefined);

export function validatePersistentVolume(
  { metadata, spec = {} }: PersistentVolume,
  errors: FieldErrors,
): void {
  validateSpecModes(spec, "spec", errors);

  const { capacity = {} } = spec;
  if (Object.keys(capacity).length === 0) errors.required("spec.capacity");
  if (capacity["storage"] === undefined || Object.keys(capacity).length > 1) {
    errors.notSupported("spec.capacity", asSent(spec, "capacity"), ["storage"]);
  }
  for (const [name, text] of Object.entries(capacity)) {
    if (quantityValue(text) < 0) {
      errors.invalid(
        `spec.capacity[${name}]`,
        Number(quantityValue(text)),
        "must be a valid resource quantity",
      );
    }
    if (quantityValue(text) <= 0) {
      errors.invalid(`spec.capacity[${name}]`, text, "must be greater than zero");
    }
  }

  optionalOneOf(
    "spec.persistentVolumeReclaimPolicy",
    spec.persistentVolumeReclaimPolicy,
    RECLAIM,
    errors,
  );

  const { nodeAffinity } = spec;
  if (nodeAffinity?.required) {
    validateNodeSelector(nodeAffinity.required, "spec.nodeAffinity.required", errors);
  } else if (nodeAffinity) {
    errors.required("spec.nodeAffinity.required", "must specify required node constraints");
  }

  validateSource(spec, "spec", errors, metadata.name);
  if (spec.storageClassName) {
    errors.invalidEach(
      "spec.storageClassName",
      spec.storageClassName,
      dns1123SubdomainErrors(spec.storageClassName),
    );
  }
  optionalOneOf("spec.volumeMode", spec.volumeMode, VOLUME_MODES, errors);
  validateAttributesClass(spec, "spec", errors);

  if (
    metadata.annotations?.[OLD_MOUNT_OPTIONS] !== undefined &&
    !listSources(spec).some((name) => WITH_OLD_MOUNT_OPTIONS.includes(name))
  ) {
    errors.forbidden(
      `metadata.annotations.${OLD_MOUNT_OPTIONS}`,
      "may not specify mount options for this volume type",
    );
  }
}

const INLINE = "in the context of inline volumes";

/**
 * Validates a volume that a VolumeAttachment describes itself, instead of naming a
 * PersistentVolume.
 */
export function validateInlineVolume(spec: VolumeSpec, at: string, errors: FieldErrors): void {
  const forbid = (
    name: keyof VolumeSpec,
    isSet: boolean,
    detail = `may not be specified ${INLINE}`,
  ) => {
    if (isSet) errors.forbidden(`${at}.${name}`, detail);
  };
  forbid("claimRef", spec.claimRef !== undefined);
  forbid("capacity", Object.keys(spec.capacity ?? {}).length > 0);
  if (!spec.csi) errors.required(`${at}.csi`, `has to be specified ${INLINE}`);
  validateSpecModes(spec, at, errors);
  const { persistentVolumeReclaimPolicy: policy, volumeMode } = spec;
  forbid(
    "persistentVolumeReclaimPolicy",
    !!policy && policy !== "Retain",
    `may only be Retain ${INLINE}`,
  );
  forbid("nodeAffinity", spec.nodeAffinity !== undefined);
  validateSource(spec, at, errors);
  forbid("storageClassName", !!spec.storageClassName);
  const isOtherMode = volumeMode !== undefined && volumeMode !== "Filesystem";
  forbid("volumeMode", isOtherMode, `may not specify volumeMode other than Filesystem ${INLINE}`);
}

function validateSpecModes(
  { accessModes = [] }: VolumeSpec,
  at: string,
  errors: FieldErrors,
): void {
  if (accessModes.length === 0) errors.required(`${at}.accessModes`);
  validateModes(accessModes, `${at}.accessModes`, errors);
}

function validateAttributesClass(
  { volumeAttributesClassName: name, csi }: VolumeSpec,
  at: string,
  errors: FieldErrors,
): void {
  const field = `${at}.volumeAttributesClassName`;
  if (name === undefined) return;
  if (name === "") {
    errors.required(field, "an empty string is disallowed");
  } else {
    errors.invalidEach(field, name, dns1123SubdomainErrors(name));
  }
  if (!csi) {
    errors.required(`${at}.csi`, "has to be specified when using volumeAttributesClassName");
  }
}

function validateSource(spec: VolumeSpec, at: string, errors: FieldErrors, volume = ""): void {
  const [first, ...others] = listSources(spec);
  if (first === undefined) return errors.required(at, "must specify a volume type");
  const source = spec[first as keyof VolumeSpec];
  if (first === "iscsi" && spec.iscsi) {
    portalName(volume, spec.iscsi, `${at}.iscsi.targetportal`, spec.iscsi.targetPortal, errors);
  }
  (PV_SOURCES[first] ?? COMMON_SOURCES[first])?.(source, `${at}.${first}`, errors);
  if (first === "local" && !spec.nodeAffinity) {
    errors.required(`${at}.nodeAffinity`, "Local volume requires node affinity");
  }
  for (const extra of others) {
    // Upstream doesn't count a FlexVolume as an extra source, and spells cephfs differently.
    if (extra === "flexVolume") {
      COMMON_SOURCES[extra]?.(spec.flexVolume, `${at}.${extra}`, errors);
    } else {
      errors.forbidden(
        `${at}.${extra === "cephfs" ? "cephFS" : extra}`,
        "may not specify more than 1 volume type",
      );
    }
  }
  if (isRoot(spec.hostPath?.path ?? "") && spec.persistentVolumeReclaimPolicy === "Recycle") {
    errors.forbidden(
      `${at}.persistentVolumeReclaimPolicy`,
      "may not be 'recycle' for a hostPath mount of '/'",
    );
  }
}

/** Returns whether a path resolves to "/", as "//" and "/a/.." do. */
function isRoot(path: string): boolean {
  const names: string[] = [];
  for (const name of path.split("/")) {
    if (name === "..") {
      names.pop();
    } else if (name !== "" && name !== ".") {
      names.push(name);
    }
  }
  return path.startsWith("/") && names.length === 0;
}

/** Adds to the rules for a pod's volume that the secret must name its namespace. */
const withNamespace =
  (name: string): SourceCheck =>
  (source, field, errors) => {
    COMMON_SOURCES[name]?.(source, field, errors);
    if (source.secretRef && !source.secretRef.namespace) {
      errors.required(`${field}.secretRef.namespace`);
    }
  };

/** Rules for sources that pods don't have, or have in another form. */
const PV_SOURCES: Readonly<Record<string, SourceCheck>> = {
  local({ path }: { path?: string }, field, errors) {
    if (!path) return errors.required(`${field}.path`);
    noBacksteps(path, `${field}.path`, errors);
  },
  csi: validateCsi,
  cinder: withNamespace("cinder"),
  storageos: withNamespace("storageos"),
  glusterfs(source, field, errors) {
    COMMON_SOURCES["glusterfs"]?.(source, field, errors);
    const { endpointsNamespace: namespace } = source;
    if (namespace === undefined) return;
    const problems =
      namespace === ""
        ? ["if the endpointnamespace is set, it must be a valid namespace name"]
        : dns1123LabelErrors(namespace);
    errors.invalidEach(`${field}.endpointsNamespace`, namespace, problems);
  },
  iscsi: (source, field, errors) => iscsi(source, field, errors, { isPersistent: true }),
  azureFile({ secretName, shareName, secretNamespace }, field, errors) {
    if (!secretName) errors.required(`${field}.secretName`);
    if (!shareName) errors.required(`${field}.shareName`);
    if (secretNamespace === "") errors.required(`${field}.secretNamespace`);
  },
};

type CsiSource = NonNullable<VolumeSpec["csi"]>;
const SECRETS = [
  "controllerPublishSecretRef",
  "controllerExpandSecretRef",
  "nodePublishSecretRef",
  "nodeExpandSecretRef",
] as const;

function validateCsi(csi: CsiSource, field: string, errors: FieldErrors): void {
  csiDriverName(csi.driver, `${field}.driver`, errors);
  if (!csi.volumeHandle) errors.required(`${field}.volumeHandle`);
  for (const name of SECRETS) {
    const ref = csi[name];
    if (!ref) continue;
    if (!ref.name) {
      errors.required(`${field}.${name}.name`);
    } else {
      errors.invalidEach(`${field}.${name}.name`, ref.name, dns1123SubdomainErrors(ref.name));
    }
    if (!ref.namespace) {
      errors.required(`${field}.${name}.namespace`);
    } else {
      errors.invalidEach(
        `${field}.${name}.namespace`,
        ref.namespace,
        dns1123LabelErrors(ref.namespace),
      );
    }
  }
}

export function validatePersistentVolumeUpdate(
  { spec }: PersistentVolume,
  old: PersistentVolume,
  errors: FieldErrors,
): void {
  const source = (of: VolumeSpec = {}) =>
    Object.fromEntries(listSources(of).map((name) => [name, of[name as keyof VolumeSpec]]));

  const before = source(old.spec);
  const now = source(spec);
  // This secret may be added later.
  if (old.spec?.csi && !old.spec.csi.controllerExpandSecretRef && spec?.csi) {
    const { controllerExpandSecretRef: _, ...csi } = spec.csi;
    now["csi"] = csi;
  }

  if (!jsonEqual(now, before)) {
    const difference = internalDifference("core/v1.PersistentVolumeSource", before, now);
    errors.forbidden(
      "spec.persistentvolumesource",
      `spec.persistentvolumesource is immutable after creation\n${difference}`,
    );
  }

  immutable("volumeMode", spec?.volumeMode, old.spec?.volumeMode, errors);
  const affinity = old.spec?.nodeAffinity;
  if (affinity && !jsonEqual(spec?.nodeAffinity, withRenamedLabels(affinity, spec?.nodeAffinity))) {
    errors.invalid(
      "nodeAffinity",
      internalForm("core/v1.VolumeNodeAffinity", spec?.nodeAffinity),
      `${FIELD_IMMUTABLE}, except for updating from beta label to GA`,
    );
  }

  if (
    old.spec?.volumeAttributesClassName !== undefined &&
    spec?.volumeAttributesClassName === undefined
  ) {
    errors.forbidden(
      "spec.volumeAttributesClassName",
      "update from non-nil value to nil is forbidden",
    );
  }
}

/** Beta node labels and their GA names. */
const BETA_LABELS = new Map([
  ["failure-domain.beta.kubernetes.io/zone", "topology.kubernetes.io/zone"],
  ["failure-domain.beta.kubernetes.io/region", "topology.kubernetes.io/region"],
  ["beta.kubernetes.io/os", "kubernetes.io/os"],
  ["beta.kubernetes.io/arch", "kubernetes.io/arch"],
  ["beta.kubernetes.io/instance-type", "node.kubernetes.io/instance-type"],
]);

type Affinity = NonNullable<VolumeSpec["nodeAffinity"]>;

const listExpressions = (affinity: Affinity | undefined) =>
  (affinity?.required?.nodeSelectorTerms ?? []).flatMap(
    ({ matchExpressions = [] }) => matchExpressions,
  );

/**
 * Returns the old affinity with the new names of those beta labels that the update renames. It
 * needn't rename all of them.
 */
function withRenamedLabels(old: Affinity, updated: Affinity | undefined): Affinity {
  const copy = cloneJson(old);
  const requested = listExpressions(updated);
  listExpressions(copy).forEach((expression, index) => {
    const renamed = BETA_LABELS.get(expression.key);
    if (renamed !== undefined && renamed === requested[index]?.key) expression.key = renamed;
  });
  return copy;
}
