import type { Socket } from "node:net";

/** Up to this total size, concatenating the chunks is cheaper than writing each one. */
const COPY_BYTES_MAX = 32 << 10;

/**
 * Writes the chunks buffered during one event loop turn. `written` is called when their memory may be reused. Returns false on
 * backpressure.
 */
export function writeChunks(socket: Socket, chunks: readonly Buffer[], size_bytes: number, written?: () => void): boolean {
  const last = chunks.at(-1);
  if (last && chunks.length === 1) return socket.write(last, written);
  if (!last || size_bytes <= COPY_BYTES_MAX) return socket.write(Buffer.concat(chunks, size_bytes), written);
  socket.cork();
  for (const chunk of chunks.slice(0, -1)) socket.write(chunk);
  const more = socket.write(last, written);
  socket.uncork();
  return more;
}
