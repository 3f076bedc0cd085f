import { MAX_SCORE, type Plugin } from "../plugin.ts";

const MB = 1024 * 1024;
const MIN_BYTES = 23 * MB;
const MAX_BYTES_PER_CONTAINER = 1000 * MB;

/**
 * Prefers nodes that already have the pod's images. An image counts less if only few nodes have it, so that these don't attract
 * all the pods.
 */
export const imageLocality: Plugin = {
  name: "ImageLocality",
  retryOn: [],
  begin({ pod, nodes }) {
    const containers = [...pod.spec.containers, ...(pod.spec.initContainers ?? [])];
    const mounted = (pod.spec.volumes ?? []).flatMap(({ image }) => image?.reference ?? []);
    const uses = [...containers.map((c) => c.image ?? ""), ...mounted].map(normalized);
    const requested = new Set(uses);
    const nodeCounts = new Map<string, number>();
    const sizesByNode = new Map<string, Map<string, number>>();
    for (const { name, node } of nodes) {
      const imageSizes = new Map<string, number>();
      for (const image of node.status?.images ?? []) {
        for (const text of image.names ?? []) if (requested.has(text)) imageSizes.set(text, Number(image.sizeBytes ?? 0));
      }
      for (const text of imageSizes.keys()) nodeCounts.set(text, (nodeCounts.get(text) ?? 0) + 1);
      sizesByNode.set(name, imageSizes);
    }
    if (nodeCounts.size === 0) return {};
    const max = MAX_BYTES_PER_CONTAINER * containers.length;
    return {
      score({ name }) {
        let sum = 0;
        for (const text of uses) sum += ((sizesByNode.get(name)?.get(text) ?? 0) * (nodeCounts.get(text) ?? 0)) / nodes.length;
        return Math.floor((MAX_SCORE * (Math.min(Math.max(sum, MIN_BYTES), max) - MIN_BYTES)) / (max - MIN_BYTES));
      },
    };
  },
};

/** Adds the tag "latest" to an image name without a tag. */
function normalized(image: string): string {
  return image.lastIndexOf(":") <= image.lastIndexOf("/") ? `${image}:latest` : image;
}
