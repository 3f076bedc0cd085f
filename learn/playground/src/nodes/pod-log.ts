import { parseLogLine } from "@flotilla/kubelet/core";
import type { LogLine } from "@flotilla/recording";
import type { BrowserCluster } from "./cluster.ts";

const MAX_LINES = 500;

/**
 * Returns the last log lines of a pod's newest container, or undefined if it hasn't started yet.
 * @param container "" means any
 */
export function podLines(
  { nodes }: BrowserCluster,
  namespace: string,
  name: string,
  container: string,
): LogLine[] | undefined {
  for (const { runtime, containers } of nodes) {
    const all = runtime.listPodContainers(
      (pod) => pod.namespace === namespace && pod.name === name,
    );
    const newest = all.findLast((one) => container === "" || one.name === container);
    const log = newest && containers.find(newest.id)?.log;
    if (!log) continue;
    const lines = log.text.split("\n").slice(-MAX_LINES - 1, -1);
    return lines
      .map((line) => parseLogLine(Buffer.from(line)))
      .filter((parsed) => parsed !== undefined)
      .map(({ time, text }) => ({ at: Date.parse(time), text: text.toString().trimEnd() }));
  }
  return undefined;
}
