const IFREQ_BYTES = 40;
/** The size of the name in a struct ifreq, and so the offset of the request's value. */
export const IFNAMSIZ = 16;

/** Builds a struct ifreq with an interface's name and flags; see netdevice(7). */
export function buildInterfaceRequest(name: string, flags = 0): Buffer {
  const bytes = Buffer.alloc(IFREQ_BYTES);
  bytes.write(name, 0, IFNAMSIZ - 1, "latin1");
  bytes.writeUInt16LE(flags, IFNAMSIZ);
  return bytes;
}
