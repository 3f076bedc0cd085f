import type { Socket } from "node:net";

/**
 * Reads all sockets into one buffer, which is used again for each read. Node would allocate 64 KB
 * for every read, most of which a small request doesn't need. With a thousand connections this
 * would take a third of the process's memory and a tenth of its time.
 *
 * To do so, it replaces the `onread` callback of libuv's handle. `net.connect` has an option for
 * this, but sockets that a server accepts don't. It uses `process.binding`, which is deprecated
 * only in the documentation (DEP0111). If that is missing or has changed, and for TLS, the socket's
 * own events are used.
 */
const SHARED_BYTES = 64 << 10;
const shared = Buffer.allocUnsafeSlow(SHARED_BYTES);

interface Handle {
  onread: () => void;
  useUserBuffer(buffer: Uint8Array): void;
  readStart(): void;
  readStop(): void;
}

/** Stops and restarts reading from a socket. */
export interface Reading {
  pause(): void;
  resume(): void;
}

interface StreamBinding {
  readonly streamBaseState: Int32Array;
  readonly kReadBytesOrError: number;
}

const UV_EOF = -4095;
const binding = load();

/**
 * Calls `onData` with received data. The bytes are valid only during the call, because the next
 * read overwrites them.
 */
export function readInto(socket: Socket, onData: (bytes: Buffer) => void): Reading {
  const handle = (socket as { _handle?: Handle | null })._handle;
  if (!binding || !handle || typeof handle.useUserBuffer !== "function" || "encrypted" in socket) {
    socket.on("data", onData);
    return socket;
  }
  const { streamBaseState, kReadBytesOrError } = binding;
  handle.useUserBuffer(shared);
  const originalOnread = handle.onread;
  handle.onread = function (this: Handle): void {
    const count = streamBaseState[kReadBytesOrError]!;
    if (count > 0) return onData(shared.subarray(0, count));
    // The socket itself handles EOF and errors.
    if (count === 0) return;
    originalOnread.call(this);
    if (count === UV_EOF) socket.resume();
  };
  // Starts reading, if the socket hasn't started yet.
  socket.resume();
  // The socket's own `pause` would only stop its events, which aren't used here.
  return {
    pause: () => void (socket.destroyed || handle.readStop()),
    resume: () => void (socket.destroyed || handle.readStart()),
  };
}

function load(): StreamBinding | undefined {
  try {
    // Node's types don't include process.binding.
    const internals = process as unknown as { binding(name: string): Partial<StreamBinding> };
    const stream = internals.binding("stream_wrap");
    return stream.streamBaseState &&
      stream.kReadBytesOrError !== undefined &&
      stream.kReadBytesOrError >= 0
      ? (stream as StreamBinding)
      : undefined;
  } catch {
    // Whatever makes this deprecated API unavailable, the socket's own events still work.
    return undefined;
  }
}
