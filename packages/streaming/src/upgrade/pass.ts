import type { ClientRequest, IncomingMessage } from "node:http";
import { Socket } from "node:net";
import type { Duplex } from "node:stream";
import { pipeline } from "node:stream/promises";

/** Headers that belong to a single connection, so a proxy doesn't pass them on (RFC 9110, section 7.6.1). */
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
 * Connects a client that asks for another protocol with a server that is asked for the same. If the server agrees, the bytes
 * are copied in both directions without being read, as fast as the slower side allows. If it refuses, the client gets its
 * answer. Resolves once the client has been answered.
 * @param outgoing the request to the server
 * @throws Error if the server can't be reached
 */
export async function passUpgrade(outgoing: ClientRequest, socket: Duplex, head: Buffer): Promise<void> {
  const answered = new Promise<void>((resolve, reject) => {
    outgoing.on("upgrade", (answer: IncomingMessage, other: Duplex, first: Buffer) => {
      socket.write(rawHead(answer));
      if (first.length > 0) socket.write(first);
      if (head.length > 0) other.write(head);
      join(socket, other);
      resolve();
    });
    outgoing.on("response", (answer: IncomingMessage) => {
      // Node has removed the body's chunked encoding. Without it the end of the connection marks the end of the body.
      const kept = pairsOf(answer.rawHeaders).filter(([name]) => !HOP_BY_HOP.has(name.toLowerCase()));
      socket.write(rawHead({ ...statusOf(answer), rawHeaders: [...kept.flat(), "Connection", "close"] }));
      // It fails only if one side disconnects, and has then destroyed both.
      pipeline(answer, socket).catch(() => {});
      resolve();
    });
    outgoing.on("error", reject);
  });
  outgoing.end();
  await answered;
}

type Head = Pick<IncomingMessage, "statusCode" | "statusMessage" | "rawHeaders">;

const statusOf = ({ statusCode, statusMessage }: Head) => ({ statusCode, statusMessage });

const pairsOf = (rawHeaders: readonly string[]): [string, string][] =>
  rawHeaders.flatMap((name, at) => (at % 2 === 0 ? [[name, rawHeaders[at + 1]!] as [string, string]] : []));

/** The status line and the headers of an answer, unchanged. */
function rawHead({ statusCode, statusMessage, rawHeaders }: Head): string {
  const lines = [`HTTP/1.1 ${statusCode} ${statusMessage}`, ...pairsOf(rawHeaders).map(([name, value]) => `${name}: ${value}`)];
  return `${lines.join("\r\n")}\r\n\r\n`;
}

/** Time that one side has to read the rest of its data after the other side has gone. */
const LINGER_MS = 10_000;

/** Copies bytes between two connections. When one ends, the other ends as well, after it has received everything. */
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
      // Closing a connection that has unread data resets it, and the other side would lose data that it hasn't read yet.
      to.unpipe(from).resume();
      if (to instanceof Socket) to.setTimeout(LINGER_MS, () => to.destroy());
    });
  }
}
