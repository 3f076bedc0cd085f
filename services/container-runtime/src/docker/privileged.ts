import { readFileSync } from "node:fs";
import { unlessErrorCode } from "@flotilla/base";
import type { ContainerConfig } from "@flotilla/cri/messages.ts";
import { listKernelSettings } from "@flotilla/linux/kernel-settings.ts";
import type { ContainerCreateOptions, HostConfig } from "dockerode";
import { nodeDevices } from "../process/devices.ts";
import { ALL } from "../process/spec/capabilities.ts";

/** The number of capabilities that every version of Docker knows. They are the first ones. */
const KNOWN_TO_DOCKER = 38;
const V1_DEVICES = "/sys/fs/cgroup/devices/devices.list";

/**
 * Returns the settings for privileged containers if the daemon itself lacks capabilities, as in
 * some VMs and containers: they get all that it has, as in containerd. Up to version 20.10, Docker
 * requests every capability, so no privileged container starts. Returns undefined if the daemon has
 * them all.
 * @param status the contents of the daemon's /proc/PID/status
 */
export function reducedPrivileges(status: string, devices = nodeDevices()): HostConfig | undefined {
  const boundingSet = BigInt(`0x${/^CapBnd:\s*(\w+)/m.exec(status)?.[1] ?? "ffffffffffffffff"}`);
  const known = ALL.slice(0, KNOWN_TO_DOCKER);
  const has = known.filter((_, number) => (boundingSet >> BigInt(number)) & 1n);
  if (has.length === known.length) return undefined;
  return {
    CapAdd: has.map((name) => name.toUpperCase()),
    CapDrop: [],
    SecurityOpt: ["seccomp=unconfined", "apparmor=unconfined", "label=disable"],
    MaskedPaths: [],
    DeviceCgroupRules: ["a *:* rwm"],
    Devices: devices.map(({ hostPath, containerPath }) => ({
      PathOnHost: hostPath,
      PathInContainer: containerPath,
      CgroupPermissions: "rwm",
    })),
  };
}

/**
 * Reads the input for `reducedPrivileges`. A daemon that runs elsewhere, such as in a VM, is
 * assumed to have all capabilities.
 *
 * Loop devices are left out. The host's come and go with the disks of all clusters, and Docker
 * doesn't start a container if one of its devices has gone.
 */
export function readPrivileges(pidFile = "/var/run/docker.pid"): HostConfig | undefined {
  try {
    return reducedPrivileges(
      readFileSync(`/proc/${readFileSync(pidFile, "utf8").trim()}/status`, "utf8"),
      nodeDevices().filter(({ hostPath }) => !/^\/dev\/loop\d/.test(hostPath)),
    );
  } catch {
    return undefined;
  }
}

/** Returns `reducedPrivileges` for a daemon that has the same restrictions as this process. */
export function readOwnPrivileges(): HostConfig | undefined {
  const privileges = reducedPrivileges(readFileSync("/proc/self/status", "utf8"));
  // With cgroup v1, a container doesn't start if it asks for a device that its parent lacks.
  const allowed = unlessErrorCode(["ENOENT"], () => readFileSync(V1_DEVICES, "utf8"));
  if (!privileges || allowed === undefined) return privileges;
  return { ...privileges, DeviceCgroupRules: allowed.trim().split("\n") };
}

/**
 * Keeps a privileged container from changing the settings of the kernel, which its node shares with
 * the host.
 */
export function protectKernel(config: ContainerConfig): ContainerConfig {
  const security = config.linux?.securityContext;
  if (!config.linux || !security?.privileged) return config;
  const readonlyPaths = ["/sys", ...listKernelSettings()];
  return { ...config, linux: { ...config.linux, securityContext: { ...security, readonlyPaths } } };
}

/**
 * Returns the capabilities to add to a container. It omits those that the daemon lacks, as the
 * process runtime does.
 */
function limitCapabilities(
  { CapAdd = [], CapDrop = [] }: HostConfig,
  available: string[],
): string[] {
  const normalize = (name: string) => name.toUpperCase().replace(/^CAP_/, "");
  const added: string[] = CapAdd.map(normalize);
  if (!added.includes("ALL")) return added.filter((name) => available.includes(name));

  // Docker grants a capability that is added by its name, even if it is dropped too.
  const dropped: string[] = CapDrop.map(normalize);
  return available.filter((name) => !dropped.includes(name));
}

/**
 * Adapts the request for a new container to a daemon that lacks capabilities.
 * @param privileges the result of `reducedPrivileges`
 */
export function withPrivileges(
  request: ContainerCreateOptions,
  privileges: HostConfig | undefined,
): ContainerCreateOptions {
  const { Privileged, Binds = [], Devices = [], ...rest } = request.HostConfig ?? {};
  if (!privileges) return request;
  if (!Privileged) {
    const CapAdd = limitCapabilities(rest, privileges.CapAdd);
    return { ...request, HostConfig: { ...request.HostConfig, CapAdd } };
  }
  const devices = [...Devices, ...(privileges.Devices ?? [])];
  return {
    ...request,
    HostConfig: {
      ...rest,
      ...privileges,
      ReadonlyPaths: rest.ReadonlyPaths ?? [],
      Devices: devices,
      Binds: [...Binds, "/sys:/sys"],
    },
  };
}
