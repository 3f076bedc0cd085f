import dgram from "node:dgram";
import net from "node:net";
import type { Duplex } from "node:stream";
import { type Clock, ConnectionLimiter, type Logger } from "@flotilla/base";
import type { Handler } from "./handler.ts";
import { frame } from "./upstream.ts";
import { MAX_QUERY_BYTES } from "./wire.ts";

/**
 * Maximum number of concurrent TCP connections, and their idle timeout (RFC 7766 section 6.2.3).
 */
const TCP_LIMIT = 512;
const TCP_IDLE_MS = 10_000;
/** Maximum number of in-flight queries per connection. */
const MAX_TCP_PENDING = 4;

/**
 * Number of SO_REUSEPORT sockets, across which the kernel distributes clients. By default a socket
 * buffers only about 250 queries, which is 25 ms at 10,000 per second. On a busy node this process
 * may stall for longer.
 */
const UDP_SOCKETS = 8;

export interface DnsServer {
  close(): Promise<void>;
  port: number;
}

/**
 * Attempts to find a port that is free for both UDP and TCP, when the port is 0 and the kernel
 * chooses it.
 */
const FREE_PORT_TRIES = 10;

/**
 * Listens on one address over UDP and TCP. With port 0 the kernel chooses one. Rejects with Node's
 * system error.
 */
export async function listen(
  handler: Handler,
  address: string,
  port: number,
  deps: { clock: Clock; log: Logger },
  tries = FREE_PORT_TRIES,
): Promise<DnsServer> {
  const family = net.isIPv6(address) ? "2" : "1";

  const receive = (socket: dgram.Socket) => {
    socket.on("error", (error) => deps.log.warn("datagram socket failed", { error }));
    socket.on("message", (message, from) => {
      // A raw socket can send from this port, but nothing can be sent to it.
      if (from.port === 0) return;
      handler(message, "udp", family)
        .then((reply) => {
          if (reply) socket.send(reply, from.port, from.address);
        })
        .catch((error) => deps.log.error("query failed", { error }));
    });
  };

  const first = await bindUdp(address, port);
  const udp = [first];
  const actual = first.address().port;
  while (udp.length < UDP_SOCKETS) udp.push(await bindUdp(address, actual));
  for (const socket of udp) receive(socket);

  const streams = new Set<net.Socket>();
  const tcp = net.createServer((socket) => {
    streams.add(socket);
    socket.on("close", () => streams.delete(socket));
    serveStream(socket, socket.remoteFamily === "IPv6" ? "2" : "1", handler, deps);
  });
  new ConnectionLimiter(tcp, undefined, { maxUnauthenticated: TCP_LIMIT });

  try {
    await new Promise<void>((resolve, reject) => {
      tcp.once("error", reject);
      tcp.listen({ host: address, port: actual, exclusive: true }, () => resolve());
    });
  } catch (error) {
    for (const socket of udp) socket.close();
    if (port === 0 && tries > 1 && (error as NodeJS.ErrnoException).code === "EADDRINUSE") {
      return listen(handler, address, port, deps, tries - 1);
    }
    throw error;
  }

  return {
    port: actual,
    close: () =>
      new Promise((resolve) => {
        for (const socket of udp) socket.close();
        tcp.close(() => resolve());
        for (const socket of streams) socket.destroy();
      }),
  };
}

async function bindUdp(address: string, port: number): Promise<dgram.Socket> {
  const type = net.isIPv6(address) ? "udp6" : "udp4";
  const socket = dgram.createSocket({
    type,
    recvBufferSize: 1 << 20,
    reusePort: true,
    lookup: lookupIpLiteral,
  });
  await new Promise<void>((resolve, reject) => {
    socket.once("error", reject);
    socket.bind({ address, port }, () => {
      socket.removeListener("error", reject);
      resolve();
    });
  });
  return socket;
}

/**
 * Replaces Node's hostname lookup. Clients are always IP addresses, for which the lookup costs more
 * than the query.
 */
function lookupIpLiteral(
  host: string,
  _options: unknown,
  callback: (error: null, address: string, family: number) => void,
): void {
  callback(null, host, net.isIPv6(host) ? 6 : 4);
}

/**
 * Serves the queries of a TCP connection. Reading pauses while MAX_TCP_PENDING replies are in
 * flight or unsent, and the connection is closed after TCP_IDLE_MS without a complete query. This
 * bounds what a client that never reads, or sends byte by byte, can hold.
 */
export function serveStream(
  socket: Duplex,
  family: "1" | "2",
  handler: Handler,
  { clock, log }: { clock: Clock; log: Logger },
): void {
  let buffered: Buffer = Buffer.alloc(0);
  let pending = 0;
  const closeWhenIdle = () => clock.setTimeout(() => socket.destroy(), TCP_IDLE_MS);
  let idle = closeWhenIdle();

  const answer = async (message: Buffer) => {
    const reply = await handler(message, "tcp", family);
    if (reply && socket.writable) await new Promise((sent) => socket.write(frame(reply), sent));
  };

  const readQueries = () => {
    while (!socket.destroyed && pending < MAX_TCP_PENDING && buffered.length >= 2) {
      const size = buffered.readUInt16BE(0);
      if (size > MAX_QUERY_BYTES) return void socket.destroy();
      if (buffered.length < 2 + size) break;

      const message = buffered.subarray(2, 2 + size);
      buffered = buffered.subarray(2 + size);

      idle.cancel();
      idle = closeWhenIdle();

      pending++;
      answer(message)
        .catch((error) => log.error("query failed", { error }))
        .finally(() => {
          pending--;
          readQueries();
        });
    }

    if (pending < MAX_TCP_PENDING) {
      socket.resume();
    } else {
      socket.pause();
    }
  };

  socket.on("error", () => socket.destroy());
  socket.on("close", () => idle.cancel());
  socket.on("data", (chunk: Buffer) => {
    buffered = buffered.length === 0 ? chunk : Buffer.concat([buffered, chunk]);
    readQueries();
  });
}
