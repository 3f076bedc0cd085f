import { Image } from "@flotilla/rpc/cri";
import type { ContainerBackend } from "./backend.ts";

/**
 * The user "nonroot" of distroless images. If the images ran as root, no pod with only
 * `runAsNonRoot` would start.
 */
const NON_ROOT_UID = 65_532;

/** The images of containers without processes: every image is present. */
export const ALL_IMAGES: ContainerBackend["images"] = {
  imageStatus: async (id) => Image.create({ id, uid: { value: NON_ROOT_UID } }),
  listImages: async () => [],
  pullImage: async ({ image }) => image?.image ?? "",
  async removeImage() {},
};
