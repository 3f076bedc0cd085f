/** The port that the kernel's VXLAN uses by default, and flannel, too. The one of RFC 7348 is 4789. */
export const DEFAULT_PORT = 8472;
/** Tells this overlay network apart from others that use the same port. */
export const NETWORK_ID = 1;
/** What VXLAN adds to each packet: the headers of Ethernet, IPv4, UDP and its own. */
export const OVERHEAD_BYTES = 50;

const HEADER_BYTES = 8;
const MAC_BYTES = 6;
const HAS_ID = 0x08;
/** The shortest frame: two addresses and the type of what it contains. */
const FRAME_BYTES_MIN = 14;

const HEADER = Buffer.alloc(HEADER_BYTES);
HEADER[0] = HAS_ID;
HEADER.writeUIntBE(NETWORK_ID, 4, 3);

/** Wraps an Ethernet frame for its way to another host (RFC 7348, section 5). The kernel's VXLAN understands it. */
export const wrap = (frame: Uint8Array): Uint8Array[] => [HEADER, frame];

/** Returns the frame in a datagram. Undefined if it is damaged or belongs to another network. */
export function unwrap(datagram: Buffer): Buffer | undefined {
  if (datagram.length < HEADER_BYTES + FRAME_BYTES_MIN || (datagram[0]! & HAS_ID) === 0) return undefined;
  return datagram.readUIntBE(4, 3) === NETWORK_ID ? datagram.subarray(HEADER_BYTES) : undefined;
}

/** The network card for which a frame is meant, as 12 hexadecimal digits. */
export const targetOf = (frame: Buffer): string => frame.toString("hex", 0, MAC_BYTES);

/** The network card that has sent a frame, in the same form. */
export const sourceOf = (frame: Buffer): string => frame.toString("hex", MAC_BYTES, 2 * MAC_BYTES);

/** Converts an address such as 0a:58:0a:f4:01:00 to the form of `targetOf`. */
export const digitsOf = (mac: string): string => mac.replaceAll(":", "");
