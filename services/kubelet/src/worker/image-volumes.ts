import type { Container } from "@flotilla/api";
import { ImageSpec } from "@flotilla/rpc/cri";
import type { ImageRequest } from "../images/manager.ts";
import type { Pod } from "../pods/pod.ts";
import type { MountedVolume } from "../volumes/manager.ts";
import type { WorkerDeps } from "./deps.ts";

/**
 * Pulls the images that a container mounts as volumes, according to the pull policies of the
 * volumes. Returns all volumes.
 * @throws StartError
 */
export async function withImageVolumes(
  deps: Pick<WorkerDeps, "images">,
  pod: Pod,
  container: Container,
  request: Omit<ImageRequest, "image" | "pullPolicy"> & {
    volumes: ReadonlyMap<string, MountedVolume>;
  },
): Promise<ReadonlyMap<string, MountedVolume>> {
  const volumes = new Map(request.volumes);
  for (const { name, image } of pod.spec?.volumes ?? []) {
    if (!image || !container.volumeMounts?.some((mount) => mount.name === name)) continue;
    const reference = image.reference ?? "";
    const { id } = await deps.images.ensure({
      ...request,
      image: reference,
      pullPolicy: image.pullPolicy,
    });
    const spec = ImageSpec.create({
      image: id,
      userSpecifiedImage: reference,
      runtimeHandler: request.runtimeHandler,
    });
    volumes.set(name, { path: "", readOnly: true, image: spec });
  }
  return volumes;
}
