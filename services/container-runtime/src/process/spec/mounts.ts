import { MountPropagation, NamespaceMode } from "@flotilla/rpc/cri";
import type { Volume } from "./input.ts";
import { BUNDLE, DEVICES, needsNodev, type SpecInput } from "./input.ts";
import type { SpecMount } from "./types.ts";

const RESTRICTED = ["nosuid", "noexec", "nodev"];

export const PROPAGATION = {
  [MountPropagation.PROPAGATION_PRIVATE]: "rprivate",
  [MountPropagation.PROPAGATION_HOST_TO_CONTAINER]: "rslave",
  [MountPropagation.PROPAGATION_BIDIRECTIONAL]: "rshared",
} as const;

const fileSystem = (destination: string, type: string, options: string[]): SpecMount => ({
  destination,
  type,
  source: type,
  options,
});
const bind = (destination: string, source: string, options: string[]): SpecMount => ({
  destination,
  type: "bind",
  source,
  options,
});
const isBelow = (path: string, directory: string) => `${path}/`.startsWith(`${directory}/`);

/**
 * Returns a container's mounts in the order in which they are made: containerd's defaults, the
 * volumes, and then /proc, so that no symlink in a volume can lead another volume there
 * (CVE-2019-16884).
 */
export function specMounts(input: SpecInput): SpecMount[] {
  const volumes = input.volumes.map((volume, index) => volumeMount(volume, index));
  const defaults = [...sysMounts(input), ...devMounts(input)].filter(
    ({ destination }) => !isReplaced(destination, input.volumes),
  );
  return [
    ...defaults,
    ...volumes.filter(({ destination }) => !isBelow(destination, "/proc")),
    procMount(input),
    ...volumes.filter(({ destination }) => isBelow(destination, "/proc")),
  ];
}

const isReplaced = (destination: string, volumes: readonly Volume[]) =>
  volumes.some(({ at }) => isBelow(destination, at));

function volumeMount(
  { at, readonly, nodev, inherited, propagation }: Volume,
  index: number,
): SpecMount {
  const flags = new Set([
    readonly || inherited.includes("ro") ? "ro" : "rw",
    ...(nodev ? ["nodev"] : []),
    ...inherited,
  ]);
  return bind(at, BUNDLE.volume(index), ["rbind", PROPAGATION[propagation], ...flags]);
}

function procMount({ security, node }: SpecInput): SpecMount {
  // A user namespace may only mount /proc for a PID namespace of its own.
  const usesHostProc =
    security?.namespaceOptions?.pid === NamespaceMode.NODE && node.inUserNamespace;
  return usesHostProc ? bind("/proc", "/proc", ["rbind"]) : fileSystem("/proc", "proc", RESTRICTED);
}

function devMounts(input: SpecInput): SpecMount[] {
  const nodev = needsNodev(input);
  const group = input.node.hasOtherUsers ? ["gid=5"] : []; // "tty" in all distributions

  return [
    fileSystem("/dev", "tmpfs", [
      "nosuid",
      ...(nodev ? ["nodev"] : []),
      "strictatime",
      "mode=755",
      "size=65536k",
    ]),
    // Otherwise crun creates them.
    ...(nodev
      ? Object.keys(DEVICES).map((name) =>
          bind(`/dev/${name}`, BUNDLE.device(name), ["bind", "nosuid"]),
        )
      : []),
    fileSystem("/dev/pts", "devpts", [
      "nosuid",
      "noexec",
      "newinstance",
      "ptmxmode=0666",
      "mode=0620",
      ...group,
    ]),
    // A user namespace can't mount the message queues of the host.
    ...(input.joins.includes("ipc") || !input.node.inUserNamespace
      ? [fileSystem("/dev/mqueue", "mqueue", RESTRICTED)]
      : []),
  ];
}

/**
 * Returns the mounts for /sys. A container finds its own cgroups in /sys/fs/cgroup, where runtimes
 * such as the JVM read their limits.
 */
function sysMounts({ security, node, joins, isNodeRootfs }: SpecInput): SpecMount[] {
  const options = [...RESTRICTED, security?.privileged ? "rw" : "ro"];
  const sysOptions = node.isSysReadOnly ? [...RESTRICTED, "ro"] : options;
  // The cluster's privileged components manage the node.
  if (security?.privileged && isNodeRootfs) return [bind("/sys", "/sys", ["rbind"])];
  // A user namespace may only mount a new /sys for a network of its own, and only read-only if the
  // one it has is.
  const isBound = node.inUserNamespace && (security?.privileged || !joins.includes("net"));
  return [
    isBound
      ? bind("/sys", "/sys", ["rbind", ...sysOptions])
      : fileSystem("/sys", "sysfs", sysOptions),
    fileSystem("/sys/fs/cgroup", "cgroup", ["relatime", ...options]),
  ];
}
