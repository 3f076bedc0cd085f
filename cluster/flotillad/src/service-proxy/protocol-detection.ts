import type { Socket } from "node:net";

const HANDSHAKE = 22;
const CLIENT_HELLO = 1;
const SERVER_NAME = 0;
const HOST_NAME = 0;
const RECORD_HEADER_BYTES = 5;

/** Timeout for the client's first bytes. */
const TIMEOUT_MS = 30_000;

/** What the client's first bytes reveal. */
export interface DetectedProtocol {
  isTls: boolean;
  /** The SNI hostname, if a TLS client sent one. */
  name?: string;
}

/**
 * Peeks at a connection's first bytes and calls back with the protocol. The bytes are put back, so
 * they can be read again.
 */
export function detectProtocol(
  socket: Socket,
  onDetected: (protocol: DetectedProtocol) => void,
): void {
  let received = Buffer.alloc(0);
  const onTimeout = () => socket.destroy();
  const onReadable = () => {
    for (let chunk: Buffer | null = socket.read(); chunk; chunk = socket.read()) {
      received = Buffer.concat([received, chunk]);
    }
    if (received.length === 0) return;
    const isTls = received[0] === HANDSHAKE; // no HTTP method starts with this byte
    if (isTls && received.length < recordBytes(received)) return;
    socket.off("readable", onReadable).off("timeout", onTimeout).setTimeout(0);
    socket.unshift(received);
    const name = isTls ? serverNameIn(received) : undefined;
    onDetected({ isTls, ...(name && { name }) });
  };
  socket.setTimeout(TIMEOUT_MS, onTimeout);
  socket.on("readable", onReadable);
}

const recordBytes = (received: Buffer): number =>
  received.length < RECORD_HEADER_BYTES
    ? RECORD_HEADER_BYTES
    : RECORD_HEADER_BYTES + received.readUInt16BE(3);

/**
 * Returns the SNI hostname from a ClientHello (the server_name extension, RFC 6066), or undefined
 * if there is none. This allows routing a connection without terminating TLS.
 */
function serverNameIn(record: Buffer): string | undefined {
  try {
    return read(record);
  } catch {
    return undefined; // a length field points past the end of the record
  }
}

function read(record: Buffer): string | undefined {
  if (record[RECORD_HEADER_BYTES] !== CLIENT_HELLO) return undefined;
  // The type and length of the message, the version, and random bytes.
  let at = RECORD_HEADER_BYTES + 4 + 2 + 32;
  at += 1 + record.readUInt8(at); // session ID
  at += 2 + record.readUInt16BE(at); // cipher suites
  at += 1 + record.readUInt8(at); // compression methods
  const end = at + 2 + record.readUInt16BE(at);
  at += 2;
  while (at < end) {
    const type = record.readUInt16BE(at);
    const size = record.readUInt16BE(at + 2);
    at += 4;
    // The list of names has a length, then each name a type and a length.
    if (type === SERVER_NAME && record.readUInt8(at + 2) === HOST_NAME) {
      return record.toString("latin1", at + 5, at + 5 + record.readUInt16BE(at + 3));
    }
    at += size;
  }
  return undefined;
}
