import { MAX_SCORE, type Plugin } from "../plugin.ts";

const MB = 1024 * 1024;
const MIN_BYTES = 23 * MB;
const MAX_BYTES_PER_CONTAINER = 1000 * MB;

/**
 * Prefers nodes that already have the pod's images. An image counts less if only few nodes have it,
 * so that these don't attract all the pods.
 */
export const imageLocality: Plugin = {
  name: "ImageLocality",
  retryOn: [],
  begin({ pod, snapshot }) {
    const containers = [...pod.spec.containers, ...(pod.spec.initContainers ?? [])];
    const mounted = (pod.spec.volumes ?? [])
      .map(({ image }) => image?.reference)
      .filter((reference) => reference !== undefined && reference !== null);
    const uses = [...containers.map((c) => c.image ?? ""), ...mounted].map(normalized);
    const present = uses
      .map((image) => ({ image, nodes: snapshot.nodesWithImage(image) }))
      .filter(({ nodes }) => nodes > 0);
    if (present.length === 0) return {};
    const max = MAX_BYTES_PER_CONTAINER * containers.length;
    return {
      score({ images }) {
        let sum = 0;
        for (const { image, nodes } of present) {
          sum += ((images.get(image) ?? 0) * nodes) / snapshot.nodes.length;
        }
        return Math.floor(
          (MAX_SCORE * (Math.min(Math.max(sum, MIN_BYTES), max) - MIN_BYTES)) / (max - MIN_BYTES),
        );
      },
    };
  },
};

/** Adds the tag "latest" to an image name without a tag. */
function normalized(image: string): string {
  return image.lastIndexOf(":") <= image.lastIndexOf("/") ? `${image}:latest` : image;
}
