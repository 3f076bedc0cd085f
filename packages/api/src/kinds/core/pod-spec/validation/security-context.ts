/** Validates the security contexts of pods and containers. */

import type { FieldErrors } from "../../../../field-error.ts";
import { internalForm } from "../../../../internal/form.ts";
import { byteLength } from "../../../../names.ts";
import { optionalOneOf } from "../../../../validation/common.ts";
import type { Container, PodSpec } from "../../types.ts";
import { descendingPath } from "./paths.ts";
import { validateWindowsOptions } from "./windows-options.ts";

type PodContext = NonNullable<PodSpec["securityContext"]>;
type ContainerContext = NonNullable<Container["securityContext"]>;
type SeccompProfile = NonNullable<PodContext["seccompProfile"]>;
type AppArmorProfile = NonNullable<PodContext["appArmorProfile"]>;

const MAX_ID = 2147483647;
const MAX_SYSCTL_BYTES = 253;
const SYSCTL_SEGMENT = "[a-z0-9]([-_a-z0-9]*[a-z0-9])?";
const SYSCTL = `^(${SYSCTL_SEGMENT}[\\./])*${SYSCTL_SEGMENT}$`;
const SYSCTL_RE = new RegExp(SYSCTL);
const IPC_SYSCTL =
  /^(kernel\.(sem|shm(all|max|mni|_rmid_forced)?|msg(max|mnb|mni)?)$|fs\.mqueue\.)/;
const MAX_PROFILE_BYTES = 4095;

export function validateId(field: string, id: number | undefined, errors: FieldErrors): void {
  if (id !== undefined && (id < 0 || id > MAX_ID)) {
    errors.invalid(field, id, `must be between 0 and ${MAX_ID}, inclusive`);
  }
}

export function validatePodSecurity(spec: PodSpec, field: string, errors: FieldErrors): void {
  const context: PodContext = spec.securityContext ?? {};
  const at = `${field}.securityContext`;

  validateId(`${at}.fsGroup`, context.fsGroup, errors);
  validateId(`${at}.runAsUser`, context.runAsUser, errors);
  validateId(`${at}.runAsGroup`, context.runAsGroup, errors);
  (context.supplementalGroups ?? []).forEach((group, index) => {
    validateId(`${at}.supplementalGroups[${index}]`, group, errors);
  });

  if (spec.shareProcessNamespace && spec.hostPID) {
    errors.invalid(
      `${at}.shareProcessNamespace`,
      true,
      "ShareProcessNamespace and HostPID cannot both be enabled",
    );
  }
  validateSysctls(context.sysctls ?? [], spec, `${at}.sysctls`, errors);

  const change = context.fsGroupChangePolicy;
  const policies = ["Always", "OnRootMismatch"];
  if (change !== undefined && !policies.includes(change)) {
    errors.notSupported(`${at}.fsGroupChangePolicy`, change, policies);
  }

  validateSeccomp(context.seccompProfile, `${at}.seccompProfile`, errors);
  validateWindowsOptions(context.windowsOptions, `${at}.windowsOptions`, errors);
  validateAppArmor(context.appArmorProfile, `${at}.appArmorProfile`, errors);

  optionalOneOf(
    `${at}.supplementalGroupsPolicy`,
    context.supplementalGroupsPolicy,
    ["Merge", "Strict"],
    errors,
  );
  errors.oneOfIfUnused(
    `${at}.seLinuxChangePolicy`,
    context.seLinuxChangePolicy,
    ["Recursive"],
    ["MountOption", "Recursive"],
  );
}

/** Validates the ports of containers that use the host network. */
export function validateHostNetwork(
  containers: readonly Container[],
  field: string,
  errors: FieldErrors,
): void {
  containers.forEach(({ ports = [] }, index) => {
    ports.forEach(({ hostPort, containerPort }, at) => {
      if (!hostPort || hostPort === containerPort) return;
      errors.invalid(
        `${field}[${index}].ports[${at}].hostPort`,
        hostPort,
        "must match `containerPort` when `hostNetwork` is true",
      );
    });
  });
}

/**
 * Checks that a pod in its own user namespace uses no host namespaces or volume devices. The field
 * names in the errors are upstream's.
 */
export function validateHostUsers(spec: PodSpec, field: string, errors: FieldErrors): void {
  const why = "when `hostUsers` is false";
  if (spec.hostNetwork) errors.forbidden(`${field}.hostNetwork`, why);
  if (spec.hostPID) errors.forbidden(`${field}.HostPID`, why);
  if (spec.hostIPC) errors.forbidden(`${field}.HostIPC`, why);
  for (const list of ["initContainers", "containers", "ephemeralContainers"] as const) {
    for (const [index, { volumeDevices = [] }] of (spec[list] ?? []).entries()) {
      if (volumeDevices.length > 0) {
        errors.forbidden(`${field}.${list}[${index}].volumeDevices`, why);
      }
    }
  }
}

function validateSysctls(
  sysctls: readonly { name: string }[],
  { hostNetwork, hostIPC }: PodSpec,
  field: string,
  errors: FieldErrors,
): void {
  const names = new Set<string>();
  sysctls.forEach(({ name }, index) => {
    const at = `${field}[${index}].name`;
    // "net/ipv4/x" and "net.ipv4.x" are the same sysctl. The first separator determines the
    // notation.
    const normal = /^[^.]*\//.test(name ?? "")
      ? name.replace(/[./]/g, (mark) => (mark === "." ? "/" : "."))
      : (name ?? "");
    if (!name) {
      errors.required(at);
    } else if (byteLength(name) > MAX_SYSCTL_BYTES || !SYSCTL_RE.test(name)) {
      errors.invalid(
        at,
        name,
        `must have at most ${MAX_SYSCTL_BYTES} characters and match regex ${SYSCTL}`,
      );
    } else if (names.has(name)) {
      errors.duplicate(at, name);
    }
    names.add(name);
    // In a host namespace, these sysctls would affect the entire node.
    if (hostNetwork && normal.startsWith("net.")) {
      errors.invalidIfNew(at, name, ["may not be specified when 'hostNetwork' is true"]);
    }
    if (hostIPC && IPC_SYSCTL.test(normal)) {
      errors.invalidIfNew(at, name, ["may not be specified when 'hostIPC' is true"]);
    }
  });
}

const SECCOMP_TYPES = ["Localhost", "RuntimeDefault", "Unconfined"];

function validateSeccomp(
  profile: SeccompProfile | undefined,
  field: string,
  errors: FieldErrors,
): void {
  if (!profile) return;
  const { type, localhostProfile: path } = profile;
  if (!type) {
    errors.required(`${field}.type`, "type is required when seccompProfile is set");
  } else if (!SECCOMP_TYPES.includes(type)) {
    errors.notSupported(`${field}.type`, type, SECCOMP_TYPES);
  }
  if (type === "Localhost") {
    if (path === undefined) {
      errors.required(`${field}.localhostProfile`, "must be set when seccomp type is Localhost");
    } else {
      descendingPath(path, `${field}.localhostProfile`, errors);
    }
  } else if (path !== undefined) {
    errors.invalid(
      `${field}.localhostProfile`,
      internalForm("core/v1.SeccompProfile", profile),
      "can only be set when seccomp type is Localhost",
    );
  }
}

function validateAppArmor(
  profile: AppArmorProfile | undefined,
  field: string,
  errors: FieldErrors,
): void {
  if (!profile) return;
  const { type, localhostProfile: path } = profile;
  if (!type) {
    errors.required(`${field}.type`, "type is required when appArmorProfile is set");
  } else if (!SECCOMP_TYPES.includes(type)) {
    errors.notSupported(`${field}.type`, type, SECCOMP_TYPES);
  } else if (type !== "Localhost") {
    if (path !== undefined) {
      errors.invalid(
        `${field}.localhostProfile`,
        path,
        "can only be set when AppArmor type is Localhost",
      );
    }
  } else if (!path) {
    errors.required(`${field}.localhostProfile`, "must be set when AppArmor type is Localhost");
  } else {
    if (path !== path.trim()) {
      errors.invalidIfNew(`${field}.localhostProfile`, path, [
        "must not be padded with whitespace",
      ]);
    }
    if (byteLength(path) > MAX_PROFILE_BYTES) {
      errors.tooLong(`${field}.localhostProfile`, MAX_PROFILE_BYTES);
    }
  }
}

export function validateContainerSecurity(
  context: ContainerContext | undefined,
  field: string,
  hostUsers: boolean | undefined,
  errors: FieldErrors,
): void {
  if (!context) return;
  validateId(`${field}.runAsUser`, context.runAsUser, errors);
  validateId(`${field}.runAsGroup`, context.runAsGroup, errors);
  const mount = context.procMount;
  if (mount !== undefined && mount !== "Default" && mount !== "Unmasked") {
    errors.notSupported(`${field}.procMount`, mount, ["Default", "Unmasked"]);
  }
  if (mount === "Unmasked" && hostUsers !== false) {
    errors.invalid(`${field}.procMount`, mount, "`hostUsers` must be false to use `Unmasked`");
  }
  validateSeccomp(context.seccompProfile, `${field}.seccompProfile`, errors);
  if (context.allowPrivilegeEscalation === false) {
    const cannot = "cannot set `allowPrivilegeEscalation` to false and ";
    const badValue = internalForm("core/v1.SecurityContext", context);
    if (context.privileged) errors.invalid(field, badValue, `${cannot}\`privileged\` to true`);
    const admin = (context.capabilities?.add ?? []).some((name) => name === "CAP_SYS_ADMIN");
    if (admin) errors.invalid(field, badValue, `${cannot}\`capabilities.Add\` CAP_SYS_ADMIN`);
  }
  validateWindowsOptions(context.windowsOptions, `${field}.windowsOptions`, errors);
  validateAppArmor(context.appArmorProfile, `${field}.appArmorProfile`, errors);
}
