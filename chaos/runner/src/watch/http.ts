import { ignoreNotFound, type Service, Services } from "@flotilla/api";
import { assert } from "@flotilla/base";
import type { HttpTarget, ServicePort } from "@flotilla/chaos-experiment";
import type { HttpTransport } from "@flotilla/client/rest/http-transport.ts";
import type { RequestDeps } from "./attempt.ts";
import type { Destination } from "./http-connection.ts";

/** The maximum size of a kept response body. The rest is read and dropped. */
const MAX_BODY_BYTES = 8 * 1024 * 1024;
/**
 * The maximum size of a body that is kept for an error message. A load may have thousands of
 * requests in flight.
 */
const MAX_ERROR_BODY_BYTES = 64 * 1024;

/**
 * Names of Services as pods use them: "web.shop", "web.shop.svc" or "web.shop.svc.cluster.local".
 */
const SERVICE_NAME = /^([a-z0-9-]+)\.([a-z0-9-]+)(\.svc(\.cluster\.local)?)?$/;

export interface HttpCall {
  destination: Destination;
  method: NonNullable<HttpTarget["method"]>;
  headers: Record<string, string>;
  body?: string;
  /** How much of the response to keep. */
  maxBodyBytes?: number;
}

/**
 * Resolves a URL to a destination reachable from the host. Service names only exist in the cluster,
 * so they are translated.
 */
export async function reachableUrl(
  text: string,
  deps: RequestDeps,
  signal?: AbortSignal,
): Promise<Destination> {
  const url = new URL(text);
  const [, name, namespace] = SERVICE_NAME.exec(url.hostname) ?? [];
  if (!name || !namespace) return { url };
  const service = await deps.api
    .get(Services, name, { namespace, ...(signal && { signal }) })
    .catch(ignoreNotFound);
  return service ? resolveServicePort(service, url, deps) : { url };
}

/**
 * Resolves a Service port to a socket that forwards to its cluster IP, or to the endpoints of a
 * headless Service.
 */
async function resolveServicePort(
  { metadata, spec }: Service,
  url: URL,
  { serviceUrls, openTunnel }: RequestDeps,
): Promise<Destination> {
  const { name = "", namespace = "" } = metadata;
  const number = Number(url.port || (url.protocol === "https:" ? 443 : 80));
  const ports = (spec?.ports ?? []).filter(({ protocol }) => (protocol ?? "TCP") === "TCP");
  const port = ports.find((each) => each.port === number);
  if (!port) throw new Error(`the service ${namespace}/${name} has no port ${number}`);
  const { clusterIP = "None" } = spec ?? {};
  if (clusterIP !== "None") {
    return {
      url,
      socketPath: await openTunnel(
        clusterIP.includes(":") ? `[${clusterIP}]:${number}` : `${clusterIP}:${number}`,
      ),
    };
  }
  const at = (await serviceUrls(namespace, name))[ports.indexOf(port)];
  if (!at) throw new Error(`the service ${namespace}/${name} can't be reached at port ${number}`);
  url.host = new URL(at).host;
  return { url };
}

/**
 * Resolves a target's URL or Service to a destination that this process can reach.
 * @throws Error if there is no such Service
 */
export async function targetUrl(
  { url, service: serviceRef, tls }: { url?: string; service?: ServicePort; tls?: boolean },
  deps: RequestDeps,
): Promise<Destination> {
  if (url) return reachableUrl(url, deps);
  assert(serviceRef, "a validated target has a url or a service");
  const { namespace, name, port, path } = serviceRef;
  const service = await deps.api.get(Services, name, { namespace });
  const first = service.spec?.ports?.find(({ protocol }) => protocol !== "UDP")?.port ?? 80;
  const origin = `${tls ? "https" : "http"}://${name}.${namespace}:${port ?? first}`;
  return { ...(await resolveServicePort(service, new URL(path, origin), deps)), isUnverified: tls };
}

/**
 * Resolves an HTTP target's destination, and builds the request to send there.
 * @throws Error if there is no such Service
 */
export async function prepareCall(
  target: Omit<HttpTarget, "status">,
  deps: RequestDeps,
): Promise<HttpCall> {
  const { method = "GET", headers = {}, body } = target;
  const destination = await targetUrl(target, deps);
  return { destination, method, headers, body, maxBodyBytes: MAX_ERROR_BODY_BYTES };
}

export interface HttpResult {
  status: number;
  text: string;
  /** Where a redirect leads. */
  location?: string;
  /** The values of its Set-Cookie headers. */
  cookies: string[];
}

export type Send = (call: HttpCall, signal: AbortSignal) => Promise<HttpResult>;

async function send(
  connection: HttpTransport,
  call: HttpCall,
  signal: AbortSignal,
): Promise<HttpResult> {
  const { destination, method, headers, body } = call;
  const request = {
    method,
    path: destination.url.pathname + destination.url.search,
    headers,
    timeoutMs: 0,
    signal,
  };
  const response = await connection.request(
    body === undefined ? request : { ...request, body: Buffer.from(body) },
  );

  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of response.body) {
    if (bytes < (call.maxBodyBytes ?? MAX_BODY_BYTES)) chunks.push(chunk);
    bytes += chunk.length;
  }
  const { location, "set-cookie": cookies = [] } = response.headers;
  const text = Buffer.concat(chunks).toString("utf8");
  return {
    status: response.status,
    text,
    cookies: [cookies].flat(),
    ...(typeof location === "string" && { location }),
  };
}

/** Returns a function that sends a request on a new connection, as the kubelet's probes do. */
export function httpCaller(
  call: HttpCall,
  { connectHttp }: RequestDeps,
): (signal: AbortSignal) => Promise<HttpResult> {
  return (signal) => {
    const connection = connectHttp(call.destination);
    return send(connection, call, signal).finally(() => connection.close());
  };
}

/**
 * Returns a function that sends requests on idle connections in turn, and opens another one if all
 * are busy.
 * @param keptAlive how many idle connections it keeps. With 0, every request has a new connection
 */
export function createPool(
  destination: Destination,
  keptAlive: number,
  { connectHttp }: RequestDeps,
): { send: Send; close: () => void } {
  const connect = () => connectHttp(destination);
  const idle = Array.from({ length: keptAlive }, connect);

  return {
    async send(call, signal) {
      const connection = idle.shift() ?? connect();
      const result = await send(connection, call, signal).catch((error) => {
        connection.close();
        if (idle.length < keptAlive) idle.push(connect());
        throw error;
      });

      if (idle.length < keptAlive) {
        idle.push(connection);
      } else {
        connection.close();
      }
      return result;
    },
    close() {
      for (const connection of idle.splice(0)) connection.close();
    },
  };
}
