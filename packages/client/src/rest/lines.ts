/** Objects in etcd have at most 1.5 MB, so a longer line cannot be an event. */
const LINE_LIMIT_BYTES = 16 * 1024 * 1024;

const NEWLINE = 0x0a;

/** Splits a stream of byte chunks into lines and skips empty ones. */
export async function* lines(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Buffer> {
  let pending: Buffer[] = [];
  let pendingBytes = 0;
  for await (const chunk of chunks) {
    let rest = Buffer.from(chunk.buffer, chunk.byteOffset, chunk.byteLength);
    for (let at = rest.indexOf(NEWLINE); at >= 0; at = rest.indexOf(NEWLINE)) {
      const line = Buffer.concat([...pending, rest.subarray(0, at)]);
      pending = [];
      pendingBytes = 0;
      rest = rest.subarray(at + 1);
      if (line.length > 0) yield line;
    }
    if (rest.length === 0) continue;
    pending.push(rest);
    pendingBytes += rest.length;
    if (pendingBytes > LINE_LIMIT_BYTES) {
      throw new Error(`line longer than ${LINE_LIMIT_BYTES} bytes`);
    }
  }
  if (pendingBytes > 0) yield Buffer.concat(pending);
}
