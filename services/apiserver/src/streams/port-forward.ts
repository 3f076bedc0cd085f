import type { IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";
import { apiError, type ResourceDefinition } from "@flotilla/api";
import { replyToPings } from "@flotilla/base";
import { join, spdyUpgradeHeaders } from "@flotilla/streaming";
import { createWebSocketStream, type WebSocket, WebSocketServer } from "ws";
import type { ServerContext } from "../registry/context.ts";
import type { Operation } from "../registry/dispatch.ts";
import type { Call } from "../request/call.ts";
import type { Reply } from "../request/reply.ts";
import type { KubeletClient } from "./kubelet-client.ts";
import { podTarget } from "./pod-target.ts";
import { parsePorts } from "./ports.ts";

const TUNNEL = "SPDY/3.1+portforward.k8s.io";
const PROTOCOL = "portforward.k8s.io";

/**
 * Maximum size of a message, as for exec. Clients send a message for each SPDY frame, which has at
 * most 16 MiB.
 */
const MAX_MESSAGE_BYTES = 32 * 1024 * 1024;

const tunnels = new WebSocketServer({
  noServer: true,
  autoPong: false,
  maxPayload: MAX_MESSAGE_BYTES,
  perMessageDeflate: false,
});
// The protocol's name contains a slash, which the WebSocket library fails to parse. So acceptTunnel
// removes the header from the request, and this adds it to the response.
tunnels.on("headers", (headers) => headers.push(`Sec-WebSocket-Protocol: ${TUNNEL}`));

/**
 * Handles pods/NAME/portforward. SPDY connections, and WebSockets with a channel for each port, are
 * forwarded to the kubelet unchanged. If a WebSocket contains a SPDY connection, only the SPDY data
 * is forwarded.
 */
export function portForwardOperation(kubelets: KubeletClient): Operation {
  return async (ctx: ServerContext, call: Call, def: ResourceDefinition): Promise<Reply> => {
    const { pod, node } = await podTarget(ctx, call, def);
    if (pod.status?.phase !== "Running") {
      throw apiError(
        "BadRequest",
        `unable to forward port because pod is not running. Current status=${pod.status?.phase}`,
      );
    }

    const path = `/portForward/${encodeURIComponent(call.info.namespace)}/${encodeURIComponent(call.info.name)}`;
    return {
      type: "upgrade",
      async handle(request, socket, head) {
        if ((request.headers["sec-websocket-protocol"] ?? "").includes(TUNNEL)) {
          const kubelet = await kubelets.upgrade(node, {
            method: "POST",
            path,
            headers: spdyUpgradeHeaders([PROTOCOL]),
          });
          if (kubelet.head.length > 0) kubelet.socket.unshift(kubelet.head);
          return join(await acceptTunnel(request, socket, head), kubelet.socket);
        }

        // The channels of a WebSocket have no port numbers, so the kubelet gets the ports in the
        // query.
        const isWebSocket = request.headers.upgrade?.toLowerCase() === "websocket";
        const query = isWebSocket
          ? `?${parsePorts(call.query)
              .map((port) => `port=${port}`)
              .join("&")}`
          : "";
        return kubelets.passUpgrade(node, path + query, request, socket, head);
      },
    };
  };
}

async function acceptTunnel(
  request: IncomingMessage,
  socket: Duplex,
  head: Buffer,
): Promise<Duplex> {
  delete request.headers["sec-websocket-protocol"];
  const connection = await new Promise<WebSocket>((resolve) =>
    tunnels.handleUpgrade(request, socket, head, resolve),
  );
  replyToPings(connection);
  return createWebSocketStream(connection, {});
}
