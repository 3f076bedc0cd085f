// In a container, only the port of the user's dashboard is published. So that dashboard forwards
// requests for NAME.localhost to the dashboard of the temporary cluster NAME, which checks their
// origin and token itself.

import { type IncomingMessage, request, type ServerResponse } from "node:http";
import { connect } from "node:net";
import { type Duplex, pipeline } from "node:stream";

const HOST = "127.0.0.1";

/** Returns NAME if the request is for the host NAME.localhost. */
export const getForwardedName = ({ headers }: IncomingMessage): string | undefined =>
  /^([a-z0-9][-a-z0-9]{0,31})\.localhost(:\d+)?$/.exec(headers.host ?? "")?.[1];

export function forwardRequest(
  incoming: IncomingMessage,
  response: ServerResponse,
  port: number,
): void {
  const { method, url: path, headers } = incoming;
  const upstream = request({ host: HOST, port, method, path, headers, agent: false }, (reply) => {
    response.writeHead(reply.statusCode ?? 502, reply.headers);
    pipeline(reply, response, () => {}); // an error closes both connections
  });

  upstream.on("error", () => {
    if (!response.headersSent) {
      response.writeHead(502).end("The temporary cluster doesn't respond\n");
    }
  });
  response.on("close", () => upstream.destroy());
  incoming.pipe(upstream);
}

/**
 * Forwards a WebSocket connection to the dashboard on another local port.
 * @param head what the client has sent after the headers of its request
 */
export function forwardUpgrade(
  incoming: IncomingMessage,
  socket: Duplex,
  head: Buffer,
  port: number,
): void {
  const headers = Object.entries(incoming.headers).map(([name, value]) => `${name}: ${value}\r\n`);
  const upstream = connect(port, HOST);
  upstream.write(
    `${incoming.method} ${incoming.url} HTTP/1.1\r\n${headers.join("")}\r\n`,
    "latin1",
  );
  upstream.write(head);
  pipeline(socket, upstream, socket, () => {}); // an error closes both connections
}
