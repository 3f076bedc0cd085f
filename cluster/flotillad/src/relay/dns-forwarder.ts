import { createSocket, type RemoteInfo, type Socket as UdpSocket } from "node:dgram";
import { connect, isIPv6 } from "node:net";
import { type Clock, dnsFailure, type Logger } from "@flotilla/base";
import type { Backend } from "./backends.ts";

/** Maximum number of queries in flight. Further ones are dropped, as with a full UDP buffer. */
const MAX_PENDING = 256;
const TIMEOUT_MS = 6000;
const HEADER_BYTES = 2;

/**
 * Lets the cluster resolve external names. Receives DNS queries over UDP in the cluster network and
 * forwards each to flotillad's Unix socket, which works across network namespaces. Messages on that
 * socket use DNS-over-TCP framing (RFC 1035, section 4.2.2).
 */
export async function serveDnsForwarder(
  clock: Clock,
  log: Logger,
  listen: Backend,
  socketPath: string,
): Promise<UdpSocket> {
  const udp = createSocket(isIPv6(listen.host) ? "udp6" : "udp4");
  let pending = 0;
  udp.on("message", (query, from) => {
    // A raw socket can send from port 0, but `send` throws for that destination port.
    if (from.port === 0 || pending >= MAX_PENDING) return;
    pending++;
    exchange(clock, socketPath, query)
      .then(
        (response) => reply(udp, response, from),
        (error) => {
          log.debug("DNS query to the host failed", { error });
          reply(udp, dnsFailure(query), from);
        },
      )
      .finally(() => pending--);
  });
  udp.on("error", (error) => log.error("DNS forwarder failed", { error }));
  await new Promise<void>((resolve) => udp.bind(listen.port, listen.host, resolve));
  return udp;
}

function reply(udp: UdpSocket, response: Uint8Array, to: RemoteInfo): void {
  udp.send(response, to.port, to.address, () => {});
}

function exchange(clock: Clock, path: string, query: Buffer): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const socket = connect(path);
    const timer = clock.setTimeout(() => socket.destroy(new Error("timed out")), TIMEOUT_MS);
    const header = Buffer.alloc(HEADER_BYTES);
    header.writeUInt16BE(query.length);
    socket.write(Buffer.concat([header, query]));
    let received = Buffer.alloc(0);
    socket.on("data", (chunk: Buffer) => {
      received = Buffer.concat([received, chunk]);
      if (
        received.length < HEADER_BYTES ||
        received.length < HEADER_BYTES + received.readUInt16BE(0)
      ) {
        return;
      }
      resolve(received.subarray(HEADER_BYTES, HEADER_BYTES + received.readUInt16BE(0)));
      socket.destroy();
    });
    socket.on("error", reject);
    socket.on("close", () => {
      timer.cancel();
      reject(new Error("closed without a response"));
    });
  });
}
