/**
 * Carries UDP through the relay's tunnels (`tunnel.ts`). Each client address gets its own tunnel,
 * in which every datagram is preceded by its length as two bytes in network byte order.
 */
import { createSocket, type RemoteInfo, type Socket as UdpSocket } from "node:dgram";
import { isIPv6, type Socket } from "node:net";
import { type Duplex, PassThrough } from "node:stream";
import type { Clock, Timer } from "@flotilla/base";
import { connectInside } from "./tunnel.ts";

/** The prefix of a tunnel's target that selects UDP. */
export const UDP_SCHEME = "udp://";

const HEADER_BYTES = 2;
/** A flow is closed after this time without datagrams, as conntrack does for UDP streams. */
const FLOW_IDLE_MS = 120_000;
/** At this number of flows, the least recently used one is closed. */
const MAX_FLOWS = 512;
/** Datagrams are dropped while this much is waiting for a tunnel, as with a full socket buffer. */
const MAX_BUFFERED_BYTES = 128 * 1024;

function writeDatagram(stream: Duplex, datagram: Buffer): void {
  if (!stream.writable || stream.writableLength > MAX_BUFFERED_BYTES) return;
  const header = Buffer.alloc(HEADER_BYTES);
  header.writeUInt16BE(datagram.length);
  stream.write(Buffer.concat([header, datagram]));
}

function readDatagrams(stream: Socket, handle: (datagram: Buffer) => void): void {
  let rest = Buffer.alloc(0);
  stream.on("data", (chunk: Buffer) => {
    rest = Buffer.concat([rest, chunk]);
    while (rest.length >= HEADER_BYTES) {
      const end = HEADER_BYTES + rest.readUInt16BE();
      if (rest.length < end) return;
      handle(rest.subarray(HEADER_BYTES, end));
      rest = rest.subarray(end);
    }
  });
  stream.resume();
}

const socketFor = (address: string): UdpSocket => createSocket(isIPv6(address) ? "udp6" : "udp4");

/** Ignores a send error. UDP may lose any datagram, so one that can't be sent is dropped. */
const dropOnError = () => {};

/**
 * Runs the relay's side of a tunnel. It exchanges a tunnel's datagrams with an IP address and port,
 * until the tunnel closes.
 */
export function relayDatagrams(tunnel: Socket, address: string, port: number): void {
  const udp = socketFor(address);
  udp.on("error", dropOnError);
  udp.on("message", (datagram) => writeDatagram(tunnel, datagram));
  udp.connect(port, address, (error?: Error) => {
    if (error) {
      tunnel.destroy();
    } else if (!tunnel.destroyed) {
      readDatagrams(tunnel, (datagram) => udp.send(datagram, dropOnError));
    }
  });
  tunnel.on("end", () => tunnel.destroy());
  tunnel.on("close", () => udp.close());
}

interface Flow {
  /** Holds the client's datagrams until the tunnel is open. Destroying it closes the tunnel. */
  outgoing: PassThrough;
  expiry?: Timer;
}

/**
 * Creates, on the host's side, an unbound socket that forwards datagrams to `target` (address:port)
 * in the cluster network, and their responses back. Closing it closes all of its tunnels.
 */
export function forwardDatagrams(
  clock: Clock,
  forwardSocket: string,
  listenAddress: string,
  target: string,
): UdpSocket {
  const server = socketFor(listenAddress);
  /** The flows by client address. The least recently used flow comes first. */
  const flows = new Map<string, Flow>();

  const close = (key: string, flow: Flow) => {
    if (flows.get(key) === flow) flows.delete(key);
    flow.expiry?.cancel();
    flow.outgoing.destroy();
  };

  const touch = (key: string, flow: Flow) => {
    flows.delete(key);
    flows.set(key, flow);
    flow.expiry?.cancel();
    flow.expiry = clock.setTimeout(() => close(key, flow), FLOW_IDLE_MS);
  };

  const open = (key: string, client: RemoteInfo): Flow => {
    const [oldest] = flows;
    if (oldest && flows.size >= MAX_FLOWS) close(...oldest);

    const flow: Flow = { outgoing: new PassThrough() };
    const fail = () => close(key, flow); // the client's next datagram opens another tunnel
    connectInside(forwardSocket, UDP_SCHEME + target).then((tunnel) => {
      if (flow.outgoing.destroyed) return void tunnel.destroy();
      tunnel.on("error", fail).on("end", fail);
      flow.outgoing.on("close", () => tunnel.destroy()).pipe(tunnel);
      readDatagrams(tunnel, (datagram) => {
        if (flow.outgoing.destroyed) return;
        touch(key, flow);
        server.send(datagram, client.port, client.address, dropOnError);
      });
    }, fail);
    return flow;
  };

  server.on("message", (datagram, client) => {
    // A raw socket can send from port 0, but `send` throws for that destination.
    if (client.port === 0) return;
    const key = `${client.address} ${client.port}`;
    const flow = flows.get(key) ?? open(key, client);
    touch(key, flow);
    writeDatagram(flow.outgoing, datagram);
  });
  server.on("error", dropOnError);
  server.on("close", () => {
    for (const [key, flow] of flows) close(key, flow);
  });

  return server;
}
