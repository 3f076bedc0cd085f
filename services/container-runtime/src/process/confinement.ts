import { readFileSync } from "node:fs";
import { criErrors } from "@flotilla/cri";
import { hasOtherUsers } from "@flotilla/process/proc.ts";
import { type LinuxContainerSecurityContext, SecurityProfile_ProfileType } from "@flotilla/rpc/cri";
import { capabilitySet } from "./capabilities.ts";
import { defaultProfile } from "./seccomp/default-profile.ts";
import { fileProfile } from "./seccomp/file-profile.ts";
import { compileFilter } from "./seccomp/filter.ts";
import type { ContainerRecord } from "./state.ts";
import type { Confinement } from "./steps.ts";
import type { User } from "./users.ts";

/** Returns a container's security settings, which apply to its main process and to `kubectl exec` alike. */
export function confinementOf({ config, image }: ContainerRecord, user: User, terminal: boolean): Confinement {
  const security = config.linux?.securityContext;
  const capabilities = security?.privileged ? undefined : capabilitySet(security?.capabilities);
  const { uid, gid, groups } = user;
  return {
    workdir: config.workingDir || image.workdir || "/",
    terminal,
    uid,
    gid,
    groups: groups.length === 0 && !hasOtherUsers() ? undefined : groups,
    capabilities,
    noNewPrivileges: security?.noNewPrivs ?? false,
    filter: filterOf(security, capabilities ?? []),
  };
}

/** @throws CriError if the profile doesn't exist or can't be applied */
function filterOf(security: LinuxContainerSecurityContext | undefined, capabilities: readonly string[]): Buffer | undefined {
  const { profileType, localhostRef = "" } = security?.seccomp ?? {};
  const arch = process.arch as "x64" | "arm64";
  if (security?.privileged) return undefined;
  if (profileType === SecurityProfile_ProfileType.RuntimeDefault) return compileFilter(arch, defaultProfile(arch, capabilities));
  if (profileType !== SecurityProfile_ProfileType.Localhost) return undefined;
  return compileFilter(arch, fileProfile(arch, localhostRef, readProfile(localhostRef), capabilities));
}

function readProfile(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch (error) {
    throw criErrors.invalid(`cannot load seccomp profile "${path}": ${(error as Error).message}`);
  }
}
