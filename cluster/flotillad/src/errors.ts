/** What the caller did wrong, in words that say what to do next. */
export class UsageError extends Error {
  override name = "UsageError";
}

/** The lease of the fault ran out, or an earlier flotillad had it. Its owner may inject it again. */
export class NoSuchFaultError extends Error {
  override name = "NoSuchFaultError";
}

/** Somebody has healed the fault. Its owner must not inject it again. */
export class HealedFaultError extends NoSuchFaultError {
  override name = "HealedFaultError";
}

/** A file that the cluster can't run without is unreadable, and can't be generated again. */
export class DamagedFileError extends Error {
  override name = "DamagedFileError";

  constructor(file: string, cause: Error) {
    super(`${file} is damaged (${cause.message}). Restore it from a backup, or delete the cluster with: flotilla down`, { cause });
  }
}
