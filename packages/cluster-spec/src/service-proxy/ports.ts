import type { Service } from "@flotilla/api";

export type PortOfService = NonNullable<NonNullable<Service["spec"]>["ports"]>[number];

/**
 * Well-known ports of protocols other than HTTP: SSH, mail, databases, caches and message queues.
 */
const OTHER_PROTOCOLS = new Set([
  22, 25, 53, 389, 1433, 1521, 1883, 3306, 5432, 5672, 6379, 9042, 9092, 11211, 26379, 27017,
]);
const HTTP_PROTOCOLS = /^(https?|kubernetes\.io\/wss?|wss?)$/i;
const NUMBER = /^\d+$/;

export const tcpPorts = ({ spec }: Service): PortOfService[] =>
  (spec?.ports ?? []).filter(({ protocol }) => (protocol ?? "TCP") === "TCP");

/** Guesses whether a port expects TLS, since only `appProtocol` is authoritative. */
export function isTls({ appProtocol, name = "", port = 0 }: PortOfService): boolean {
  if (appProtocol) return /(https|wss)$/i.test(appProtocol);
  return /^https\b/.test(name) || ((port === 443 || port === 8443) && !/^http\b/.test(name));
}

/** Guesses whether a browser can open a port. */
export const isWeb = ({ appProtocol, port = 0 }: PortOfService): boolean =>
  appProtocol ? HTTP_PROTOCOLS.test(appProtocol) : !OTHER_PROTOCOLS.has(port);

/**
 * Returns the default port for a hostname without one: 80 or 443, or else the first suitable one.
 */
export function mainPort(
  ports: readonly PortOfService[],
  { secure }: { secure: boolean },
): PortOfService | undefined {
  const fitting = ports.filter((port) => isTls(port) === secure);
  return (
    fitting.find(({ port }) => port === (secure ? 443 : 80)) ??
    fitting.find(isWeb) ??
    fitting[0] ??
    ports[0]
  );
}

export const findPort = (
  ports: readonly PortOfService[],
  nameOrNumber: string,
): PortOfService | undefined =>
  ports.find(({ port, name }) =>
    NUMBER.test(nameOrNumber) ? port === Number(nameOrNumber) : name === nameOrNumber,
  );

/**
 * Returns the `kubectl port-forward` command for Service ports, which works for non-HTTP protocols
 * too.
 */
export const portForward = (
  { metadata: { namespace, name } }: Service,
  ports: readonly (number | undefined)[],
): string => `kubectl port-forward -n ${namespace} service/${name} ${ports.join(" ")}`;

/** Returns the hostnames of a Service's web ports: "web.default.svc.localhost". */
export function serviceHosts(service: Service): string[] {
  const { namespace, name } = service.metadata;
  if (service.spec?.type === "ExternalName") return [];
  const ports = tcpPorts(service);
  const main = mainPort(ports, { secure: false });
  return ports
    .filter(isWeb)
    .map(
      (port) =>
        `${port === main ? "" : `${port.name || port.port}.`}${name}.${namespace}.svc.localhost`,
    );
}
