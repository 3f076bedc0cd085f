import type { Node } from "@flotilla/api";
import type { NodeHandle } from "./node-handle.ts";

/**
 * Returns whether a Node's Ready condition comes from the kubelet that runs now, and not from an
 * earlier one. The API has times in whole seconds.
 */
export function hasKubeletReported(
  { status }: Node,
  node: Pick<NodeHandle, "knownComponents">,
): boolean {
  const ready = status?.conditions?.find(({ type }) => type === "Ready");
  const { startedMs = 0 } =
    node.knownComponents().find(({ component }) => component === "kubelet") ?? {};
  return Date.parse(ready?.lastHeartbeatTime ?? "") >= Math.floor(startedMs / 1000) * 1000;
}
