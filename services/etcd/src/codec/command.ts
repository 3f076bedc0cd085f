import { Arena } from "./arena.ts";

/**
 * The data of a log entry: the kind of command, the member that proposed it, and the client's
 * request exactly as it arrived. So the request isn't encoded again for disks and other members.
 *
 * Layout: kind (1 byte), origin (double), sequence (double), payload. Numbers are little-endian.
 */
export const COMMAND_HEADER_BYTES = 17;

/** The log stores these numbers, so existing ones must never change. */
export const COMMANDS = {
  put: 1,
  delete: 2,
  txn: 3,
  compact: 4,
  "lease-grant": 5,
  "lease-revoke": 6,
  publish: 7,
  alarm: 8,
  /** Changes users, roles or permissions. */
  auth: 9,
  /** Wraps another command together with the requesting user (`auth/signed.ts`). */
  signed: 10,
  /** Revokes an expired lease. The leader proposes this itself, so no permissions are checked. */
  "lease-expire": 11,
  /** Announces a downgrade or cancels it. */
  downgrade: 12,
} as const;
export type CommandKind = keyof typeof COMMANDS;

const NAMES = new Map<number, CommandKind>(
  Object.entries(COMMANDS).map(([name, n]) => [n, name as CommandKind]),
);

/**
 * Returns the kind of command that a number in the log stands for.
 * @throws Error if this version doesn't know the command
 */
export function toCommandKind(n: number): CommandKind {
  const kind = NAMES.get(n);
  if (!kind) {
    throw new Error(`the log holds a command of kind ${n}, which this version does not know`);
  }
  return kind;
}

export interface Command {
  readonly kind: CommandKind;
  /** The id of the member that proposed the command, or 0 if no client waits for the result. */
  readonly origin: number;
  readonly sequence: number;
  readonly payload: Buffer;
}

/** Commands have an arena of their own, because log entries live much longer than requests. */
const arena = new Arena();

export function encodeCommand(
  kind: CommandKind,
  origin: number,
  sequence: number,
  payload: Uint8Array,
): Buffer {
  const out = arena.take(COMMAND_HEADER_BYTES + payload.length);
  out[0] = COMMANDS[kind];
  out.writeDoubleLE(origin, 1);
  out.writeDoubleLE(sequence, 9);
  out.set(payload, COMMAND_HEADER_BYTES);
  return out;
}

export function decodeCommand(data: Uint8Array): Command {
  const b =
    data instanceof Buffer ? data : Buffer.from(data.buffer, data.byteOffset, data.byteLength);
  return {
    kind: toCommandKind(b[0]!),
    origin: b.readDoubleLE(1),
    sequence: b.readDoubleLE(9),
    payload: b.subarray(COMMAND_HEADER_BYTES),
  };
}
