/** A file that the cluster requires is corrupt and can't be regenerated. */
export class DamagedFileError extends Error {
  override name = "DamagedFileError";

  constructor(file: string, cause: Error) {
    super(
      `${file} is damaged (${cause.message}). Restore it from a backup, or delete the cluster with: flotilla down`,
      { cause },
    );
  }
}
