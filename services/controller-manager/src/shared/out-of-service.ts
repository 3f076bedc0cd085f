import type { Node } from "@flotilla/api";

/** Whether an administrator has promised by a taint that the node's machine is off (KEP-2268). */
export const hasOutOfServiceTaint = (node: Node | undefined): boolean =>
  (node?.spec?.taints ?? []).some(({ key }) => key === "node.kubernetes.io/out-of-service");
