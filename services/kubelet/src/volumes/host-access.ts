// The kubelet creates, formats and mounts volumes as root, before the runtime sees the pod. So the
// kubelet itself must refuse volumes that give access to the host.

import { LOCAL_PATH_FS_TYPE } from "@flotilla/api";
import { dns1123LabelErrors } from "@flotilla/api/names.ts";
import {
  HOST_ACCESS_DENIED,
  isStaticPodUid,
  isVolumeDirectory,
} from "@flotilla/cri/host-access.ts";
import type { Pod } from "../pods/pod.ts";
import type { ResolvedVolume } from "./claims.ts";
import type { VolumePlan } from "./plan.ts";

/**
 * Checks that a volume is in its pod's directory, or is a provisioned directory in `volumesDir`.
 * Static pods may have any volume.
 * @throws Error if the volume gives access to other files of the host
 */
export function requireConfinedVolume(
  volumesDir: string,
  pod: Pod,
  volume: ResolvedVolume,
  plan: VolumePlan,
): void {
  if (isStaticPodUid(pod.metadata.uid)) return;

  const access = describeHostAccess(volumesDir, volume, plan);
  if (access) throw new Error(`${HOST_ACCESS_DENIED}: ${access} is not allowed`);
}

function describeHostAccess(
  volumesDir: string,
  { volume, persistent, block }: ResolvedVolume,
  plan: VolumePlan,
): string | undefined {
  if (dns1123LabelErrors(volume.name).length > 0) return "a volume with an invalid name";

  switch (plan.kind) {
    case "emptyDir":
    case "files":
    case "image":
      return undefined;
    case "hostPath":
      if (!persistent || block || !isVolumeDirectory(volumesDir, plan.path)) {
        return `the hostPath ${plan.path}`;
      }
      // Through a second PersistentVolume with the same path, a pod could replace the image with a
      // symlink to a disk of the host.
      return persistent.metadata.annotations?.[LOCAL_PATH_FS_TYPE]
        ? "mounting a file system image"
        : undefined;
    default:
      return `a volume of the type ${plan.kind === "unsupported" ? plan.plugin : plan.kind}`;
  }
}
