import type { Pod } from "@flotilla/api";
import { type AdmissionPlugin, isPod } from "../plugin.ts";

/**
 * Has every image pulled again, so that a pod can't use an image that is on the node already without having credentials for it.
 */
export function alwaysPullImages(): AdmissionPlugin {
  return {
    name: "AlwaysPullImages",
    mutate(attributes, object, old) {
      if (!isPod(attributes)) return;
      const { spec } = object as Pod;
      // A pod's pull policy can't change. So pods that are older than this plug-in could otherwise not even lose a finalizer.
      if (old && !hasNewImage(object as Pod, old as Pod)) return;
      for (const container of containersOf(object as Pod)) container.imagePullPolicy = "Always";
      for (const { image } of spec?.volumes ?? []) if (image) image.pullPolicy = "Always";
    },
  };
}

const containersOf = ({ spec }: Pod) => [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])];

function hasNewImage(pod: Pod, old: Pod): boolean {
  const known = new Set(containersOf(old).map(({ image }) => image));
  return containersOf(pod).some(({ image }) => !known.has(image));
}
