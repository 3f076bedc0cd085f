// Deletes entries of the connection tracking table over netlink, so that hosts don't need the
// conntrack program. The constants are those of linux/netfilter/nfnetlink_conntrack.h.
import { closeSync, read, writeSync } from "node:fs";
import { promisify } from "node:util";
import { formatIp, hasErrorCode } from "@flotilla/base";
import { errnoException, socket } from "./syscalls.ts";

const AF_UNSPEC = 0;
const AF_NETLINK = 16;
const SOCK_RAW = 3;
const SOCK_CLOEXEC = 0x80000;
const NETLINK_NETFILTER = 12;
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
const CTA_TUPLE_IP = 1;
const CTA_TUPLE_PROTO = 2;
const CTA_PROTO_NUM = 1;
/** The attributes of a tuple's two ends. */
const SOURCE = { ipv4: 1, ipv6: 3, port: 2 };
const DESTINATION = { ipv4: 2, ipv6: 4, port: 3 };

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
      const destination = parseUdpAddress(findAttribute(attributes, CTA_TUPLE_ORIG), DESTINATION);
      const translated = parseUdpAddress(findAttribute(attributes, CTA_TUPLE_REPLY), SOURCE);
      if (destination && translated && matches({ destination, translated }))
        entries.push(Buffer.from(entry));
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
    if ((attributes.readUInt16LE(at + 2) & NLA_TYPE_MASK) === type)
      return attributes.subarray(at + 4, at + attributes.readUInt16LE(at));
  }
  return undefined;
}

/** Returns undefined for other protocols. */
function parseUdpAddress(tuple: Buffer | undefined, end: typeof SOURCE): Address | undefined {
  const protocol = findAttribute(tuple, CTA_TUPLE_PROTO);
  if (findAttribute(protocol, CTA_PROTO_NUM)?.[0] !== IPPROTO_UDP) return undefined;

  const addresses = findAttribute(tuple, CTA_TUPLE_IP);
  const ip = findAttribute(addresses, end.ipv4) ?? findAttribute(addresses, end.ipv6);
  const port = findAttribute(protocol, end.port);
  if (!ip || !port) return undefined;

  const value = BigInt(`0x${ip.toString("hex")}`);
  return { host: formatIp({ bits: ip.length === 4 ? 32 : 128, value }), port: port.readUInt16BE() };
}
