// Turns a container into the config.json that crun runs, with the defaults of containerd 2
// (internal/cri/opts). Nothing here does I/O.
import { MountPropagation, NamespaceMode, SecurityProfile_ProfileType } from "@flotilla/rpc/cri";
import { capabilitySet } from "./capabilities.ts";
import { BUNDLE, needsNodev, type ProcessInput, type SpecInput } from "./input.ts";
import { PROPAGATION, specMounts } from "./mounts.ts";
import { defaultProfile, fileProfile } from "./seccomp.ts";
import type { IdMapping, Seccomp, Spec, SpecProcess } from "./types.ts";

/**
 * Returns a container's config.json. It has no cgroup and no sysctls: the runtime manages cgroups
 * itself, and sysctls belong to the pause container.
 * @throws CriError if the seccomp profile is invalid
 */
export function containerSpec(input: SpecInput): Spec {
  const { security, ids, volumes } = input;
  const has = (propagation: MountPropagation) =>
    volumes.some((volume) => volume.propagation === propagation);
  const widest = [
    MountPropagation.PROPAGATION_BIDIRECTIONAL,
    MountPropagation.PROPAGATION_HOST_TO_CONTAINER,
  ].find(has);
  return {
    ociVersion: "1.0.2",
    root: { path: BUNDLE.rootfs, readonly: security?.readonlyRootfs ?? false },
    process: processSpec(input),
    mounts: specMounts(input),
    hooks: needsNodev(input) ? { createContainer: [nodevHook(input)] } : undefined,
    linux: {
      namespaces: buildNamespaces(input),
      uidMappings: idMappings(ids),
      gidMappings: idMappings(ids),
      rootfsPropagation: PROPAGATION[widest ?? MountPropagation.PROPAGATION_PRIVATE],
      maskedPaths: security?.privileged ? [] : (security?.maskedPaths ?? []),
      readonlyPaths: security?.privileged
        ? [...input.node.readOnlyProcPaths]
        : (security?.readonlyPaths ?? []),
      seccomp: resolveSeccomp(input),
    },
  };
}

export const idMappings = (ids: SpecInput["ids"]): IdMapping[] | undefined =>
  ids && [{ containerID: 0, hostID: ids.first, size: ids.length }];

/**
 * Returns the process of a container's command or of `kubectl exec`. No capability is inheritable
 * (CVE-2022-24769).
 */
export function processSpec(input: ProcessInput): SpecProcess {
  const { user, terminal, args, env, cwd, security } = input;
  const names = resolveCapabilities(input).map((name) => `CAP_${name.toUpperCase()}`);
  return {
    terminal,
    user: { uid: user.uid, gid: user.gid, additionalGids: user.groups },
    args: [...args],
    env: Object.entries(env).map(([name, value]) => `${name}=${value}`),
    cwd,
    capabilities: { bounding: names, effective: names, permitted: names },
    noNewPrivileges: security?.noNewPrivs ?? false,
  };
}

function resolveCapabilities({ security, node }: ProcessInput): readonly string[] {
  if (security?.privileged) return node.capabilities;
  return capabilitySet(security?.capabilities).filter((name) => node.capabilities.includes(name));
}

function buildNamespaces({
  security,
  node,
  joins,
  bundle,
}: SpecInput): Spec["linux"]["namespaces"] {
  const hasOwnPids =
    (security?.namespaceOptions?.pid ?? NamespaceMode.CONTAINER) === NamespaceMode.CONTAINER;
  return [
    { type: "mount" },
    ...(hasOwnPids ? [{ type: "pid" as const }] : []),
    ...(node.cgroupV2 && !security?.privileged ? [{ type: "cgroup" as const }] : []),
    ...joins.map((kind) => ({
      type: kind === "net" ? ("network" as const) : kind,
      path: `${bundle}/${BUNDLE.namespace(kind)}`,
    })),
  ];
}

/**
 * Returns the hook that sets nodev on the root file system. crun clears the flags of the root file
 * system's mount. This hook runs after that, before the container enters it.
 */
function nodevHook({ node, bundle, security }: SpecInput) {
  const options = `remount,bind,nodev${security?.readonlyRootfs ? ",ro" : ""}`;
  const mount = [
    node.mountBinary,
    "--no-mtab",
    "--no-canonicalize",
    "--options",
    options,
    "none",
    `${bundle}/${BUNDLE.rootfs}`,
  ];
  // crun writes the container's state to the hook's stdin, and fails if the hook has exited by
  // then.
  return {
    path: "/bin/sh",
    args: ["sh", "-c", 'read -r _; exec "$@"', "sh", ...mount],
    env: ["LC_ALL=C"],
  };
}

function resolveSeccomp(input: SpecInput): Seccomp | undefined {
  const { security, node, seccompFile } = input;
  if (security?.privileged) return undefined;
  switch (security?.seccomp?.profileType) {
    case SecurityProfile_ProfileType.RuntimeDefault:
      return defaultProfile(node.arch, resolveCapabilities(input));
    case SecurityProfile_ProfileType.Localhost:
      return fileProfile(
        node.arch,
        security.seccomp.localhostRef,
        seccompFile,
        resolveCapabilities(input),
      );
    default:
      return undefined;
  }
}
