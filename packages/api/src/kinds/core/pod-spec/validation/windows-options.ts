/**
 * Validates the options for containers on Windows (upstream:
 * validateWindowsSecurityContextOptions).
 */
import { afterLast } from "@flotilla/base";
import type { FieldErrors } from "../../../../field-error.ts";
import { byteLength, dns1123SubdomainErrors } from "../../../../names.ts";
import type { PodSpec } from "../../types.ts";

type WindowsOptions = NonNullable<PodSpec["securityContext"]>["windowsOptions"];

const MAX_SPEC_KIB = 64;
const MAX_DOMAIN_BYTES = 256;
const MAX_USER_BYTES = 104;
const LONG_USER = `runAsUserName's User length must not be longer than ${MAX_USER_BYTES} characters`;
const NET_BIOS = /^[^\\/:*?"<>|.][^\\/:*?"<>|]{0,14}$/u;
const DNS_LABEL = /^[a-zA-Z0-9]([a-zA-Z0-9-]{0,61}[a-zA-Z0-9])?$/;

export function validateWindowsOptions(
  options: WindowsOptions,
  field: string,
  errors: FieldErrors,
): void {
  const {
    gmsaCredentialSpecName: name,
    gmsaCredentialSpec: spec,
    runAsUserName: user,
  } = options ?? {};
  if (name !== undefined) {
    errors.invalidEach(`${field}.gmsaCredentialSpecName`, name, dns1123SubdomainErrors(name));
  }
  if (spec === "") {
    errors.invalid(
      `${field}.gmsaCredentialSpec`,
      spec,
      "gmsaCredentialSpec cannot be an empty string",
    );
  } else if (spec !== undefined && byteLength(spec) > MAX_SPEC_KIB * 1024) {
    errors.invalid(
      `${field}.gmsaCredentialSpec`,
      spec,
      `gmsaCredentialSpec size must be under ${MAX_SPEC_KIB} KiB`,
    );
  }
  if (user !== undefined) errors.invalidEach(`${field}.runAsUserName`, user, userNameErrors(user));
}

/**
 * Validates the HostProcess settings of a pod. HostProcess containers can't share a pod with other
 * containers, and must use the host network.
 */
export function validateHostProcesses(spec: PodSpec, field: string, errors: FieldErrors): void {
  const ofPod = spec.securityContext?.windowsOptions?.hostProcess;
  let count = 0;
  let hostProcesses = 0;

  for (const list of ["initContainers", "containers", "ephemeralContainers"] as const) {
    for (const [index, { securityContext }] of (spec[list] ?? []).entries()) {
      const ofContainer = securityContext?.windowsOptions?.hostProcess;
      const at = `${field}.${list}[${index}].securityContext.windowsOptions.hostProcess`;
      if (ofPod !== undefined && ofContainer !== undefined && ofContainer !== ofPod) {
        errors.invalid(
          at,
          ofContainer,
          `pod hostProcess value must be identical if both are specified, was ${ofPod}`,
        );
      }

      count++;
      if (ofContainer ?? ofPod) hostProcesses++;
    }
  }

  if (hostProcesses === 0) return;
  if (hostProcesses < count) {
    errors.invalid(
      field,
      "",
      "If pod contains any hostProcess containers then all containers must be HostProcess containers",
    );
  }
  if (!spec.hostNetwork) {
    errors.invalid(
      `${field}.hostNetwork`,
      false,
      "hostNetwork must be true if pod contains any hostProcess containers",
    );
  }
}

/** @param name a local user, such as "ContainerUser", or a domain user, such as "EXAMPLE\\jane" */
function userNameErrors(name: string): string[] {
  if (name === "") return ["runAsUserName cannot be an empty string"];
  if (/(?=\p{ASCII})\p{Cc}/u.test(name)) return ["runAsUserName cannot contain control characters"];
  const parts = name.split("\\");
  if (parts.length > 2) return ["runAsUserName cannot contain more than one backslash"];
  const user = afterLast(name, "\\");
  const domain = parts.length === 2 ? parts[0] : undefined;
  const errors: string[] = [];
  if (domain !== undefined) {
    if (byteLength(domain) >= MAX_DOMAIN_BYTES) {
      errors.push(`runAsUserName's Domain length must be under ${MAX_DOMAIN_BYTES} characters`);
    }
    if (!NET_BIOS.test(domain) && !domain.split(".").every((label) => DNS_LABEL.test(label))) {
      errors.push("runAsUserName's Domain doesn't match the NetBios nor the DNS format");
    }
  }
  if (user === "") {
    errors.push("runAsUserName's User cannot be empty");
  } else if (byteLength(user) > MAX_USER_BYTES) {
    errors.push(LONG_USER);
  }
  if (/^[. ]+$/.test(user)) {
    errors.push("runAsUserName's User cannot contain only periods or spaces");
  }
  if (/["/\\:;|=,+*?<>@[\]]/.test(user)) {
    errors.push("runAsUserName's User cannot contain the following characters: \"/\\:;|=,+*?<>@[]");
  }
  return errors;
}
