import type { ClientRequest, IncomingMessage } from "node:http";
import { Socket } from "node:net";
import type { Duplex } from "node:stream";
import { pipeline } from "node:stream/promises";
import { zip } from "@flotilla/base";

/**
 * Headers that belong to a single connection, so a proxy doesn't pass them on (RFC 9110, section
 * 7.6.1).
 */
export const HOP_BY_HOP: ReadonlySet<string> = new Set([
  "connection",
  "keep-alive",
  "proxy-authenticate",
  "proxy-authorization",
  "proxy-connection",
  "te",
  "trailer",
  "transfer-encoding",
  "upgrade",
]);

/**
 * Proxies an upgrade request. If the server accepts, bytes are copied verbatim in both directions,
 * with backpressure. Otherwise its response is forwarded to the client. Resolves once the response
 * has been forwarded.
 * @param outgoing the request to the server
 * @throws Error if the server can't be reached
 */
export async function passUpgrade(
  outgoing: ClientRequest,
  socket: Duplex,
  head: Buffer,
): Promise<void> {
  const responded = new Promise<void>((resolve, reject) => {
    outgoing.on("upgrade", (response: IncomingMessage, other: Duplex, first: Buffer) => {
      socket.write(rawHead(response));
      if (first.length > 0) socket.write(first);
      if (head.length > 0) other.write(head);
      join(socket, other);
      resolve();
    });

    outgoing.on("response", (response: IncomingMessage) => {
      // Node has removed the body's chunked encoding. Without it the end of the connection marks
      // the end of the body.
      const kept = toHeaderPairs(response.rawHeaders).filter(
        ([name]) => !HOP_BY_HOP.has(name.toLowerCase()),
      );
      socket.write(
        rawHead({ ...pickStatus(response), rawHeaders: [...kept.flat(), "Connection", "close"] }),
      );
      // It fails only if one side disconnects, and has then destroyed both.
      pipeline(response, socket).catch(() => {});
      resolve();
    });

    outgoing.on("error", reject);
  });

  outgoing.end();
  await responded;
}

type Head = Pick<IncomingMessage, "statusCode" | "statusMessage" | "rawHeaders">;

const pickStatus = ({ statusCode, statusMessage }: Head) => ({ statusCode, statusMessage });

const toHeaderPairs = (rawHeaders: readonly string[]): [string, string][] =>
  zip(
    rawHeaders.filter((_, at) => at % 2 === 0),
    rawHeaders.filter((_, at) => at % 2 === 1),
  );

/** Returns the status line and headers of a response, unchanged. */
function rawHead({ statusCode, statusMessage, rawHeaders }: Head): string {
  const lines = [
    `HTTP/1.1 ${statusCode} ${statusMessage}`,
    ...toHeaderPairs(rawHeaders).map(([name, value]) => `${name}: ${value}`),
  ];
  return `${lines.join("\r\n")}\r\n\r\n`;
}

/** The time one side has to read its remaining data after the other has disconnected. */
const LINGER_MS = 10_000;

/**
 * Copies bytes between two connections. When one closes, the other is closed after it has received
 * everything.
 */
export function join(a: Duplex, b: Duplex): void {
  for (const [from, to] of [
    [a, b],
    [b, a],
  ] as const) {
    from.pipe(to);
    from.on("error", () => to.destroy());
    from.on("close", () => {
      if (!from.readableEnded) return void to.destroy();
      to.end();
      // Closing a connection that has unread data resets it, and the other side would lose data
      // that it hasn't read yet.
      to.unpipe(from).resume();
      if (to instanceof Socket) to.setTimeout(LINGER_MS, () => to.destroy());
    });
  }
}
