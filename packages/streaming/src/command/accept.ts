import type { IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";
import type { Clock } from "@flotilla/base";
import { UpgradeError } from "../upgrade/error.ts";
import type { CommandClient } from "./client.ts";
import { acceptSpdyCommand, type StreamOptions } from "./spdy.ts";
import { acceptWebSocketCommand } from "./web-socket.ts";

export type { StreamOptions } from "./spdy.ts";

/**
 * Accepts a remote command client over SPDY or WebSocket.
 * @throws UpgradeError
 */
export async function acceptCommand(
  clock: Clock,
  request: IncomingMessage,
  socket: Duplex,
  head: Buffer,
  requested: StreamOptions,
): Promise<CommandClient> {
  const upgrade = (request.headers.upgrade ?? "").toLowerCase();
  if (upgrade === "websocket") return acceptWebSocketCommand(request, socket, head);
  if (upgrade === "spdy/3.1") return acceptSpdyCommand(clock, request, socket, head, requested);
  throw new UpgradeError(400, `unable to upgrade: ${upgrade || "no protocol"} is not supported`);
}
