import { apiError, type Node, type Pod, type Service } from "@flotilla/api";
import { randomItem } from "@flotilla/base";
import { type Address, readyAddresses } from "../network/service-resolver.ts";
import type { ServerContext } from "../registry/context.ts";
import { getEntry } from "../registry/reads/get.ts";
import type { ProxyName } from "./target.ts";

const DEFAULT_PORT = { http: 80, https: 443 } as const;

/** Returns the pod's IP address, with the requested port or else the pod's first container port. */
export async function locatePod(
  ctx: ServerContext,
  namespace: string,
  { scheme, name, port }: ProxyName,
): Promise<Address> {
  const definition = ctx.definitions.get("", "v1", "pods");
  const pod = (await getEntry(ctx, definition, namespace, name)).object as Pod;
  const host = pod.status?.podIP;
  if (!host) throw apiError("BadRequest", "address not allowed");
  if (port !== "") return { host, port: portNumber(port) };
  const declared = pod.spec?.containers.flatMap((container) => container.ports ?? [])[0];
  return { host, port: declared?.containerPort ?? DEFAULT_PORT[scheme] };
}

/** Returns one of the service's ready endpoints, chosen at random, as kube-proxy does. */
export async function locateService(
  ctx: ServerContext,
  namespace: string,
  { name, port }: ProxyName,
): Promise<Address> {
  const definition = ctx.definitions.get("", "v1", "services");
  const service = (await getEntry(ctx, definition, namespace, name)).object as Service;
  const found = readyAddresses(ctx.store, namespace, name, servicePort(service, port));
  if (found.length === 0) {
    throw apiError(
      "ServiceUnavailable",
      `no endpoints available for service ${JSON.stringify(name)}`,
    );
  }
  return randomItem(ctx.random, found);
}

/** Returns a node's address, for ports other than the kubelet's. */
export async function locateNode(ctx: ServerContext, { name, port }: ProxyName): Promise<Address> {
  const definition = ctx.definitions.get("", "v1", "nodes");
  const node = (await getEntry(ctx, definition, "", name)).object as Node;
  const address =
    node.status?.addresses?.find(({ type }) => type === "InternalIP") ??
    node.status?.addresses?.[0];
  if (!address) throw apiError("ServiceUnavailable", `node ${name} has no address`);
  return { host: address.address, port: portNumber(port) };
}

/**
 * Returns the name of a service's port.
 * @param requested the port's number or name. It may be "" if there is only one port
 */
function servicePort(service: Service, requested: string): string {
  const ports = service.spec?.ports ?? [];
  const found =
    requested === "" && ports.length === 1
      ? ports[0]
      : ports.find(({ name, port }) => (name ?? "") === requested || String(port) === requested);
  if (found) return found.name ?? "";
  throw apiError(
    "ServiceUnavailable",
    `no service port ${JSON.stringify(requested)} found for service ${JSON.stringify(service.metadata.name)}`,
  );
}

function portNumber(text: string): number {
  const port = Number(text);
  if (!Number.isInteger(port) || port < 1 || port > 65_535) {
    throw apiError("BadRequest", `invalid port ${JSON.stringify(text)}`);
  }
  return port;
}
