import { COMMANDS, type CommandKind, toCommandKind } from "../codec/command.ts";
import type { AuthInfo } from "./types.ts";

/**
 * A command together with the requesting user. Permissions are checked when the command is applied,
 * so that it cannot use one that an earlier log entry has revoked.
 *
 * Layout: kind (1 byte), auth revision (double), length of the name (u16), the name, payload.
 * Numbers are little-endian.
 */
const HEADER_BYTES = 11;

export interface Signed {
  readonly kind: CommandKind;
  readonly authInfo: AuthInfo;
  readonly payload: Buffer;
}

export function sign(authInfo: AuthInfo, kind: CommandKind, payload: Uint8Array): Buffer {
  const user = Buffer.from(authInfo.user, "utf8");
  const out = Buffer.allocUnsafe(HEADER_BYTES + user.length + payload.length);
  out[0] = COMMANDS[kind];
  out.writeDoubleLE(authInfo.revision, 1);
  out.writeUInt16LE(user.length, 9);
  out.set(user, HEADER_BYTES);
  out.set(payload, HEADER_BYTES + user.length);
  return out;
}

export function readSigned(bytes: Buffer): Signed {
  const kind = toCommandKind(bytes[0]!);
  const end = HEADER_BYTES + bytes.readUInt16LE(9);
  const user = bytes.toString("utf8", HEADER_BYTES, end);
  return {
    kind,
    authInfo: { user, revision: bytes.readDoubleLE(1) },
    payload: bytes.subarray(end),
  };
}
