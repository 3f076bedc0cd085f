import { readFileSync } from "node:fs";
import { beforeFirst } from "@flotilla/base";

/**
 * Returns the interface names in this process's network namespace, which is the node's (proc(5):
 * /proc/PID/net/dev).
 */
function localInterfaces(): Set<string> {
  const lines = readFileSync("/proc/self/net/dev", "utf8").split("\n").slice(2);
  return new Set(lines.map((line) => beforeFirst(line, ":").trim()));
}

/**
 * Returns whether a pod is still attached to this node's network. A restarted node has a new
 * network namespace: its old pods' processes keep running, but their veth pairs no longer exist.
 */
export function isConnected(hostInterfaces: string[]): boolean {
  if (hostInterfaces.length === 0) return true;
  const local = localInterfaces();
  return hostInterfaces.every((name) => local.has(name));
}
