import { crc32 } from "node:zlib";

/**
 * The record format of the WAL and of snapshots:
 *
 *   length u32 | type u32 | CRC-32 of the payload u32 | CRC-32 of these three fields u32 | payload
 *
 * The header has its own checksum, so that a corrupt length isn't mistaken for a torn write. The
 * highest bit of the type means that everything before this record had been synced when it was
 * written, so an invalid record before it is corruption, not a torn write.
 */
export const RECORD_HEADER_BYTES = 16;
export const MAX_RECORD_BYTES = 1 << 30;
const SECTOR_BYTES = 512;
const SYNCED_BEFORE = 0x80000000;

export function encodeRecord(type: number, payload: Uint8Array): Buffer {
  const out = Buffer.allocUnsafe(RECORD_HEADER_BYTES + payload.length);
  out.set(payload, RECORD_HEADER_BYTES);
  sealRecord(out, 0, type, payload.length);
  return out;
}

/** Writes a record's header in front of its payload, which must be in the buffer already. */
export function sealRecord(out: Buffer, at: number, type: number, length: number): void {
  const payload = at + RECORD_HEADER_BYTES;
  out.writeUInt32LE(length, at);
  out.writeUInt32LE(type, at + 4);
  out.writeUInt32LE(crc32(out.subarray(payload, payload + length)), at + 8);
  out.writeUInt32LE(crc32(out.subarray(at, at + 12)), at + 12);
}

/** Sets the bit in a record's header which means that everything before it is synced. */
export function markSyncedBefore(record: Buffer): void {
  record.writeUInt32LE((record.readUInt32LE(4) | SYNCED_BEFORE) >>> 0, 4);
  record.writeUInt32LE(crc32(record.subarray(0, 12)), 12);
}

export interface DiskRecord {
  readonly type: number;
  readonly syncedBefore: boolean;
  readonly payload: Buffer;
  /** The offset of the next record. */
  readonly end: number;
}

/**
 * Reads the record at `offset`. Instead of a record it returns
 * - "end" at the end of the data
 * - "torn" after a torn write: bytes are missing, a sector is all zeros, or the record ends in
 *   zeros that fill the rest of the data
 * - "corrupt" for any other invalid record
 */
export function readRecord(data: Buffer, offset: number): DiskRecord | "end" | "torn" | "corrupt" {
  if (offset === data.length) return "end";
  const rest = data.length - offset;
  if (rest < RECORD_HEADER_BYTES) return "torn";
  if (data.readUInt32LE(offset + 12) !== crc32(data.subarray(offset, offset + 12))) {
    return isUnfinished(data, offset, offset + RECORD_HEADER_BYTES) ? "torn" : "corrupt";
  }
  const length = data.readUInt32LE(offset);
  if (length > MAX_RECORD_BYTES) return "corrupt";
  const end = offset + RECORD_HEADER_BYTES + length;
  if (end > data.length) return "torn";
  const payload = data.subarray(offset + RECORD_HEADER_BYTES, end);
  if (crc32(payload) !== data.readUInt32LE(offset + 8)) {
    return isUnfinished(data, offset, end) ? "torn" : "corrupt";
  }
  const type = data.readUInt32LE(offset + 4);
  return { type: (type & ~SYNCED_BEFORE) >>> 0, syncedBefore: type >= SYNCED_BEFORE, payload, end };
}

/**
 * Returns whether a valid record follows that was written after everything before it had been
 * synced. If so, an invalid record at `offset` cannot be a torn write.
 */
export function hasSyncedRecordAfter(data: Buffer, offset: number): boolean {
  for (let at = offset + 1; at + RECORD_HEADER_BYTES <= data.length; at++) {
    // Comparing the highest byte of the type first is the cheapest way to skip most positions.
    if (data[at + 7] !== 0x80) continue;
    const record = readRecord(data, at);
    if (typeof record === "object" && record.syncedBefore) return true;
  }
  return false;
}

/** Returns whether a part of the range [from, to) looks as if it was never written. */
function isUnfinished(data: Buffer, from: number, to: number): boolean {
  const endsInZeros = to < data.length && data.subarray(to - 1).every((byte) => byte === 0);
  return endsInZeros || hasEmptySector(data, from, to);
}

/**
 * Returns whether the range [from, to) contains a disk sector, or its part of one, that consists
 * only of zeros.
 */
function hasEmptySector(data: Buffer, from: number, to: number): boolean {
  for (let start = from; start < to;) {
    const end = Math.min(to, (Math.floor(start / SECTOR_BYTES) + 1) * SECTOR_BYTES);
    if (data.subarray(start, end).every((byte) => byte === 0)) return true;
    start = end;
  }
  return false;
}
