import { ignoreNotFound, type Service, Services } from "@flotilla/api";
import type { HttpTarget, ServicePort } from "../experiment/types.ts";
import type { Attempt, RequestPorts } from "./attempt.ts";
import { CheckError } from "./output.ts";

/** The rest of a longer response is read and dropped. */
const BODY_BYTES_MAX = 8 * 1024 * 1024;

/** Names of Services as pods use them: "web.shop", "web.shop.svc" or "web.shop.svc.cluster.local". */
const SERVICE_NAME = /^([a-z0-9-]+)\.([a-z0-9-]+)(\.svc(\.cluster\.local)?)?$/;

export interface HttpCall {
  place: Place;
  method: "GET" | "POST";
  headers: Record<string, string>;
  body?: string;
}

/** Where requests go. */
export interface Place {
  url: URL;
  /** A unix socket that leads there, if this machine can't reach the address itself. */
  socketPath?: string;
}

/** Returns where a URL leads from this machine. Names of Services only exist in the cluster, so they are translated. */
export async function reachableUrl(text: string, ports: RequestPorts, signal?: AbortSignal): Promise<Place> {
  const url = new URL(text);
  const [, name, namespace] = SERVICE_NAME.exec(url.hostname) ?? [];
  if (!name || !namespace) return { url };
  const service = await ports.api.get(Services, name, { namespace, ...(signal && { signal }) }).catch(ignoreNotFound);
  return service ? wayTo(service, url, ports) : { url };
}

/** Finds a way to a port of a Service: its node port, or else its address inside of the cluster. */
async function wayTo({ metadata, spec }: Service, url: URL, { serviceUrls, reach }: RequestPorts): Promise<Place> {
  const { name = "", namespace = "" } = metadata;
  const number = Number(url.port || (url.protocol === "https:" ? 443 : 80));
  const ports = (spec?.ports ?? []).filter(({ protocol }) => (protocol ?? "TCP") === "TCP");
  const port = ports.find((each) => each.port === number);
  if (!port) throw new Error(`the service ${namespace}/${name} has no port ${number}`);
  const { clusterIP = "None" } = spec ?? {};
  if (!port.nodePort && clusterIP !== "None") {
    return { url, socketPath: await reach(clusterIP.includes(":") ? `[${clusterIP}]:${number}` : `${clusterIP}:${number}`) };
  }
  const at = (await serviceUrls(namespace, name))[ports.indexOf(port)];
  if (!at) throw new Error(`the service ${namespace}/${name} can't be reached at port ${number}`);
  url.host = new URL(at).host;
  return { url };
}

/** @throws Error if there is no such Service */
export async function targetUrl({ url, service: wanted }: { url?: string; service?: ServicePort }, ports: RequestPorts): Promise<Place> {
  if (url) return reachableUrl(url, ports);
  const { namespace, name, path } = wanted!;
  const service = await ports.api.get(Services, name, { namespace });
  const first = service.spec?.ports?.find(({ protocol }) => protocol !== "UDP")?.port ?? 80;
  return wayTo(service, new URL(path, `http://${name}.${namespace}:${first}`), ports);
}

/** Repeats the same request over the same connection. Resolves to the status and the body. */
export function httpCaller(
  { place: { url, socketPath }, method, headers, body }: HttpCall,
  { connectHttp }: RequestPorts,
): (signal: AbortSignal) => Promise<{ status: number; text: string }> {
  const http = connectHttp(url.origin, {}, socketPath);
  return async (signal) => {
    const request = { method, path: url.pathname + url.search, headers, timeout_ms: 0, signal };
    const response = await http.request(body === undefined ? request : { ...request, body: Buffer.from(body) });
    const chunks: Uint8Array[] = [];
    let bytes = 0;
    // The connection can only be used again once everything was read.
    for await (const chunk of response.body) {
      if (bytes < BODY_BYTES_MAX) chunks.push(chunk);
      bytes += chunk.length;
    }
    return { status: response.status, text: Buffer.concat(chunks).toString("utf8") };
  };
}

export async function httpAttempt(target: HttpTarget, ports: RequestPorts): Promise<Attempt> {
  const call = httpCaller({ place: await targetUrl(target, ports), method: "GET", headers: {} }, ports);
  return async (signal) => {
    const { status, text } = await call(signal);
    if (status !== target.status) throw new CheckError(`HTTP ${status}`, text);
  };
}
