import { readFileSync } from "node:fs";
import { criErrors } from "@flotilla/cri";
import {
  type ContainerConfig,
  type LinuxContainerResources,
  type LinuxContainerSecurityContext,
  type Mount,
  MountPropagation,
  NamespaceMode,
  SecurityProfile_ProfileType,
  SupplementalGroupsPolicy,
} from "@flotilla/cri/messages.ts";
import { getSliceName } from "@flotilla/linux/systemd-slice.ts";
import type { ContainerCreateOptions, HostConfig } from "dockerode";
import { dropIneffectivePropagation } from "./propagation.ts";

/**
 * Returns the cgroup for this cluster's pods, nested in the cluster's cgroup. By default, Docker
 * puts all containers into one group with the weight of a single process, so pods without a CPU
 * request would starve on a busy host. With the systemd cgroup driver, it is a slice.
 */
export function podsCgroup(driver: string, parent: string): string | undefined {
  if (parent === "") return undefined;
  if (driver === "systemd") return getSliceName(parent);
  return driver === "cgroupfs" ? `/${parent.replace(/^\/+/, "")}/docker` : undefined;
}

/**
 * Returns the request that creates a container of a pod.
 * @throws CriError if Docker doesn't support a setting
 */
export function containerRequest(
  config: ContainerConfig,
  sandboxId: string,
  imageId: string,
  labels: Record<string, string>,
  extraBinds: string[],
  podsCgroup: string | undefined,
): ContainerCreateOptions {
  const security = config.linux?.securityContext;

  return {
    Image: imageId,
    Labels: labels,
    // In CRI an empty command means that the image's own is used. Docker would take an empty
    // Entrypoint as "no entrypoint".
    ...(config.command.length > 0
      ? { Entrypoint: config.command, Cmd: config.args }
      : config.args.length > 0
        ? { Cmd: config.args }
        : {}),
    Env: config.envs.map(({ key, value }) => `${key}=${value}`),
    WorkingDir: config.workingDir || undefined,
    User: formatUser(security),
    OpenStdin: config.stdin,
    StdinOnce: config.stdinOnce,
    Tty: config.tty,
    HostConfig: {
      CgroupParent: podsCgroup,
      NetworkMode: `container:${sandboxId}`,
      IpcMode:
        security?.namespaceOptions?.ipc === NamespaceMode.NODE ? "host" : `container:${sandboxId}`,
      PidMode: pidMode(security, sandboxId),
      Binds: [...extraBinds, ...dropIneffectivePropagation(config.mounts).map(formatBind)],
      Devices: config.devices.map((d) => ({
        PathOnHost: d.hostPath,
        PathInContainer: d.containerPath,
        CgroupPermissions: d.permissions || "rwm",
      })),
      ...toDockerResources(config.linux?.resources),
      ...toSecurityConfig(security),
      LogConfig: { Type: "json-file", Config: { "max-size": "20m", "max-file": "3" } },
    },
  };
}

function formatUser(security: LinuxContainerSecurityContext | undefined): string | undefined {
  const user = security?.runAsUser
    ? String(security.runAsUser.value)
    : security?.runAsUsername || undefined;
  const group = security?.runAsGroup?.value;
  if (group === undefined) return user;
  return `${user ?? "0"}:${group}`;
}

function pidMode(
  security: LinuxContainerSecurityContext | undefined,
  sandboxId: string,
): string | undefined {
  const mode = security?.namespaceOptions?.pid;
  if (mode === NamespaceMode.NODE) return "host";
  if (mode === NamespaceMode.POD) return `container:${sandboxId}`;
  if (mode === NamespaceMode.TARGET) return `container:${security?.namespaceOptions?.targetId}`;
  return undefined;
}

export function formatBind(mount: Mount): string {
  const propagation = {
    [MountPropagation.PROPAGATION_PRIVATE]: undefined,
    [MountPropagation.PROPAGATION_HOST_TO_CONTAINER]: "rslave",
    [MountPropagation.PROPAGATION_BIDIRECTIONAL]: "rshared",
  }[mount.propagation];
  const options = [mount.readonly ? "ro" : undefined, propagation].filter(Boolean);
  return [
    mount.hostPath,
    mount.containerPath,
    ...(options.length > 0 ? [options.join(",")] : []),
  ].join(":");
}

/** Converts resource limits. CRI uses 0 for "not set". */
export function toDockerResources(r: LinuxContainerResources | undefined): HostConfig {
  if (!r) return {};
  return {
    CpuShares: r.cpuShares || undefined,
    CpuQuota: r.cpuQuota || undefined,
    CpuPeriod: r.cpuPeriod || undefined,
    CpusetCpus: r.cpusetCpus || undefined,
    CpusetMems: r.cpusetMems || undefined,
    ...(r.memoryLimitInBytes > 0
      ? { Memory: r.memoryLimitInBytes, MemorySwap: r.memoryLimitInBytes }
      : {}),
    // Negative values need CAP_SYS_RESOURCE, which the daemon doesn't have on every host.
    OomScoreAdj: Math.max(0, r.oomScoreAdj) || undefined,
  };
}

function toSecurityConfig(s: LinuxContainerSecurityContext | undefined): HostConfig {
  if (!s) return {};
  if (s.supplementalGroupsPolicy === SupplementalGroupsPolicy.Strict) {
    throw criErrors.unsupported(
      "Docker adds the image's groups to a container's: it has no SupplementalGroupsPolicy Strict",
    );
  }

  const options: string[] = [];
  if (s.noNewPrivs) options.push("no-new-privileges");
  if (s.seccomp?.profileType === SecurityProfile_ProfileType.Unconfined) {
    options.push("seccomp=unconfined");
  }
  // The daemon expects the profile's text instead of its path.
  if (s.seccomp?.profileType === SecurityProfile_ProfileType.Localhost) {
    options.push(`seccomp=${readProfile(s.seccomp.localhostRef)}`);
  }
  if (s.apparmor?.profileType === SecurityProfile_ProfileType.Unconfined) {
    options.push("apparmor=unconfined");
  }
  if (s.apparmor?.profileType === SecurityProfile_ProfileType.Localhost) {
    options.push(`apparmor=${s.apparmor.localhostRef}`);
  }

  return {
    Privileged: s.privileged || undefined,
    ReadonlyPaths: s.privileged && s.readonlyPaths.length > 0 ? s.readonlyPaths : undefined,
    ReadonlyRootfs: s.readonlyRootfs || undefined,
    CapAdd: s.capabilities?.addCapabilities ?? [],
    CapDrop: s.capabilities?.dropCapabilities ?? [],
    GroupAdd: s.supplementalGroups.map(String),
    SecurityOpt: options,
  };
}

function readProfile(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch (error) {
    throw criErrors.invalid(`cannot load seccomp profile ${path}: ${(error as Error).message}`);
  }
}
