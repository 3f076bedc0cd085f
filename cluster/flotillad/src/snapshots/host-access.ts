// A clone's kubelets and runtimes keep its pods away from the host. These settings would configure
// those components themselves.

import { buildFlags, buildNodes, type ClusterDocument } from "@flotilla/cluster-spec";
import { listNewMounts } from "../config/index.ts";

/**
 * Describes the access to the host that a cluster file asks for. This includes flags, because they
 * can name files of the host, which components then read, write or run.
 */
export function clusterHostAccess(file: ClusterDocument): string[] {
  const nodes = buildNodes(file.nodes ?? []);
  const describeFlags = (owner: string, values: Record<string, string> = {}) =>
    Object.keys(values)
      .filter((name) => name !== "feature-gates")
      .map((name) => `${owner}: the flag --${name}`);
  return [
    ...Object.entries(buildFlags(file)).flatMap(([component, values]) =>
      describeFlags(component, values),
    ),
    ...(file.controlPlane?.extraVolumes ?? []).map(
      ({ component, hostPath }) => `${component}: a volume of ${hostPath}`,
    ),
    ...listNewMounts(nodes),
    ...nodes.flatMap(({ name, kubeletFlags }) =>
      describeFlags(`the kubelet of ${name}`, kubeletFlags),
    ),
  ];
}
