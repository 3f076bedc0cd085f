import { type ClientRequest, type IncomingMessage, request, type ServerResponse } from "node:http";
import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import { pipeline } from "node:stream/promises";
import { hostOf } from "@flotilla/cluster-spec/service-proxy/index.ts";
import { HOP_BY_HOP, passUpgrade } from "@flotilla/streaming";

/** The other end closed the connection, or sent something else than HTTP. */
export class NoAnswer extends Error {
  override name = "NoAnswer";
}

type Headers = [name: string, value: string][];

const headersOf = ({ rawHeaders }: IncomingMessage): Headers =>
  rawHeaders.flatMap((name, at) => (at % 2 === 0 ? [[name, rawHeaders[at + 1]!] as [string, string]] : []));

const lasting = (headers: Headers): Headers => headers.filter(([name]) => !HOP_BY_HOP.has(name.toLowerCase()));

/** Where a request goes on. */
export interface Outward {
  /** An open connection. Each request has its own, so that the pods of a Service take turns. */
  socket: Duplex;
  path: string;
  /** The host to ask for, in place of the one in the request. */
  host?: string;
}

function begin({ method }: IncomingMessage, headers: Headers, { socket, path, host }: Outward): ClientRequest {
  const named = host ? headers.map(([name, value]): [string, string] => [name, name.toLowerCase() === "host" ? host : value]) : headers;
  const flat = named.flat() as unknown as Record<string, string>; // node:http also takes a flat list, which its types lack
  return request({ createConnection: () => socket as Socket, method: method!, path, headers: flat, setHost: false });
}

/** Passes a request and its answer on, while both are still on their way. @throws NoAnswer */
export async function passRequest(incoming: IncomingMessage, outgoing: ServerResponse, outward: Outward): Promise<void> {
  if (outgoing.destroyed) return void outward.socket.destroy();
  const { "content-length": length, "transfer-encoding": encoding } = incoming.headers;
  // The client has already been told to continue.
  const headers = lasting(headersOf(incoming)).filter(([name]) => name.toLowerCase() !== "expect");
  if (encoding !== undefined && length === undefined) headers.push(["Transfer-Encoding", "chunked"]);
  const upstream = begin(incoming, headers, outward);
  outgoing.once("close", () => upstream.destroy());
  const answer = await new Promise<IncomingMessage>((resolve, reject) => {
    upstream.once("response", resolve);
    // After the answer, an error only means that nobody reads the rest of the request.
    upstream.on("error", (error) => {
      incoming.unpipe(upstream).resume();
      reject(new NoAnswer(error.message));
    });
    incoming.pipe(upstream);
  });
  const changed = lasting(headersOf(answer)).map(([name, value]): [string, string] =>
    name.toLowerCase() === "location" ? [name, visibleUrl(value, incoming.headers.host, outward.host)] : [name, value],
  );
  outgoing.sendDate = false;
  outgoing.writeHead(answer.statusCode!, answer.statusMessage, changed.flat());
  outgoing.flushHeaders(); // the first event of a stream may come much later
  await pipeline(answer, outgoing);
}

/** Passes on a request for another protocol, such as a WebSocket, and then everything in both directions. @throws NoAnswer */
export async function passSocket(incoming: IncomingMessage, client: Duplex, head: Buffer, outward: Outward): Promise<void> {
  const upstream = begin(incoming, headersOf(incoming), outward);
  const gone = () => upstream.destroy();
  client.once("close", gone);
  await passUpgrade(upstream, client, head).catch((error) => {
    throw new NoAnswer((error as Error).message, { cause: error });
  });
  client.off("close", gone); // from now on, the connections end each other
}

/**
 * Redirects to the same host go on through this port, which serves both http and https. Proxies for Ingresses send them to port 443.
 * @param visited the Host header of the request
 * @param known the name by which the other end knows this host
 */
export function visibleUrl(location: string, visited = "", known = hostOf(visited)): string {
  const [, scheme, host, rest] = /^(https?:\/\/)([^/?#:]+)([/?#].*)?$/i.exec(location) ?? [];
  if (!host || hostOf(host) !== known) return location;
  // A renamed host has no certificate, so visitors stay at http.
  return `${known === hostOf(visited) ? scheme : "http://"}${visited}${rest ?? "/"}`;
}
