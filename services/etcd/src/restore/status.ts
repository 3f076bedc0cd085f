import { BUCKETS, readRevisionKey } from "./backend.ts";
import { BoltReader } from "./bolt/reader.ts";
import { databaseIn } from "./file.ts";

/** What `etcdutl snapshot status` reports, with the names of its JSON output. */
export interface SnapshotStatus {
  hash: number;
  revision: number;
  /**
   * The number of items in all buckets, as etcd 3.5 counts them. It includes old versions of keys.
   */
  totalKey: number;
  totalSize: number;
}

/**
 * The table for CRC-32C (RFC 3720, appendix B.4), with the polynomial in reversed bit order. zlib
 * only has the IEEE polynomial.
 */
const CRC32C = Uint32Array.from({ length: 256 }, (_, byte) => {
  let crc = byte;
  for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? (crc >>> 1) ^ 0x82f63b78 : crc >>> 1;
  return crc;
});

/**
 * Summarizes a file that `etcdctl snapshot save` has written.
 * @throws Error if it isn't a valid database
 */
export function snapshotStatus(file: Buffer): SnapshotStatus {
  const database = databaseIn(file, { skipHashCheck: true });
  const db = new BoltReader(database);
  let crc = ~0;
  const hash = (bytes: Buffer) => {
    for (const byte of bytes) crc = (crc >>> 8) ^ (CRC32C[(crc ^ byte) & 0xff] ?? 0);
  };
  let revision = 0;
  let totalKey = 0;
  for (const bucket of db.buckets()) {
    hash(Buffer.from(bucket));
    db.forEach(bucket, (key, value) => {
      hash(key);
      hash(value);
      if (bucket === BUCKETS.key) revision = readRevisionKey(key).main;
      totalKey++;
    });
  }
  return { hash: ~crc >>> 0, revision, totalKey, totalSize: database.length };
}
