import { ignoreNotFound, type Service, Services } from "@flotilla/api";
import { assert } from "@flotilla/base";
import type { HttpTarget, ServicePort } from "../experiment/types.ts";
import type { Attempt, RequestDeps } from "./attempt.ts";
import { CheckError } from "./output.ts";

/** The rest of a longer response is read and dropped. */
const BODY_BYTES_MAX = 8 * 1024 * 1024;

/** Names of Services as pods use them: "web.shop", "web.shop.svc" or "web.shop.svc.cluster.local". */
const SERVICE_NAME = /^([a-z0-9-]+)\.([a-z0-9-]+)(\.svc(\.cluster\.local)?)?$/;

export interface HttpCall {
  destination: Destination;
  method: "GET" | "POST";
  headers: Record<string, string>;
  body?: string;
}

/** The destination of HTTP requests. */
export interface Destination {
  url: URL;
  /** A Unix socket that forwards to it, if the host can't reach the address directly. */
  socketPath?: string;
}

/** Resolves a URL to a destination reachable from the host. Service names only exist in the cluster, so they are translated. */
export async function reachableUrl(text: string, deps: RequestDeps, signal?: AbortSignal): Promise<Destination> {
  const url = new URL(text);
  const [, name, namespace] = SERVICE_NAME.exec(url.hostname) ?? [];
  if (!name || !namespace) return { url };
  const service = await deps.api.get(Services, name, { namespace, ...(signal && { signal }) }).catch(ignoreNotFound);
  return service ? resolveServicePort(service, url, deps) : { url };
}

/** Resolves a Service port to its node port, or else to a socket that forwards to its cluster IP. */
async function resolveServicePort({ metadata, spec }: Service, url: URL, { serviceUrls, openTunnel }: RequestDeps): Promise<Destination> {
  const { name = "", namespace = "" } = metadata;
  const number = Number(url.port || (url.protocol === "https:" ? 443 : 80));
  const ports = (spec?.ports ?? []).filter(({ protocol }) => (protocol ?? "TCP") === "TCP");
  const port = ports.find((each) => each.port === number);
  if (!port) throw new Error(`the service ${namespace}/${name} has no port ${number}`);
  const { clusterIP = "None" } = spec ?? {};
  if (!port.nodePort && clusterIP !== "None") {
    return { url, socketPath: await openTunnel(clusterIP.includes(":") ? `[${clusterIP}]:${number}` : `${clusterIP}:${number}`) };
  }
  const at = (await serviceUrls(namespace, name))[ports.indexOf(port)];
  if (!at) throw new Error(`the service ${namespace}/${name} can't be reached at port ${number}`);
  url.host = new URL(at).host;
  return { url };
}

/** @throws Error if there is no such Service */
export async function targetUrl(
  { url, service: serviceRef }: { url?: string; service?: ServicePort },
  deps: RequestDeps,
): Promise<Destination> {
  if (url) return reachableUrl(url, deps);
  assert(serviceRef, "a validated target has a url or a service");
  const { namespace, name, path } = serviceRef;
  const service = await deps.api.get(Services, name, { namespace });
  const first = service.spec?.ports?.find(({ protocol }) => protocol !== "UDP")?.port ?? 80;
  return resolveServicePort(service, new URL(path, `http://${name}.${namespace}:${first}`), deps);
}

/** Repeats the same request over the same connection. Resolves to the status and the body. */
export function httpCaller(
  { destination: { url, socketPath }, method, headers, body }: HttpCall,
  { connectHttp }: RequestDeps,
): (signal: AbortSignal) => Promise<{ status: number; text: string }> {
  const http = connectHttp(url.origin, {}, socketPath);
  return async (signal) => {
    const request = { method, path: url.pathname + url.search, headers, timeout_ms: 0, signal };
    const response = await http.request(body === undefined ? request : { ...request, body: Buffer.from(body) });
    const chunks: Uint8Array[] = [];
    let bytes = 0;
    // Drain the body, so that the connection can be reused.
    for await (const chunk of response.body) {
      if (bytes < BODY_BYTES_MAX) chunks.push(chunk);
      bytes += chunk.length;
    }
    return { status: response.status, text: Buffer.concat(chunks).toString("utf8") };
  };
}

export async function httpAttempt(target: HttpTarget, deps: RequestDeps): Promise<Attempt> {
  const call = httpCaller({ destination: await targetUrl(target, deps), method: "GET", headers: {} }, deps);
  return async (signal) => {
    const { status, text } = await call(signal);
    if (status !== target.status) throw new CheckError(`HTTP ${status}`, text);
  };
}
