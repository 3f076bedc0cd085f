import { createHash } from "node:crypto";

const SUM_BYTES = 32;
/** The size of a database is a multiple of this, unless a checksum follows it. */
const ALIGN_BYTES = 512;

/**
 * Returns the database from a file that `etcdctl snapshot save` has written.
 * @throws Error with etcdctl's message if the checksum is missing or wrong
 */
export function databaseIn(file: Buffer, { skipHashCheck }: { skipHashCheck: boolean }): Buffer {
  if (file.length % ALIGN_BYTES !== SUM_BYTES) {
    if (skipHashCheck) return file;
    throw new Error("snapshot missing hash but --skip-hash-check=false");
  }
  const database = file.subarray(0, file.length - SUM_BYTES);
  if (skipHashCheck) return database;
  const expected = file.subarray(file.length - SUM_BYTES);
  const actual = createHash("sha256").update(database).digest();
  if (!actual.equals(expected)) {
    throw new Error(`expected sha256 [${[...expected].join(" ")}], got [${[...actual].join(" ")}]`);
  }
  return database;
}
