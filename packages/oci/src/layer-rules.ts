import { ImageError } from "./errors.ts";

/**
 * The meaning of an entry in a layer archive (OCI image layer specification). `.wh.name` deletes
 * `name` from the lower layers. `.wh..wh..opq` hides the lower layers' contents of its directory.
 */
export type EntryRole =
  | { kind: "file"; path: string }
  | { kind: "whiteout"; path: string }
  | { kind: "opaque"; dir: string }
  | { kind: "ignored" };

const WHITEOUT = ".wh.";
const OPAQUE = ".wh..wh..opq";
const MAX_NAME_BYTES = 255;
const MAX_PATH_BYTES = 4096;

/**
 * Classifies an entry. Its path is absolute within the image.
 * @throws ImageError if the path escapes the image
 */
export function classifyEntry(name: string): EntryRole {
  const path = pathInside(name);
  const at = path.lastIndexOf("/");
  const base = path.slice(at + 1);
  if (!base.startsWith(WHITEOUT)) return { kind: "file", path };
  if (base === OPAQUE) return { kind: "opaque", dir: path.slice(0, at) || "/" };
  // metadata of the file system aufs
  if (base.startsWith(`${WHITEOUT}${WHITEOUT}`)) return { kind: "ignored" };
  const removed = base.slice(WHITEOUT.length);
  if (removed === "" || removed === "." || removed === "..") {
    throw new ImageError("invalid", `invalid whiteout name: "${name}"`);
  }
  return { kind: "whiteout", path: `${path.slice(0, at)}/${removed}` };
}

/**
 * Normalizes a path: "./usr//bin/" becomes "/usr/bin".
 * @throws ImageError if it is invalid or escapes the image
 */
export function pathInside(name: string): string {
  const parts: string[] = [];
  for (const part of name.split("/")) {
    if (part === "" || part === ".") continue;
    if (part !== "..") {
      parts.push(part);
    } else if (parts.pop() === undefined) {
      throw new ImageError("invalid", `"${name}" is outside of the image`);
    }
  }
  const path = `/${parts.join("/")}`;
  if (
    path.includes("\0") ||
    path.length > MAX_PATH_BYTES ||
    parts.some((part) => Buffer.byteLength(part) > MAX_NAME_BYTES)
  ) {
    throw new ImageError("invalid", `"${name.slice(0, 100)}" is not a valid path`);
  }
  return path;
}
