import { join } from "node:path";
import type { Container } from "@flotilla/api";
import * as cri from "@flotilla/rpc/cri";
import { StartError } from "../errors.ts";
import { describePod, type Pod } from "../pods/pod.ts";
import { namespaceOptions, supplementalGroups } from "./sandbox-config.ts";

/** Files that are hidden from containers without privileges (procMount: Default). */
const MASKED = [
  "/proc/asound",
  "/proc/acpi",
  "/proc/interrupts",
  "/proc/kcore",
  "/proc/keys",
  "/proc/latency_stats",
  "/proc/timer_list",
  "/proc/timer_stats",
  "/proc/sched_debug",
  "/proc/scsi",
  "/sys/firmware",
  "/sys/devices/virtual/powercap",
];
const READ_ONLY = ["/proc/bus", "/proc/fs", "/proc/irq", "/proc/sys", "/proc/sysrq-trigger"];

export interface SecuritySetting {
  image: cri.Image | undefined;
  /** ID of the container whose PID namespace an ephemeral container joins, or "". */
  targetId: string;
  /** The directory with seccomp profiles of the type Localhost. */
  seccompRoot: string;
  /** The profile of a container that names none. */
  defaultSeccomp?: Profile | undefined;
  /** The pod's user namespace, if it has one. */
  users: cri.UserNamespace | undefined;
  /** The groups that the pod gets from its PersistentVolumes. */
  volumeGroups?: readonly number[];
}

/**
 * Returns the security settings of a container.
 * @throws StartError if runAsNonRoot forbids the user of the pod or image
 */
export function containerSecurity(
  pod: Pod,
  container: Container,
  { image, targetId, seccompRoot, defaultSeccomp, users, volumeGroups }: SecuritySetting,
): cri.LinuxContainerSecurityContext {
  const forPod = pod.spec?.securityContext ?? {};
  const containerContext = container.securityContext ?? {};
  const uid = containerContext.runAsUser ?? forPod.runAsUser ?? image?.uid?.value;
  const gid = containerContext.runAsGroup ?? forPod.runAsGroup;
  if (containerContext.runAsNonRoot ?? forPod.runAsNonRoot) {
    requireNonRoot(pod, container, uid, image);
  }

  // An image without a user runs as root. containerd needs that set explicitly before it can assign
  // other groups.
  const needsUser =
    !image?.username && (gid !== undefined || forPod.supplementalGroupsPolicy === "Strict");
  const user = uid ?? (needsUser ? 0 : undefined);
  const privileged = containerContext.privileged === true;
  const appArmor = containerContext.appArmorProfile ?? forPod.appArmorProfile;

  return cri.LinuxContainerSecurityContext.create({
    privileged,
    readonlyRootfs: containerContext.readOnlyRootFilesystem === true,
    noNewPrivs: containerContext.allowPrivilegeEscalation === false && !privileged,
    capabilities: {
      addCapabilities: containerContext.capabilities?.add ?? [],
      dropCapabilities: containerContext.capabilities?.drop ?? [],
    },
    namespaceOptions: namespaceOptions(pod, users, targetId),
    supplementalGroups: supplementalGroups(pod, volumeGroups),
    supplementalGroupsPolicy:
      cri.SupplementalGroupsPolicy[
        (forPod.supplementalGroupsPolicy ?? "Merge") as "Merge" | "Strict"
      ],
    ...(user !== undefined
      ? { runAsUser: { value: user } }
      : { runAsUsername: image?.username ?? "" }),
    ...(gid !== undefined ? { runAsGroup: { value: gid } } : {}),
    ...(privileged || containerContext.procMount === "Unmasked"
      ? {}
      : { maskedPaths: MASKED, readonlyPaths: READ_ONLY }),
    seccomp: profile(
      containerContext.seccompProfile ?? forPod.seccompProfile ?? defaultSeccomp,
      privileged,
      (name) => join(seccompRoot, name),
    ),
    // Without a profile the runtime chooses. containerd rejects RuntimeDefault on nodes without
    // AppArmor.
    ...(appArmor ? { apparmor: profile(appArmor, privileged, (name) => name) } : {}),
  });
}

type Profile = { type: string; localhostProfile?: string };

function profile(
  requested: Profile | undefined,
  privileged: boolean,
  locate: (name: string) => string,
): cri.SecurityProfile {
  const { RuntimeDefault, Unconfined, Localhost } = cri.SecurityProfile_ProfileType;
  if (privileged || !requested) return { profileType: Unconfined, localhostRef: "" };
  if (requested.type === "RuntimeDefault") return { profileType: RuntimeDefault, localhostRef: "" };
  if (requested.type === "Localhost") {
    return { profileType: Localhost, localhostRef: locate(requested.localhostProfile ?? "") };
  }
  return { profileType: Unconfined, localhostRef: "" };
}

function requireNonRoot(
  pod: Pod,
  container: Container,
  uid: number | undefined,
  image: cri.Image | undefined,
): void {
  const where = `(pod: ${JSON.stringify(describePod(pod))}, container: ${container.name})`;
  const configError = (why: string) =>
    new StartError("CreateContainerConfigError", `${why} ${where}`);
  const requested = container.securityContext?.runAsUser ?? pod.spec?.securityContext?.runAsUser;
  if (requested === 0) throw configError("container's runAsUser breaks non-root policy");
  if (uid !== undefined && uid > 0) return;
  if (uid === undefined && image?.username) {
    throw configError(
      `container has runAsNonRoot and image has non-numeric user (${image.username}), cannot verify user is non-root`,
    );
  }
  throw configError("container has runAsNonRoot and image will run as root");
}
