import type { IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";
import { type Channels, CLOSE, channelServer, UpgradeError } from "@flotilla/streaming";
import { forwardSpdyPorts } from "./spdy-port-forward.ts";

/** The target of a port-forward. */
export interface PortForwardTarget {
  pod: string;
  /**
   * The ports that were named in the CRI call. Connections by WebSocket use these, since they can't
   * name any themselves.
   */
  ports: number[];
  dial(port: number): Promise<Duplex>;
}

export const forwardingError = ({ pod }: PortForwardTarget, port: number, reason: string): string =>
  `error forwarding port ${port} to pod ${pod}: ${reason}`;

const V5 = "v5.channel.k8s.io";
const accept = channelServer([V5, "v4.channel.k8s.io", "v4.base64.channel.k8s.io"]);

/**
 * Serves port-forward over SPDY or WebSocket.
 * @throws UpgradeError if the client requests neither
 */
export async function servePortForward(
  request: IncomingMessage,
  socket: Duplex,
  head: Buffer,
  target: PortForwardTarget,
): Promise<void> {
  const upgrade = (request.headers.upgrade ?? "").toLowerCase();
  if (upgrade === "spdy/3.1") return forwardSpdyPorts(request, socket, head, target);
  if (upgrade !== "websocket") {
    throw new UpgradeError(400, `unable to upgrade: ${upgrade || "no protocol"} is not supported`);
  }
  await forwardByChannels(await accept(request, socket, head), target);
}

/**
 * Forwards ports over a WebSocket. The n-th port (from 0) has the data channel 2n and the error
 * channel 2n+1. The server's first message on each channel is the port as a little-endian uint16.
 * With protocol v5 either side can close one direction of a channel by the message
 * `[255, channel]`. Example for the ports 80 and 443:
 *
 *   channel 0: data of 80     channel 1: errors of 80
 *   channel 2: data of 443    channel 3: errors of 443
 */
async function forwardByChannels(channels: Channels, target: PortForwardTarget): Promise<void> {
  const connections = new Map<number, Duplex>();
  let closed = false;
  channels.onClose(() => {
    closed = true;
    for (const connection of connections.values()) connection.destroy();
  });

  const open = async (port: number, index: number): Promise<void> => {
    for (const channel of [2 * index, 2 * index + 1]) {
      channels.send(channel, Buffer.of(port & 0xff, port >> 8));
    }
    const connection = await target.dial(port).catch((error: Error) => {
      channels.send(2 * index + 1, Buffer.from(forwardingError(target, port, error.message)));
    });
    if (!connection) return;
    connection.on("error", () => {});
    if (closed) return void connection.destroy();
    connections.set(2 * index, connection);
  };

  await Promise.all(target.ports.map(open));

  channels.onMessage((first, data) => {
    const channel = first === CLOSE ? data[0] : first;
    const connection = channel === undefined ? undefined : connections.get(channel);
    if (!connection || connection.writableEnded || connection.destroyed) return;
    if (first === CLOSE) {
      connection.end();
    } else if (!connection.write(data)) {
      channels.pause();
      for (const event of ["drain", "close"]) connection.once(event, () => channels.resume());
    }
  });
  channels.resume();

  await Promise.all(
    [...connections].map(([channel, connection]) => pump(channels, channel, connection)),
  );
  channels.close();
}

/**
 * Copies the pod's output to a channel, no faster than the client reads. Resolves when the pod has
 * sent everything.
 */
function pump(channels: Channels, channel: number, connection: Duplex): Promise<void> {
  channels.onDrain(() => connection.resume());
  connection.on("data", (data: Buffer) => {
    if (!channels.send(channel, data)) connection.pause();
  });
  return new Promise((resolve) => {
    connection.on("end", () => {
      if (channels.protocol === V5) channels.send(CLOSE, Buffer.of(channel));
      resolve();
    });
    connection.on("close", () => resolve());
  });
}
