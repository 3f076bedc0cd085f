import type { Pod } from "@flotilla/api";
import { type AdmissionPlugin, isPod } from "../plugin.ts";

/**
 * Forces every image to be pulled, so that a pod can't use an image cached on the node without
 * credentials for it.
 */
export function alwaysPullImages(): AdmissionPlugin {
  return {
    name: "AlwaysPullImages",
    mutate(attributes, object, old) {
      if (!isPod(attributes)) return;
      const { spec } = object as Pod;
      // The pull policy is immutable. Without this check, pods that predate the plugin could not be
      // updated, even to remove a finalizer.
      if (old && !hasNewImage(object as Pod, old as Pod)) return;
      for (const container of listContainers(object as Pod)) container.imagePullPolicy = "Always";
      for (const { image } of spec?.volumes ?? []) if (image) image.pullPolicy = "Always";
    },
  };
}

const listContainers = ({ spec }: Pod) => [
  ...(spec?.initContainers ?? []),
  ...(spec?.containers ?? []),
];

function hasNewImage(pod: Pod, old: Pod): boolean {
  const known = new Set(listContainers(old).map(({ image }) => image));
  return listContainers(pod).some(({ image }) => !known.has(image));
}
