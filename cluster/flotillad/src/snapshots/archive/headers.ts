// Converts between a file's metadata and its tar header. tar-stream truncates large IDs and times,
// and only knows UTF-8 names, so the exact values are in pax records (POSIX.1-2001). The records
// that begin with "FLOTILLA." have bytes in base64.

import { isUtf8 } from "node:buffer";
import { NS_PER_SECOND } from "@flotilla/linux/files.ts";
import { decodePath, encodePath } from "@flotilla/process/raw-paths.ts";
import type { Header } from "tar-stream";

export interface FileHeader extends Pick<Header, "type"> {
  /** The entry's path. Like `linkname`, it is in the form that `decodePath` returns. */
  name: string;
  linkname: string;
  size: number;
  mode: number;
  uid: number;
  gid: number;
  mtimeNs: bigint;
  xattrs: [name: string, value: Buffer][];
}

const RAW_NAME = "FLOTILLA.path";
const RAW_LINKNAME = "FLOTILLA.linkpath";
const XATTR_PREFIX = "FLOTILLA.xattr.";
/**
 * A bit that keeps a mode from being 0. tar-stream replaces the mode 0 with a default. It doesn't
 * write this bit.
 */
const MODE_IS_SET = 0o10000;

export function encodeHeader({
  mtimeNs,
  xattrs,
  ...header
}: FileHeader): Partial<Header> & { name: string } {
  const pax: Record<string, string> = {
    uid: String(header.uid),
    gid: String(header.gid),
    mtime: formatTime(mtimeNs),
  };

  for (const [key, path] of Object.entries({
    [RAW_NAME]: header.name,
    [RAW_LINKNAME]: header.linkname,
  })) {
    const bytes = encodePath(path);
    if (!isUtf8(bytes)) pax[key] = bytes.toString("base64");
  }
  for (const [name, value] of xattrs) {
    pax[XATTR_PREFIX + Buffer.from(name, "latin1").toString("base64url")] =
      value.toString("base64");
  }

  return { ...header, mode: header.mode | MODE_IS_SET, mtime: new Date(0), pax };
}

/**
 * Converts a tar header to a `FileHeader`.
 * @throws Error if its time is invalid
 */
export function decodeHeader(header: Header): FileHeader {
  const pax = (header.pax ?? {}) as Record<string, string>;
  const readPath = (key: string) => pax[key] && decodePath(Buffer.from(pax[key], "base64"));
  const xattrs = Object.entries(pax).filter(([key]) => key.startsWith(XATTR_PREFIX));

  return {
    type: header.type,
    name: readPath(RAW_NAME) ?? header.name,
    linkname: readPath(RAW_LINKNAME) ?? header.linkname ?? "",
    size: header.size,
    mode: header.mode & 0o7777,
    uid: Number(pax["uid"] ?? header.uid),
    gid: Number(pax["gid"] ?? header.gid),
    mtimeNs: parseTime(pax["mtime"] ?? String(header.mtime.getTime() / 1000)),
    xattrs: xattrs.map(([key, value]) => [
      Buffer.from(key.slice(XATTR_PREFIX.length), "base64url").toString("latin1"),
      Buffer.from(value, "base64"),
    ]),
  };
}

function formatTime(timeNs: bigint): string {
  if (timeNs < 0n) return `-${formatTime(-timeNs)}`;
  return `${timeNs / NS_PER_SECOND}.${String(timeNs % NS_PER_SECOND).padStart(9, "0")}`;
}

function parseTime(text: string): bigint {
  const [, seconds, fraction = ""] = /^(-?\d{1,19})(?:\.(\d{1,9}))?$/.exec(text) ?? [];
  if (seconds === undefined) {
    throw new Error(`it has a file with the invalid time ${JSON.stringify(text.slice(0, 40))}`);
  }
  return BigInt(seconds + fraction.padEnd(9, "0"));
}
