// Watches and deletes entries of the connection tracking table over netlink, so that hosts don't
// need the conntrack program. The constants come from linux/netfilter/nfnetlink_conntrack.h.
import { closeSync, read, readSync, writeSync } from "node:fs";
import { promisify } from "node:util";
import { formatIp, hasErrorCode } from "@flotilla/base";
import { declare, errnoException, socket } from "./syscalls.ts";

const AF_UNSPEC = 0;
const AF_NETLINK = 16;
const SOCK_RAW = 3;
const SOCK_CLOEXEC = 0x80000;
const SOCK_NONBLOCK = 0x800;
const SOL_SOCKET = 1;
const SO_RCVBUF = 8;
const NETLINK_NETFILTER = 12;
const IPPROTO_TCP = 6;
const IPPROTO_UDP = 17;

const NLMSG_ERROR = 2;
const NLMSG_DONE = 3;
const NLA_TYPE_MASK = 0x3fff;
const HEADER_BYTES = 16;
/** The kernel's datagrams are never larger. */
const MAX_DATAGRAM_BYTES = 32_768;
/** A message's body begins with `struct nfgenmsg`, whose first byte is the address family. */
const NFGENMSG_BYTES = 4;

const LIST = { type: 0x101, flags: 0x301 }; // IPCTNL_MSG_CT_GET, NLM_F_REQUEST | NLM_F_DUMP
const DELETE = { type: 0x102, flags: 0x5 }; // IPCTNL_MSG_CT_DELETE, NLM_F_REQUEST | NLM_F_ACK

const CTA_TUPLE_ORIG = 1;
const CTA_TUPLE_REPLY = 2;
const CTA_PROTOINFO = 4;
const CTA_PROTOINFO_TCP = 1;
const CTA_PROTOINFO_TCP_STATE = 1;
const CTA_PROTOINFO_TCP_FLAGS_REPLY = 5;
const CTA_TUPLE_IP = 1;
const CTA_TUPLE_PROTO = 2;
const CTA_PROTO_NUM = 1;
/** The attributes of a tuple's two ends. */
const SOURCE = { ipv4: 1, ipv6: 3, port: 2 };
const DESTINATION = { ipv4: 2, ipv6: 4, port: 3 };

/** NFNLGRP_CONNTRACK_NEW and NFNLGRP_CONNTRACK_UPDATE, as a bit mask. */
const EVENT_GROUPS = 0b11;
/** The kernel lowers it to net.core.rmem_max. An event takes about a kilobyte. */
const EVENT_BUFFER_BYTES = 4 * 2 ** 20;
/** The values of the kernel's `enum tcp_conntrack`. */
const TCP_STATE = { synSent: 1, synReceived: 2, finWait: 4, close: 8 };
/** IP_CT_TCP_FLAG_CLOSE_INIT: this side has sent the first FIN. */
const CLOSE_INIT = 0x04;

const bind = declare("int", "bind", ["int", "void *", "unsigned int"]);
const setsockopt = declare("int", "setsockopt", ["int", "int", "int", "void *", "unsigned int"]);

interface Address {
  host: string;
  port: number;
}

export interface UdpFlow {
  /** Where the client sends its datagrams. */
  destination: Address;
  /** Where they arrive. Without DNAT, it equals `destination`. */
  translated: Address;
}

/**
 * Deletes the matching UDP entries of this network namespace, in both IP families.
 * @throws Error without CAP_NET_ADMIN, or if the kernel lacks nf_conntrack_netlink
 */
export async function deleteUdpFlows(matches: (flow: UdpFlow) => boolean): Promise<void> {
  const fd = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_NETFILTER);
  try {
    const entries: Buffer[] = [];
    await request(fd, LIST, Buffer.of(AF_UNSPEC, 0, 0, 0), (entry) => {
      const attributes = entry.subarray(NFGENMSG_BYTES);
      const destination = parseAddress(attributes, IPPROTO_UDP, CTA_TUPLE_ORIG, DESTINATION);
      const translated = parseAddress(attributes, IPPROTO_UDP, CTA_TUPLE_REPLY, SOURCE);
      if (destination && translated && matches({ destination, translated })) {
        entries.push(Buffer.from(entry));
      }
    });

    // An entry as it was listed identifies itself, by its tuple, zone and ID.
    for (const entry of entries) {
      await request(fd, DELETE, entry).catch((error) => {
        if (!hasErrorCode(error, "ENOENT")) throw error;
      });
    }
  } finally {
    closeSync(fd);
  }
}

export interface TcpEvent {
  /** "opened" is the first SYN, and "accepted" the response to it. Either side may have reset. */
  type: "opened" | "accepted" | "closedByClient" | "closedByServer" | "reset";
  client: Address;
  /** What the client has connected to. */
  destination: Address;
  /** Where the connection arrives. Without DNAT, it equals `destination`. */
  server: Address;
}

export interface TcpEventQueue {
  /**
   * Returns the events since the last call, without waiting.
   * @param limit the rest stays in the kernel's buffer
   */
  read(limit: number): { events: TcpEvent[]; hasOverflowed: boolean };
  close(): void;
}

/**
 * Subscribes to the TCP connections that are opened through this network namespace from now on.
 * The kernel only tracks them while the namespace has rules that need it, such as those for NAT.
 * @throws Error without CAP_NET_ADMIN
 */
export function watchTcpConnections(): TcpEventQueue {
  const fd = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, NETLINK_NETFILTER);
  try {
    const size = Int32Array.of(EVENT_BUFFER_BYTES);
    setsockopt(fd, SOL_SOCKET, SO_RCVBUF, size, size.byteLength);
    const address = Uint32Array.of(AF_NETLINK, 0, EVENT_GROUPS); // struct sockaddr_nl
    bind(fd, address, address.byteLength);
  } catch (error) {
    closeSync(fd);
    throw error;
  }

  const buffer = Buffer.allocUnsafe(MAX_DATAGRAM_BYTES);
  return {
    read(limit) {
      const events: TcpEvent[] = [];
      let hasOverflowed = false;
      for (let i = 0; i < limit; i++) {
        try {
          // Each event is a datagram of its own.
          const bytes = readSync(fd, buffer);
          const event = parseTcpEvent(buffer.subarray(HEADER_BYTES + NFGENMSG_BYTES, bytes));
          if (event) events.push(event);
        } catch (error) {
          if (hasErrorCode(error, "EAGAIN")) break;
          if (!hasErrorCode(error, "ENOBUFS")) throw error;
          hasOverflowed = true;
        }
      }
      return { events, hasOverflowed };
    },
    close: () => closeSync(fd),
  };
}

function parseTcpEvent(attributes: Buffer): TcpEvent | undefined {
  const tcp = findAttribute(findAttribute(attributes, CTA_PROTOINFO), CTA_PROTOINFO_TCP);
  const replyFlags = findAttribute(tcp, CTA_PROTOINFO_TCP_FLAGS_REPLY)?.[0] ?? 0;
  const types: Record<number, TcpEvent["type"]> = {
    [TCP_STATE.synSent]: "opened",
    [TCP_STATE.synReceived]: "accepted",
    [TCP_STATE.finWait]: replyFlags & CLOSE_INIT ? "closedByServer" : "closedByClient",
    [TCP_STATE.close]: "reset",
  };
  const type = types[findAttribute(tcp, CTA_PROTOINFO_TCP_STATE)?.[0] ?? 0];
  if (!type) return undefined;

  const client = parseAddress(attributes, IPPROTO_TCP, CTA_TUPLE_ORIG, SOURCE);
  const destination = parseAddress(attributes, IPPROTO_TCP, CTA_TUPLE_ORIG, DESTINATION);
  const server = parseAddress(attributes, IPPROTO_TCP, CTA_TUPLE_REPLY, SOURCE);
  return client && destination && server && { type, client, destination, server };
}

/** @param onMessage gets the body of each response, which is only valid during the call */
async function request(
  fd: number,
  { type, flags }: typeof LIST,
  body: Buffer,
  onMessage?: (body: Buffer) => void,
): Promise<void> {
  const header = Buffer.alloc(HEADER_BYTES);
  header.writeUInt32LE(HEADER_BYTES + body.length, 0);
  header.writeUInt16LE(type, 4);
  header.writeUInt16LE(flags, 6);
  writeSync(fd, Buffer.concat([header, body]));

  const buffer = Buffer.allocUnsafe(MAX_DATAGRAM_BYTES);
  for (;;) {
    const { bytesRead } = await promisify(read)(fd, buffer, 0, buffer.length, null);
    for (let at = 0; at < bytesRead; at += align(buffer.readUInt32LE(at))) {
      const response = buffer.subarray(at + HEADER_BYTES, at + buffer.readUInt32LE(at));
      if ([NLMSG_ERROR, NLMSG_DONE].includes(buffer.readUInt16LE(at + 4))) {
        if (response.readInt32LE() < 0) throw errnoException("conntrack", response.readInt32LE());
        return;
      }
      onMessage?.(response);
    }
  }
}

const align = (bytes: number): number => (bytes + 3) & ~3;

function findAttribute(attributes: Buffer | undefined, type: number): Buffer | undefined {
  for (let at = 0; attributes && at < attributes.length; at += align(attributes.readUInt16LE(at))) {
    if ((attributes.readUInt16LE(at + 2) & NLA_TYPE_MASK) === type) {
      return attributes.subarray(at + 4, at + attributes.readUInt16LE(at));
    }
  }
  return undefined;
}

/** Returns undefined for other protocols. */
function parseAddress(
  entry: Buffer,
  protocolNumber: number,
  direction: typeof CTA_TUPLE_ORIG | typeof CTA_TUPLE_REPLY,
  end: typeof SOURCE,
): Address | undefined {
  const tuple = findAttribute(entry, direction);
  const protocol = findAttribute(tuple, CTA_TUPLE_PROTO);
  if (findAttribute(protocol, CTA_PROTO_NUM)?.[0] !== protocolNumber) return undefined;

  const addresses = findAttribute(tuple, CTA_TUPLE_IP);
  const ip = findAttribute(addresses, end.ipv4) ?? findAttribute(addresses, end.ipv6);
  const port = findAttribute(protocol, end.port);
  if (!ip || !port) return undefined;

  const value = BigInt(`0x${ip.toString("hex")}`);
  return { host: formatIp({ bits: ip.length === 4 ? 32 : 128, value }), port: port.readUInt16BE() };
}
