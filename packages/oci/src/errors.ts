/** The error category, for callers to act on. The error messages match containerd's. */
export type ImageErrorKind = "not-found" | "denied" | "invalid" | "unavailable";

export class ImageError extends Error {
  override name = "ImageError";
  readonly kind: ImageErrorKind;

  constructor(kind: ImageErrorKind, message: string, options?: ErrorOptions) {
    super(message, options);
    this.kind = kind;
  }
}

/** A retriable error, such as status 429 or 5xx, or a broken connection. */
export class TransientError extends ImageError {
  /** The delay from the registry's Retry-After header. */
  readonly retryAfterMs: number | undefined;

  constructor(message: string, retryAfterMs?: number, options?: ErrorOptions) {
    super("unavailable", message, options);
    this.retryAfterMs = retryAfterMs;
  }
}
