/**
 * Validates volumeMounts and volumeDevices, which expose the pod's volumes to a container as
 * directories or block devices.
 */
import type { FieldErrors } from "../../../../field-error.ts";
import type { Container, Volume } from "../../types.ts";
import { descendingPath } from "./paths.ts";

type Mount = NonNullable<Container["volumeMounts"]>[number];
type Volumes = ReadonlyMap<string, Volume>;

const PROPAGATIONS = ["Bidirectional", "HostToContainer", "None"];
const RECURSIONS = ["Disabled", "Enabled", "IfPossible"];

export function validateMounts(
  container: Container,
  field: string,
  volumes: Volumes,
  errors: FieldErrors,
): void {
  // If a volume has several devices, upstream only checks the last one here.
  const devices = new Map(
    (container.volumeDevices ?? []).map(({ name, devicePath }) => [name, devicePath]),
  );
  const devicePaths = new Set(devices.values());
  const paths = new Set<string>();

  (container.volumeMounts ?? []).forEach((mount, index) => {
    const at = `${field}[${index}]`;
    if (!mount.name) errors.required(`${at}.name`);
    if (!volumes.has(mount.name)) errors.notFound(`${at}.name`, mount.name ?? "");

    if (!mount.mountPath) errors.required(`${at}.mountPath`);
    if (paths.has(mount.mountPath)) {
      errors.invalid(`${at}.mountPath`, mount.mountPath, "must be unique");
    }
    paths.add(mount.mountPath);

    if (devices.has(mount.name)) {
      errors.invalid(`${at}.name`, mount.name, "must not already exist in volumeDevices");
    }
    if (devicePaths.has(mount.mountPath)) {
      errors.invalid(
        `${at}.mountPath`,
        mount.mountPath,
        "must not already exist as a path in volumeDevices",
      );
    }

    validateSubPaths(mount, field, at, errors);
    validatePropagation(mount, container, `${field}.mountPropagation`, errors);
    validateRecursion(mount, `${field}.recursiveReadOnly`, errors);
  });
}

/**
 * Validates a mount's subPath and subPathExpr. Upstream's messages about sub-paths name the list of
 * mounts, without the index of the mount.
 */
function validateSubPaths(
  { subPath, subPathExpr }: Mount,
  field: string,
  at: string,
  errors: FieldErrors,
): void {
  if (subPath) descendingPath(subPath, `${field}.subPath`, errors);
  if (!subPathExpr) return;
  if (subPath) {
    errors.invalid(
      `${at}.subPathExpr`,
      subPathExpr,
      "subPathExpr and subPath are mutually exclusive",
    );
  }
  descendingPath(subPathExpr, `${field}.subPathExpr`, errors);
}

function validatePropagation(
  { mountPropagation: mode }: Mount,
  container: Container,
  field: string,
  errors: FieldErrors,
): void {
  if (mode === undefined) return;
  if (!PROPAGATIONS.includes(mode)) errors.notSupported(field, mode, PROPAGATIONS);
  if (mode === "Bidirectional" && !container.securityContext?.privileged) {
    errors.forbidden(
      field,
      "Bidirectional mount propagation is available only to privileged containers",
    );
  }
}

/**
 * Validates `recursiveReadOnly`. Only a read-only mount can also make the file systems below it
 * read-only, and only if none are mounted there later.
 */
function validateRecursion(
  { recursiveReadOnly: mode, readOnly, mountPropagation = "None" }: Mount,
  field: string,
  errors: FieldErrors,
): void {
  if (mode === undefined || mode === "Disabled") return;
  if (!RECURSIONS.includes(mode)) return errors.notSupported(field, mode, RECURSIONS);
  if (!readOnly) errors.forbidden(field, "may only be specified when readOnly is true");
  if (mountPropagation !== "None") {
    errors.forbidden(field, "may only be specified when mountPropagation is None or not specified");
  }
}

export function validateDevices(
  container: Container,
  field: string,
  volumes: Volumes,
  errors: FieldErrors,
): void {
  // If a volume has several mounts, upstream only checks the last one here.
  const mounts = new Map(
    (container.volumeMounts ?? []).map(({ name, mountPath }) => [name, mountPath]),
  );
  const mountPaths = new Set(mounts.values());
  const names = new Set<string>();
  const paths = new Set<string>();

  (container.volumeDevices ?? []).forEach(({ name = "", devicePath: path = "" }, index) => {
    const at = `${field}[${index}]`;
    const volume = volumes.get(name);

    if (!name) errors.required(`${at}.name`);
    if (names.has(name)) errors.invalid(`${at}.name`, name, "must be unique");
    if (volume && !volume.persistentVolumeClaim && !volume.ephemeral) {
      errors.invalid(
        `${at}.name`,
        name,
        "can only use volume source type of PersistentVolumeClaim or Ephemeral for block mode",
      );
    }
    if (!volume) errors.notFound(`${at}.name`, name);

    if (!path) errors.required(`${at}.devicePath`);
    if (paths.has(path)) errors.invalid(`${at}.devicePath`, path, "must be unique");
    if (path.split("/").includes("..")) {
      errors.invalid(`${at}.devicePath`, path, "can not contain backsteps ('..')");
    } else {
      paths.add(path);
    }

    if (mounts.has(name)) {
      errors.invalid(`${at}.name`, name, "must not already exist in volumeMounts");
    }
    if (mountPaths.has(path)) {
      errors.invalid(`${at}.devicePath`, path, "must not already exist as a path in volumeMounts");
    }
    if (name) names.add(name);
  });
}
