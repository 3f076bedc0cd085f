/**
 * Warns about conflicting container ports, since a pod's containers share one network namespace.
 */
import type { Container } from "../../types.ts";

/** A container with its path, such as `spec.containers[0]`. */
export type ContainerWithPath = readonly [field: string, container: Container];

type Port = NonNullable<Container["ports"]>[number] & {
  hostPort: number;
  hostIP: string;
  field: string;
};

/**
 * Warns about a port that has a hostIP but no hostPort. Upstream shows the port as Go prints its
 * structure.
 */
function withoutHostPort({
  field,
  name = "",
  hostPort,
  containerPort,
  protocol,
  hostIP,
}: Port): string[] {
  if (hostIP === "" || hostPort !== 0) return [];
  const formatted = `{Name:${name} HostPort:${hostPort} ContainerPort:${containerPort} Protocol:${protocol} HostIP:${hostIP}}`;
  return [`${field}: hostIP set without hostPort: ${formatted}`];
}

/** @param other an earlier port with the same number and protocol */
function clash(port: Port, other: Port): string[] {
  const sameHostPort = port.hostPort === other.hostPort;
  if (sameHostPort && port.hostIP === other.hostIP) {
    return [`${port.field}: duplicate port definition with ${other.field}`];
  }
  if (!port.hostPort || !other.hostPort) {
    return [`${port.field}: overlapping port definition with ${other.field}`];
  }
  // One of the two ports is opened on all addresses of the node, which includes the single address
  // of the other one.
  const isAmbiguous = sameHostPort && (port.hostIP === "") !== (other.hostIP === "");
  return isAmbiguous
    ? [`${port.field}: dangerously ambiguous port definition with ${other.field}`]
    : [];
}

/**
 * Each pair of ports with the same number may cause a warning. To keep that from being quadratic, a
 * port is only compared with the first few.
 */
const MAX_COMPARED = 10;

export function portWarnings(containers: readonly ContainerWithPath[]): string[] {
  const ports = containers.flatMap(([fieldPath, { ports = [] }]) =>
    ports.map((port, index) => ({
      hostPort: 0,
      hostIP: "",
      ...port,
      field: `${fieldPath}.ports[${index}]`,
    })),
  );

  const byNumber = new Map<string, Port[]>();
  const sameNumber = ports.flatMap((port) => {
    const number = `${port.containerPort}/${port.protocol}`;
    const earlier = byNumber.get(number) ?? [];
    if (earlier.length < MAX_COMPARED) byNumber.set(number, [...earlier, port]);
    return [...withoutHostPort(port), ...earlier.flatMap((other) => clash(port, other))];
  });

  const byName = new Map(ports.toReversed().map(({ name, field }) => [name, field]));
  const sameName = ports
    .filter(({ name, field }) => name && byName.get(name) !== field)
    .map(({ name, field }) => {
      const first = byName.get(name);
      return `${field}: duplicate port name ${JSON.stringify(name)} with ${first}, services and probes that select ports by name will use ${first}`;
    });

  return [...sameNumber, ...sameName];
}
