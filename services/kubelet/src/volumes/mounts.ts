import { chmod, mkdir, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import type { Container, Pod } from "@flotilla/api";
import { type Random, randomInt } from "@flotilla/base";
import * as cri from "@flotilla/rpc/cri";
import { StartError } from "../errors.ts";
import { absoluteMountPath } from "../pods/pod.ts";
import type { MountedVolume } from "./manager.ts";
import { podDirectory } from "./plan.ts";
import { notPrepared, openSubPath, prepareSubPath, subPathOf } from "./sub-path.ts";
import { type BindMount, mountSubPath } from "./sub-path-mount.ts";

type VolumeMount = NonNullable<Container["volumeMounts"]>[number];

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
  /** Mounts subPaths for runtimes that don't check them again. Undefined if this runtime does. */
  bindMount?: BindMount | undefined;
  /** Whether the runtime can make the mounts below a read-only volume read-only, too. */
  hasRecursiveReadOnly?: boolean;
}

export interface ContainerMounts {
  mounts: cri.Mount[];
  /** Paths on this machine which a container could change by a link, so the runtime must not follow one there. */
  checkedPaths: string[];
}

/** Returns the mounts of a container's volumes, and of the /etc/hosts that the kubelet manages. @throws StartError */
export async function containerMounts(pod: Pod, container: Container, input: MountInput): Promise<ContainerMounts> {
  const mounts: cri.Mount[] = [];
  const checkedPaths: string[] = [];
  for (const mount of container.volumeMounts ?? []) {
    const volume = input.volumes.get(mount.name);
    if (!volume) {
      throw new StartError("CreateContainerConfigError", `cannot find volume "${mount.name}" to mount into container "${container.name}"`);
    }
    const recursiveReadOnly = isRecursivelyReadOnly(mount, input.hasRecursiveReadOnly ?? false);
    const subPath = subPathOf(mount, input.env);
    const containerPath = absoluteMountPath(mount.mountPath);
    if (volume.image) {
      mounts.push({ ...plainMount(containerPath, ""), readonly: true, image: volume.image, imageSubPath: subPath ?? "" });
      continue;
    }
    let path = volume.path;
    if (subPath) {
      path = await prepareSubPath(container, mount, volume.path, subPath);
      if (input.bindMount) path = await bound(pod, container, mount, { volume: volume.path, path, ...input, bindMount: input.bindMount });
      else checkedPaths.push(path);
    }
    mounts.push({
      ...plainMount(containerPath, path),
      readonly: mount.readOnly === true || volume.readOnly,
      recursiveReadOnly,
      propagation: PROPAGATION[mount.mountPropagation ?? "None"] ?? cri.MountPropagation.PROPAGATION_PRIVATE,
    });
  }
  if (!mounts.some((m) => m.containerPath === "/etc/hosts")) {
    const path = join(podDirectory(input.root, pod.metadata.uid!), "etc-hosts");
    await writeFile(path, input.hostsFile, { mode: 0o644 });
    mounts.push(plainMount("/etc/hosts", path));
  }
  return { mounts, checkedPaths };
}

/** Whether the mounts below a volume become read-only, too (KEP-3857). @throws StartError if they must, but the runtime can't do it */
function isRecursivelyReadOnly({ name, recursiveReadOnly = "Disabled" }: VolumeMount, supported: boolean): boolean {
  if (recursiveReadOnly === "Enabled" && !supported) {
    const why = `volume "${name}" requested recursive read-only mode, but it is not supported by the runtime`;
    throw new StartError("CreateContainerConfigError", `failed to resolve recursive read-only mode: ${why}`);
  }
  return supported && recursiveReadOnly !== "Disabled";
}

/** Mounts a subPath in the pod's own folder, and returns where. It is unmounted with the pod's volumes. */
async function bound(
  pod: Pod,
  container: Container,
  mount: VolumeMount,
  { root, volume, path, bindMount }: { root: string; volume: string; path: string; bindMount: BindMount },
): Promise<string> {
  const index = container.volumeMounts!.indexOf(mount);
  const to = join(podDirectory(root, pod.metadata.uid!), "volume-subpaths", mount.name, container.name, String(index));
  const target = await openSubPath(container, mount, volume, path);
  try {
    await mountSubPath(bindMount, target, to);
  } catch (error) {
    throw notPrepared(container, mount, error);
  } finally {
    await target.close();
  }
  return to;
}

/** Returns the devices of a container's raw block volumes. @throws StartError if such a volume doesn't exist */
export function containerDevices(container: Container, volumes: ReadonlyMap<string, MountedVolume>): cri.Device[] {
  return (container.volumeDevices ?? []).map(({ name, devicePath }) => {
    const volume = volumes.get(name);
    if (!volume?.block) {
      throw new StartError("CreateContainerConfigError", `cannot find volume "${name}" to pass into container "${container.name}"`);
    }
    return { containerPath: devicePath, hostPath: volume.path, permissions: volume.readOnly ? "r" : "mrw" };
  });
}

export function plainMount(containerPath: string, hostPath: string): cri.Mount {
  return cri.Mount.create({ containerPath, hostPath });
}

/** Creates a new file for the container's termination message. Returns the mount for its terminationMessagePath. */
export async function terminationLog(root: string, pod: Pod, container: Container, random: Random): Promise<cri.Mount> {
  const name = Array.from({ length: 8 }, () => randomInt(random, 16).toString(16)).join("");
  const path = join(podDirectory(root, pod.metadata.uid!), "containers", container.name, name);
  await mkdir(dirname(path), { recursive: true, mode: 0o750 });
  await writeFile(path, "");
  await chmod(path, 0o666); // the umask doesn't apply to chmod, and the container may run as any user
  return plainMount(container.terminationMessagePath ?? "/dev/termination-log", path);
}
