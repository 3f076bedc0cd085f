import { createHash } from "node:crypto";
import { jsonEqual, type Service } from "@flotilla/api";
import type { Gateway } from "./types.ts";

/** Annotation of a Gateway's service: "namespace/name" of the Gateway. */
export const GATEWAY_ANNOTATION = "flotilla.dev/gateway";
/**
 * First container port allocated to Gateways. Each needs its own, since several may have a listener
 * on port 80.
 */
const FIRST_POD_PORT = 20_000;
const MAX_NAME = 63;

/**
 * The name of the service through which clients reach a Gateway. It is in the proxy's namespace.
 */
export function serviceName({ metadata }: Gateway): string {
  const name = `gateway-${metadata.namespace}-${metadata.name}`.replaceAll(".", "-");
  if (name.length <= MAX_NAME && !metadata.name?.includes(".")) return name;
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

/**
 * Returns the desired Service of a Gateway, or undefined if the existing one is up to date.
 * Existing ports keep their numbers.
 * @param proxy the Service for Ingresses, which selects the same pods
 * @param others the Services of all Gateways, whose target ports are in use
 */
export function planService(
  gateway: Gateway,
  proxy: Service,
  existing: Service | undefined,
  others: readonly Service[],
): Service | undefined {
  const taken = new Set(
    others.flatMap(({ spec }) => spec?.ports?.map(({ targetPort }) => targetPort) ?? []),
  );

  let next = FIRST_POD_PORT;
  const allocatePort = () => {
    while (taken.has(next)) next++;
    taken.add(next);
    return next;
  };

  const expected = [...new Set(gateway.spec.listeners.map(({ port }) => port))];
  const before = existing?.spec?.ports ?? [];
  const { labels, annotations } = gateway.spec.infrastructure ?? {};

  const has = (current: object | undefined, desired: object = {}) =>
    jsonEqual({ ...current, ...desired }, current ?? {});
  const hasMetadata =
    has(existing?.metadata.labels, labels) && has(existing?.metadata.annotations, annotations);
  if (
    existing &&
    hasMetadata &&
    before.length === expected.length &&
    before.every(({ port }) => expected.includes(port))
  )
    return undefined;

  const ports = expected.map(
    (port) =>
      before.find((one) => one.port === port) ?? {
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
        name: serviceName(gateway),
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
