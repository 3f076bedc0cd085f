/** The default port of Linux's VXLAN, which flannel also uses. RFC 7348 assigns 4789. */
export const DEFAULT_PORT = 8472;
/**
 * The VXLAN network identifier (VNI), which distinguishes this overlay from others on the same
 * port.
 */
export const VNI = 1;
/** Encapsulation overhead: the Ethernet, IPv4, UDP and VXLAN headers. */
export const OVERHEAD_BYTES = 50;

const HEADER_BYTES = 8;
const MAC_BYTES = 6;
const VNI_FLAG = 0x08;
/** An Ethernet header: two MAC addresses and the EtherType. */
const MIN_FRAME_BYTES = 14;

const HEADER = Buffer.alloc(HEADER_BYTES);
HEADER[0] = VNI_FLAG;
HEADER.writeUIntBE(VNI, 4, 3);

/** Encapsulates an Ethernet frame in VXLAN (RFC 7348, section 5). */
export const encapsulate = (frame: Uint8Array): Uint8Array[] => [HEADER, frame];

/** Decapsulates a datagram. Returns undefined if it is malformed or has another VNI. */
export function decapsulate(datagram: Buffer): Buffer | undefined {
  if (datagram.length < HEADER_BYTES + MIN_FRAME_BYTES || (datagram[0]! & VNI_FLAG) === 0) {
    return undefined;
  }
  return datagram.readUIntBE(4, 3) === VNI ? datagram.subarray(HEADER_BYTES) : undefined;
}

/** Returns a frame's destination MAC address, as 12 hexadecimal digits. */
export const destinationMac = (frame: Buffer): string => frame.toString("hex", 0, MAC_BYTES);

/** Returns a frame's source MAC address, as 12 hexadecimal digits. */
export const sourceMac = (frame: Buffer): string => frame.toString("hex", MAC_BYTES, 2 * MAC_BYTES);

/** Converts a MAC address such as 0a:58:0a:f4:01:00 to 12 hexadecimal digits. */
export const macToHex = (mac: string): string => mac.replaceAll(":", "");
