/**
 * Returns the kind as kubectl takes it: "deployments.apps" for "apps/v1/deployments", and "pods"
 * for "v1/pods".
 */
export function formatKind(type: string): string {
  const [resource = "", , group] = type.split("/").reverse();
  return group ? `${resource}.${group}` : resource;
}
