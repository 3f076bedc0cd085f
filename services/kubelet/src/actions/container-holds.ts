import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { unlessErrorCode } from "@flotilla/base";

/**
 * The fault `pod-failure` keeps containers stopped by a file in the kubelet's root directory, which is named
 * `keep-stopped.POD_UID.FAULT_ID` (cluster/flotillad/src/faults/stopped-containers.ts writes it). It contains the Unix time in
 * milliseconds at which it expires, followed by the names of the containers. Without names it applies to all of them.
 */
export const HOLD_PREFIX = "keep-stopped.";

/** Whether a fault forbids starting this container now. */
export function isHeld(directory: string, podUid: string, container: string, now_ms: number): boolean {
  const files = unlessErrorCode(["ENOENT"], () => readdirSync(directory)) ?? [];
  return files.some((file) => {
    if (!file.startsWith(`${HOLD_PREFIX}${podUid}.`)) return false;
    const text = unlessErrorCode(["ENOENT"], () => readFileSync(join(directory, file), "utf8")) ?? "";
    const [until_ms, ...containers] = text.split(" ");
    return now_ms < Number(until_ms) && (containers.length === 0 || containers.includes(container));
  });
}
