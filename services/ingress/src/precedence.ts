import type { KubeObject } from "@flotilla/api";

const getSortKey = ({ metadata }: KubeObject) =>
  `${metadata.creationTimestamp ?? ""} ${metadata.namespace}/${metadata.name}`;

/**
 * Orders objects as the Gateway API resolves conflicts between them: the oldest first, and then by
 * "namespace/name".
 */
export function comparePrecedence(a: KubeObject, b: KubeObject): number {
  const [first, second] = [getSortKey(a), getSortKey(b)];
  if (first === second) return 0;
  return first < second ? -1 : 1;
}
