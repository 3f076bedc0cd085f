// Options and state of TCP sockets that Node.js has no API for; see tcp(7).
import { declare } from "./syscalls.ts";

const setsockopt = declare("int", "setsockopt", ["int", "int", "int", "void *", "unsigned int"]);
const getsockopt = declare("int", "getsockopt", ["int", "int", "int", "void *", "void *"]);

/** The level and the number of each option. */
const OPTIONS = {
  SO_KEEPALIVE: [1, 9],
  SO_DOMAIN: [1, 39],
  IP_MINTTL: [0, 21],
  IPV6_MINHOPCOUNT: [41, 73],
  TCP_KEEPIDLE: [6, 4],
  TCP_KEEPINTVL: [6, 5],
  TCP_KEEPCNT: [6, 6],
  TCP_INFO: [6, 11],
  TCP_USER_TIMEOUT: [6, 18],
  TCP_REPAIR: [6, 19],
} as const;

const AF_INET6 = 10;
const TCP_CLOSE = 7;
const MAX_TTL = 255;

/** Sets an option whose value is an integer; see setsockopt(2). */
export function setSocketOption(fd: number, name: keyof typeof OPTIONS, value: number): void {
  setsockopt(fd, ...OPTIONS[name], Int32Array.of(value), Int32Array.BYTES_PER_ELEMENT);
}

function getSocketOption(fd: number, name: keyof typeof OPTIONS, bytes: number): Buffer {
  const value = Buffer.alloc(bytes);
  getsockopt(fd, ...OPTIONS[name], value, Uint32Array.of(bytes));
  return value;
}

/**
 * Makes the kernel drop a socket's incoming packets without any response, or accept them again. It
 * does so by demanding a TTL that no routed packet has (RFC 5082).
 */
export function setDropIncoming(fd: number, drop: boolean): void {
  const isIPv6 = getSocketOption(fd, "SO_DOMAIN", 4).readInt32LE() === AF_INET6;
  setSocketOption(fd, isIPv6 ? "IPV6_MINHOPCOUNT" : "IP_MINTTL", drop ? MAX_TTL : 0);
}

export interface TcpInfo {
  isClosed: boolean;
  /** The number of consecutive retransmissions or probes without a response. */
  unanswered: number;
  /** Whether the peer has yet to acknowledge something that was written. */
  hasPendingData: boolean;
  sinceLastAckMs: number;
  roundTripMs: number;
}

/** Reads some fields of a socket's `struct tcp_info`. */
export function getTcpInfo(fd: number): TcpInfo {
  const info = getSocketOption(fd, "TCP_INFO", 148);
  return {
    isClosed: info.readUInt8(0) === TCP_CLOSE,
    unanswered: Math.max(info.readUInt8(2), info.readUInt8(3)), // retransmits, probes
    hasPendingData: info.readUInt32LE(24) + info.readUInt32LE(144) > 0, // unacked, notsent_bytes
    sinceLastAckMs: info.readUInt32LE(56),
    roundTripMs: info.readUInt32LE(68) / 1000,
  };
}
