import { isPodTerminal, type Pod, type Service } from "@flotilla/api";
import { getIpFamily, type IpFamily } from "@flotilla/base";

export interface PortView {
  name: string;
  port: number;
  protocol: string;
  appProtocol?: string;
}

/**
 * Returns whether clients may get the pod's address. Terminating pods are only included if the
 * caller marks them as such.
 */
export function hasAddress(
  pod: Pod,
  { includeTerminating }: { includeTerminating: boolean },
): boolean {
  if (isPodTerminal(pod) || !pod.status?.podIP) return false;
  return includeTerminating || pod.metadata.deletionTimestamp === undefined;
}

/** Returns the pod's address of an IP family. */
export function getPodAddress(pod: Pod, family: IpFamily): string | undefined {
  const ips = [...(pod.status?.podIPs ?? []).map((p) => p.ip), pod.status?.podIP];
  return ips.find((ip) => ip && getIpFamily(ip) === family);
}

/** Returns the IP families of a service, the primary one first. */
export function getFamilies({ spec }: Service): IpFamily[] {
  return spec?.ipFamilies?.length
    ? (spec.ipFamilies as IpFamily[])
    : [getIpFamily(spec?.clusterIP ?? "")];
}

/**
 * Returns the service's ports with the numbers that this pod uses. Named ports that the pod doesn't
 * have are left out.
 */
export function podPorts(service: Service, pod: Pod): PortView[] {
  const out: PortView[] = [];
  for (const port of service.spec?.ports ?? []) {
    const protocol = port.protocol ?? "TCP";
    const number = targetPort(
      pod,
      (port.targetPort as number | string | undefined) || port.port,
      protocol,
    );
    if (number === undefined) continue;
    out.push({
      name: port.name ?? "",
      port: number,
      protocol,
      ...(port.appProtocol ? { appProtocol: port.appProtocol } : {}),
    });
  }
  return out;
}

function targetPort(pod: Pod, target: number | string, protocol: string): number | undefined {
  if (typeof target === "number") return target;
  const sidecars = (pod.spec?.initContainers ?? []).filter((c) => c.restartPolicy === "Always");
  for (const container of [...(pod.spec?.containers ?? []), ...sidecars]) {
    const found = container.ports?.find(
      (p) => p.name === target && (p.protocol ?? "TCP") === protocol,
    );
    if (found) return found.containerPort;
  }
  return undefined;
}

export const isHeadless = (service: Service): boolean => service.spec?.clusterIP === "None";

/**
 * Returns whether this controller manages the service's endpoints. That requires a selector and a
 * type other than ExternalName.
 */
export function isSelecting(service: Service): boolean {
  return (
    Object.keys(service.spec?.selector ?? {}).length > 0 && service.spec?.type !== "ExternalName"
  );
}

export function podReference(pod: Pod) {
  return {
    kind: "Pod",
    namespace: pod.metadata.namespace,
    name: pod.metadata.name,
    uid: pod.metadata.uid,
  };
}

/**
 * Returns the pod's own hostname in DNS. A pod has one if its subdomain is the name of the service.
 */
export function podHostname(service: Service, pod: Pod): string | undefined {
  const { hostname, subdomain } = pod.spec ?? {};
  return hostname &&
    subdomain === service.metadata.name &&
    service.metadata.namespace === pod.metadata.namespace
    ? hostname
    : undefined;
}
