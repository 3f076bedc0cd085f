import type { IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";
import { ApiError } from "@flotilla/api";
import type { Clock } from "@flotilla/base";
import {
  acceptCommand,
  RELAY_PROTOCOL,
  relayCommand,
  SpdyConnection,
  type StreamOptions,
  spdyUpgradeHeaders,
} from "@flotilla/streaming";
import type { KubeletClient } from "./kubelet-client.ts";

/**
 * Only this version of the protocol can close a command's input over a WebSocket. Older kubelets
 * don't support it.
 */
const HALF_CLOSE = "v5.channel.k8s.io";

/** A command in a container, or an attachment to its first process. */
export interface RemoteCommand {
  readonly clock: Clock;
  readonly node: string;
  /** The path at the kubelet, with the command in its query. */
  readonly path: string;
  readonly requested: StreamOptions;
}

/**
 * Connects a client with a command at a kubelet. Usually the data between them is forwarded
 * unchanged, whatever the protocol. Only a WebSocket with half-close is translated to SPDY, which
 * every kubelet understands:
 *
 *   client ──SPDY or older WebSocket──────────────────────────► kubelet
 *   client ──WebSocket v5──► API server translates ──SPDY─────► kubelet
 */
export async function connectCommand(
  kubelets: Pick<KubeletClient, "passUpgrade" | "upgrade">,
  { clock, node, path, requested }: RemoteCommand,
  request: IncomingMessage,
  socket: Duplex,
  head: Buffer,
): Promise<void> {
  const offered = String(request.headers["sec-websocket-protocol"] ?? "").split(/,\s*/);
  if (!offered.includes(HALF_CLOSE)) return kubelets.passUpgrade(node, path, request, socket, head);
  const client = await acceptCommand(clock, request, socket, head, requested);
  try {
    const upgraded = await kubelets.upgrade(node, {
      method: "POST",
      path,
      headers: spdyUpgradeHeaders([RELAY_PROTOCOL]),
    });
    await relayCommand(client, new SpdyConnection(upgraded.socket, upgraded.head), requested);
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    client.finish(error.status);
  }
}
