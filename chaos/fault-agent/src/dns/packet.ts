/** A DNS query and the Ethernet frame that carried it. */
export interface Query {
  frame: Buffer;
  /** The offset of the UDP header in the frame. */
  udp: number;
  message: Buffer;
}

const ETHERNET_BYTES = 14;
const UDP_BYTES = 8;
const ETHER_TYPE_OFFSET = 12;
const IPV4 = 0x0800;
const IPV6 = 0x86dd;
const IPV6_BYTES = 40;
const UDP = 17;
const MORE_FRAGMENTS_AND_OFFSET = 0x3fff;
const TTL = 64;

/**
 * Extracts the UDP payload of a frame. Returns undefined if the frame has no unfragmented UDP
 * datagram.
 */
export function readQuery(frame: Buffer): Query | undefined {
  const udp = frame.length < ETHERNET_BYTES + 20 + UDP_BYTES ? undefined : udpOffset(frame);
  if (udp === undefined || frame.length < udp + UDP_BYTES) return undefined;
  return {
    frame,
    udp,
    message: frame.subarray(udp + UDP_BYTES, udp + frame.readUInt16BE(udp + 4)),
  };
}

/**
 * Returns the offset of the UDP header. IPv6 packets with extension headers, such as fragments, are
 * not supported.
 */
function udpOffset(frame: Buffer): number | undefined {
  const type = frame.readUInt16BE(ETHER_TYPE_OFFSET);
  if (type === IPV6) {
    return frame[ETHERNET_BYTES + 6] === UDP ? ETHERNET_BYTES + IPV6_BYTES : undefined;
  }
  const isUnfragmented = (frame.readUInt16BE(ETHERNET_BYTES + 6) & MORE_FRAGMENTS_AND_OFFSET) === 0;
  if (type !== IPV4 || frame[ETHERNET_BYTES + 9] !== UDP || !isUnfragmented) return undefined;
  return ETHERNET_BYTES + (frame.readUInt8(ETHERNET_BYTES) & 15) * 4;
}

/**
 * Builds the response frame, with the queried server as its spoofed source (RFC 791, RFC 8200, RFC
 * 768).
 */
export function responseFrame({ frame, udp }: Query, message: Buffer): Buffer {
  const datagram = Buffer.alloc(UDP_BYTES + message.length);
  datagram.writeUInt16BE(frame.readUInt16BE(udp + 2), 0);
  datagram.writeUInt16BE(frame.readUInt16BE(udp), 2);
  datagram.writeUInt16BE(datagram.length, 4);
  message.copy(datagram, UDP_BYTES);
  const header = (frame.readUInt16BE(ETHER_TYPE_OFFSET) === IPV6 ? headerIPv6 : headerIPv4)(
    frame,
    datagram,
  );
  // Swap the source and destination MAC addresses.
  return Buffer.concat([
    frame.subarray(6, 12),
    frame.subarray(0, 6),
    frame.subarray(12, ETHERNET_BYTES),
    header,
    datagram,
  ]);
}

/** Builds the IPv4 header of a response. The UDP checksum is optional in IPv4, so it stays 0. */
function headerIPv4(frame: Buffer, datagram: Buffer): Buffer {
  const header = Buffer.alloc(20);
  header[0] = 0x45; // version 4, a header of 5 words
  header.writeUInt16BE(header.length + datagram.length, 2);
  header[8] = TTL;
  header[9] = UDP;
  frame.copy(header, 12, ETHERNET_BYTES + 16, ETHERNET_BYTES + 20);
  frame.copy(header, 16, ETHERNET_BYTES + 12, ETHERNET_BYTES + 16);
  header.writeUInt16BE(checksum(header), 10);
  return header;
}

/**
 * Builds the IPv6 header of a response. It also writes the UDP checksum, which IPv6 requires. It
 * covers a pseudo-header with the addresses, length and protocol.
 */
function headerIPv6(frame: Buffer, datagram: Buffer): Buffer {
  const header = Buffer.alloc(IPV6_BYTES);
  header[0] = 0x60;
  header.writeUInt16BE(datagram.length, 4);
  header[6] = UDP;
  header[7] = TTL;
  frame.copy(header, 8, ETHERNET_BYTES + 24, ETHERNET_BYTES + 40);
  frame.copy(header, 24, ETHERNET_BYTES + 8, ETHERNET_BYTES + 24);
  const lengthAndProtocol = Buffer.from([
    0,
    0,
    header.readUInt8(4),
    header.readUInt8(5),
    0,
    0,
    0,
    UDP,
  ]);
  datagram.writeUInt16BE(
    checksum(Buffer.concat([header.subarray(8), lengthAndProtocol, datagram])) || 0xffff,
    6,
  );
  return header;
}

/** Computes the Internet checksum (RFC 1071). */
function checksum(bytes: Buffer): number {
  const even = bytes.length % 2 === 0 ? bytes : Buffer.concat([bytes, Buffer.alloc(1)]);
  let sum = 0;
  for (let at = 0; at < even.length; at += 2) sum += even.readUInt16BE(at);
  while (sum > 0xffff) sum = (sum & 0xffff) + (sum >>> 16);
  return ~sum & 0xffff;
}
