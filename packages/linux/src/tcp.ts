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

/** The byte offsets of fields in `struct tcp_info`, without their prefix `tcpi_`. */
const TCP_INFO_OFFSETS = {
  state: 0,
  retransmits: 2,
  probes: 3,
  unacked: 24,
  lastAckRecv: 56,
  rtt: 68,
  notsentBytes: 144,
};
/** The size of `struct tcp_info` up to the end of the last field above. */
const TCP_INFO_BYTES = 148;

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
  const domain = getSocketOption(fd, "SO_DOMAIN", Int32Array.BYTES_PER_ELEMENT).readInt32LE();
  const isIPv6 = domain === AF_INET6;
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
  const info = getSocketOption(fd, "TCP_INFO", TCP_INFO_BYTES);
  const { state, retransmits, probes, unacked, lastAckRecv, rtt, notsentBytes } = TCP_INFO_OFFSETS;
  return {
    isClosed: info.readUInt8(state) === TCP_CLOSE,
    unanswered: Math.max(info.readUInt8(retransmits), info.readUInt8(probes)),
    hasPendingData: info.readUInt32LE(unacked) + info.readUInt32LE(notsentBytes) > 0,
    sinceLastAckMs: info.readUInt32LE(lastAckRecv),
    roundTripMs: info.readUInt32LE(rtt) / 1000, // the kernel reports microseconds
  };
}
