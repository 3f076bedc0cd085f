/**
 * File names are bytes, and node:fs corrupts those that aren't UTF-8 when it returns them as
 * strings. These functions represent such bytes as the lone surrogates U+DC80 to U+DCFF instead
 * (PEP 383), so that any path can be joined, compared and written as JSON.
 */
import { isUtf8 } from "node:buffer";
import { readdirSync, readlinkSync } from "node:fs";

const ESCAPE_OFFSET = 0xdc00;
const ESCAPED_BYTE = /([\udc80-\udcff])/u;

/**
 * Returns the string that stands for a path. Each name is decoded separately, so a directory is a
 * prefix of its entries.
 */
export function decodePath(bytes: Buffer): string {
  if (isUtf8(bytes)) return bytes.toString();

  const decodeName = (latin1: string) => {
    const name = Buffer.from(latin1, "latin1");
    if (isUtf8(name)) return name.toString();
    return latin1.replace(/[\x80-\xff]/g, (byte) =>
      String.fromCharCode(ESCAPE_OFFSET + byte.charCodeAt(0)),
    );
  };
  return bytes.toString("latin1").split("/").map(decodeName).join("/");
}

/** Returns the bytes of a path, for node:fs. */
export function encodePath(path: string): Buffer {
  const parts = path.split(ESCAPED_BYTE);
  return Buffer.concat(
    parts.map((part, index) =>
      index % 2 === 0 ? Buffer.from(part) : Buffer.of(part.charCodeAt(0) - ESCAPE_OFFSET),
    ),
  );
}

/** Lists a directory. */
export const readNames = (directory: string): string[] =>
  readdirSync(encodePath(directory), "buffer").map(decodePath);

/** Returns the target of a symlink. */
export const readLink = (path: string): string =>
  decodePath(readlinkSync(encodePath(path), "buffer"));
