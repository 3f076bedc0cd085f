import { createSocket, type RemoteInfo, type Socket as UdpSocket } from "node:dgram";
import { connect, isIPv6 } from "node:net";
import { type Clock, dnsFailure, type Logger } from "@flotilla/base";
import type { Backend } from "./backends.ts";

/** Most questions that may wait for an answer at the same time. Further ones are dropped, as a full UDP buffer would do. */
const PENDING_MAX = 256;
const TIMEOUT_MS = 6000;
const HEADER_BYTES = 2;

/**
 * Lets the cluster resolve names outside of it. It receives DNS questions over UDP inside of the cluster's network and sends
 * each to a unix socket on which flotillad listens, since unix sockets also connect processes in different network
 * namespaces. On that socket a message has the framing of DNS over TCP (RFC 1035, section 4.2.2).
 */
export async function serveDnsGate(clock: Clock, log: Logger, listen: Backend, socketPath: string): Promise<UdpSocket> {
  const udp = createSocket(isIPv6(listen.host) ? "udp6" : "udp4");
  let pending = 0;
  udp.on("message", (question, from) => {
    // A raw socket can send from port 0, but `send` throws if it is asked to reply there.
    if (from.port === 0 || pending >= PENDING_MAX) return;
    pending++;
    ask(clock, socketPath, question)
      .then(
        (answer) => reply(udp, answer, from),
        (error) => {
          log.debug("no answer from outside", { error });
          reply(udp, dnsFailure(question), from);
        },
      )
      .finally(() => pending--);
  });
  udp.on("error", (error) => log.error("DNS gate failed", { error }));
  await new Promise<void>((resolve) => udp.bind(listen.port, listen.host, resolve));
  return udp;
}

function reply(udp: UdpSocket, answer: Uint8Array, to: RemoteInfo): void {
  udp.send(answer, to.port, to.address, () => {});
}

function ask(clock: Clock, path: string, question: Buffer): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const socket = connect(path);
    const timer = clock.setTimeout(() => socket.destroy(new Error("no answer in time")), TIMEOUT_MS);
    const header = Buffer.alloc(HEADER_BYTES);
    header.writeUInt16BE(question.length);
    socket.write(Buffer.concat([header, question]));
    let seen = Buffer.alloc(0);
    socket.on("data", (chunk: Buffer) => {
      seen = Buffer.concat([seen, chunk]);
      if (seen.length < HEADER_BYTES || seen.length < HEADER_BYTES + seen.readUInt16BE(0)) return;
      resolve(seen.subarray(HEADER_BYTES, HEADER_BYTES + seen.readUInt16BE(0)));
      socket.destroy();
    });
    socket.on("error", reject);
    socket.on("close", () => {
      timer.cancel();
      reject(new Error("closed without an answer"));
    });
  });
}
