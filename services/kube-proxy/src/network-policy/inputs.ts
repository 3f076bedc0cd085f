import type { Namespace, Pod } from "@flotilla/api";
import type { Policy, Protocol } from "./policy.ts";

/** The cluster state against which connections are evaluated. */
export interface PolicyInputs {
  policies: readonly Policy[];
  pods: readonly PodInfo[];
  /** The labels of each namespace. */
  namespaces: ReadonlyMap<string, Record<string, string>>;
}

export interface PodInfo {
  namespace: string;
  labels: Record<string, string>;
  node: string;
  ips: readonly string[];
  /** The pod's named container ports. */
  ports: readonly { name: string; protocol: Protocol; port: number }[];
}

/**
 * Extracts the fields that policies need. Returns undefined for hostNetwork pods, to which policies
 * don't apply, and for terminated pods, which no longer own their IP.
 */
export function toPodInfo(pod: Pod): PodInfo | undefined {
  const { spec, status, metadata } = pod;
  if (spec?.hostNetwork || status?.phase === "Succeeded" || status?.phase === "Failed") {
    return undefined;
  }
  const ips =
    status?.podIPs?.map(({ ip }) => ip).filter((ip) => typeof ip === "string") ??
    (status?.podIP ? [status.podIP] : []);
  const sidecars = (spec?.initContainers ?? []).filter((c) => c.restartPolicy === "Always");
  const ports = [];
  for (const container of [...(spec?.containers ?? []), ...sidecars]) {
    for (const { name, protocol, containerPort } of container.ports ?? []) {
      if (name) {
        ports.push({ name, protocol: (protocol ?? "TCP") as Protocol, port: containerPort });
      }
    }
  }
  return {
    namespace: metadata.namespace!,
    labels: metadata.labels ?? {},
    node: spec?.nodeName ?? "",
    ips,
    ports,
  };
}

export function namespaceLabels(
  namespaces: readonly Namespace[],
): Map<string, Record<string, string>> {
  const byName = new Map<string, Record<string, string>>();
  for (const { metadata } of namespaces) {
    const { name, labels = {} } = metadata;
    if (name !== undefined) byName.set(name, labels);
  }
  return byName;
}
