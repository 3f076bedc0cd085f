/** A file that the cluster can't run without is unreadable, and can't be generated again. */
export class DamagedFileError extends Error {
  override name = "DamagedFileError";

  constructor(file: string, cause: Error) {
    super(`${file} is damaged (${cause.message}). Restore it from a backup, or delete the cluster with: flotilla down`, { cause });
  }
}
