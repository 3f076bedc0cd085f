/** Validates `spec.os`, and that the pod has no settings of another operating system. */
import type { FieldErrors } from "../../../../field-error.ts";
import { isSent } from "../../../../schema/as-sent.ts";
import type { PodSpec } from "../../types.ts";

const SYSTEMS = ["linux", "windows"];
const FOR_BOTH = [
  "appArmorProfile",
  "seLinuxOptions",
  "seccompProfile",
  "runAsUser",
  "runAsGroup",
] as const;
/**
 * What a Windows pod can't have, in its spec and in the security contexts of the pod and of its
 * containers.
 */
const NOT_IN_WINDOWS = {
  spec: ["hostUsers", "hostPID", "hostIPC", "shareProcessNamespace"],
  pod: [
    ...FOR_BOTH,
    "fsGroup",
    "fsGroupChangePolicy",
    "sysctls",
    "supplementalGroups",
    "supplementalGroupsPolicy",
    "seLinuxChangePolicy",
  ],
  container: [
    ...FOR_BOTH,
    "capabilities",
    "readOnlyRootFilesystem",
    "privileged",
    "allowPrivilegeEscalation",
    "procMount",
  ],
} as const;

export function validateOs(spec: PodSpec, field: string, errors: FieldErrors): void {
  if (!spec.os) return;
  const { name } = spec.os;
  if (!name) return errors.required(`${field}.os.name`);
  if (name !== "linux" && name !== "windows") {
    return errors.notSupported(`${field}.os`, name, SYSTEMS);
  }

  const reject = (context: object | undefined, names: readonly string[], at: string): void => {
    const settings = (context ?? {}) as Record<string, unknown>;
    // For hostPID and hostIPC, false is indistinguishable from unset. All other fields count
    // whenever they are set.
    const isSet = (each: string) =>
      each.startsWith("host") && each !== "hostUsers"
        ? settings[each] === true
        : settings[each] !== undefined;
    for (const each of names) {
      if (isSet(each) || (each === "supplementalGroups" && isSent(context, each))) {
        errors.forbidden(`${at}.${each}`, MESSAGES[name]);
      }
    }
  };

  const isLinux = name === "linux";
  if (!isLinux) reject(spec, NOT_IN_WINDOWS.spec, field);
  reject(
    spec.securityContext,
    isLinux ? ["windowsOptions"] : NOT_IN_WINDOWS.pod,
    `${field}.securityContext`,
  );

  for (const list of ["initContainers", "containers", "ephemeralContainers"] as const) {
    for (const [index, { securityContext }] of (spec[list] ?? []).entries()) {
      reject(
        securityContext,
        isLinux ? ["windowsOptions"] : NOT_IN_WINDOWS.container,
        `${field}.${list}[${index}].securityContext`,
      );
    }
  }
}

const MESSAGES = {
  linux: "windows options cannot be set for a linux pod",
  windows: "cannot be set for a windows pod",
};
