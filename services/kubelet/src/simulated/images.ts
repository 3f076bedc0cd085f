import { Image } from "@flotilla/rpc/cri";
import type { ContainerBackend } from "./backend.ts";

/** The images of containers without processes: every image is present. */
export const ALL_IMAGES: ContainerBackend["images"] = {
  imageStatus: async (id) => Image.create({ id }),
  listImages: async () => [],
  pullImage: async ({ image }) => image?.image ?? "",
  async removeImage() {},
};
