import { readFileSync, writeFileSync } from "node:fs";

/**
 * Returns the lowest oom_score_adj that containers can get. Without the capability SYS_RESOURCE
 * this is the one of this process.
 */
export function lowestOomScoreAdj(): number {
  const path = "/proc/self/oom_score_adj";
  const current = Number(readFileSync(path, "utf8"));
  try {
    writeFileSync(path, "-999");
    writeFileSync(path, String(current));
    return -1000;
  } catch {
    // The write is the test: any failure means that the score can't be lowered.
    return Number.isFinite(current) ? current : 0;
  }
}
