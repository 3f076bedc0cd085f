import type { Socket } from "node:net";

/** Up to this total size, concatenating the chunks is cheaper than writing each one. */
const MAX_COPY_BYTES = 32 << 10;

/**
 * Writes the chunks buffered during one event loop turn. `written` is called when their memory may
 * be reused. Returns false on backpressure.
 */
export function writeChunks(
  socket: Socket,
  chunks: readonly Buffer[],
  sizeBytes: number,
  written?: () => void,
): boolean {
  const last = chunks.at(-1);
  if (last && chunks.length === 1) return socket.write(last, written);
  if (!last || sizeBytes <= MAX_COPY_BYTES) {
    return socket.write(Buffer.concat(chunks, sizeBytes), written);
  }
  socket.cork();
  for (const chunk of chunks.slice(0, -1)) socket.write(chunk);
  const more = socket.write(last, written);
  socket.uncork();
  return more;
}
