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
