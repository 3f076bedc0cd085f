import type { IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";
import { UpgradeError } from "../upgrade/error.ts";

const HEADER = "X-Stream-Protocol-Version";

/**
 * Negotiates the first protocol in the client's list that this server supports.
 * @param fallback the protocol for clients that name none
 * @throws UpgradeError if there is no common protocol
 */
export function negotiateProtocol(
  request: IncomingMessage,
  known: readonly string[],
  fallback: string,
): string {
  const offered = String(request.headers[HEADER.toLowerCase()] ?? "")
    .split(",")
    .map((protocol) => protocol.trim())
    .filter((protocol) => protocol !== "");
  if (offered.length === 0) return fallback;
  const agreed = offered.find((protocol) => known.includes(protocol));
  if (agreed) return agreed;
  const lists = `client supports [${offered.join(" ")}], server accepts [${known.join(" ")}]`;
  throw new UpgradeError(403, `unable to upgrade: unable to negotiate protocol: ${lists}`);
}

export function switchToSpdy(socket: Duplex, protocol: string): void {
  socket.write(
    `HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: SPDY/3.1\r\n${HEADER}: ${protocol}\r\n\r\n`,
  );
}

/** Returns the request headers for a SPDY upgrade. */
export const spdyUpgradeHeaders = (protocols: readonly string[]): Record<string, string> => ({
  Connection: "Upgrade",
  Upgrade: "SPDY/3.1",
  [HEADER]: protocols.join(", "),
});
