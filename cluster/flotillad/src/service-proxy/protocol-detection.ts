import type { Socket } from "node:net";

const HANDSHAKE = 22;
const CLIENT_HELLO = 1;
const SERVER_NAME = 0;
const HOST_NAME = 0;
const RECORD_HEADER_BYTES = 5;

/** Time that a client has to say what it wants. */
const PATIENCE_MS = 30_000;

/** What a client has said first. */
export interface Greeting {
  isTls: boolean;
  /** The host that a client with TLS wants, if it has named one. */
  name?: string;
}

/** Calls back once a client has said whether it speaks TLS, and with whom. Everything that it has sent can then be read again. */
export function awaitGreeting(socket: Socket, greeted: (greeting: Greeting) => void): void {
  let seen = Buffer.alloc(0);
  const silent = () => socket.destroy();
  const look = () => {
    for (let chunk: Buffer | null = socket.read(); chunk; chunk = socket.read()) seen = Buffer.concat([seen, chunk]);
    if (seen.length === 0) return;
    const isTls = seen[0] === HANDSHAKE; // no method of HTTP begins with it
    if (isTls && seen.length < recordBytes(seen)) return;
    socket.off("readable", look).off("timeout", silent).setTimeout(0);
    socket.unshift(seen);
    const name = isTls ? serverNameIn(seen) : undefined;
    greeted({ isTls, ...(name && { name }) });
  };
  socket.setTimeout(PATIENCE_MS, silent);
  socket.on("readable", look);
}

const recordBytes = (seen: Buffer): number =>
  seen.length < RECORD_HEADER_BYTES ? RECORD_HEADER_BYTES : RECORD_HEADER_BYTES + seen.readUInt16BE(3);

/**
 * Reads the host name that a client wants from its first message (the extension server_name in a ClientHello, RFC 6066). Returns undefined
 * if there is none. So a connection can be passed on to the right server without ending its TLS.
 */
function serverNameIn(record: Buffer): string | undefined {
  try {
    return read(record);
  } catch {
    return undefined; // a length in it leads beyond its end
  }
}

function read(record: Buffer): string | undefined {
  if (record[RECORD_HEADER_BYTES] !== CLIENT_HELLO) return undefined;
  let at = RECORD_HEADER_BYTES + 4 + 2 + 32; // the type and length of the message, the version, and random bytes
  at += 1 + record.readUInt8(at); // the session's ID
  at += 2 + record.readUInt16BE(at); // cipher suites
  at += 1 + record.readUInt8(at); // compression methods
  const end = at + 2 + record.readUInt16BE(at);
  at += 2;
  while (at < end) {
    const [type, size] = [record.readUInt16BE(at), record.readUInt16BE(at + 2)];
    at += 4;
    // The list of names has a length, then each name a type and a length.
    if (type === SERVER_NAME && record.readUInt8(at + 2) === HOST_NAME) {
      return record.toString("latin1", at + 5, at + 5 + record.readUInt16BE(at + 3));
    }
    at += size;
  }
  return undefined;
}
