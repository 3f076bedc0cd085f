import { createHash } from "node:crypto";
import { jsonEqual, type Service } from "@flotilla/api";
import type { Gateway } from "@flotilla/api/gateway-api.ts";
import { comparePrecedence } from "../precedence.ts";

/** Annotation of a Gateway's service: "namespace/name" of the Gateway. */
export const GATEWAY_ANNOTATION = "flotilla.dev/gateway";
/**
 * First container port allocated to Gateways. Each needs its own, since several may have a listener
 * on port 80.
 */
const FIRST_POD_PORT = 20_000;
const MAX_NAME = 63;

/**
 * Chooses the name of the Service through which clients reach a Gateway. The Service is in the
 * proxy's namespace. The name ends with a hash if it is too long, if the Gateway's name has a dot,
 * or if it is taken: "a-b/c" and "a/b-c" would get the same name.
 */
function chooseName({ metadata }: Gateway, others: readonly Service[]): string {
  const name = `gateway-${metadata.namespace}-${metadata.name}`.replaceAll(".", "-");
  const isFree = others.every((other) => other.metadata.name !== name);
  if (isFree && name.length <= MAX_NAME && !metadata.name?.includes(".")) return name;
  const hash = createHash("sha256")
    .update(`${metadata.namespace}/${metadata.name}`)
    .digest("hex")
    .slice(0, 10);
  return `${name.slice(0, MAX_NAME - hash.length - 1)}-${hash}`;
}

/** Returns the container port for a Gateway port, which is its Service's targetPort. */
export function getPodPort(service: Service | undefined, port: number): number | undefined {
  const found = service?.spec?.ports?.find((one) => one.port === port)?.targetPort;
  return typeof found === "number" ? found : undefined;
}

const listPodPorts = (services: readonly Service[]) =>
  new Set(services.flatMap(({ spec }) => spec?.ports?.map(({ targetPort }) => targetPort) ?? []));

/**
 * Lists the ports that a Service may keep. Ports are allocated from a cache, so Gateways that are
 * created together can get the same one. The older Service keeps it.
 */
function listOwnPorts(service: Service, others: readonly Service[]) {
  const lost = listPodPorts(others.filter((other) => comparePrecedence(other, service) < 0));
  return service.spec?.ports?.filter(({ targetPort }) => !lost.has(targetPort)) ?? [];
}

/**
 * Returns the desired Service of a Gateway, or undefined if the existing one is up to date.
 * Existing ports keep their numbers, unless they collide.
 * @param proxy the Service for Ingresses, which selects the same pods
 * @param others the Services of all Gateways, whose target ports are in use
 */
export function planService(
  gateway: Gateway,
  proxy: Service,
  existing: Service | undefined,
  others: readonly Service[],
): Service | undefined {
  const taken = listPodPorts(others);

  let next = FIRST_POD_PORT;
  const allocatePort = () => {
    while (taken.has(next)) next++;
    taken.add(next);
    return next;
  };

  const expected = [...new Set(gateway.spec.listeners.map(({ port }) => port))];
  const before = existing?.spec?.ports ?? [];
  const own = existing ? listOwnPorts(existing, others) : [];
  const { labels, annotations } = gateway.spec.infrastructure ?? {};

  const has = (current: object | undefined, desired: object = {}) =>
    jsonEqual({ ...current, ...desired }, current ?? {});
  const hasMetadata =
    has(existing?.metadata.labels, labels) && has(existing?.metadata.annotations, annotations);
  if (
    existing &&
    hasMetadata &&
    before.length === expected.length &&
    expected.every((port) => own.some((one) => one.port === port))
  ) {
    return undefined;
  }

  const ports = expected.map(
    (port) =>
      own.find((one) => one.port === port) ?? {
        name: `port-${port}`,
        port,
        targetPort: allocatePort(),
      },
  );

  const key = `${gateway.metadata.namespace}/${gateway.metadata.name}`;
  return {
    ...existing,
    metadata: {
      ...(existing?.metadata ?? {
        name: chooseName(gateway, others),
        namespace: proxy.metadata.namespace,
      }),
      labels: { ...existing?.metadata.labels, ...labels },
      annotations: { ...existing?.metadata.annotations, ...annotations, [GATEWAY_ANNOTATION]: key },
    },
    spec: {
      ...(existing?.spec ?? { type: "LoadBalancer", selector: proxy.spec?.selector }),
      ports,
    },
  };
}
