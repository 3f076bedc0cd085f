// The pause process holds a pod's namespaces, and reaps its orphans if the pod shares a PID
// namespace. It is catatonit (https://github.com/openSUSE/catatonit) in its pause mode, as in
// Podman: a static binary, so it runs in an otherwise empty root.
import { readFileSync } from "node:fs";
import { tool } from "./tools.ts";

/** An image with only the pause process. It is built locally on demand. */
export const PAUSE_IMAGE = "flotilla/pause:0.2.0";

/**
 * The command of a pause container whose /pause is `pauseBinary()`. Like upstream's pause, it exits
 * on SIGTERM and SIGINT.
 */
export const PAUSE_COMMAND = ["/pause", "-P"] as const;

/**
 * Returns the contents of the catatonit binary, which serves as the pause process.
 * @throws CriError if catatonit isn't installed
 */
export const pauseBinary = (): Buffer => readFileSync(tool("catatonit"));
