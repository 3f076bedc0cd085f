export { loadArchive } from "./archive.ts";
export { copyStack } from "./copy.ts";
export { type Dial, dialDirectly } from "./dial.ts";
export { type Credentials, matchingAuths } from "./docker-config.ts";
export { ImageError, type ImageErrorKind } from "./errors.ts";
export {
  DEFAULT_IMAGE_GC_POLICY,
  type ImageGCPolicy,
  prune,
} from "./image-gc.ts";
export { imageFromBinary } from "./in-memory-image.ts";
export { getPlatform } from "./manifest.ts";
export { MIRROR_TOKEN_HEADER, serveMirror } from "./mirror.ts";
export { type Proxies, readProxies } from "./proxy.ts";
export { type PullConfig, type PullProgress, pullImage } from "./pull.ts";
export { canonicalName, parseImageReference } from "./reference.ts";
export { locate, resolveIn } from "./stack.ts";
export { ImageStore, type StoredImage } from "./store.ts";
export {
  connectStoreWriter,
  createStoreWriter,
  type StoreWriter,
  serveStoreWriter,
} from "./store-writer.ts";
