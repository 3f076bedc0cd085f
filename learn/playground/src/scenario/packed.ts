// Compresses text and encodes it so that it is safe in URLs and HTML.

type Format = "gzip" | "deflate-raw";

/**
 * Compresses text and encodes it as base64url.
 * @param format "deflate-raw" has no header and no checksum, which would take a tenth of a short
 *   link
 */
export async function pack(text: string, format: Format): Promise<string> {
  return Buffer.from(await compress(text, format)).toString("base64url");
}

/**
 * Decodes and decompresses the result of `pack`.
 * @throws TypeError if the text is corrupt
 */
export async function unpack(text: string, format: Format): Promise<string> {
  return decompress(Buffer.from(text, "base64url"), format);
}

export async function compress(text: string, format: Format): Promise<Uint8Array<ArrayBuffer>> {
  const packed = new Blob([text]).stream().pipeThrough(new CompressionStream(format));
  return new Uint8Array(await new Response(packed).arrayBuffer());
}

/**
 * Decompresses data into text.
 * @throws TypeError if the data is corrupt
 */
export async function decompress(data: Uint8Array<ArrayBuffer>, format: Format): Promise<string> {
  return new Response(
    new Blob([data]).stream().pipeThrough(new DecompressionStream(format)),
  ).text();
}
