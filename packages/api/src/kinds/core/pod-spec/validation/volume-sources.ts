/** Checks for each kind of volume source. Pods and PersistentVolumes share most of them. */
import { beforeFirst } from "@flotilla/base";
import type { FieldErrors } from "../../../../field-error.ts";
import { byteLength, dns1123LabelErrors, dns1123SubdomainErrors } from "../../../../names.ts";
import { ABSOLUTE, descendingPath, noBacksteps } from "./paths.ts";

/**
 * Each check knows the type of its own source, but the table of checks needs one type for all of
 * them.
 */
// biome-ignore lint/suspicious/noExplicitAny: JSON whose shape is known only at run time
type Source = any;
export type SourceCheck = (source: Source, field: string, errors: FieldErrors) => void;

const HOST_PATH_TYPES = [
  "",
  "BlockDevice",
  "CharDevice",
  "Directory",
  "DirectoryOrCreate",
  "File",
  "FileOrCreate",
  "Socket",
];
const MAX_PARTITION = 255;
const LUN_RANGE = "must be between 0 and 255, inclusive";
const MAX_DRIVER_BYTES = 63;
const MAX_TENANT_LENGTH = 64;
const HOST_PORTS = "must be a host:port pair or multiple pairs separated by commas";
const INITIATOR =
  /^iqn\.\d{4}-\d{2}\.[A-Za-z0-9.-]+:[^,;*&$|\s]+$|^eui.[A-Za-z0-9]{16}$|^naa.[A-Za-z0-9]{32}$/;

function require(
  source: Source,
  names: readonly string[],
  field: string,
  errors: FieldErrors,
): void {
  for (const name of names) {
    const value = source[name];
    if (value === undefined || value === "" || (Array.isArray(value) && value.length === 0)) {
      errors.required(`${field}.${name}`);
    }
  }
}

const required =
  (...names: string[]): SourceCheck =>
  (source, field, errors) =>
    require(source, names, field, errors);

/** Validates the disks of GCE and AWS. Their rules differ only in the name of one field. */
const disk =
  (name: string, toPath: (field: string) => string): SourceCheck =>
  (source, field, errors) => {
    require(source, [name], toPath(field), errors);
    const { partition = 0 } = source;
    if (partition >= 0 && partition <= MAX_PARTITION) return;
    errors.invalid(`${toPath(field)}.partition`, partition, "must be between 1 and 255, inclusive");
  };

function nfs(source: Source, field: string, errors: FieldErrors): void {
  require(source, ["server", "path"], field, errors);
  if (!source.path?.startsWith("/")) errors.invalid(`${field}.path`, source.path ?? "", ABSOLUTE);
}

export function hostPath(source: Source, field: string, errors: FieldErrors): void {
  if (!source.path) return errors.required(`${field}.path`);
  noBacksteps(source.path, `${field}.path`, errors);
  if (source.type && !HOST_PATH_TYPES.includes(source.type)) {
    errors.notSupported(`${field}.type`, source.type, HOST_PATH_TYPES);
  }
}

function gitRepo(source: Source, field: string, errors: FieldErrors): void {
  require(source, ["repository"], field, errors);
  descendingPath(source.directory ?? "", `${field}.directory`, errors);
}

/** @param isPersistent upstream's messages about PersistentVolumes are shorter */
function initiator(name: string, field: string, errors: FieldErrors, isPersistent: boolean): void {
  const form = "must be valid format";
  if (!/^(iqn|eui|naa)/.test(name)) {
    errors.invalid(field, name, isPersistent ? form : `${form} starting with iqn, eui, or naa`);
  } else if (!INITIATOR.test(name)) {
    errors.invalid(field, name, form);
  }
}

/** Upstream's length limit for the volume name and the portal combined. */
const MAX_PORTAL_NAME = 64;

/**
 * Adds an error if an iSCSI volume has an initiator name, and its name and target portal together
 * are too long.
 * @param volume the name of the volume, which the error shows at `field` as `badValue`
 */
export function portalName(
  volume: string,
  { initiatorName, targetPortal = "" }: Source,
  field: string,
  badValue: string,
  errors: FieldErrors,
): void {
  const rule =
    "Total length of <volume name>:<iscsi.targetPortal> must be under 64 characters if iscsi.initiatorName is specified.";
  if (initiatorName !== undefined && `${volume}:${targetPortal}`.length > MAX_PORTAL_NAME) {
    errors.invalid(field, badValue, rule);
  }
}

export function iscsi(
  source: Source,
  field: string,
  errors: FieldErrors,
  { isPersistent = false } = {},
): void {
  require(source, ["targetPortal"], field, errors);
  if (source.iqn) {
    initiator(source.iqn, `${field}.iqn`, errors, isPersistent);
  } else {
    errors.required(`${field}.iqn`);
  }
  lun(source.lun ?? 0, `${field}.lun`, errors);
  if ((source.chapAuthDiscovery || source.chapAuthSession) && !source.secretRef) {
    errors.required(`${field}.secretRef`);
  }
  if (isPersistent && source.secretRef && !source.secretRef.name) {
    errors.required(`${field}.secretRef.name`);
  }
  if (source.initiatorName !== undefined) {
    initiator(source.initiatorName, `${field}.initiatorname`, errors, isPersistent);
  }
}

function lun(value: number, field: string, errors: FieldErrors): void {
  if (value < 0 || value > MAX_PARTITION) errors.invalid(field, value, LUN_RANGE);
}

function flocker({ datasetName, datasetUUID }: Source, field: string, errors: FieldErrors): void {
  if (!datasetName && !datasetUUID) {
    errors.required(field, "one of datasetName and datasetUUID is required");
  }
  if (datasetName && datasetUUID) {
    errors.invalid(
      field,
      "resource",
      "datasetName and datasetUUID can not be specified simultaneously",
    );
  }
  if (datasetName?.includes("/")) {
    errors.invalid(`${field}.datasetName`, datasetName, "must not contain '/'");
  }
}

function withSecret(name: string): SourceCheck {
  return (source, field, errors) => {
    require(source, [name], field, errors);
    if (source.secretRef && !source.secretRef.name) errors.required(`${field}.secretRef.name`);
  };
}

function quobyte({ registry, tenant, volume }: Source, field: string, errors: FieldErrors): void {
  if (!registry) {
    errors.required(`${field}.registry`, HOST_PORTS);
  } else if ((tenant ?? "").length > MAX_TENANT_LENGTH) {
    errors.required(
      `${field}.tenant`,
      "must be a UUID and may not exceed a length of 64 characters",
    );
  } else {
    for (const pair of registry.split(",")) {
      if (!/^([^:[\]]*|\[[^\]]*\]):[^:]*$/.test(pair)) {
        errors.invalid(`${field}.registry`, registry, HOST_PORTS);
      }
    }
  }
  if (!volume) errors.required(`${field}.volume`);
}

function fc(
  { targetWWNs = [], wwids = [], lun: number }: Source,
  field: string,
  errors: FieldErrors,
): void {
  const at = `${field}.targetWWNs`;
  if (targetWWNs.length === 0 && wwids.length === 0) {
    errors.required(at, "must specify either targetWWNs or wwids, but not both");
  }
  if (targetWWNs.length > 0 && wwids.length > 0) {
    errors.invalid(at, targetWWNs, "targetWWNs and wwids can not be specified simultaneously");
  }
  if (targetWWNs.length === 0) return;
  if (number === undefined) {
    errors.required(`${field}.lun`, "lun is required if targetWWNs is specified");
  } else {
    lun(number, `${field}.lun`, errors);
  }
}

const MANAGED_URI =
  "/subscriptions/{sub-id}/resourcegroups/{group-name}/providers/microsoft.compute/disks/{disk-id}";
const BLOB_URI = "https://{account-name}.blob.core.windows.net/{container-name}/{disk-name}.vhd";

function azureDisk(source: Source, field: string, errors: FieldErrors): void {
  require(source, ["diskName", "diskURI"], field, errors);
  const { cachingMode, kind, diskURI = "" } = source;
  const oneOf = (name: string, value: string | undefined, supported: string[]): void => {
    if (value !== undefined && !supported.includes(value)) {
      errors.notSupported(`${field}.${name}`, value, supported);
    }
  };
  oneOf("cachingMode", cachingMode, ["None", "ReadOnly", "ReadWrite"]);
  oneOf("kind", kind, ["Dedicated", "Managed", "Shared"]);
  if (kind === "Managed" && !diskURI.startsWith("/subscriptions/")) {
    errors.notSupported(`${field}.diskURI`, diskURI, [MANAGED_URI]);
  }
  if (kind !== undefined && kind !== "Managed" && !diskURI.startsWith("https://")) {
    errors.notSupported(`${field}.diskURI`, diskURI, [BLOB_URI]);
  }
}

function storageos(source: Source, field: string, errors: FieldErrors): void {
  if (source.volumeName) {
    errors.invalidEach(
      `${field}.volumeName`,
      source.volumeName,
      dns1123LabelErrors(source.volumeName),
    );
  } else {
    errors.required(`${field}.volumeName`);
  }
  if (source.volumeNamespace) {
    errors.invalidEach(
      `${field}.volumeNamespace`,
      source.volumeNamespace,
      dns1123LabelErrors(source.volumeNamespace),
    );
  }
  if (source.secretRef && !source.secretRef.name) errors.required(`${field}.secretRef.name`);
}

/**
 * Validates a FlexVolume source. Options of a driver must not use the domains kubernetes.io and
 * k8s.io.
 */
function flexVolume(source: Source, field: string, errors: FieldErrors): void {
  require(source, ["driver"], field, errors);
  for (const key of Object.keys(source.options ?? {})) {
    const domain = `.${beforeFirst(key, "/").toLowerCase()}`;
    if (/\.(kubernetes|k8s)\.io$/.test(domain)) {
      errors.invalid(
        `${field}.options[${key}]`,
        key,
        "kubernetes.io and k8s.io namespaces are reserved",
      );
    }
  }
}

export function csiDriverName(name: string | undefined, field: string, errors: FieldErrors): void {
  if (!name) return errors.required(field);
  if (byteLength(name) > MAX_DRIVER_BYTES) errors.tooLong(field, MAX_DRIVER_BYTES);
  errors.invalidEach(field, name, dns1123SubdomainErrors(name.toLowerCase()));
}

const same = (field: string): string => field;

/** Sources that have the same rules in pods and in PersistentVolumes. */
export const COMMON_SOURCES: Readonly<Record<string, SourceCheck>> = {
  hostPath,
  gcePersistentDisk: disk("pdName", (field) =>
    field.replace(/gcePersistentDisk$/, "persistentDisk"),
  ),
  awsElasticBlockStore: disk("volumeID", same),
  nfs,
  iscsi,
  flocker,
  fc,
  quobyte,
  azureDisk,
  portworxVolume: required("volumeID"),
  vsphereVolume: required("volumePath"),
  photonPersistentDisk: required("pdID"),
  flexVolume,
  gitRepo,
  glusterfs: required("endpoints", "path"),
  rbd: required("monitors", "image"),
  cephfs: required("monitors"),
  scaleIO: required("gateway", "system", "volumeName"),
  cinder: withSecret("volumeID"),
  storageos,
};

export const azureFileInPod: SourceCheck = required("secretName", "shareName");
