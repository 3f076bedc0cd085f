/** The image registry of `flotilla up --registry`. Start with `local-registry.ts`. */
export { ensureRegistryBinary, unpackRegistry } from "./binary.ts";
export { LocalRegistry } from "./local-registry.ts";
