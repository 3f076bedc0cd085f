import { existsSync, readdirSync, readFileSync, watch } from "node:fs";
import { join } from "node:path";
import { unlessErrorCode } from "@flotilla/base";
import type { RestartFaults } from "./restart-delays.ts";

/**
 * The name prefix of the files that keep containers stopped. The fault `pod-failure` keeps
 * containers stopped by a file in the kubelet's root directory, which is named
 * `keep-stopped.POD_UID.FAULT_ID` (cluster/node-agent/src/faults/stopped-containers.ts writes it).
 * It contains the Unix time in milliseconds at which it expires, followed by the names of the
 * containers. Without names it applies to all of them.
 */
const HOLD_PREFIX = "keep-stopped.";

/** Contains the Unix time in milliseconds until which containers restart without backoff. */
const NO_BACKOFF_FILE = "no-backoff-until";

/** Reads the faults from files in the kubelet's root directory. */
export const restartFaultsIn = (directory: string): RestartFaults => ({
  holds: (podUid, container, nowMs) => isHeld(directory, podUid, container, nowMs),

  suspendsBackoff(nowMs) {
    try {
      return nowMs < Number(readFileSync(join(directory, NO_BACKOFF_FILE), "utf8"));
    } catch {
      // usually there is no such file, and the normal backoff is the safe choice in any case
      return false;
    }
  },

  watch(changed, signal) {
    try {
      watch(directory, { signal, persistent: false }, (_, name) => {
        if (
          name === NO_BACKOFF_FILE ||
          (name?.startsWith(HOLD_PREFIX) && !existsSync(join(directory, name)))
        ) {
          changed();
        }
      }).on("error", () => {});
    } catch {
      // Without a watch, waiting containers start when their backoff expires.
    }
  },
});

/** Returns whether a fault forbids starting this container now. */
function isHeld(directory: string, podUid: string, container: string, nowMs: number): boolean {
  const files = unlessErrorCode(["ENOENT"], () => readdirSync(directory)) ?? [];
  return files.some((file) => {
    if (!file.startsWith(`${HOLD_PREFIX}${podUid}.`)) return false;
    const text =
      unlessErrorCode(["ENOENT"], () => readFileSync(join(directory, file), "utf8")) ?? "";
    const [untilMs, ...containers] = text.split(" ");
    return nowMs < Number(untilMs) && (containers.length === 0 || containers.includes(container));
  });
}
