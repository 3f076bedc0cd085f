import type { Node } from "@flotilla/api";

/**
 * Returns whether an administrator has tainted the node to declare that it is powered off
 * (KEP-2268).
 */
export const hasOutOfServiceTaint = (node: Node | undefined): boolean =>
  (node?.spec?.taints ?? []).some(({ key }) => key === "node.kubernetes.io/out-of-service");
