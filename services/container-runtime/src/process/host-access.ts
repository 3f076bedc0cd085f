// Keeps pods away from the host, even if a hostile administrator controls the API. Invariants:
// 1. Static pods aren't restricted, because only the host's user can write their manifests.
// 2. An image whose root directory is the host's only runs the commands in the policy.
// 3. No other process gets into the containers of 1 and 2, by exec or by sharing their PID
//    namespace.
// 4. All other containers are unprivileged, and only mount their pod's own directories and
//    provisioned volumes.

import { readFileSync, realpathSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { unlessErrorCode } from "@flotilla/base";
import { CriError, getRootfsLayers, isNodeRootfs } from "@flotilla/cri";
import {
  type AddonContainer,
  HOST_ACCESS_DENIED,
  type HostAccessPolicy,
  isStaticPodUid,
  isVolumeDirectory,
} from "@flotilla/cri/host-access.ts";
import { Code } from "@flotilla/rpc";
import {
  type ContainerConfig,
  NamespaceMode,
  type NamespaceOption,
  type PodSandboxConfig,
} from "@flotilla/rpc/cri";
import { MANAGED } from "./mounts.ts";
import { capabilitySet } from "./spec/capabilities.ts";
import type { ContainerRecord } from "./state.ts";

/**
 * The capabilities that give no access to the host. NET_ADMIN only affects the network namespace of
 * the pod or the node.
 */
const ALLOWED_CAPABILITIES = new Set([...capabilitySet(undefined), "net_admin"]);
/** The variables that the kubelet sets for Services. */
const SERVICE_VARIABLE = /^\w+_(SERVICE_HOST|SERVICE_PORT_\w+|PORT|PORT_\d+_\w+)$/;
const SERVICE_ACCOUNT = "/var/run/secrets/kubernetes.io/serviceaccount";
/** The command of the pod with which the provisioner deletes a volume. */
const REMOVE_VOLUME = ["rm", "-rf", "--"];

export type GuardedContainer = Pick<ContainerRecord, "config" | "image" | "volumeImages">;

/** Enforces a HostAccessPolicy. All methods throw a CriError with the code PERMISSION_DENIED. */
export class HostAccessGuard {
  private readonly policyFile: string;

  /**
   * Creates a guard for the policy in a file.
   * @param policyFile read for each container, because the addons' flags may change
   */
  constructor(policyFile: string) {
    this.policyFile = policyFile;
  }

  checkSandbox(sandbox: PodSandboxConfig): void {
    if (!isStatic(sandbox)) checkNamespaces(sandbox.linux?.securityContext?.namespaceOptions);
  }

  /** Checks that another process may enter a container. */
  checkEntry(sandbox: PodSandboxConfig, { image }: GuardedContainer): void {
    if (isStatic(sandbox) || isNodeRootfs(getRootfsLayers(image))) {
      deny("entering a container of a static pod or a cluster component");
    }
  }

  /** Checks that a new container may run. */
  admit(sandbox: PodSandboxConfig, container: GuardedContainer): void {
    const { config, image, volumeImages } = container;
    if (isStatic(sandbox)) return;

    const policy: HostAccessPolicy = JSON.parse(readFileSync(this.policyFile, "utf8"));
    const podDir = join(policy.podsDir, sandbox.metadata?.uid ?? "");
    checkNamespaces(config.linux?.securityContext?.namespaceOptions);
    if (config.devices.length > 0 || config.CDIDevices.length > 0) deny("a device");
    if (Object.values(volumeImages).some(isNodeRootfs)) {
      deny("an image volume with the host's files");
    }
    for (const { image, hostPath } of config.mounts) {
      if (!image && !resolvesInto(hostPath, podDir) && !resolvesInto(hostPath, policy.volumesDir)) {
        deny(`a mount of ${hostPath}`);
      }
    }

    const addon = isNodeRootfs(getRootfsLayers(image))
      ? matchAddon(policy, container, podDir)
      : undefined;
    if (!addon?.privileged) checkPrivileges(config);
  }
}

const isStatic = ({ metadata }: PodSandboxConfig): boolean => isStaticPodUid(metadata?.uid ?? "");

function deny(what: string): never {
  throw new CriError(Code.PERMISSION_DENIED, `${HOST_ACCESS_DENIED}: ${what} is not allowed`);
}

function resolvesInto(path: string, directory: string): boolean {
  return (
    unlessErrorCode(["ENOENT"], () =>
      realpathSync.native(path).startsWith(`${realpathSync.native(directory)}/`),
    ) ?? false
  );
}

/**
 * Rejects hostPID and hostIPC. The node's network namespace isn't the host's, so hostNetwork is
 * allowed.
 */
function checkNamespaces(options: NamespaceOption | undefined): void {
  if (options?.pid === NamespaceMode.NODE) deny("hostPID");
  if (options?.ipc === NamespaceMode.NODE) deny("hostIPC");
}

function checkPrivileges({ linux }: ContainerConfig): void {
  const security = linux?.securityContext;
  if (security?.privileged) deny("a privileged container");
  if (!security?.readonlyPaths.includes("/proc/sys")) deny("an unmasked /proc");

  const capability = capabilitySet(security.capabilities).find(
    (name) => !ALLOWED_CAPABILITIES.has(name),
  );
  if (capability) deny(`the capability ${capability.toUpperCase()}`);
}

/**
 * Returns the policy's entry for a container with the host's files, if nothing in its pod could
 * change what it executes or reads.
 */
function matchAddon(
  policy: HostAccessPolicy,
  { config, image }: GuardedContainer,
  podDir: string,
): AddonContainer {
  const variants = policy.addons.filter((each) => each.image === image.name);
  const addon = variants.find(({ args }) => isDeepStrictEqual(args, config.args)) ?? variants[0];
  if (!addon) deny(`the image ${image.name}, which has the host's files,`);

  const { command, args, workingDir, envs, mounts, linux } = config;
  const runsAddon = command.length === 0 && isDeepStrictEqual(args, addon.args);
  const removesVolume =
    args.length === 0 &&
    isDeepStrictEqual(command.slice(0, -1), REMOVE_VOLUME) &&
    isVolumeDirectory(policy.volumesDir, command.at(-1) ?? "");
  if (workingDir || !(runsAddon || removesVolume)) deny(`changing the command of ${image.name}`);
  if (linux?.securityContext?.namespaceOptions?.pid !== NamespaceMode.CONTAINER) {
    deny(`sharing the processes of ${image.name}`);
  }

  for (const { key, value } of envs) {
    if (addon.env[key] !== value && !SERVICE_VARIABLE.test(key)) {
      deny(`the variable ${key} in ${image.name}`);
    }
  }

  // In a volume that pods can write to, a file could be a symlink to one of the host.
  for (const { containerPath, hostPath } of mounts) {
    const isToken =
      containerPath === SERVICE_ACCOUNT &&
      resolvesInto(hostPath, join(podDir, "volumes/kubernetes.io~projected"));
    const isManaged =
      MANAGED.includes(containerPath) &&
      (hostPath === join(podDir, "etc-hosts") ||
        resolvesInto(hostPath, join(podDir, "containers")));
    if (!isToken && !isManaged) deny(`a mount at ${containerPath} in ${image.name}`);
  }
  return addon;
}
