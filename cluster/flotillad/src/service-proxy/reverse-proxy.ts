import { type ClientRequest, type IncomingMessage, request, type ServerResponse } from "node:http";
import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import { pipeline } from "node:stream/promises";
import { normalizeHost } from "@flotilla/cluster-spec/service-proxy/index.ts";
import { HOP_BY_HOP, passUpgrade } from "@flotilla/streaming";

/** Thrown when the backend closed the connection, or didn't respond with HTTP. */
export class NoResponseError extends Error {
  override name = "NoResponseError";
}

type Headers = [name: string, value: string][];

const listHeaderPairs = ({ rawHeaders }: IncomingMessage): Headers =>
  rawHeaders
    .filter((_, index) => index % 2 === 0)
    .map((name, pair) => [name, rawHeaders[2 * pair + 1]!]);

const withoutHopByHop = (headers: Headers): Headers =>
  headers.filter(([name]) => !HOP_BY_HOP.has(name.toLowerCase()));

/** Where to forward a request. */
export interface ProxyTarget {
  /**
   * An open connection. Each request gets its own, so that requests are balanced over a Service's
   * pods.
   */
  socket: Duplex;
  path: string;
  /** Overrides the request's Host header. */
  host?: string;
}

function sendRequest(
  { method }: IncomingMessage,
  headers: Headers,
  { socket, path, host }: ProxyTarget,
): ClientRequest {
  const named = host
    ? headers.map(([name, value]): [string, string] => [
        name,
        name.toLowerCase() === "host" ? host : value,
      ])
    : headers;
  // node:http also takes a flat list, which its types lack
  const flat = named.flat() as unknown as Record<string, string>;
  return request({
    createConnection: () => socket as Socket,
    method: method!,
    path,
    headers: flat,
    setHost: false,
  });
}

/**
 * Proxies a request, streaming in both directions.
 * @throws NoResponseError
 */
export async function proxyRequest(
  incoming: IncomingMessage,
  outgoing: ServerResponse,
  target: ProxyTarget,
): Promise<void> {
  if (outgoing.destroyed) return void target.socket.destroy();

  const { "content-length": length, "transfer-encoding": encoding } = incoming.headers;
  // The client has already received 100 Continue.
  const headers = withoutHopByHop(listHeaderPairs(incoming)).filter(
    ([name]) => name.toLowerCase() !== "expect",
  );
  if (encoding !== undefined && length === undefined) {
    headers.push(["Transfer-Encoding", "chunked"]);
  }

  const upstream = sendRequest(incoming, headers, target);
  outgoing.once("close", () => upstream.destroy());
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    upstream.once("response", resolve);
    // After the response, an error only means that the backend didn't read the rest of the request.
    upstream.on("error", (error) => {
      incoming.unpipe(upstream).resume();
      reject(new NoResponseError(error.message));
    });
    incoming.pipe(upstream);
  });

  const changed = withoutHopByHop(listHeaderPairs(response)).map(
    ([name, value]): [string, string] =>
      name.toLowerCase() === "location"
        ? [name, rewriteLocation(value, incoming.headers.host, target.host)]
        : [name, value],
  );
  outgoing.sendDate = false;
  outgoing.writeHead(response.statusCode!, response.statusMessage, changed.flat());
  outgoing.flushHeaders(); // the first event of a stream may come much later
  await pipeline(response, outgoing);
}

/**
 * Proxies an upgrade request, such as a WebSocket, and then copies bytes in both directions.
 * @throws NoResponseError
 */
export async function proxyUpgrade(
  incoming: IncomingMessage,
  client: Duplex,
  head: Buffer,
  target: ProxyTarget,
): Promise<void> {
  const upstream = sendRequest(incoming, listHeaderPairs(incoming), target);
  const abort = () => upstream.destroy();
  client.once("close", abort);
  await passUpgrade(upstream, client, head).catch((error) => {
    throw new NoResponseError((error as Error).message, { cause: error });
  });
  client.off("close", abort); // from now on, each connection closes the other
}

/**
 * Rewrites same-host redirects to go through this port, which serves both http and https. Ingress
 * proxies would redirect to port 443.
 * @param visited the request's Host header
 * @param known the hostname that the backend sees
 */
export function rewriteLocation(
  location: string,
  visited = "",
  known = normalizeHost(visited),
): string {
  const [, scheme, host, rest] = /^(https?:\/\/)([^/?#:]+)([/?#].*)?$/i.exec(location) ?? [];
  if (!host || normalizeHost(host) !== known) return location;
  // An alias has no certificate, so clients stay on http.
  return `${known === normalizeHost(visited) ? scheme : "http://"}${visited}${rest ?? "/"}`;
}
