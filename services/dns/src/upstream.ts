import dgram from "node:dgram";
import net from "node:net";
import tls from "node:tls";
import type { Clock } from "@flotilla/base";
import { splitServer } from "./resolv-conf.ts";

export type Transport = "udp" | "tcp";

/**
 * Sends one query to one server. Rejects on failure or after `limitMs`. A server such as
 * "tls://9.9.9.9:853" is queried over TLS, and needs a certificate for its address or for
 * `tlsName`.
 */
export type Exchange = (
  server: string,
  query: Buffer,
  transport: Transport,
  limitMs: number,
  tlsName?: string,
) => Promise<Buffer>;

/** Timeout for one server's reply. */
const READ_TIMEOUT_MS = 2_000;

/**
 * Sends queries over the network. Each one has its own socket, and thus its own source port, which
 * makes replies hard to spoof.
 */
export function createExchange(clock: Clock): Exchange {
  return (server, query, transport, limitMs, tlsName) =>
    new Promise((resolve, reject) => {
      const secure = server.startsWith("tls://");
      const { host, port } = splitServer(secure ? server.slice("tls://".length) : server);
      const timer = clock.setTimeout(
        () => finish(new Error(`${server} timed out`)),
        Math.min(limitMs, READ_TIMEOUT_MS),
      );
      const finish = (result: Buffer | Error) => {
        timer.cancel();
        close();
        if (result instanceof Error) {
          reject(result);
        } else {
          resolve(result);
        }
      };
      const queryTls = queryOverStream((to) => tls.connect({ ...to, servername: tlsName }));
      const close = (secure ? queryTls : transport === "udp" ? queryUdp : queryTcp)(
        host,
        port,
        query,
        finish,
      );
    });
}

type SendQuery = (
  host: string,
  port: number,
  query: Buffer,
  finish: (result: Buffer | Error) => void,
) => () => void;

const queryUdp: SendQuery = (host, port, query, finish) => {
  const socket = dgram.createSocket(net.isIPv6(host) ? "udp6" : "udp4");
  let open = true;
  socket.on("error", finish);
  socket.on("message", (reply) => {
    if (isReplyTo(reply, query)) finish(reply);
  });
  socket.connect(port, host, (error?: Error) => {
    if (!error && open) socket.send(query);
  });
  return () => {
    if (open) socket.close();
    open = false;
  };
};

const queryOverStream =
  (open: (to: { host: string; port: number }) => net.Socket): SendQuery =>
  (host, port, query, finish) => {
    const socket = open({ host, port });
    let buffered = Buffer.alloc(0);
    socket.on("error", finish);
    socket.on("close", () => finish(new Error("connection closed")));
    socket.on("data", (chunk: Buffer) => {
      buffered = Buffer.concat([buffered, chunk]);
      const size = buffered.length >= 2 ? buffered.readUInt16BE(0) : Number.POSITIVE_INFINITY;
      if (buffered.length < size + 2) return;
      const reply = buffered.subarray(2, size + 2);
      finish(isReplyTo(reply, query) ? reply : new Error("reply does not match the query"));
    });
    socket.write(frame(query));
    return () => socket.destroy();
  };

const queryTcp = queryOverStream((to) => net.connect(to));

/** Returns whether a message is a reply to the query: it must have the same id. */
function isReplyTo(reply: Buffer, query: Buffer): boolean {
  return (
    reply.length >= 12 &&
    reply.readUInt16BE(0) === query.readUInt16BE(0) &&
    (reply.readUInt8(2) & 0x80) !== 0
  );
}

/** Prefixes the message with its length, as DNS over TCP requires (RFC 1035 section 4.2.2). */
export function frame(message: Buffer): Buffer {
  const framed = Buffer.allocUnsafe(message.length + 2);
  framed.writeUInt16BE(message.length, 0);
  message.copy(framed, 2);
  return framed;
}
