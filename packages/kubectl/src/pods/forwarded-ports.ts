import type { Container, Pod, Service } from "@flotilla/api";
import { beforeFirst, hasLength } from "@flotilla/base";
import { CommandError } from "../errors.ts";

/** A local port and the pod port that it is forwarded to. */
export interface PortPair {
  /** 0 means any free port. */
  readonly local: number;
  readonly remote: number;
}

/**
 * Resolves port specs such as "8080:http", ":80" and "80" for a pod.
 * @throws CommandError
 */
export function portsOfPod(requested: readonly string[], pod: Pod): PortPair[] {
  const declared = listContainers(pod).flatMap(({ ports = [] }) =>
    ports.map(({ containerPort, protocol }) => ({ port: containerPort, protocol })),
  );
  return requested.map((text) => {
    const [local, remote] = split(text);
    if (remote === "") throw new CommandError("remote port cannot be empty");
    const port = isNumber(remote) ? Number(remote) : namedPort(pod, remote);
    return parsePortPair(
      text,
      local === remote ? String(port) : local,
      rejectUdpOnlyPort(port, remote, declared),
    );
  });
}

/**
 * Resolves port specs for a Service, mapping them to the pod's target ports.
 * @throws CommandError
 */
export function portsOfService(
  requested: readonly string[],
  { metadata, spec }: Service,
  pod: Pod,
): PortPair[] {
  const declared = spec?.ports ?? [];
  return requested.map((text) => {
    const [local, remote] = split(text);
    const named = declared.find(({ name }) => name === remote);
    const number = isNumber(remote) ? Number(remote) : named?.port;
    if (number === undefined) {
      throw new CommandError(`Service '${metadata.name}' does not have a named port '${remote}'`);
    }
    const port = rejectUdpOnlyPort(number, remote, declared);
    const found = declared.find((one) => one.port === port);
    if (!found) {
      throw new CommandError(`Service ${metadata.name} does not have a service port ${port}`);
    }
    const { targetPort } = found;
    const target =
      spec?.clusterIP === "None" || !targetPort
        ? port
        : isNumber(String(targetPort))
          ? Number(targetPort)
          : namedPort(pod, String(targetPort));
    return parsePortPair(text, local === remote ? String(port) : local, target);
  });
}

const isNumber = (text: string): boolean => /^[-+]?\d+$/.test(text);

function split(text: string): [local: string, remote: string] {
  const parts = text.split(":");
  return hasLength(parts, 2) ? parts : [beforeFirst(text, ":"), beforeFirst(text, ":")];
}

const listContainers = ({ spec }: Pod): Container[] => [
  ...spec.containers,
  ...(spec.initContainers ?? []),
];

function namedPort(pod: Pod, name: string): number {
  const found = listContainers(pod)
    .flatMap(({ ports = [] }) => ports)
    .find((port) => port.name === name);
  if (!found) {
    throw new CommandError(`Pod '${pod.metadata.name}' does not have a named port '${name}'`);
  }
  return found.containerPort;
}

/** @throws CommandError if the port is UDP only */
function rejectUdpOnlyPort(
  port: number,
  shown: string,
  declared: readonly { port: number; protocol?: string | undefined }[],
): number {
  const protocols = declared
    .filter((one) => one.port === port)
    .map(({ protocol = "TCP" }) => protocol);
  if (protocols.includes("UDP") && !protocols.includes("TCP")) {
    throw new CommandError(`UDP protocol is not supported for ${shown}`);
  }
  return port;
}

const MAX_PORT = 65_535;

function parsePortPair(text: string, local: string, remote: number): PortPair {
  if (text.split(":").length > 2) throw new CommandError(`invalid port format '${text}'`);
  const number = local === "" ? 0 : Number(local);
  if (!isNumber(local || "0") || number < 0 || number > MAX_PORT) {
    throw new CommandError(
      `error parsing local port '${local}': strconv.ParseUint: parsing ${JSON.stringify(local)}: ${isNumber(local) ? "value out of range" : "invalid syntax"}`,
    );
  }
  if (remote <= 0) throw new CommandError("remote port must be > 0");
  return { local: number, remote };
}
