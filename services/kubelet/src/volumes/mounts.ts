import { join } from "node:path";
import type { Container } from "@flotilla/api";
import { type Random, randomInt } from "@flotilla/base";
import * as cri from "@flotilla/rpc/cri";
import { expand } from "../env/expand.ts";
import { StartError } from "../errors.ts";
import type { HostFiles, VolumeMount } from "../files/host-files.ts";
import { absoluteMountPath, type Pod } from "../pods/pod.ts";
import type { MountedVolume } from "./manager.ts";
import { podDirectory } from "./plan.ts";

const PROPAGATION: Record<string, cri.MountPropagation> = {
  None: cri.MountPropagation.PROPAGATION_PRIVATE,
  HostToContainer: cri.MountPropagation.PROPAGATION_HOST_TO_CONTAINER,
  Bidirectional: cri.MountPropagation.PROPAGATION_BIDIRECTIONAL,
};

export interface MountInput {
  root: string;
  volumes: ReadonlyMap<string, MountedVolume>;
  env: ReadonlyMap<string, string>;
  hostsFile: string;
  files: Pick<HostFiles, "subPath" | "faultFs" | "write">;
  /** Whether the runtime can make the mounts below a read-only volume read-only, too. */
  hasRecursiveReadOnly?: boolean;
}

export interface ContainerMounts {
  mounts: cri.Mount[];
  /**
   * Paths on this node which a container could change by a symlink, so the runtime must not follow
   * one there.
   */
  checkedPaths: string[];
}

/**
 * Returns the mounts of a container's volumes, and of the /etc/hosts that the kubelet manages.
 * @throws StartError
 */
export async function containerMounts(
  pod: Pod,
  container: Container,
  input: MountInput,
): Promise<ContainerMounts> {
  const mounts: cri.Mount[] = [];
  const checkedPaths: string[] = [];

  for (const mount of container.volumeMounts ?? []) {
    const volume = input.volumes.get(mount.name);
    if (!volume) {
      throw new StartError(
        "CreateContainerConfigError",
        `cannot find volume "${mount.name}" to mount into container "${container.name}"`,
      );
    }

    const recursiveReadOnly = isRecursivelyReadOnly(mount, input.hasRecursiveReadOnly ?? false);
    const subPath = getSubPath(mount, input.env);
    const containerPath = absoluteMountPath(mount.mountPath);
    if (volume.image) {
      mounts.push({
        ...plainMount(containerPath, ""),
        readonly: true,
        image: volume.image,
        imageSubPath: subPath ?? "",
      });
      continue;
    }

    const { path, mustCheck } = subPath
      ? await input.files.subPath(pod, container, mount, volume.path, subPath)
      : { path: volume.path, mustCheck: false };
    const faultFs = await input.files.faultFs?.(pod, container, mount, path, mustCheck);
    if (mustCheck && !faultFs) checkedPaths.push(path);

    mounts.push({
      ...plainMount(containerPath, faultFs ?? path),
      readonly: mount.readOnly === true || volume.readOnly,
      recursiveReadOnly,
      propagation:
        PROPAGATION[mount.mountPropagation ?? "None"] ?? cri.MountPropagation.PROPAGATION_PRIVATE,
    });
  }

  if (!mounts.some((m) => m.containerPath === "/etc/hosts")) {
    const path = join(podDirectory(input.root, pod.metadata.uid), "etc-hosts");
    await input.files.write(path, input.hostsFile, 0o644);
    mounts.push(plainMount("/etc/hosts", path));
  }
  return { mounts, checkedPaths };
}

/**
 * Returns whether the mounts below a volume become read-only, too (KEP-3857).
 * @throws StartError if they must, but the runtime can't do it
 */
function isRecursivelyReadOnly(
  { name, recursiveReadOnly = "Disabled" }: VolumeMount,
  supported: boolean,
): boolean {
  if (recursiveReadOnly === "Enabled" && !supported) {
    const why = `volume "${name}" requested recursive read-only mode, but it is not supported by the runtime`;
    throw new StartError(
      "CreateContainerConfigError",
      `failed to resolve recursive read-only mode: ${why}`,
    );
  }
  return supported && recursiveReadOnly !== "Disabled";
}

/**
 * Returns the path of the mount's subPath or subPathExpr, or undefined if it has none.
 * @throws StartError if a variable in subPathExpr has no value
 */
export function getSubPath(
  mount: VolumeMount,
  env: ReadonlyMap<string, string>,
): string | undefined {
  if (!mount.subPathExpr) return mount.subPath || undefined;
  const missing = new Set<string>();
  const get = (name: string) => {
    const value = env.get(name);
    if (!value) missing.add(name);
    return value;
  };
  const path = expand(mount.subPathExpr, { get });
  if (missing.size > 0) {
    throw new StartError(
      "CreateContainerConfigError",
      `missing value for ${[...missing].sort().join(", ")}`,
    );
  }
  return path || undefined;
}

/**
 * Returns the devices of a container's raw block volumes.
 * @throws StartError if such a volume doesn't exist
 */
export function containerDevices(
  container: Container,
  volumes: ReadonlyMap<string, MountedVolume>,
): cri.Device[] {
  return (container.volumeDevices ?? []).map(({ name, devicePath }) => {
    const volume = volumes.get(name);
    if (!volume?.block) {
      throw new StartError(
        "CreateContainerConfigError",
        `cannot find volume "${name}" to pass into container "${container.name}"`,
      );
    }
    return {
      containerPath: devicePath,
      hostPath: volume.path,
      permissions: volume.readOnly ? "r" : "mrw",
    };
  });
}

export function plainMount(containerPath: string, hostPath: string): cri.Mount {
  return cri.Mount.create({ containerPath, hostPath });
}

/**
 * Creates a new file for the container's termination message. Returns the mount for its
 * terminationMessagePath.
 */
export async function terminationLog(
  files: Pick<HostFiles, "write">,
  root: string,
  pod: Pod,
  container: Container,
  random: Random,
): Promise<cri.Mount> {
  const name = Array.from({ length: 8 }, () => randomInt(random, 16).toString(16)).join("");
  const path = join(podDirectory(root, pod.metadata.uid), "containers", container.name, name);
  await files.write(path, "", 0o666); // the container may run as any user
  return plainMount(container.terminationMessagePath ?? "/dev/termination-log", path);
}
